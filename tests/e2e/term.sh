#!/usr/bin/env bash
# Plays a term with the commands of docs/instructor.md: three deadlines, three platforms,
# extensions, a regrade and appeals. tests/data/term*.txt have the students and scores.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
export PYTHONDONTWRITEBYTECODE=1
root=$PWD course=$PWD/tests/support/course.py
cd "$scratch" || exit 2

cat >raft.json <<'END'
{"title": "Raft", "seeds": 1, "late_penalty": 0.1, "late_days": 1, "grace_minutes": 15, "parts": [
  {"name": "2A", "deadline": "2027-02-01T23:59:00-05:00", "tests": [
    {"test": "TestInitialElection2A", "points": 4}, {"test": "TestReElection2A", "points": 6}]},
  {"name": "2B", "deadline": "2027-02-15T23:59:00-05:00", "tests": [
    {"test": "TestBasicAgree2B", "points": 20}]}]}
END
seq 32 >key
printf '%s\n' 'name,part,days,until,late days' 'Nia Nutmeg,2B,3,,' 'otto oak,2b,,2027-02-18 12:00,' \
    'Sam Spruce,,,,0' 'Pia Pine,2B,,,' >extensions.csv
printf '%s\n' name,points,score,reason 'Ada Ash,-2,,copied a helper' \
    'Zeke Zelkova,,25,"graded a/raft.c, as Zeke asked"' >corrections.csv
"$course" canvas . && "$course" moodle . || exit 2
terms=(--rubric raft.json --seal key --zone America/New_York)

# ---- The first deadline ----

first=(batch canvas.zip 2A "${terms[@]}" --gradebook canvas.csv --submitted late.csv)
shows 2 "with --column: 'Quiz \(7\)', 'Lab 2A \(8\)'$" "${first[@]}" --out 2A
first+=(--column 'Lab 2A')
shows 2 'late.csv:5: .* add --dates dmy or' "${first[@]}" --out 2A
first+=(--dates dmy)
shows 2 ': --out . holds corrections.csv, which no batch has written' "${first[@]}" --out .
shows 2 '^36 graded, 0 kept from before, 1 not graded' "${first[@]}" --out 2A
has '^canvas.zip is a download from Canvas, with 37 submissions'
has '^for the staff: xyliaxia_124 has no score: it has no .c file'
has '^handed in nothing: Rowan, Ray; Teak, Tia$'
has '^for the staff: hazelhal_108 does not compile: raft.c:[0-9:]+ error'
has 'cells are unchanged: Koa, Kim \(EX\)$'
has 'scaled from 10 to 100 points'
has '\([0-9]+ (s|min) left\)'
holds 'the scores for 2A' "$course" check_book canvas.csv 2A/gradebook.csv 'Lab 2A (8)' 3 10
expect 0 '^left out: design.pdf' "$course" show 2A/feedback.zip 'nutmegnia_114_9*_feedback.txt'
expect 0 '^Raft: 10 of 10' "$course" show 2A/feedback.zip 'cedarcy_103_9*_feedback.zip' feedback.txt

thorough || facts_exit

# ---- The second deadline ----

records=(--gradebook moodle.csv --submitted moodle.csv --submitted "2A=2A/grades.csv"
    --extensions extensions.csv)
second=(batch moodle.zip "${terms[@]}" "${records[@]}" --out 2B)
shows 2 '^35 graded, 0 kept from before, 2 not graded' "${second[@]}"
has "part 2A was due earlier, but has no time of its own for 'Ray Rowan_113', so"
has "^for the staff: Zeke Zelkova_105 has no score: 'handin.zip/a/raft.c' and"
has "extensions.csv:5: the row for 'Pia Pine' is empty"
has '^for the staff: Ian Ironwood_96 now passes tests that no earlier upload passed \(1\)'
holds 'the scores for 2B' "$course" check_book moodle.csv 2B/gradebook.csv Grade 4 1
expect 0 '3 days after the deadline, 2027-02-16T04:59:00Z, of which 1 is free: 20 % off' \
    "$course" show 2B/feedback.zip 'Pia Pine_115_assignsubmission_file_/feedback.txt'
has '^free late days: 1 used, 0 left'
expect 0 'replay: make replay TEST=TestBasicAgree2B SEED=1$' \
    cat '2B/reports/Fay Fir_125/student/feedback.txt'
has '^ +picture: case-TestBasicAgree2B.html$'
expect 0 'replay: make replay' "$course" show 2B/feedback.zip 'Fay Fir_125_*/feedback.txt'
"$course" show 2B/feedback.zip 'Fay Fir_125_*/report.json' >>"$out"
! grep 'case-' "$out" '2B/reports/Fay Fir_125/results.json'
fact 'feedback names no file that is not sent with it' $?
printf '%s\n' name,id,score,reason 'Ada Ash,204,4,a namesake handed in by mail' >namesake.csv
shows 2 "namesake.csv:2: 'Ada Ash' has the id '204' here, but Ada Ash_130 has" "${second[@]}" --corrections namesake.csv

