#!/usr/bin/env bash
# needs: mutants/raft/01-*.so mutants/raft/07-*.so
#
# Gates, the safety cap, the check for races and the Raft below a service: each
# applies only where a rubric asks for it (docs/rubrics.md). Also checks that a
# regrade loses no report.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
rubric=$scratch/rubric.json report=$scratch/result/report.json
wrong=build/plain/mutants/raft/07-vote-saved-as-none.so
base='{"seeds": 1, "parts": [
    {"name": "a", "tests": [{"test": "TestPersist12C", "points": 50},
                            {"test": "TestStrictVoteNotDurable", "points": 1}]},
    {"name": "b", "needs": "a", "tests": [{"test": "TestBasicAgree2B", "points": 49}]}]}'
capped='.parts[0].tests[0].gate = "TestPersist*" | .safety_cap = 0.9'

# scores <points> <change to the rubric> [option...]
scores() {
    jq "$2" <<<"$base" >"$rubric"
    "$lab" grade --rubric "$rubric" --impl "$wrong" --out "$scratch/result" "${@:3}" >"$out" 2>&1
    json_has "$report" ".score == $1"
}

# refused <change to the rubric> <message>
refused() {
    jq "$1" <<<"$base" >"$rubric"
    shows 2 "$2" rubric "$rubric"
}

scores 50 . --verbose
has 'pass rate'
json_has "$report" '[.losses[] | .code, .points_lost, .tests] == ["E101", 50, 2]'
scores 90 "$capped"
json_has "$scratch/result/results.json" \
    '.score == 90 and (.output | test("next: make why TEST=TestStrictVoteNotDurable SEED=1"))'

hash=$(jq .rubric_hash "$report")
scores 90 "$("$lab" rubric --expand "$rubric")"
json_has "$report" ".rubric_hash == $hash"
scores 90 "$capped"' | .parts[0].tests[1] += {visibility: "hidden", feedback: "nothing"}'
! grep -rE 'VoteNotDurable|E101|both leader' "$scratch"/result/{student,results.json} >"$out"
fact "the causes tell nothing of a hidden test" $?
scores 10 '.parts = [{name: "a", tests: [{test: "2A", total: 10}]}]'
json_has "$report" '[.tests[].points] == [3.33, 3.33, 3.34]'
lab=prove shows 0 '^Result: PASS' -e cat "$scratch/result/student/results.tap"
json_has "$report" '.first_seed == "1" and .seeds == 1 and (.implementation | endswith(".so"))'

refused '.parts[0].tests[0].gate = "TestBackup2B"' "tests\[0\].gate: 'TestBackup2B' is not one"
refused '.parts[0].tests[0].total = 3' 'total: cannot be combined'
refused '.parts[0].tests[0].only_races = true' 'belongs to a row with races'
refused '.safety_cap = 90' 'safety_cap: must be a number from 0 to 1'
refused '.reference_raft = "no"' 'must be true or false'
refused '.version = 2 | .novelty = 1' 'upgrade raftlab'

# A part may gain a test that has no points. It stays out until a row gives it some.
added=TestDeposedBySnapshotKVRaft1 expanded=$scratch/expanded.json
part='.parts = [{name: "a", tests: [{test: "kvraft1"}]}]'
jq "$part" <<<"$base" >"$rubric"
shows 0 "warning: .*tests\[0\] .*\b$added\b" rubric "$rubric"
"$lab" rubric --expand "$rubric" >"$expanded"
json_has "$expanded" "[.parts[].tests[].test] | index(\"TestBasicKVRaft1\") and (index(\"$added\") | not)"
jq "$part | .parts[0].tests += [{test: \"$added\", points: 3}]" <<<"$base" >"$rubric"
shows 0 "^a +3 .* $added$" rubric "$rubric"
has_no "warning: .*$added"
refused ".parts[0].tests[0] = {test: \"$added\"}" 'tests\[0\].points: '
refused '.parts[0].tests[0] = {test: "strict"}' 'tests\[0\].points: '

printf '\xef\xbb\xbf%s\r\n' "$base" >"$rubric"
shows 0 '^3 items' rubric "$rubric"

