#!/usr/bin/env bash
# group: tools
# covers: tester/grade/lateness.* tester/grade/standing.* tests/support/term_model.py
# covers: tester/grade/class/import.* tester/grade/class/inherit.* tester/grade/class/relocation.*
# covers: tester/grade/class/staff_* tester/grade/class/records.* tester/grade/class/links.*
# covers: tester/grade/class/term* tester/grade/class/earlier_uploads.*
# thorough-needs: stored-samples
#
# A batch inherits the term from the batches before it (docs/deadlines.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
mkdir -p "$scratch"/term/{a,b} && cd "$scratch/term" || exit 2

cat >rubric.json <<'END'
{"seeds": 1, "feedback": "rule", "late_penalty": 0.1, "late_days": 3, "parts": [
    {"name": "2A", "deadline": "2027-02-01T23:59:00Z", "tests": [{"test": "TestInitialElection2A", "points": 20}]},
    {"name": "2B", "deadline": "2027-02-08T23:59:00Z", "tests": [{"test": "TestBasicAgree2B", "points": 30}]},
    {"name": "2C", "deadline": "2027-02-15T23:59:00Z", "tests": [{"test": "TestPersist12C", "points": 40}]},
    {"name": "more", "needs": "2A", "tests": [{"test": "TestStrictRefusedVote", "points": 10}]}]}
END

# At first Ada and Bo fail the test of "more", and Cy's code does not compile. Only Ada repairs nothing.
"$root/tests/stages/cut.sh" raft 2C | tee b/{bo,cy}.c |
    sed 's/^    reply->vote_granted = grant;/    reset_election_timer(rf);\n&/' | tee a/{ada,bo}.c >b/ada.c
echo typo >a/cy.c