# ---- The regrade. Without a compiler, nothing can run again. ----

sed -i 's/"points": 20/"points": 30/' raft.json
export CC=none
shows 2 '^the score of Bo Birch_129 has changed from 30 to 40' "${second[@]}" --corrections corrections.csv
has '^1 graded, 35 kept from before, 1 not graded'
! grep -E '^the score of (Fay Fir|Ida Ivy)' "$out"
fact 'scores that stay the same are not listed' $?
holds 'the scores after the regrade' "$course" check_book moodle.csv 2B/gradebook.csv Grade 5 0.75
holds 'pictures survive it' test -s '2B/reports/Fay Fir_125/student/case-TestBasicAgree2B.html'
shows 0 '^seal: valid' appeal '2B/reports/Bo Birch_129/report.json' --seal key
holds 'the runs are unchanged' jq -se 'map([.tests[].runs]) | .[0] == .[1] and .[0][2][0].seed == "1"' \
    '2B/reports/Bo Birch_129/report.json' '2B/earlier/Bo Birch_129/1/report.json'
holds 'the published report is kept' jq -e '.score == 30' '2B/earlier/Bo Birch_129/1/report.json'
sed -i 's/"grace_minutes": 15/"grace_minutes": 16/' raft.json
shows 2 '^the score of Lou Larch_119 has changed from 37 to 40' "${second[@]}"
cp 2B/grades.csv "$out"
has '^Ada Ash_130,graded,38,40,10,30,0,0,corrected: copied a helper,Ada Ash,130,2027-02-16T03:59:00Z,1'
has '^Zeke Zelkova_105,refused,25,'
has "^'=Wes"
shows 2 '^0 graded, 36 kept' "${second[@]}"
unset CC

# ---- Appeals ----

appeal=(--impl moodle.zip "${terms[@]}" "${records[@]}")
"$course" show 2B/feedback.zip 'Otto Oak_*/report.json' >otto.json
shows 0 '^confirmed' appeal otto.json "${appeal[@]}"
has '^score: 37 there, 37 here'
shows 1 '^score: 37 there, 28 here' appeal otto.json "${appeal[@]:0:${#appeal[@]}-2}"
ada='2B/reports/Ada Ash_130/student/report.json'
shows 2 'give your own records: --corrections' appeal "$ada" "${appeal[@]}"
shows 0 '^confirmed' appeal "$ada" "${appeal[@]}" --corrections 2B/corrections.csv
shows 0 'event for event' appeal '2B/reports/Fay Fir_125/student/case-TestBasicAgree2B.tar' "${appeal[@]}"

# ---- The class page ----

# class_page: $out has the page.
class_page() {
    sed -nE 's/.*<summary><b>([0-9]+) submission.*\((E[0-9]+)\).*/\1 \2/p' "$out" >ranking
    has '<iframe [^>]*src="reports/Cal%20Cypress%5F102/student/case%2DTestBasicAgree2B.html'
    ! grep -F '<b>Wenge' "$out"
    fact 'a name stays text' $?
    holds 'mistakes are ranked by students' diff ranking <(printf '%s\n' '3 E302' '2 E301')
}

cp 2B/index.html "$out"
class_page
if needs chromium; then
    "$root/tools/browser.sh" --dump-dom "file://$PWD/2B/index.html" >"$out" 2>/dev/null
    class_page
fi

cp 2B/lecture.html "$out"
has '<b>3 submissions</b> failed the check .*E302'
has '<td>TestBasicAgree2B<'
! grep -F -e reports/ -f <(sed -nE 's/^[^#|][^|]* ([^ |]{4,}) +\|.*/\1/p' "$root/tests/data/term.txt") "$out"
fact 'the page for the lecture names nobody' $?

# ---- The next lab, with the free days that are left ----

cat >next.json <<'END'
{"title": "Persistence", "seeds": 1, "late_penalty": 0.1, "late_days": 1, "grace_minutes": 15, "parts": [
  {"name": "2C", "deadline": "2027-03-12T23:59:00-05:00", "tests": [{"test": "TestPersist12C", "points": 10}]}]}
END
download=ds-lab3_submissions_2027_03_20_T_09_00_00
"$course" classroom50 $download || exit 2
third=(batch "$download" --rubric next.json --zone America/New_York --class teams.csv
    --submitted "$download/scores.csv" --extensions 2B/grades.csv)
shows 2 'extensions 2B/grades.csv: this batch would replace that file' "${third[@]}" --out 2B
shows 0 'is a download from Classroom 50, with 5 submissions' "${third[@]}" --out 2C
holds 'the scores for the next lab' "$course" check_next 2C/grades.csv

# ---- Checking a download without grading it ----

shows 2 '^33 ready, 3 with errors in their code, 1 for the staff' "${first[@]}" --check
has '^does not compile +hazelhal_108: raft.c:[0-9:]+ error'
facts_end
