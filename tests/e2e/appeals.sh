#!/usr/bin/env bash
# group: tools
# covers: tester/cli/cmd_appeal.c tester/cli/batch_command.* tester/grade/changes.*
# covers: tester/grade/class/out_folder.c tests/releases/stored
#
# An appeal takes its options from the batch's folder, and says why it cannot decide
# a grade of an earlier release.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
mkdir -p "$scratch/term/class" && cd "$scratch/term" || exit 2

# ---- --batch ---------------------------------------------------------------------

"$root/tests/stages/cut.sh" raft 2A >class/ada.c
cat >rubric.json <<'END'
{"late_penalty": 0.1, "deadline": "2027-02-01T23:59:00-05:00", "parts": [
    {"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 10}]},
    {"name": "2B", "tests": [{"test": "TestBasicAgree2B"}]},
    {"name": "2C", "tests": [{"test": "TestPersist12C"}]}]}
END
seq 32 >key
printf '%s\n' name,submitted 'ada,2/4/2027 12:00' >times.csv
printf '%s\n' name,days ada,1 >extensions.csv
printf '%s\n' name,points,reason ada,-1,style >corrections.csv
shows 0 '' batch class 2A 2B --out grades --rubric rubric.json --seal key --seeds 2 --policy pct \
    --submitted 2A=times.csv --submitted 2B=2027-02-01T12:00Z --dates mdy --zone America/New_York \
    --extensions extensions.csv --corrections corrections.csv
rm corrections.csv
cd .. || exit 2
appeal=(appeal term/grades/reports/ada/student/report.json --batch term/grades)
shows 0 '^confirmed$' "${appeal[@]}"
has '^from term/grades: 2A 2B --impl .*/term/class .* --seeds 2 .* --corrections term/grades/corrections.csv$'
has '^seal: valid$'
has '^score: 7 there, 7 here$'
shows 0 '^confirmed$' appeal term/grades/reports/ada/student/case-TestBasicAgree2B.tar --batch term/grades

# What the command line says wins.
shows 1 '^score: 7 there, 9 here$' "${appeal[@]}" --submitted 2027-02-01T12:00Z

thorough || facts_exit

shows 1 '^rubric and options: NOT the same' "${appeal[@]}" 2A
shows 0 '^seal: valid$' "${appeal[@]}" --public-key "$(jq -r .seal.key "${appeal[1]}")"
has_no ' --seal '
mv term moved && cd moved || exit 2
shows 0 '^confirmed$' appeal grades/reports/ada/report.json --batch grades
rejects 'no batch .* has written this folder' appeal grades/reports/ada/report.json --batch class

# ---- Fixes that change a score --------------------------------------------------------

# undecided <reason> <edit> <options...>: the edit turns today's report into that of 0.3.
undecided() {
    "$lab" grade "${@:3}" --report now.json >"$out" 2>&1
    jq ".program = \"raftlab 0.3\" | .build = \"old\" | $2" now.json >old.json
    shows 2 '^cannot decide: graded by raftlab 0.3' appeal old.json "${@:3}"
    holds "and only because $1" test "$(grep '^since ' "$out" | grep -c "$1")/$(grep -c '^since ' "$out")" = 1/1
}
passed_then='.score += .tests[0].max_score | .tests[0].points_earned = .tests[0].max_score'
"$root/tests/stages/cut.sh" kvraft 3A >kvraft.c
undecided 'long stalls' "$passed_then" TestSnapshotRPC3B --seeds 1 --seed 3 --impl kvraft.c
echo '{"seeds": 1, "parts": [{"name": "races", "tests": [
    {"races": "TestBasicAgree2B", "only_races": true, "points": 10}]}]}' >races.json
undecided 'check for races' "$passed_then" --rubric races.json --impl class/ada.c
echo '{"seeds": 1, "late_penalty": 0.1, "deadline": "2027-03-01T12:00:00Z", "parts": [{"name": "late", "tests": [
    {"test": ["TestInitialElection2A", "TestReElection2A", "TestManyElections2A"], "total": 40}]}]}' >late.json
undecided 'before they are rounded' '.score = 31.99' --rubric late.json --impl class/ada.c --submitted 2027-03-03T11:00Z
json_has now.json '[.score, .parts[0].points_earned, .causes[].points_lost] == [32, 32, 8]'

# ---- What the releases stored ------------------------------------------------------------

# releases.sh appeals each stored file with explicit options.
for batch in "$root"/tests/releases/stored/*/grades/.batch.json; do
    cd "$(mktemp -d -p "$scratch")" && cp -R --no-preserve=mode "${batch%/*/*}"/{grades,submissions,*.json} . || exit 2
    seq 32 >key
    for file in grades/reports/ada/{report.json,student/case-*.tar}; do
        shows 0 '^confirmed$' appeal "$file" --batch grades --impl submissions/ada.c
        has '^seal: valid$'
    done
done
facts_end
