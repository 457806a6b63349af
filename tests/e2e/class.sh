#!/usr/bin/env bash
# needs: deps-browser deps-consumers
#
# A class is graded: submissions, reports, resuming, seals and appeals
# (docs/grading.md). Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD right=$PWD/tests/plugins/compact/raft.c helper=$PWD/tests/support/grades.py
cd "$scratch" || exit 2

lacks() {
    grep -raE "$@"
    [ $? = 1 ]
}
line() { holds "the CSV has $1" grep -E "^$1" grades/grades.csv; }
timeless() { jq 'del(.. | .wall_s?, .seal?, .student?, .standing_hash?, .staff_picture?)' "$1"; }

cp "$root/examples/rubric/stale-candidate.json" covert.json
cp covert.json overt.json
head -c 32 /dev/urandom >key
cat >rubric.json <<'END'
{"title": "<Lab> & \"2\"", "secret": "the-secret-of-this-course", "seeds": 2, "points": 2, "parts": [
  {"name": "A", "deadline": "2027-02-01T23:59:00-05:00", "late_penalty": 0.25,
   "tests": [{"test": "TestInitialElection2A", "points": 2.5}]},
  {"name": "B", "needs": "A", "tests": [
    {"scenario": "overt.json"}, {"scenario": "covert.json", "visibility": "hidden"}]}]}
END
terms=(--rubric rubric.json --seal key)
batch=(batch class --out grades "${terms[@]}")
punctual=(--submitted 'on time')

# ---- Submissions ----

mkdir -p class/{right,wrong,linked,'=1+1,"<b>"'}
cp "$right" class/right/
patch -so class/wrong/raft.c "$right" "$root"/tests/mutants/student/14-*.patch
printf '#error <script>]]> \033[2J \377 \357\277\277\n#include "%s/rubric.json"\n' "$PWD" >class/broken.c
cat "$right" - >class/crashes.c <<'END'
#include <stdio.h>
__attribute__((constructor)) static void at_load(void) { fputs("covert", stderr); abort(); }
END
ln -s "$right" class/linked/raft.c
cp "$root/build/plain/raft.so" class/binary.so
"$helper" archives "$PWD/class" "$right"

shows 2 '^14 graded, 0 kept from before, 5 not graded' "${batch[@]}" "${punctual[@]}"
has '^ignored, as no submission: binary.so$'
line 'wrong,graded,2.5,6.5,2.5,0,0,0,overt.json: [a-z]'
line 'broken,does not compile,0,6.5,0,0,0,0,broken.c:1:2: error'
line 'crashes,does not load,0,.*[Aa]bort'
line "\"'=1\\+1,.*refused,,.*no .c file"
for name in right zipped dots absolute symlink hardlink device bomb control foreign below; do
    line "$name,graded,6.5,6.5,2.5,4,"
done
for refusal in linked:'is a link' cut:'not a readable zip or tar' beside:'different versions' \
    twice:'two different files named'; do
    line "${refusal%:*},refused,,.*${refusal#*:}"
done
holds 'nothing escapes or stays behind' test -z "$(find . -name escaped.c -o -name '.*raftlab*')"

# ---- Reports ----

