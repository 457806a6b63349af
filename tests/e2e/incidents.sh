#!/usr/bin/env bash
# needs: compact.so
# needs: zoo plain-kit mutants/fullraft-right/leases.so mutants/services-right/kvraft*.so
#
# Can the options of "raftlab run" tell a real incident, and are they fair to correct code?
#
# Law: A correct design fails no mixture of the fault options of `run`, and the file of `-o` repeats the run.
set -u
cd "$(dirname "$0")/../.." || exit 2
root=$PWD build=$PWD/build/plain
. tests/support/facts.sh
holds 'the patches apply' make -s -o raftlab incidents
unset MAKEFLAGS MAKELEVEL CC SEEDS
ln -s -t "$scratch" "$root"/{raftlab,build,course,tests,examples} && cd "$scratch" || exit 2

# ends <status> <arguments of raftlab...>
ends() { shows "$1" '' "${@:2}"; }

# on_screen <status> <command>: it fits 80x24, together with itself and the next prompt.
on_screen() {
    local rows=$((23 - (${#2} + 81) / 80))
    TERM=dumb script -qec "stty cols 80 rows 24; $2" /dev/null </dev/null | sed 's/\r$//; s/.*\r//' >"$out"
    status=${PIPESTATUS[0]}
    [ "$status" = "$1" ] && awk -v rows=$rows 'length > 80 { wide = 1 } END { exit wide || NR > rows }' "$out"
    fact "$2 fits a screen" $?
}

# The command with which the last screen ends.
next_command() { sed -n '/^Next: /,$p' "$out" | sed '1s/^Next: //'; }

# ---- Correct solutions pass, and stored files keep their runs ----------------

tally tests/support/drawn_options.py "$lab" 1 2 raft fullraft kvraft kvraft1 "raft:$build/compact.so"

# 0.7 saved these files, and 0.8 counted so many RPCs, bytes and commits. The reference
# has changed since, so two of them run on code that has not. A grade's checks add nothing to such a run.
mkdir service && cp tests/plugins/compact/raft.c tests/plugins/learner/kvraft.c service
shows 0 ' 1125 +82027 +144 ' run tests/data/timed/0.7-mixed.json --require-optional
shows 0 ' 494 +11063 +59 ' run tests/data/timed/0.7-leader.json --impl "$build/compact.so" --require-optional
shows 0 ' 1793 +39815 +92 ' run tests/data/timed/0.7-service.json --impl service --require-optional

# ---- What 0.7 could not tell -------------------------------------------------

backs_up=(run --servers 3 --partition 0@1s-5s --crash leader@3s-4s --impl build/incidents/never-backs-up.c)
shows 1 'no snapshots$' "${backs_up[@]}" --seeds 20 --fail-fast --no-diagnosis
shows 0 'server 0 installs a snapshot' "${backs_up[@]}" --snapshots 10 --load 50ms
shows 0 ' 0 -> 1$' run tests/data/timed/link.json
ends 0 run --lab fullraft --partition 1@2s-7s

sed 's/op.kind != GET && isNew(kv, &op)/op.kind != GET \&\& (isNew(kv, \&op), 1)/' tests/plugins/learner/kvraft.c >kvraft.c
shows 1 'explain E501' run --drop 10% --impl kvraft.c --seeds 3 --no-diagnosis

thorough || facts_exit

# ---- The README's start ------------------------------------------------------

start=$(sed -n 's/^    \(.*buggy_raft.c\)$/\1/p' "$root/README.md")
on_screen 1 "$start"
has 'partitioned'
has E112
expect 1 'last_log_index >= last_index\(rf\)' bash -c "$(next_command)"
expect 0 '^20 passed' bash -c "${start/--partition leader@2s-5s/} --seeds 20"
sed 's/args->last_log_index >= last_index(rf)/(args->last_log_term == mine \&\& &)/' examples/buggy_raft.c >repaired.c
expect 0 '^20 passed' bash -c "${start/examples\/buggy_raft.c/repaired.c} --seeds 20"

on_screen 1 './raftlab run --crash all@1s-2s --pause all@3s-4s --drop 100%@5s --expect commits@6s --impl repaired.c'
has 'your own demand'

# ---- The gallery -------------------------------------------------------------

gallery=$(sed -n '/^## Public incidents/,/^## Planted/p' "$root/docs/gallery.md" | sed -z 's/\\\n *//g')
told=0
# shellcheck disable=SC2016 # the backticks are Markdown's
while read -ra command && read -r repaired; do
    told=$((told + 1))
    ends 1 "${command[@]}"
    ends 1 why --seconds 600
    ends 1 shrink --seconds 600
    ends 1 run shrunk.json --impl "${command[-1]}"
    "$lab" run shrunk.json --impl "$repaired" --seeds 20 >"$out"
    fact 'the repaired code passes the shrunk scenario' $?
    command[-1]=$repaired
    shows 0 '^20 passed' "${command[@]}"
done < <(sed -n 's/^    \.\/raftlab //p; s/^[A-Za-z ]* passes with `\(--impl \)\?\([^`]*\)`.*/\2/p' <<<"$gallery")
counted incidents $told "$(grep -c '^### ' <<<"$gallery")"

# ---- Each fault begins and ends, and the tools follow ------------------------

for fault in '--cut leader-others' '--cut leader-to-followers' '--cut others-to-leader' '--pause leader' \
    '--slow all:2s' '--slow-disk all:2s' '--slow-apply all:2s' '--drop 100%' '--delay 2s'; do
    read -ra options <<<"run --servers 3 $fault@2s-5s"
    ends 0 "${options[@]}" --expect commits:200ms@1s-2s --expect all:commits:400ms@9s-10s
    shows 1 'explain E313' "${options[@]}" --expect commits:200ms@2s-5s --tape run.tape --verify -o told.json
    expect 1 'E313' bash -c "$(sed -n 's/^  replay: \(.*\) --log all$/\1/p' "$out")"
    ends 1 replay run.tape
    shows 1 'your demand' why --seconds 600
    ends 1 shrink --seconds 600
    json_has shrunk.json ".steps == $(jq -c .steps told.json)"
done

# A shrunk safety failure has lost the demand, which might no longer be fair.
read -ra options <<<"${start#./raftlab }"
ends 1 "${options[@]}" --seeds 9 --pause follower@1s-1100ms --slow 0:5ms --slow-disk 1:2ms --slow-apply 2:2ms \
    --cut 0-to-1@9s --expect commits@1s-2s
ends 1 why --seconds 600
ends 1 shrink --seconds 600
json_has shrunk.json '[.steps[].do] | index("expect") == null'

# One direction of a link stays open, and the load goes on past a server that is held up.
ends 0 run --cut others-to-leader@2s --expect no-new-leader@2s --seeds 5
shows 1 E314 run --cut leader-to-others@2s --expect no-new-leader@2s
ends 0 run --pause follower@2s --slow-disk follower2:100ms@2s --expect commits:500ms@2s --seeds 5 --judge
shows 1 E313 run --partition follower@2s --expect follower:commits@3s
ends 3 run --servers 2 --cut leader-0@2s --cut leader-1@2s
ends 3 run --drop 100% --crash leader@2s --expect commits@3s

# The load of fullraft reads, too.
{
    cat tests/designs/raft.c
    echo 'bool raft_read(struct raft *rf, uint64_t *index) { *index = rf->commit_index; return rf->role == LAB_LEADER; }'
} >reads.c
for fault in --partition --pause; do
    shows 1 'no stale read' run --lab fullraft $fault leader@2s-5s --impl reads.c --seeds 20 --fail-fast
done
ends 0 run --lab fullraft --drop 0% --impl reads.c

# ---- Words for servers, and the choices of the seed --------------------------

for seed in {1..12}; do
    ends 0 run --seed "$seed" --verbose --crash follower@2s-6s --pause leader@3s-5s \
        --slow old-leader:1ms@7s --slow-disk follower:1ms@7s
    awk '{ server = $5 + 0 } / leads / && $1 < 2 { leader = server } / crashes/ { down = server }
        / is paused/ { paused = server } /network needs/ { old = server } /disk needs/ { again = server }
        END { exit !(paused == leader && old == leader && down != leader && again == down) }' "$out"
    fact 'each word stands for its server' $?

    ends 0 run --seed "$seed" --servers 3 --partition follower@2s-9s --duration 10s --lab fullraft
    head -n 1 "$out" | cut -d: -f2 >>choices
    awk 'NR == 1 { pause = $7 } /the load end/ { ms = $3 * pause } END { exit ms < 8000 || ms > 10000 }' "$out"
    fact 'the load has the pace that the timeline states' $?
done
fact 'the seeds make different choices' $(($(sort -u choices | wc -l) < 6))
shows 0 'server 2 installs a snapshot' run --lab kvraft --crash 2@1s-5s --snapshots 500B
ends 0 run --load 1s
has_no 'first new entry'
rejects 'longer than the span' run --expect commits:5s@3s-4s
ends 0 run --load none --json report.json
json_has report.json '[.. | .commits? // empty] | unique == [1 + 5]' # the demand, and each server's turn

# ---- Timed steps in a file ---------------------------------------------------

# plays <status> <step...>: they follow a load, two seconds apart.
plays() {
    printf '%s\n' '{"do": "load", "ms": 50}' "${@:2}" | jq -s '{format: "raftlab-scenario/1", title: "t", servers: 3,
        steps: to_entries | map(.value + {at_ns: (.key * 2000000000 + 1)})}' >file.json
    ends "$1" run file.json
}
deaf='"do": "links", "from": ["others"], "to": ["leader"], "state"'
commit='{"do": "expect", "what": "a commit", "ms": 1000}'
plays 1 "{$deaf: \"cut\"}" "$commit"
plays 0 "{$deaf: \"cut\"}" "{$deaf: \"open\"}" "$commit"
plays 0 "{$deaf: \"cut\"}" '{"do": "heal"}' "$commit"
plays 0 '{"do": "stall", "server": "leader"}' '{"do": "resume", "server": "old-leader"}' "$commit"
plays 0 '{"do": "slow", "server": "follower", "part": "disk", "ms": 2000}'
plays 2 "{$deaf: \"held\"}"
plays 2 '{"do": "stall", "server": "follower3"}'
plays 2 '{"do": "stall", "server": "old-leader"}'
plays 2 '{"do": "stall", "server": "others"}'
plays 2 "${commit/1000/3000}" '{"do": "demand", "what": "progress"}'

# ---- In a lab's folder -------------------------------------------------------

"$lab" new mine >/dev/null && cp tests/designs/raft.c mine || exit 2
expect 0 '^3 passed' make -s -C mine run SEEDS=3 ARGS='--drop 20%'
expect 0 'what-if.json' make -s -C mine run
cp examples/buggy_raft.c mine/raft.c
expect 2 '^Next: make why$' make -s -C mine run ARGS='--servers=3 --partition=leader@2s-5s --crash=leader@4s'
expect 0 'on_RequestVote' make -s -C mine why

"$lab" new --lab kvraft mine >/dev/null && cp tests/designs/raft.c mine && cp kvraft.c mine/kvraft || exit 2
expect 2 E501 make -s -C mine/kvraft run ARGS='--drop 20%'
"$lab" new --lab kvsrv mine >/dev/null || exit 2
expect 2 'only for raft' make -s -C mine/kvsrv run ARGS='--drop 20%'

names() { grep -oE -- '--[a-z-]+' | grep -vx -- --help | sort -u; }
holds 'make knows all fault options' diff <("$lab" help faults | grep -oE '^  --[-a-z]+(, --[-a-z]+)?' | names) \
    <(grep -A 2 '^fault_options' "$root/course/handout/lab.mk" | names)

# ---- The help's examples, and more designs -----------------------------------

examples=0
while read -ra options; do
    examples=$((examples + 1))
    ends 0 "${options[@]}"
done < <("$lab" help run | sed -n 's/^  raftlab //p')
counted examples $examples 4

designs=("$build"/zoo/*.so)
tally tests/support/drawn_options.py "$lab" 3 "$EFFORT" "${designs[@]/#/raft:}" \
    fullraft:"$build"/{raftcore,mutants/fullraft-right/leases}.so \
    kvraft:"$build"/mutants/services-right/kvraft-{quorum,followers}.so \
    kvraft1:"$build"/mutants/services-right/kvraft1-{quorum,followers}.so

facts_end
