#!/usr/bin/env bash
# needs: lib compact.so mutants/raft/02-*.so mutants/kv/01-*.so
# needs: zoo raftcore-queued.so mutants/raft/*.so mutants/kv/*.so mutants/catalogue/*.so
#
# The library judges as the grader does, and its failures reach the tools (docs/embed.md).
#
# Laws:
# - The same faults give the same verdict through `run` and through the library, in a cluster of any size.
# - A correct design passes a random threaded program, and each tape of such a program replays with its hash.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/libraries.sh
install_libraries "$scratch/prefix"
mutants=$root/build/plain/mutants
cd "$scratch" || exit 2
link_with "${CC:-cc}" raftlab-kvraft as_run "$root/tests/programs/cluster_as_run.c"
link_with "${CC:-cc}" raftlab-kvraft chaos "$root/tests/programs/cluster_chaos.c"

# ---- The same faults give the same verdict ----

# both_ways <words> <raft|kv> <peers> <seeds> <plug-in...>: each gets one of the words.
both_ways() {
    holds 'run and the library agree' "$root/tests/support/same_verdicts.py" ./as_run "${@:2}"
    counted "plug-ins with '$1'" "$(grep -cE "^($1) " "$out")" $(($# - 4))
}

edit_raft 's/^        .data = persister_snapshot(rf->config.persister),/.data = bytes_copy(bytes_of_text("up")),/' garbled.c
edit_raft '/= next_message(rf);/,/mutex_lock/{/pthread_mutex/d}' locked.c
edit_raft '/^    if (changed) {/,/}/{/save(rf)/d}' unsaved.c
for name in garbled locked unsaved; do
    make_plugin $name.so $name.c
done
both_ways caught raft 5 2 ./{garbled,locked,unsaved}.so "$mutants"/raft/02-*.so
both_ways caught kv 5 2 "$mutants"/kv/01-*.so ./unsaved.so
both_ways passes raft 5 2 "$root/build/plain/compact.so"

# No size of cluster turns the rules about majorities off.
both_ways caught kv 9 1 ./unsaved.so
has 'no commit without a majority.*no commit without a majority'
expect 0 '^failed .* no commit without a majority$' ./as_run kv 32 1 ./unsaved.so
expect 0 '^passed' ./as_run raft 32 1

# ---- Random programs pass, and each of their tapes repeats its run ----

count=$((18 * EFFORT))
mkdir tapes
for kind in raft kv; do
    holds "the references recover ($kind)" ./chaos $kind pass 1 $((5 * count))
    holds "each run leaves a tape ($kind)" env RAFTLAB_TAPE=tapes ./chaos $kind fail 1 $count
    grep expected "$out" >hashes
    holds 'which changes no hash' cmp hashes <(./chaos $kind fail 1 $count 2>/dev/null)
done
for tape in tapes/*; do
    "$lab" replay "$tape" 2>&1
done >replays
counted 'tapes with their hash' "$(grep -c '^the same run as on the tape' replays)" $((2 * count))

# ---- From a failure to a regression test ----

# printed <label> <status>: runs the command that the last one has printed there.
printed() {
    local command
    command=$(sed -n "s/^ *$1: //p" "$out")
    expect "$2" . env PATH="$root:$PATH" sh -c "$command"
}

edit_raft 's/^        is_up_to_date(rf, args)) {/        (is_up_to_date(rf, args) || true)) {/' 'my raft.c'
make_plugin 'my raft.so' 'my raft.c'
expect 0 '^failed' env RAFTLAB_TAPE="it's.tape" ./as_run raft 5 10 'my raft.so'
sed -i -n '/^next: /{p;q}' "$out"
printed next 1
has 'mistake: '
has_no 'not the run on the tape|raftlab test'
for command in replay why shrink; do
    rejects 'name that code with --impl' $command "it's.tape"
done
rejects 'its own seed' why "it's.tape" --seed 1
shows 0 '^picture: ' view "it's.tape"
thorough || facts_exit

shows 1 '^the same run' replay "it's.tape" --impl 'my raft.c'
printed 'shrink and draw it' 1
printed again 1
shows 0 ' passed, 0 failed' run shrunk.json --impl "$compact"
"$lab" why "it's.tape" --impl "$compact" >"$out" 2>&1
has 'not the run on the tape'

# The program's own check is not on the tape, and the reference breaks no rule.
for tape in tapes/seed-[2-4]-*; do
    shows 1 '^not shrunk' shrink "$tape" --seconds 600
    has_no 'time ran out|does not repeat'
done

# But a cluster that stays stuck is shrunk, and the reference passes the result.
RAFTLAB_TAPE=stuck.tape ./as_run raft 5 1 "$mutants"/catalogue/C02-*.so >"$out" 2>&1
has 'does not hold'
shows 1 "own check is not on its tape" shrink stuck.tape --impl "$mutants"/catalogue/C02-*.so --seconds 600
printed again 1

# This Raft is stuck only while the partition lasts. It is linked, and not loaded.
mkdir -p stuck/build && touch stuck/build/{1..30}.txt && echo 'int main(void) {}' >stuck/suite.c
edit_raft 's|stored > rf->config.count / 2|stored == rf->config.count|' stuck/raft.c
link_with "${CC:-cc}" raftlab-raft partition "$root/examples/embed/partition.c" stuck/raft.c
expect 1 'does not hold' env RAFTLAB_TAPE=stuck.tape ./partition 1
cd stuck || exit 2
printed 'next, in the folder of that code' 1
has_no '\.txt'
printed 'Next, before a fix' 1
printed again 1
shows 0 '^1 passed' run shrunk.json --impl "$compact"
cd .. || exit 2

# A tape of one of our own tests will do, too.
shows 1 . test TestPersist12C --impl ./unsaved.so --tape ours.tape
shows 1 '^TestPersist12C, seed 1' why ours.tape --impl ./unsaved.so
has_no 'not the run on the tape'

RAFTLAB_TAPE=kv.tape ./as_run kv 5 1 "$mutants"/kv/01-*.so >"$out" 2>/dev/null
fact 'a history is not printed on the output of the program' $(($(wc -l <"$out") != 1))
shows 1 linearizability shrink kv.tape --impl "$mutants"/kv/01-*.so
printed again 1

# ---- All mutants, and all designs ----

for design in "$root"/build/plain/{zoo/*,raftcore-queued}.so; do
    [[ $design != *core*.so ]] || export LD_PRELOAD=libprotobuf-c.so.1
    both_ways passes raft 5 4 "$design"
    holds "${design##*/} recovers" ./chaos raft pass 1 45 "$design"
    holds 'and so does a service on it' ./chaos kv pass 1 18 "$design"
    unset LD_PRELOAD
done
both_ways caught raft 5 4 "$mutants"/catalogue/S08-*.so

# The library runs no other lab's service.
rafts=() services=()
for plugin in "$mutants"/{raft,kv,catalogue}/*.so; do
    in_turn 20 || continue
    case $(nm -D --defined-only "$plugin") in
        *' kv_make'*) services+=("$plugin") ;;
        *' raft_make'*) rafts+=("$plugin") ;;
    esac
done
both_ways 'passes|caught|rare' raft 5 20 "${rafts[@]}"
both_ways 'passes|caught|rare' kv 5 20 "${services[@]}"
facts_end
