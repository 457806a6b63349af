#!/usr/bin/env bash
# needs: plugins/*.so
#
# What a student does with a failure: read why, repeat it, stop at the first
# one. One line for each fact; last line "N passed, N failed".
# Usage: tests/e2e/failures.sh [directory of the program]
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
bait=$build/plugins
. tests/support/facts.sh

# ---- explain -----------------------------------------------------------------

shows 0 '^E103  state machine safety$' explain
shows 0 '^If a server has applied a log entry at a given index' explain E103
shows 0 '^E103 state machine safety$' explain e103
shows 0 '^E103 state machine safety$' explain State machine safety
shows 0 '^W101 ' explain all
shows 2 "there is no rule 'E1'; nearest: " explain E1

# ---- Repeating the last failure ----------------------------------------------

shows 2 'no failure is remembered: run a test first' replay
shows 1 '^2 passed, 1 failed$' test TestInitialElection2A TestManyElections2A \
    TestBasicAgree2B --policy fifo --seed 3 --impl "$bait/relock.so"
cd / || exit 2
shows 1 "replay TestManyElections2A --seed 3 --impl $bait/relock.so --policy fifo$" \
    replay
grep -q '^TestManyElections2A, seed 3: deadlock$' "$out"
fact "replay without arguments repeats it, from every directory" $?
shows 0 '^pass ' replay --impl "$build/raft.so"
shows 0 ' 0 failed$' test TestInitialElection2A
shows 1 'TestManyElections2A, seed 3' replay
[ "$(ls -A "$scratch/state/raftlab")" = last-failure.json ]
fact "one file is kept" $?
echo '{}' >"$scratch/state/raftlab/last-failure.json"
shows 2 'last-failure.json is damaged' replay
XDG_STATE_HOME='' HOME='' shows 1 ' 1 failed$' \
    test TestManyElections2A --impl "$bait/relock.so"
cd - >/dev/null || exit 2

# ---- One cause, many tests ---------------------------------------------------

# Server 0 always leads, also when it is cut off.
shows 1 '^a server acted as the leader of a term that it had not won: 2 tests fail, starting with TestReElection2A at seed 1$' \
    test TestReElection2A TestManyElections2A --impl "$bait/decent.so"
grep -q '^  as TestReElection2A: a server acted as the leader of a term that it had not won$' "$out"
fact "a failure like an earlier one is not explained again" $?
[ "$(grep -c '^  explain: ' "$out")" = 1 ]
fact "but the first one is" $?

shows 1 '^1 passed, 1 failed, 11 not run$' test 2A 2B --fail-fast -j 2 \
    --impl "$bait/decent.so"
shows 1 '^0 passed, 1 failed, 2 not run$' test TestManyElections2A --seeds 3 --fail-fast --impl "$bait/decent.so"
has_no 'stopped'
shows 1 ' seed 1: fail$' test TestManyElections2A --seeds 3 \
    --impl "$bait/decent.so" --json "$scratch/report.json"
grep -q '"code": "E301"' "$scratch/report.json"
fact "the report has the code" $?

facts_end
