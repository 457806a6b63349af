#!/usr/bin/env bash
# needs: plain-kit
#
# A course's test can record a history of each model of lincheck, and a violation is told
# in the clients' terms. The lab txn has the transactions of real servers.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD
cd "$scratch" || exit 2

mkdir -p cs/tests && cp "$root/tests/data/histories/models.c" cs/tests
echo '{"format": "raftlab-course/1", "tests": ["tests/*.c"], "labs": {"raft": {}}}' >cs/course.json
models=$(sed -n 's/^extern const struct lin_model \(lin_.*\);/\1/p' "$root/lib/lincheck/lincheck.h" | wc -w)
shows 0 "^$models passed, 0 failed" test right --course cs --judge

rows=0
while IFS='|' read -r name says; do
    shows 1 "^  breaks \"history fits\": $says" test "TestWrong$name" --course cs --judge --no-diagnosis
    rows=$((rows + 1))
done <<'T'
Register|key "k": clerk 1's cas "1" to "2" -> mismatch, from .* fits no order
KV|key "k": clerk 1's get -> "12",
Versioned|key "k": clerk 1's get -> "1" at version 2,
Mutex|key "k": clerk 1's acquire,
Lock|key "k": clerk 1's release "you",
Queue|key "k": clerk 1's dequeue -> "c",
List|key "k": clerk 1's read -> \["c" "a b"\],
Set|key "k": clerk 1's read -> \["c"\],
Counter|key "k": clerk 1's read -> "5",
Registers|no order of the transactions explains what T201 has read
T
has '^ +T201 \(clerk 1, .*\) reads "1" from "x y"$'
counted models $rows "$models"

while IFS='|' read -r name says; do
    "$lab" test "Test$name" --course cs >"$out" 2>&1
    has "^internal +Test$name "
    has "$says"
done <<'T'
NoModel|lists no model "stack"
NoFunction|the model queue has no .function "pop"
NoCall|has no open operation with .id 7
NoOutcome|.outcome is HISTORY_OK or HISTORY_NO_EFFECT
NoRead|has 1 .values for 0 reads
SameId|with .id 1 has returned before
EmptyItem|cannot be told from an empty queue
NoCrashes|needs .crashes for .only_lulls
T
facts_end
