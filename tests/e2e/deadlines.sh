#!/usr/bin/env bash
# What lateness, free days and extensions do to a score, in a term and in a
# single batch (docs/deadlines.md).
#
# Laws:
# - No upload, result or correction of one deadline changes another's own score, except by the free days that
#   it spends.
# - Passing one more test, uploading earlier or getting an extension never lowers a sum.
# - `grades.csv`, `term.csv`, the feedback, the list of changes and the file to import agree for every person.
# - The grades of a term depend on its final inputs, and not on the order in which the staff learned of them.
# - Renaming or renumbering a person who keeps a lasting id changes nobody's score.
# - With teams that change and people who come and go, two labs give a model's scores.
# - A preview lists the changes that the regrade then makes.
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

# Without the time of submission, a grade says that it has deducted nothing.
shows 1 '^deadlines were not applied' grade --rubric rubric.json --impl a/ada.c --no-judge --report untimed.json

# begin <course> [filter for the rubric]: makes a term, which the next functions are about.
begin() {
    course=$1
    mkdir -p "$course/uploads" && seq 32 >"$course/seal.key"
    jq "${2:-.}" rubric.json >"$course/raft.json"
    echo '{"format": "raftlab-course/1", "secret": "known to the staff alone", "labs": {"raft": "raft.json"}}' >"$course/course.json"
}

# hand_in <deadline> <time> <source...>: adds a line, so that no download repeats another.
hand_in() {
    local folder=$course/uploads/$1 source
    mkdir -p "$folder"
    for source in "${@:3}"; do
        { cat "$source" && echo "int for_$1;"; } >"$folder/${source##*/}"
    done
    { echo name,submitted && basename -s .c "${@:3}" | sed "s/\$/,$2/"; } >"$folder/times.csv"
}
decide() { printf '%s\n' 'name,deadline,days,late days,part' "$@" >"$course/decisions.csv"; }

# has_scores <folder> <"score/free days" of each submission>
has_scores() { expect 0 "^$2\$" jq -rs 'map("\(.score)/\(.late_days_left)") | join(" ")' "$1"/reports/*/report.json; }

# term_gives <deadline> <those scores>
term_gives() { shows 0 '' term "$course" && has_scores "$course/grades/$1" "$2"; }

# gives <folder> <those scores> <arguments of batch...>
gives() { shows 0 '' batch --out "$1" "${@:3}" && has_scores "$1" "$2"; }

# has_table <rows...>: those of the term's table, after its headings.
has_table() { holds "term.csv has $*" diff <(tail -n +2 "$course/grades/term.csv" | tr -d '\r') <(printf '%s\n' "$@"); }

begin staff
hand_in 2A 2027-02-01T20:00Z a/*.c
term_gives 2A '20/3 20/3 0/3'
hand_in 2B 2027-02-11T20:00Z b/*.c
term_gives 2B '30/0 30/0 30/0'

# The longer of two extensions wins, until it is withdrawn.
decide ada,2B,3,, ada,2B,1,0,all
term_gives 2B '30/0 30/0 30/0'
decide ada,2B,1,0,all
term_gives 2B '24/0 30/0 30/0'
decide

# Punctual students keep their free days, and a repair in a later upload earns nothing.
hand_in 2B 2027-02-08T20:00Z b/*.c
hand_in 2C 2027-02-15T20:00Z b/*.c
term_gives 2C '40/3 40/3 40/3'
expect 0 '^name,id,email,2A,2B,2C,raft sum,raft free days,note.$' head -n 1 staff/grades/term.csv
has_table ada,,,20,30,40,90,3, bo,,,20,30,40,90,3, cy,,,0,30,40,70,3,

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

thorough || facts_exit
tally "$root/tests/support/term_people.py" "$lab" 1 $((2 * EFFORT))

# ---- Other commands, and other shapes of a term ----

shows 0 '^confirmed' appeal staff/grades/2C/reports/cy/student/report.json --course staff
"$lab" grade --impl b/cy.c --rubric rubric.json --submitted 2027-02-15T20:00Z --submitted 2A=2027-02-01T20:00Z \
    --submitted 2B=2027-02-12T20:00Z --out single >"$out"
json_has single/report.json '.score == 97 and .late_days_left == 0'

# To let Cy make up 2A, the staff replace his upload and extend its deadline.
cp b/cy.c staff/uploads/2A
sed -i 's/^cy,.*/cy,2027-02-08T20:00Z/' staff/uploads/2A/times.csv
decide cy,2A,5
shows 0 '^the score of cy has changed from 0 to 30' term staff
has_table ada,,,20,30,40,90,3, bo,,,20,30,40,90,3, cy,,,30,30,40,100,1,

# An upload has one time.
printf '%s\n' name,submitted,2A {ada,bo},2027-02-08T20:00Z, cy,2027-02-08T20:00Z,2027-02-01T20:00Z >staff/uploads/2B/times.csv
shows 2 'times.csv' term staff

# Moodle's extension reaches all tests of its deadline, and none of another.
begin worksheet "$(<needs.json)"
hand_in 2A 2027-02-02T20:00Z a/bo.c
mkdir worksheet/uploads/2B && cp b/bo.c worksheet/uploads/2B && cp moodle.csv worksheet/uploads/2B/times.csv
term_gives 2B 35/null
has_scores worksheet/grades/2A 18/null

# The days that a deadline has taken count once.
begin late
hand_in 2A 2027-02-03T20:00Z b/bo.c
term_gives 2A 30/1
hand_in 2B 2027-02-10T20:00Z b/bo.c
term_gives 2B 27/0
hand_in 2C 2027-02-15T20:00Z b/bo.c
term_gives 2C 40/0

# Another lab has its own free days, or gets those that are left, but no extension.
rm -r late/{uploads,record,grades}/2[BC]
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

# Ada and Cy skip the second deadline, which adds 0 to their sums.
begin few
hand_in 2A 2027-02-01T20:00Z a/*.c
hand_in 2B 2027-02-08T20:00Z b/bo.c
hand_in 2C 2027-02-15T20:00Z b/*.c
term_gives 2B 30/3
has_table ada,,,20,,40,60,3, bo,,,20,30,40,90,3, cy,,,0,,40,40,3,
facts_end
