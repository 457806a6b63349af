#!/usr/bin/env bash
# group: tools
# covers: tester/grade/lateness.* tester/grade/standing.* tests/support/term_model.py
# covers: tester/grade/class/inherit.* tester/grade/class/staff_* tester/grade/class/records.*
# covers: tester/grade/class/term* tester/grade/class/earlier_uploads.* tester/grade/term/decisions.*
#
# What lateness, free days and extensions do to a score, in a term and in a
# single batch (docs/deadlines.md).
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

# begin <course> [filter for the rubric]: makes a term, which the next functions are about.
begin() {
    course=$1
    mkdir -p "$course/uploads" && seq 32 >"$course/seal.key"
    jq "${2:-.}" rubric.json >"$course/raft.json"
    echo '{"format": "raftlab-course/1", "secret": "known to the staff alone", "labs": {"raft": "raft.json"}}' >"$course/course.json"
}

# hand_in <deadline> <time> <source...>
hand_in() {
    local folder=$course/uploads/$1
    mkdir -p "$folder" && cp "${@:3}" "$folder"
    { echo name,submitted && basename -s .c "${@:3}" | sed "s/\$/,$2/"; } >"$folder/times.csv"
}
decide() { printf '%s\n' 'name,deadline,days,late days,part' "$@" >"$course/decisions.csv"; }

# has_scores <folder> <"score/free days" of each submission>
has_scores() { expect 0 "^$2\$" jq -rs 'map("\(.score)/\(.late_days_left)") | join(" ")' "$1"/reports/*/report.json; }

# term_gives <deadline> <those scores>
term_gives() { shows 0 '' term "$course" && has_scores "$course/grades/$1" "$2"; }

# gives <folder> <those scores> <arguments of batch...>
gives() { shows 0 '' batch --out "$1" "${@:3}" && has_scores "$1" "$2"; }

# remarks <deadline> <code> <the submissions of each such remark, as JSON>
remarks() {
    json_has "$course/record/scores.json" "[.deadlines[\"$1\"].remarks[] | select(.code == \"$2\").submissions] == $3"
}

begin staff
hand_in 2A 2027-02-01T20:00Z a/*.c
term_gives 2A '20/3 20/3 0/3'

# A repair takes no free days from the part that is due.
hand_in 2B 2027-02-11T20:00Z b/*.c
term_gives 2B '50/0 50/0 30/0'

# The longer of two extensions wins, until it is withdrawn.
decide ada,2B,3,, ada,2B,1,0,all
term_gives 2B '50/0 50/0 30/0'
decide ada,2B,1,0,all
term_gives 2B '44/0 50/0 30/0'
decide

# Punctual students keep their free days, and a repair keeps its points.
hand_in 2B 2027-02-08T20:00Z b/*.c
term_gives 2B '50/3 53/3 39/3'
remarks 2B passed-later '[["bo"], ["cy"]]'
hand_in 2C 2027-02-15T20:00Z b/*.c
term_gives 2C '90/3 93/3 79/3'
remarks 2C passed-later '[]'
json_has staff/grades/2C/reports/bo/report.json \
    '[.parts[].submitted] == ["2027-02-01T20:00:00Z", "2027-02-08T20:00:00Z", null, null]'

# In a batch, two files of extensions both apply, also in a regrade.
mkdir ada && cp b/ada.c ada
printf '%s\n' name,part,days ada,2B,3 >days.csv
printf '%s\n' 'name,part,days,late days' ada,2B,1,0 >balance.csv
gives 2B 50/0 ada 2A 2B --rubric rubric.json --submitted 2027-02-11T20:00Z --submitted 2A=2027-02-01T20:00Z \
    --extensions days.csv --extensions balance.csv
gives 2B 50/0
gives 2B 50/0 --extensions balance.csv
echo name,part,days >days.csv
gives 2B 44/0 --extensions days.csv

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

shows 0 '^confirmed' appeal staff/grades/2C/reports/cy/student/report.json --course staff
"$lab" grade --impl b/cy.c --rubric rubric.json --submitted 2027-02-15T20:00Z --submitted 2A=2027-02-01T20:00Z \
    --submitted 2B=2027-02-12T20:00Z --out single >"$out"
json_has single/report.json '.score == 97 and .late_days_left == 0'

# The staff spend Cy's free days on his repair, and later deadlines follow.
printf '%s\n' name,submitted,2A {ada,bo},2027-02-08T20:00Z, cy,2027-02-08T20:00Z,2027-02-08T20:00Z >staff/uploads/2B/times.csv
term_gives 2B '50/3 53/3 48/0'
has_scores staff/grades/2C '90/3 93/3 88/0'
remarks 2C changed '[["cy"]]'

# Moodle's extension does the same in a term.
begin worksheet "$(<needs.json)"
hand_in 2A 2027-02-02T20:00Z a/bo.c
mkdir worksheet/uploads/2B && cp b/bo.c worksheet/uploads/2B && cp moodle.csv worksheet/uploads/2B/times.csv
term_gives 2B 53/null

# 2A brings along a part that is due later, which still gets free days at its own deadline.
begin early "$(<needs.json) | .late_days = 3"
hand_in 2A 2027-02-01T20:00Z a/*.c
term_gives 2A '55/3 55/3 0/3'
hand_in 2B 2027-02-09T20:00Z b/*.c
term_gives 2B '55/2 57/2 41/2'

# The days that a part has taken count once.
begin late
hand_in 2A 2027-02-03T20:00Z b/bo.c
term_gives 2A 30/1
hand_in 2B 2027-02-10T20:00Z b/bo.c
term_gives 2B 57/0
hand_in 2C 2027-02-15T20:00Z b/bo.c
term_gives 2C 97/0

# Another lab has its own free days, or gets those that are left, but no extension.
rm -r late/{uploads,record}/2[BC]
jq '.parts = [{name: "0A", deadline: "2027-03-01T23:59:00Z", tests: [{test: "TestManyThreads0A", points: 10}]}]' \
    rubric.json >late/next.json
echo '{"format": "raftlab-course/1", "secret": "known to the staff alone", "labs": {"raft": "raft.json", "0-warmup": "next.json"}}' >late/course.json
mkdir next && "$root/tests/stages/cut.sh" 0-warmup 0D >next/bo.c
hand_in 0A 2027-03-04T20:00Z next/bo.c
decide bo,2A,1,,all
term_gives 0A 10/0
has_scores late/grades/2A 30/2
sed -i 's/"labs"/"carry_late_days": true, &/' late/course.json
term_gives 0A 9/0

# Ada and Cy skip the second deadline.
begin few
hand_in 2A 2027-02-01T20:00Z a/*.c
hand_in 2B 2027-02-08T20:00Z b/bo.c
hand_in 2C 2027-02-15T20:00Z b/*.c
term_gives 2C '69/3 93/3 49/3'
has_scores few/grades/2B 53/3
remarks 2C doubtful-time '[["ada", "cy"]]'
facts_end
