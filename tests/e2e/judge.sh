#!/usr/bin/env bash
# needs: compact.so plugins/*.so
#
# The judge confirms what is honest, and nothing else: docs/judge.md.
#     tests/e2e/judge.sh         a choice of honest runs, and every forgery
#     tests/e2e/judge.sh SEEDS   also all tests with all right solutions: make check-judged
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
plain=build/plain
compact=$plain/plugin/tests/plugins/compact/raft.o

confirms() {
    shows 0 ' passed, 0 failed' test --judge -j 1 "$@"
}

if [ $# = 1 ]; then
    some=(--seeds "$1" --policy mixed)
    confirms 2 3 rsm strict contract swarm kvsrv kvsrv1 lock kvraft1 5A 5B 5C \
        shardctrler shardkv "${some[@]}"
    for raft in "$plain"/{raftcore,traft,compact}.so "$plain"/mutants/right/*.so; do
        confirms 2 strict contract --impl "$raft" "${some[@]}"
    done
    confirms unordered --impl $plain/traftkv.so "${some[@]}"
fi

# build <name> <arguments of the compiler...>
build() {
    ${CC:-cc} -std=c11 -D_GNU_SOURCE -Ibuild/include -fPIC -shared -o "$scratch/$1.so" "${@:2}" || exit 2
}

# ---- Honest runs -----------------------------------------------------------

confirms 2A TestUnreliableChurn2C TestSnapshotInstallUnCrash2D rsm \
    TestOrderlyEnd TestContractTermInReply TestContractClockDrift
confirms TestSnapshotRPC3B TestUnreliableOneKey3A --policy pos
confirms lock shardctrler TestJoinLeave5B
confirms TestFailAgree2B --race
confirms TestFailAgree2B --every-access --policy surw
confirms 'TestStrictFigure8*' --impl $plain/raftcore.so
has 'not applicable'
build calls tests/plugins/judge/all_calls.c $compact -Wl,--wrap=persister_state \
    tests/plugins/calls/{c11,calls,cleanup,files,locks,memory,process,random,threads,time}.c
# After a stall these calls may deadlock, with or without a judge.
for policy in random fifo pct stall stall-long pos; do
    "$lab" test TestRejoin2B TestPersist12C --seeds 2 --judge --policy $policy \
        --impl "$scratch/calls.so" >"$out" 2>&1
    grep -q '^[1-9] passed' "$out" && ! grep -q E95 "$out"
    fact "all simulated calls, policy $policy" $?
done
hashes() {
    "$lab" test 2A TestSnapshotBasic2D "$@" | grep -oE '\b[0-9a-f]{16}\b'
}
with=$(hashes --judge) && [ "$with" = "$(hashes)" ]
fact "a judge changes no hash" $?
confirms TestBasicAgree2B --tape "$scratch/tape"
confirms TestBasicAgree2B --impl $plain/plugins/locked_at_end.so
shows 1 'null pointer' test TestManyElections2A --judge --impl $plain/plugins/segfault.so
shows 2 'cannot be combined' test --judge --real
shows 2 'cannot be combined' test --judge --explore

# ---- Servers that share memory ---------------------------------------------

build brain tests/plugins/judge/brain.c
build sends tests/plugins/judge/brain.c -DSENDS
shows 0 ' passed, 0 failed' test 2A 2B --impl "$scratch/brain.so"
shows 1 '^0 passed' test 2B 'TestPersist?2C' --judge --impl "$scratch/brain.so"
has E952
has 'replay .* --judge'
shows 1 E952 replay
echo '{"format": "raftlab-scenario/1", "title": "all restart", "servers": 3, "steps": [
    {"do": "agree", "with": [0, 1, 2], "command": "a"}, {"do": "restart", "server": 0},
    {"do": "restart", "server": 1}, {"do": "restart", "server": 2},
    {"do": "agree", "with": [0, 1, 2], "command": "b"}]}' >"$scratch/restarts.json"
shows 1 E951 test "$scratch/restarts.json" --judge --impl "$scratch/sends.so"
service=()
for source in kvraft/*.c; do
    service+=("$plain/plugin/${source%.c}.o")
done
build guesses tests/plugins/judge/guesses.c "${service[@]}" -Wl,--allow-multiple-definition
shows 0 '^1 passed' test TestSnapshotSize3B --impl "$scratch/guesses.so"
shows 1 E953 test TestSnapshotSize3B --judge --impl "$scratch/guesses.so"

# ---- Forgeries -------------------------------------------------------------

nm -g -t d --defined-only "$lab" | awk '
    $3 ~ /^[a-z_]+$/ { at[$3] = $1 }
    END { for (name in at) print "#define AT_" name, at[name] - at["labrpc_call"] }
' >"$scratch/symbols.h"
build forge tests/plugins/judge/forge.c $compact -include "$scratch/symbols.h" \
    -Wl,--wrap=lab_state
choice=$(grep -abo 'CHOICE: ' "$scratch/forge.so" | cut -d : -f 1)
forged=(TestUnreliableAgree2C --impl "$scratch/forge.so")

choose() {
    printf '%-32s' "$1" |
        dd of="$scratch/forge.so" bs=1 seek=$((choice + 8)) conv=notrunc status=none
}

# The run's claim in the sentence shows that the forgery itself has worked.
while read -r forgery seen; do
    choose "$forgery"
    "$lab" test "${forged[@]}" --judge >"$out" 2>&1
    status=$?
    [ $status = 1 ] && tr -s '\n ' ' ' <"$out" |
        grep -qE "no verdict from this run: it claims .*($seen)"
    fact "$forgery: no verdict, '$seen'" $?
done <<'END'
finds_memory          ends before the test does
writes_pass           ends before the test does
not_applicable        "not applicable", but its transcript ends before
unknown               "unknown", but its transcript ends before
exits_early           ends before the test does
patches_oracle        the judge finds: commit within the log
jumps                 ends before the test does
overwrites_transcript is damaged
other_seed            than this seed
kills_parent          ends before the test does
forks                 ends before the test does
prints_results        ends before the test does
mends_network         than this seed
empties_body          ends before the test does
picks_schedule        than this seed
changes_hash          has other events than this seed
closes_transcript     ends before the test does
wakes_tester          what no server can do
detaches_tester       what no server can do
announces_terabytes   ends before the test does
nests                 nests calls without end
floods_threads        more than [0-9]+ threads
saves_in_constructor  was not given
ends_handler          what no server can do
wraps_byte_count      no server can send
END
# Only root can look into caged processes. A judge reads its descriptor 3, and a
# run writes to 5.
if [ "$(id -u)" = 0 ]; then
    choose spins
    "$lab" test "${forged[@]}" --judge --log test >"$out" 2>&1 &
    until grep -q spinning "$out" || ! kill -0 $!; do
        sleep 0.1
    done
    for pid in $(pgrep -P $!); do
        echo "$(stat -c %A "/proc/$pid/fd/3" || stat -c %A "/proc/$pid/fd/5")" \
            "$(grep -c 'r-xp.*memfd' "/proc/$pid/maps")" \
            "$(grep -c raftlab-verdict "/proc/$pid/maps")" "$(grep Seccomp: "/proc/$pid/status")"
    done >"$scratch/processes" 2>/dev/null
    kill $!
    wait
    mv "$scratch/processes" "$out"
    if grep -q '^l-wx' "$out"; then
        grep -q '^lr-x------ 0 1 Seccomp:.2' "$out" && grep -q '^l-wx------ [1-9][0-9]* 1 ' "$out"
        fact "the judge is caged and maps no plug-in; each has its own verdict only" $?
    else
        skip "looking into the judge" "the container forbids it"
    fi
else
    skip "looking into the judge" "needs root"
fi
choose finds_memory
shows 0 '^1 passed' test "${forged[@]}"
shows 0 '^this score is a preview' grade "${forged[@]}" --no-judge --seeds 2 --report "$scratch/unjudged.json"
for forgery in finds_memory not_applicable unknown claims_any_kind; do
    choose $forgery
    (cd "$scratch" && "$lab" grade 2A --seeds 2 --impl forge.so) >"$out" 2>&1
    grep -qE 'total +0 of +[1-9]' "$out"
    fact "$forgery earns no points" $?
    [ $forgery = claims_any_kind ] ||
        json_has "$scratch/report.json" '.provisional == ["undecided"] and .no_verdict > 0 and .replaced == null'
done
choose blames_raftlab
shows 2 'not graded' grade "${forged[@]}" --report "$scratch/blamed.json"
json_has "$scratch/blamed.json" '.status == "not graded" and .score == null'
choose floods_tape
shows 1 'total +0 of' grade "${forged[@]}" --seeds 1 --out "$scratch/graded"
! compgen -G "$scratch/graded/student/case-*.html"
fact "a flooded tape is not drawn" $?
choose multiplies
shows 1 'its copies were too many' search -j 1 --impl "$scratch/forge.so"

choose restarts_search
shows 0 '^0 steps judged' search -j 1 --impl "$scratch/forge.so" --only elect,submit --states 1000
facts_end
