#!/usr/bin/env bash
# needs: zoo mutants/raft/01-*.so
#
# A timed scenario can tell any incident, and shrink leaves only the steps of it that are needed.
#
# Law: A correct design gets no failure or warning in a timed scenario with drawn voters, transfers, changes,
# crashes and calls, and each step that `shrink` leaves of one is needed.
set -u
cd "$(dirname "$0")/../.." || exit 2
root=$PWD cases=$PWD/tests/data/incidents
. tests/support/facts.sh
cd "$scratch" && cp "$cases"/*.json . || exit 2

# plant <incident> <solution> <bad, good or clock>: writes a folder of that name.
plant() {
    local file=$3/raft.c
    rm -rf "$3" && mkdir "$3"
    case $2 in
    plain) cp "$root/tests/designs/raft.c" "$file" ;;
    full) (cd "$root" && tests/stages/cut.sh fullraft reads) >"$file" ;;
    kvraft) file=$3/kvraft.c && cp "$root/tests/plugins/learner/kvraft.c" "$file" ;;
    kvraft1)
        file=$3/kvraft1.c
        (cd "$root" && tests/stages/cut.sh kvraft1 kvraft1) >"$file"
        (cd "$root" && tests/stages/cut.sh rsm RSM) >"$3/rsm.c"
        ;;
    esac
    [ ! -f "$cases/$1.$3.patch" ] || holds "$1 is planted" patch -s --no-backup-if-mismatch "$file" "$cases/$1.$3.patch"
}

# adds <options of run> <step...>: saves that run as added.json, with these steps in their places.
adds() {
    local options
    read -ra options <<<"$1"
    "$lab" run "${options[@]}" -o saved.json >/dev/null
    jq '.steps = (.steps + $ARGS.positional | sort_by(.at_ns))' saved.json --jsonargs "${@:2}" >added.json
}

# ---- The help ----

holds 'the help of run fits in 150 lines' test "$("$lab" help run | wc -l)" -le 150
shows 0 '^  transfer: .*\[at_ns\]' help steps

# ---- Natural attempts work, or are shown the line to write ----

shows 0 '^1 passed' run refused-demand.json
rejects 'write a timed scenario, with a step such as \{"do": "partition", "with": \["leader"\]' run refused-leader.json
rejects 'cannot play this "outage"; write a timed scenario' run refused-outage.json
rejects 'write \{"do": "transfer", "to": 2, "at_ns": 6000000000\}' run refused-transfer.json
adds '--lab kvraft --servers 3' '{"do": "put", "server": 0, "command": "x", "at_ns": 2}'
rejects '"put" takes no time; write \{"do": "begin_put"' run added.json

# ---- A call to an unreachable server fails or hangs ----

# last_failure <jq condition on its time in s>: of the calls in trace.json that fail before the servers shut down.
last_failure() {
    holds "the last call to fail has $1" is_true_of_list \
        "[.[] | select(.kind == \"rpc\" and .what == \"failed\" and .t < 20e9) | .t / 1e9] | max | . > 2 and $1" trace.json
}
for fault in --partition --crash; do
    shows 0 'unreachable servers fail at once' run $fault follower@2s-3s --unreachable fail --trace trace.json
    last_failure '. < 3.02'
    shows 0 'unreachable servers hang for up to 7 s' run $fault follower@2s-3s --unreachable hang --trace trace.json
    last_failure '. > 5 and . < 10'
done
shows 0 '^1 passed' run --drop 50%@2s-3s --unreachable hang --trace trace.json
last_failure '. < 3.02'
for seed in {1..8}; do
    "$lab" run --servers 3 --crash 0@2s-3s --load none --seed "$seed" | grep -o 'unreachable servers .*'
done | sort -u >choices
counted 'choices of the seeds' "$(wc -l <choices)" 2
rejects 'write fail or hang' run --unreachable never

# ---- Each new step takes effect at the server that its word names ----

adds '--lab fullraft --servers 3' '{"do": "transfer", "to": "follower", "at_ns": 3000000000}'
shows 0 '^  3\.[01].* leads in term 2$' run added.json
adds '--lab fullraft --servers 3' \
    '{"do": "change", "server": "leader", "voters": ["follower", "follower2"], "command": "x", "at_ns": 3000000000}'
shows 0 '^  [345]\..* leads in term 2$' run added.json
adds '--servers 3' '{"do": "crash_at", "server": "leader", "point": "after save", "nth": 1, "at_ns": 3000000000}'
shows 0 '^  3\..* crashes$' run added.json
has ' leads in term [2-9]$'
adds '--lab fullraft --servers 3' '{"do": "transfer", "server": "follower", "to": "leader", "at_ns": 3000000000}'
shows 3 'the server does not lead at 3.000 s' run added.json

for service in kvraft kvraft1; do
    adds "--lab $service --servers 3 --load none --partition leader@3s-9s" \
        '{"do": "begin_put", "clerk": 0, "key": "k", "command": "x", "with": ["old-leader"], "at_ns": 4000000000}' \
        '{"do": "expect", "what": "an answer to each call", "ms": 2000, "at_ns": 4000000000}'
    shows 1 'of clerk 0 had no answer from 4.000 s to 6.000 s' run added.json --no-diagnosis
    sed -i 's/old-leader/leader/; s/4000000000/7000000000/' added.json
    shows 0 '^1 passed' run added.json
done

"$lab" run --lab kvraft --clerks 1 --trace trace.json >"$out"
holds 'one clerk makes the calls of the load' is_true_of_list \
    '[.[] | select(.kind == "call" and .client >= 0 and .t < 10e9) | .client] | unique == [0]' trace.json
rejects 'only a service has clerks' run --clerks 2
rejects 'answers need clerks' run --expect answers:1s

tally "$root/tests/support/drawn_steps.py" "$lab" fair 1 2 raft fullraft kvraft

# ---- shrink ----

plant noleader kvraft1 bad
shows 1 E501 run --lab kvraft1 --partition leader@2s-4s --pause leader@5s-7s --crash leader@8s-9s --seeds 100 --fail-fast \
    --no-diagnosis --impl bad

thorough || facts_exit

shows 1 '^shrunk to [1-4] steps .*each is needed' shrink --seconds 3600
json_has shrunk.json '[.steps[].do] | index("outage") == null'
shows 1 E501 run shrunk.json --impl bad --fail-fast --no-diagnosis
shows 1 '^none of your [1-4] steps can be removed' shrink --seconds 3600 -o again.json

tally "$root/tests/support/drawn_steps.py" "$lab" needed 1 $((3 * EFFORT)) \
    "$root"/build/plain/mutants/raft/01-*.so

plant lease full clock
shows 1 'stopped or slowed a clock' run lease-shrunk.json --impl clock --no-diagnosis
has X14

# ---- A mistake that does no harm is reported, above the count ----

patch -s -o hasty.c "$root/tests/plugins/compact/raft.c" "$root"/tests/mutants/student/12-*.patch
shows 0 'W107' run --servers 3 --partition leader@2s-4s --seeds 3 --impl hasty.c
holds 'the count is the last line' [ "$(tail -n 1 "$out")" = '3 passed, 0 failed' ]

# ---- Twelve public incidents ----

told=0
while read -r name solution code arguments; do
    told=$((told + 1))
    read -ra options <<<"$arguments --no-diagnosis"
    plant "$name" "$solution" bad
    shows 1 "explain $code" run "${options[@]}" --seeds 100 --fail-fast --impl bad
    plant "$name" "$solution" good
    shows 0 "^$((20 * EFFORT)) passed" run "${options[@]}" --seeds $((20 * EFFORT)) --impl good
done < <(grep -v '^#' "$cases/stories.txt")
counted incidents $told 12

designs=("$root"/build/plain/zoo/*.so)
tally "$root/tests/support/drawn_steps.py" "$lab" fair 3 $((4 * EFFORT)) fullraft kvraft kvraft1
tally "$root/tests/support/drawn_steps.py" "$lab" fair 3 1 "${designs[@]/#/raft:}"
facts_end
