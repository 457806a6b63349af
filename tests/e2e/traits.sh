#!/usr/bin/env bash
# Traits (docs/hunt.md): three safe designs that the contract rules out pass
# once they declare themselves, but in a grade only if the rubric agrees.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
all_pass='^[1-9][0-9]* passed, 0 failed$'
report=$scratch/result/report.json
reference=course/labs/fullraft/solution

# build <name> <patch> <traits>
build() {
    printf '#include "raftapi/traits.h"\nconst unsigned raft_traits = %s;\n' "$3" >"$scratch/traits.c"
    rm -rf "$scratch/course" && cp -r --parents $reference "$scratch" &&
        patch -s -p1 -d "$scratch" <"tests/data/traits/$2.patch"
    holds "$1 is built" cc -iquote "$scratch" "${flags[@]}" -O0 -o "$scratch/$1.so" "$scratch/$reference"/*.c "$scratch/traits.c"
}
build learners learners-lead RAFT_LEARNERS_MAY_LEAD
learners=(TestLearnersAreNotElected --impl "$scratch/learners.so")
shows 0 "$all_pass" test "${learners[@]}" --judge --verify
shows 1 'only voters are elected' test "${learners[@]}" --traits RAFT_NO_JOINT --verify --tape "$scratch/tape"
has 'replay .* --traits RAFT_NO_JOINT'
shows 1 'only voters are elected' replay
shows 1 'the same run as on the tape' replay "$scratch/tape" --impl "$scratch/learners.so"

build single no-joint RAFT_NO_JOINT
build one no-joint RAFT_ONE_CHANGE
build retire removed-retire RAFT_REMOVED_RETIRE
build future no-joint 64

shows 3 'declares RAFT_NO_JOINT' test TestJointDisjoint TestJointChurn --impl "$scratch/single.so"
has '^0 passed, 0 failed, 2 not applicable'
shows 3 'refuses to change several voters' test TestJointDisjoint --traits none --impl "$scratch/single.so"
has '^0 passed, 0 failed, 1 not applicable'
shows 0 "$all_pass" test TestLearnersCatchUp TestMembersChurn -j 1 --judge --impl "$scratch/one.so"

churn=(test TestMembersChurn --seeds 4 -j 1 --impl "$scratch/retire.so")
shows 0 "$all_pass" "${churn[@]}"
shows 1 'the members make progress' "${churn[@]}" --traits none --fail-fast

shows 2 'unknown bits 0x40' test TestMembersAdd --impl "$scratch/future.so"
shows 2 "'RAFT_NO_JOINT,': must be none, or some of" test --traits RAFT_NO_JOINT,

# ---- Grades ----

# grade <plug-in> <test> <accepted traits>
grade() {
    jq -n --arg test "$2" --argjson traits "$3" '{seeds: 1, excused_tests: 0, parts: [{name: "a", tests: [
        {test: "TestMembersAdd", points: 1}, {test: $test, points: 2}]}]} +
        if $traits then {accepted_traits: $traits} else {} end' >"$scratch/rubric.json"
    "$lab" grade --rubric "$scratch/rubric.json" --impl "$scratch/$1.so" --out "$scratch/result" -j 1 >"$out" 2>&1
}
grade learners TestLearnersAreNotElected null
json_has "$report" '.score == 1 and .traits.ignored == "RAFT_LEARNERS_MAY_LEAD"'
holds 'the command in the feedback ignores the trait too' grep -e '--traits=none' "$scratch/result/results.json"
grade learners TestLearnersAreNotElected '["RAFT_LEARNERS_MAY_LEAD"]'
json_has "$report" '.score == 3 and .traits.accepted == "RAFT_LEARNERS_MAY_LEAD"'
grade single TestJointDisjoint '["RAFT_REMOVED_RETIRE"]'
json_has "$report" '.score == 1 and .losses[0].code == "E330"'
grade single TestJointDisjoint '["RAFT_NO_JOINT"]'
json_has "$report" '.score == 1'
has 'not applicable'
grade single TestJointDisjoint '["RAFT_WRITES_MAY_FAIL"]'
has 'accepted_traits: must name some of'

for each in single one learners retire; do
    shows 0 '^[1-9][0-9]* passed, 0 failed' test members joint reads transfer -j 1 --impl "$scratch/$each.so"
done
facts_end
