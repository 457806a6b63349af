#!/usr/bin/env bash
# needs: mutants/raft/01-*.so
# needs: mutants/raft/03-*.so mutants/kv/01-*.so mutants/kv/06-*.so
# needs: mutants/kv/12-*.so mutants/kv/14-*.so mutants/student/22-*.so
# needs: mutants/student/12-*.so race/get-state-*.so
#
# raftlab shrink and why, and the stories of test, grade and replay (docs/finding-bugs.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
mutants=$PWD/build/plain/mutants
votes=$mutants/raft/01-votes-without-comparing-logs.so
file=$scratch/s.json

# shrinks <regular expression> <test> <seed> <plug-in> [option]: however slow the machine is.
shrinks() {
    shows 1 "$1" shrink "$2" --seed "$3" --impl "$4" "${@:5}" -o "$file" --seconds 3600
}

# states <jq filter>: of the scenario.
states() {
    is_true "$1" "$file"
    fact "its file has $1" $?
}

# ---- Steps ----
shrinks '^shrunk to 3 steps .*each is needed, fails at 20 of 20 seeds' TestSwarmThree 1 "$votes" -j 1
states '.breaks.rule == "leader completeness"'
shows 1 '0 passed, 5 failed' run "$file" --seed 100 --seeds 5 --impl "$votes"
shows 0 '^step 3 .* had no effect' run "$file"
shows 3 'not applicable' run "$file" --impl course/labs/raft/raft.c
cp "$file" "$scratch/first.json"

# ---- Wrong usage ----
failing=(TestSwarmThree --seed 1 --impl "$votes")
shows 0 'pass, so there is nothing to explain' shrink TestSwarmThree --seed 1 -o "$file"
shows 2 'needs one test and the seed' shrink TestSwarmThree
shows 2 'why takes one' why 2B --seed 1
shows 2 'must end in .json' shrink "${failing[@]}" -o x.txt
shows 2 'cannot write' shrink "${failing[@]}" -o "$scratch/no/x.json"
shows 2 'Not a directory' test "${failing[@]}" --explain "$file"
shows 2 'cannot be combined' test "${failing[@]}" --explain "$scratch" --real

# ---- Why ----
shows 1 '^  the mistake became visible in .*handle_vote_request' \
    why TestRejoin2B --seed 1 --impl "$votes" -o "$scratch/why.html" --seconds 3600 --verbose

thorough || facts_exit

shows 1 'becomes leader of term [0-9]+ without the entry' \
    why TestFigure8Unreliable2C --seed 1 --impl "$votes" -o "$scratch/why.html" --seconds 3600 --verbose
has '^  the mistake became visible in .*handle_vote_request \(.*vote.c:[0-9]+\)'
grep -q 'was more up to date than the request' "$scratch/why.html"
fact "the picture marks the cause" $?

# Seven steps show this bug, whether or not a second suffices to find them.
shows 1 '^picture: ' shrink TestSwarmThree --seed 1 --impl "$mutants"/student/12-*.so -o "$file" --seconds 1
has_no 'needs exact times'

# ---- The result is minimal and repeatable ----
# The save that begins server 2's election is no effect of the heartbeat before it.
shrinks '^shrunk to 3 steps' TestFigure8Unreliable2C 1 "$votes"
shrinks 'takes command a' TestSwarmThree 1 "$votes" -j 3
cmp -s "$file" "$scratch/first.json" && [ -s "$scratch/s.html" ]
fact "the result does not depend on -j, and has a picture" $?
for step in 0 1 2; do
    jq "del(.steps[$step])" "$file" >"$scratch/less.json"
    "$lab" run "$scratch/less.json" --impl "$votes" >"$out"
    grep -q ' 0 failed' "$out"
    fact "it needs steps[$step]" $?
done

shows 1 'was committed; server . reported that' test TestStrictFigure8Committed --impl "$votes" --lab-state=warn

# The last name ends a line of the failure's text.
shrinks 'then: .* applied [a-z], but .* applied [a-z]$' TestRejoin2B 1 "$votes" --lab-state=warn --require-optional

# ---- Where it appears by itself; how far it gets there depends on the machine ----
file=$scratch/report.json
shows 1 "^  picture: $scratch/told/TestSwarmThree-1.html" \
    grade "${failing[@]}" --seeds 1 --explain "$scratch/told" --json "$file"
grep -A 1 '^  the rule: ' "$out" | grep -qE '^  (shrunk to|a search finds)'
fact "the story follows the rule" $?
states '[.. | objects | select(.story and .picture)] | length == 1'
file=$scratch/s.json
shows 1 '^  shrink and draw it: .* shrink TestSwarmThree --seed 1 --impl ' replay "${failing[@]}"
shows 1 '^TestSwarmThree, seed 1: fail' shrink -o "$file"
"$lab" test "${failing[@]}" >"$out"
! grep -q picture "$out"
fact "a pipe gets no story unless it asks" $?
script -qefc "$lab test ${failing[*]}" /dev/null >"$out" </dev/null
has "picture: $XDG_STATE_HOME/raftlab/shrunk.html"

# ---- Other kinds of failure ----
# Only the order of one clerk's own calls shows that this get is stale.
shrinks ' steps with 3 servers' TestUnreliable3A 1 "$mutants"/kv/06-*.so
states '.breaks.detail == "by a stale or lost value"'
shrinks 'get -> "a a "' TestUnreliable3A 1 "$mutants"/kv/01-*.so
states '.breaks.detail == "by an append that counts twice"'
shrinks 'each is needed' TestSwarmThree 1 "$mutants"/student/22-*.so
states '.breaks.rule == "double free" and (.breaks.detail | startswith("in "))'
shrinks ' 1 step with 3 servers' TestInitialElection2A 1 build/plain/race/get-state-without-lock.so --race
shrinks '^not shrunk: only the test' TestSnapshotSize3B 1 "$mutants"/kv/14-*.so

# Only steps that fit the cluster reach this one at every seed, and only a disk the next.
expect 0 '^1 of 1 became scenarios' tests/zoo/shrinks.sh 'drip vote-not-saved'
read -ra flags < <("$lab" flags)
tools/mutants/mutant_build.sh tests/mutants/writes/01-*.patch "$scratch/writes.so" "${CC:-cc}" "${flags[@]}"
shrinks 'the disk of server . is failing' TestSwarmThree 1 "$scratch/writes.so"
has 'fails at 20 of 20 seeds'

# Leaving out its last connection must not count as the same lack of progress.
tools/mutants/mutant_build.sh tests/mutants/catalogue/R12-*.patch "$scratch/stuck.so" "${CC:-cc}" "${flags[@]}" -O0
shrinks 'must agree on a command called' TestBasicAgree2B 1 "$scratch/stuck.so"
shows 0 '1 passed' run "$file"

shrinks 'the rsm of server . is asked to increment' TestLeaderPartitionRSM 1 "$mutants"/raft/03-*.so
has '^a search finds'

# A log without an order has no steps, so its runs keep their times.
shrinks "clerk . retries its append" TestLossUnordered 1 "$mutants"/kv/12-*.so
shows 1 'the same run as on the tape' replay "$scratch/s.tape" --impl "$mutants"/kv/12-*.so
facts_end