# In this test only its reports give this mutant away.
wrong=build/plain/mutants/raft/01-votes-without-comparing-logs.so
"$lab" search --impl "$wrong" -o "$scratch/found.json" >"$out"
found='.parts = [{name: "s", tests: [{scenario: "found.json", points: 3}]}]'
scores 0 "$found"
scores 3 "$found | .parts[0].tests[0].lab_state_warns = true"
has 'reported state: breaks "leader completeness"'

# This Raft cannot commit, but has no race in the test that it completes.
wrong=examples/raft/raft.c
races='.parts = [{name: "r", tests: [{races: ["TestInitialElection2A", "TestBasicAgree2B"], points: 10}]}]'
scores 0 "$races"
scores 10 "$races | .parts[0].tests[0].only_races = true"

# ---- The Raft below a service, and regrading ----

mkdir -p "$scratch"/class/{ada,bo}
tests/stages/cut.sh kvraft 3A | tee "$scratch/class/ada/kv.c" >"$scratch/class/bo/kv.c"
tests/stages/cut.sh raft 2D >"$scratch/class/ada/raft.c"
seq 32 >"$scratch/key"
grades=$scratch/grades
batch=(batch "$scratch/class" --rubric "$rubric" --out "$grades" --seal "$scratch/key")
base='{"seeds": 1, "parts": [{"name": "3A", "tests": [{"test": "TestOnePartition3A", "points": 2}]}]}'
tee "$scratch/first.json" <<<"$base" >"$rubric"
shows 0 '^1 of 2 services ran on the reference Raft' "${batch[@]}"
cat "$grades/grades.csv" "$grades/reports/bo/student/feedback.txt" >"$out"
has '^ada,graded,2,.*,own,ada,'
has '^bo,graded,2,.*,reference,bo,'
has '^code: .* on the reference Raft$'

cp -r "$grades/reports/bo" "$scratch/published"
jq '.reference_raft = false' <<<"$base" >"$rubric"
shows 0 '^the score of bo has changed from 2 to 0' "${batch[@]}"
has '^0 graded, 2 kept'
cp "$grades/grades.csv" "$out"
has '^ada,graded,2,.*,own,ada,'
has '^bo,graded,0,.*requires your own Raft.*,none,bo,'
diff -r "$scratch/published" "$grades/earlier/bo/1" >"$out"
fact "the published report is kept as it was" $?

old=$scratch/published/report.json
appeal=(--impl "$scratch/class/bo" --rubric "$rubric")
lab=$grades/programs/$(jq -r .build "$old")/raftlab shows 0 '^confirmed' appeal "$old" \
    "${appeal[@]::2}" --rubric "$grades/rubrics/$(jq -r .rubric_hash "$old").json"
shows 1 '^not confirmed' appeal "$old" "${appeal[@]}"
jq '.build = "another"' "$old" >"$scratch/other.json"
shows 2 '^cannot decide: graded by raftlab' appeal "$scratch/other.json" "${appeal[@]}"
public=$(jq -r .seal.key "$old")
shows 0 '^seal: valid' appeal "$old" --public-key "$public"
shows 1 '^seal: NOT VALID' appeal "$scratch/other.json" --public-key "$public"
shows 2 '64 hexadecimal digits' appeal "$old" --public-key "${public:2}"
jq '.version = 99' "$old" >"$scratch/other.json"
shows 2 'format version 99' appeal "$scratch/other.json"

# The reference Raft and the headers are part of the program that graded.
cp -r "$grades/programs/$(jq -r .build "$old")" "$scratch/copy"
tests/stages/cut.sh raft 2A >"$scratch/faulty.c"
rm -r "$scratch/class/ada"
batch=(batch "$scratch/class" --rubric "$scratch/first.json" --out "$scratch/repaired")
holds "a faulty reference" "$lab" build "$scratch/faulty.c" -o "$scratch/copy/raft.so"
lab=$scratch/copy/raftlab shows 0 ' 0 of 2 ' "${batch[@]}"
cp "${lab%/*}/raft.so" "$scratch/copy"
lab=$scratch/copy/raftlab shows 0 '^the score of bo has changed from 0 to 2' "${batch[@]}"
echo '#error a faulty header' >>"$scratch/copy/kvraft/kvraft.h"
lab=$scratch/copy/raftlab shows 0 '^the score of bo has changed from 2 to 0' "${batch[@]}"
facts_end