wrong=grades/reports/wrong
cp -R grades first-grades
seed=$(jq -r '.tests[2].failure.seed' $wrong/report.json)
holds 'students see no secret, file or seed of a hidden test' \
    lacks "covert|the-secret|$seed|$PWD/(grades|overt)" grades/reports/*/{student,results.json}
holds 'but its rule' is_true '.tests[] | select(.name == "hidden test 3") | .output | test("E[0-9]+")' $wrong/results.json
holds 'a visible test has a picture' test -s $wrong/student/case-overt.json.html
holds 'and a case' tar -tf $wrong/student/case-overt.json.tar case.json scenario.json tape-tail.jsonl

thorough || facts_exit

mkdir moved && cp ./*.json moved/ && tar -cJf moved/wrong.tar.xz -C class/wrong .
shows 1 '^total +2.5 of 6.5' grade --impl moved/wrong.tar.xz --rubric moved/rubric.json \
    "${punctual[@]}" --out moved/out -j 3
holds 'the report is the same elsewhere' diff <(timeless $wrong/report.json) <(timeless moved/out/report.json)

jq '.parts[0].tests += [{"test": "TestBackup2B", "seeds": 10000}]' rubric.json >long.json
TOKEN=a-token-of-the-staff holds 'workers know no secret, and a killed grader leaves its points' \
    "$helper" halfway half TestBackup2B 'the-secret-of,covert,has missed a committed,a-token-of' \
    "$lab" grade --rubric long.json --out half -j 1

# ---- Appeals ----

shows 0 'event for event' appeal $wrong/case-covert.json.tar --impl class/wrong "${terms[@]}"
has '^plug-in: the same'
shows 1 'not the code that was graded' appeal $wrong/case-covert.json.tar --impl class/right "${terms[@]}"
sed 's/has missed a/has missed A/' $wrong/case-covert.json.tar >changed.tar
shows 1 'NOT VALID: the files' appeal changed.tar --seal key
tar -xf $wrong/case-covert.json.tar -C moved
tar --hard-dereference -cf twice.tar -C moved case.json scenario.json scenario.json
shows 1 'NOT VALID: the files' appeal twice.tar --seal key
shows 0 '^seal: valid' appeal $wrong/report.json --seal key
shows 3 '^seal: not checked' appeal $wrong/report.json
shows 1 'another key' appeal $wrong/report.json --seal rubric.json
shows 0 '^confirmed' appeal $wrong/student/report.json --impl class/wrong "${terms[@]}"
jq '.score = 4.5 | .tests[1].points_earned = 2' $wrong/student/report.json >forged.json
shows 1 'changed after it was sealed' appeal forged.json --seal key
shows 1 '^overt.json: 2 points there, 0 here' appeal forged.json --impl class/wrong --rubric rubric.json
jq '.max_score = .score' $wrong/student/report.json >forged.json
shows 1 '^not confirmed' appeal forged.json --impl class/wrong --rubric rubric.json
shows 2 'is neither a case' appeal class/dots.tar.gz

# ---- Resuming, deadlines ----

rm -r class/[!rw]*
cp "$right" class/wrong/
shows 0 '^1 graded, 1 kept' "${batch[@]}" "${punctual[@]}"
holds 'old cases are gone' test -z "$(find $wrong -name 'case-*')"
printf '\357\273\277right,2027-02-02T04:59:00Z\r\n' >times.csv
shows 2 "no line for 'wrong'" "${batch[@]}" --submitted times.csv
printf 'name,time\nright,2027-02-02T04:59:00Z\n' >times.csv
shows 2 "no line for 'wrong'" "${batch[@]}" --submitted times.csv
echo 'wrong,2027-02-03T04:59:01Z' >>times.csv
shows 0 '^0 graded, 2 kept' "${batch[@]}" --submitted times.csv
line 'right,graded,6.5,'
line 'wrong,graded,3.25,.*2 days after the deadline'
CC=none shows 2 '2 not graded' "${batch[@]}" --submitted times.csv --seed 2
line 'right,not graded,,'

# ---- Usage ----

shows 1 'which the submission lacks' grade --lab kvraft --impl "$root/build/plain/raft.so"
has '^total +0 of'
shows 0 '^total +10 of +10 ' grade search --search 20
has 'code that does nothing may earn'
shows 0 '^total +5 of +5 ' grade TestInitialElection2A search --seeds 1
has 'left out 1 test, which needs a part'
echo '{"parts": [{"name": "a", "points": 1, "tests": [{"races": "2A"},
    {"test": "TestReElection2A", "visibility": "hidden"}]}]}' >covered.json
shows 0 ' rule +races' rubric covered.json
shows 0 '^this machine can grade' selftest --rubric "$root/examples/rubric/course.json" --seeds 1
shows 2 'is among the submissions' batch class --out class/grades
touch class/right.zip
shows 2 'both submissions' "${batch[@]}"
shows 2 'too short' grade --seal class/right.zip
shows 2 "no lab 'chord'; labs: 0-warmup raft" grade --lab chord
shows 2 'with its zone' grade --submitted 2027-02-01T12:00:00

# ---- Other programs that read the reports ----

holds 'consumers read all formats' "$helper" consume first-grades wrong broken
if needs chromium; then
    "$root/tools/browser.sh" --dump-dom "file://$PWD/first-grades/index.html" >dom 2>/dev/null
    holds 'the page has a row for each' test "$(grep -c 'student/feedback.txt' dom)" = 19
    holds 'and no markup of a student' lacks '<script|"<b>"' dom
fi
facts_end
