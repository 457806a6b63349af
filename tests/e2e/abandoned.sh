#!/usr/bin/env bash
# A run that ended before its test did has not passed: neither under long stalls
# (docs/faults.md) nor in the check for races (docs/grading.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
report=$scratch/report.json

# ---- Long stalls: a service without snapshots ----------------------------------

tests/stages/cut.sh kvraft 3A >"$scratch/kvraft.c"
holds "the service builds" "$lab" build "$scratch/kvraft.c" --lab kvraft -o "$scratch/3A.so"
service=(--impl "$scratch/3A.so")
shows 1 '^0 passed, 9 failed' grade 3B --seeds 1 --seed 3 --report "$report" "${service[@]}"
json_has "$report" '.score == 0 and .max_score == 42'

# An empty pass must not open the gate either.
shows 1 '^0 passed, 18 failed' grade 3B --seeds 2 --seed 2 --no-judge --report "$report" "${service[@]}"
json_has "$report" '.score == 0'

# The failure is that of the second run, and every command that it names says so.
one=(TestSnapshotRPC3B --seed 3 --policy stall-long "${service[@]}")
shows 1 'replay: .* --policy stall ' test "${one[@]}" --tape "$scratch/tape" --json "$report"
json_has "$report" '.tests[0].runs[0].policy == "stall"'
hash=$(jq -r '.tests[0].runs[0].hash' "$report")
json_has "$XDG_STATE_HOME/raftlab/last-failure.json" '.policy_name == "stall"'
shows 1 "^fail.*$hash" replay
shows 1 "^fail.*$hash" replay "$scratch/tape" "${service[@]}"
shows 1 "^fail.*$hash" replay "${one[@]}" --verify
has '^With long stalls, the test did not get to its end \(snapshots are taken: .* starts again with short ones'
has 'shrink .* --policy stall$'

# ---- Long stalls: a correct solution passes, whichever run counts ---------------

for how in --judge --verify -j1; do
    shows 0 '^60 passed, 0 failed$' test TestFailAgree2B TestRejoin2B TestPersist12C --seeds 20 \
        --policy stall-long --json "$report" $how
    json_has "$report" '[.tests[].runs[].policy] | unique == ["stall", "stall-long"]'
done

# ---- The check for races ---------------------------------------------------------

# This Raft cannot replicate, so it leaves the second test at once.
tests/stages/cut.sh raft 2A >"$scratch/raft.c"
races() {
    jq -n --args '{excused_tests: 0, seeds: 1, parts: [{name: "races", tests: [
        {races: $ARGS.positional, only_races: true, points: 10}]}]}' "$@" >"$scratch/races.json"
    "$lab" grade --rubric "$scratch/races.json" --impl "$scratch/raft.c" --report "$report" >"$out" 2>&1
}
races TestBasicAgree2B
json_has "$report" '.score == 0 and .passed == 0 and .tests[0].verdict == "not applicable"'
has 'is incomplete, because most of its runs failed early'
races TestInitialElection2A TestReElection2A TestBasicAgree2B
json_has "$report" '.score == 10 and .passed == 2 and .not_applicable == 1'
facts_end