# gives <folder> <"score/free days" of each submission> <arguments of batch...>
gives() {
    shows 0 '' batch --out "$1" "${@:3}"
    expect 0 "^$2\$" jq -rs 'map("\(.score)/\(.late_days_left)") | join(" ")' "$1"/reports/*/report.json
}
# remarks <folder> <code> <the submissions of each such remark, as JSON>
remarks() { json_has "$1/.batch.json" "[.finished.remarks[] | select(.code == \"$2\").submissions] == $3"; }
second=(b 2A 2B --rubric rubric.json)
third=(b --rubric rubric.json --submitted 2027-02-15T20:00Z)

gives 2A '20/3 20/3 0/3' a 2A --rubric rubric.json --submitted 2027-02-01T20:00Z

# A repair takes no free days from the part that is due.
gives 2B '50/0 50/0 30/0' "${second[@]}" --previous 2A --submitted 2027-02-11T20:00Z

# Two files of extensions both apply, also in a regrade, and the longer extension wins.
printf '%s\n' name,part,days ada,2B,3 >days.csv
printf '%s\n' 'name,part,days,late days' ada,2B,1,0 >balance.csv
gives 2B '50/0 50/0 30/0' --extensions days.csv --extensions balance.csv
gives 2B '50/0 50/0 30/0'
gives 2B '50/0 50/0 30/0' --extensions balance.csv
echo name,part,days >days.csv
gives 2B '44/0 50/0 30/0' --extensions days.csv

# Punctual students keep their free days, and a repair keeps its points.
gives 2B '50/3 53/3 39/3' "${second[@]}" --previous 2A --submitted 2027-02-08T20:00Z
remarks 2B passed-later '[["bo"], ["cy"]]'
gives 2C '90/3 93/3 79/3' "${third[@]}" --submitted 2A=2B/grades.csv --submitted 2B=2B/grades.csv
gives 2C '90/3 93/3 79/3' "${third[@]}" --previous 2B
remarks 2C passed-later '[]'
json_has 2C/reports/bo/report.json '[.parts[].submitted] == ["2027-02-01T20:00:00Z", "2027-02-08T20:00:00Z", null, null]'

# Moodle's extension reaches a last part with "needs", but not the tests of an earlier deadline.
jq '.late_days = 0 | .parts[1].needs = "2A" | del(.parts[2]) |
    .parts[2].tests += [{test: "TestFailAgree2B", needs: "2B", points: 5}]' rubric.json >needs.json
mkdir one && cp b/bo.c one
printf '%s\n' 'Full name,Status,Last modified (submission)' \
    'bo,Extension granted until: 2027-02-12 23:59 UTC,2027-02-11 20:00 UTC' >moodle.csv
gives moodle 62/null one --rubric needs.json --submitted moodle.csv --submitted 2A=2027-02-02T20:00Z

tally "$root/tests/support/term_model.py" "$lab" 1 1
thorough || facts_exit
tally "$root/tests/support/term_model.py" "$lab" 2 "$(exhaustive && echo 20 || echo 4)"

# ---- Other commands, and other shapes of a term ----

shows 0 '^confirmed' appeal 2C/reports/cy/student/report.json --batch 2C
shows 0 '' batch --again 2C --check
"$lab" grade --impl b/cy.c "${third[@]:1}" --previous 2B --out single >"$out"
json_has single/report.json '.score == 79'

# 2A brings along a part that is due later, which still gets free days at its own deadline.
jq '.late_days = 3' needs.json >free.json
gives early '55/3 55/3 0/3' a 2A --rubric free.json --submitted 2027-02-01T20:00Z
gives due '55/2 57/2 41/2' b --rubric free.json --previous early --submitted 2027-02-09T20:00Z

# A batch that grades only the new part still counts the days that the old one took, once.
gives late '30/1' one 2A --rubric rubric.json --submitted 2027-02-03T20:00Z
gives only '27/0' one 2B --rubric rubric.json --submitted 2027-02-10T20:00Z --previous late
gives only '27/0' --extensions late/grades.csv
gives all '97/0' one "${third[@]:1}" --previous only

# Another lab gets only the free days, even if its parts have the same names.
jq '.parts = [{name: "2A", deadline: "2027-03-01T23:59:00Z", tests: [{test: "TestReElection2A", points: 10}]}]' rubric.json >next.json
printf '%s\n' name,days bo,1 >all-parts.csv
gives late '30/2' --extensions all-parts.csv
gives next '9/0' one --rubric next.json --submitted 2027-03-04T20:00Z --previous late

# Ada and Cy skip the second deadline, so its batch does not know them.
gives few '53/3' one "${second[@]:1}" --previous 2A --submitted 2027-02-08T20:00Z
gives back '69/3 93/3 49/3' "${third[@]}" --previous few
remarks back doubtful-time '[["ada", "cy"]]'

# The staff spend Cy's free days on his repair, and later batches remember that.
printf '%s\n' name,submitted cy,2027-02-08T20:00Z >cy.csv
gives 2B '50/3 53/3 48/0' --submitted 2A=cy.csv
gives 2C '90/3 93/3 88/0'
remarks 2C changed '[["cy"]]'

# ---- Earlier releases ----

# Version 0.7 had Cy's time only in his report.
cp -R 2B old && jq 'del(.command.keeps_record)' 2B/.batch.json >old/.batch.json
# It had also spent Bo's free days on his repair.
jq '.late_days_used = 3' 2B/reports/bo/report.json >old/reports/bo/report.json
gives 2C '90/3 93/3 88/0' --previous old
remarks 2C not-carried '[["bo"]]'

# These batches had no times, and so deducted nothing.
count=0
for stored in "$root"/build/stored/*/grades; do
    jq '.deadline = "2027-02-01T23:59:00Z" | .late_penalty = 0.1' "$stored/../rubric.json" >stored.json
    cp -n "$stored"/../*.json .
    rm -rf before && cp -R --no-preserve=mode "$stored" before # a later batch may leave its path there
    shows 0 '' batch b 2A --points classic --rubric stored.json --previous before --submitted 2027-02-03T20:00Z --out after
    json_has after/reports/ada/report.json '.tests[0] | .verdict == "pass" and .late_share == null'
    json_has after/reports/cy/report.json '.tests[0].late_share == 0.2'
    count=$((count + 1))
done
counted releases $count "$(find "$root/tests/releases/stored" -name '*.tar.xz' | wc -l)"

# ---- Mistakes, and folders that move ----

# A copy of the latest grades has no history, so the batch questions its times.
cp 2B/grades.csv copy.csv
shows 0 '' batch "${third[@]}" --submitted 2A=copy.csv --submitted 2B=copy.csv --out 2C
remarks 2C doubtful-time '[["ada", "bo", "cy"]]'

for wrong in nowhere b rubric.json 2C; do
    shows 2 "^raftlab: --previous $wrong: " batch --again 2C --previous $wrong
done
shows 2 '^raftlab: 2B .* --previous 2A: ' batch --again 2A --previous 2B
holds 'a refused batch leaves the grades' test -s 2A/grades.csv

cd .. && mv term moved && cd moved || exit 2
gives 2C '90/3 93/3 88/0' "${third[@]}" --previous 2B
mv 2A first
shows 2 '^raftlab: 2B .* --previous 2A: ' batch --again 2C
shows 0 '' batch --again 2B --previous first
gives 2C '90/3 93/3 88/0'
facts_end
