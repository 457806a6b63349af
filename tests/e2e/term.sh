#!/usr/bin/env bash
# needs: lib kit optimized build/share/man build/share/completion
# needs: deps-browser
#
# Plays a term with the commands of docs/instructor.md: three deadlines, three platforms,
# extensions, a regrade and appeals. tests/data/term*.txt have the students and scores.
# The instructor is an ordinary user, with the Debian package and a course folder.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
export PYTHONDONTWRITEBYTECODE=1
root=$PWD course=$PWD/tests/support/course.py
unset MAKEFLAGS MAKELEVEL CC

# ---- The installed program ----

built=(make -s -o deps -o raftlab -o kit -o optimized -o lib -o build/plain/raftlab)
if needs dpkg-shlibdeps 'the Debian package, so make install stands in'; then
    DPKG_DEB_COMPRESSOR_TYPE=none holds 'make deb' "${built[@]}" deb DEST="$scratch/package" &&
        dpkg-deb -x "$scratch"/package/*.deb "$scratch/system"
else
    holds 'make install' "${built[@]}" install PREFIX=/usr DESTDIR="$scratch/system"
fi || facts_exit
chmod -R a-w "$scratch/system"
trap 'chmod -R u+w "$scratch"; rm -rf "$scratch"' EXIT
mkdir "$scratch/home" && cd "$scratch/home" || exit 2
export XDG_STATE_HOME=$PWD/state
user=()
if [ "$(id -u)" = 0 ]; then
    user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
    chmod 755 "$scratch" && chown 65534 .
fi
umask 022
raftlab() {
    [[ ${#user[@]} == 0 || ! -d staff ]] || chown -R 65534 staff # this script writes the instructor's files
    "${user[@]}" "$scratch/system/usr/bin/raftlab" "$@"
}
lab=raftlab

# ---- The course ----

shows 0 'handout DEST --course staff' new --course staff
cat >staff/course.json <<'END'
{"format": "raftlab-course/1", "secret": "the same seeds in every term", "labs": {"raft": {
  "seeds": 1, "late_penalty": 0.1, "late_days": 1, "grace_minutes": 15,
  "safety_cap": null, "cap_crashes": null, "cap_unfinished": null, "excused_tests": null,
  "parts": {
    "2A": {"deadline": "2027-02-01T23:59:00-05:00", "tests": [
      {"test": "TestInitialElection2A", "points": 4}, {"test": "TestReElection2A", "points": 6}]},
    "2B": {"deadline": "2027-02-15T23:59:00-05:00", "tests": [
      {"test": "TestBasicAgree2B", "points": 20}, {"test": "TestManyElections2A", "points": 0}]},
    "2C": {"deadline": "2027-03-12T23:59:00-05:00", "tests": [{"test": "TestPersist12C", "points": 10}]},
    "2D": null, "contract": null, "strict": null, "swarm": null, "races": null, "search": null,
    "ours": {"needs": "2B", "points": 0, "visibility": "hidden", "tests": [{"scenario": "hidden/behind.json"}]}}}}}
END
cp "$root/tests/data/course/hidden/behind.json" staff/hidden
cp -R "$root/tests/data/course/students/raft" staff/students
shows 0 '^this machine can grade' selftest --course staff

shows 0 '^raft: 5 of 6 tests, 40 of 40 points' handout handout --course staff
has '^Warning: --other does not name'
expect 0 '^# Raft, our way' cat handout/raft/README.md
! grep -rlE 'behind\.json|short log loses|same seeds in every|2027-02-1[56]|body_TestBackup2B' handout >"$out"
fact 'the handout has no hidden scenario, secret, deadline or other test' $?
"$root/tests/stages/cut.sh" raft 2C >handout/raft/raft.c
expect 0 '^total +40 of +40 ' "${user[@]}" make -s -C handout/raft grade
expect 0 '^Hand in raft/handin/raft.zip' "${user[@]}" make -s -C handout/raft handin

"$course" canvas . && "$course" moodle . || exit 2
settle() { jq "$1" staff/course.json >edited && cat edited >staff/course.json; }
settle '.zone = "America/New_York"'

# ---- The first deadline ----

mkdir staff/uploads/2A && cp canvas.zip canvas.csv staff/uploads/2A && cp late.csv staff/uploads/2A/times.csv
shows 2 'canvas.csv would not be read; save it as book.csv' term staff
mv staff/uploads/2A/{canvas,book}.csv
shows 2 'times.csv:2: .* is not UTF-8' term staff
settle '.encoding = "windows-1252"'
shows 2 'times.csv:5: .* "dates": "dmy" or' term staff
settle '.dates = "dmy"'
shows 2 '^36 graded, 0 kept from before, 1 not graded' term staff
has '^import staff/grades/2A/gradebook.csv$'
has '/canvas.zip is a download from Canvas, with 37 submissions'
has '^for the staff: xyliaxia_124 has no score: it has no .c file'
has '^handed in nothing: Rowan, Ray; Teak, Tia$'
has '^for the staff: hazelhal_108 does not compile: raft.c:[0-9:]+ error'
has 'they are left out: (Koa, Kim|Teak, Tia) \(EX\); (Koa, Kim|Teak, Tia) \(EX\)$'
has 'scaled from 10 to 100 points'
has '\([0-9]+ (s|min) left\)'
holds 'an excuse needs no upload' grep -q 'Teak, Tia.*excused in the grade book' staff/grades/2A/grades.csv
holds 'the scores for 2A' "$course" check_book canvas.csv staff/grades/2A/gradebook.csv 'Lab 2A (8)' 3 10
expect 0 '^left out: design.pdf' "$course" show staff/grades/2A/feedback.zip 'nutmegnia_114_9*_feedback.txt'
expect 0 '^Raft: 10 of 10' "$course" show staff/grades/2A/feedback.zip 'cedarcy_103_9*_feedback.zip' feedback.txt

# ---- The autograder. tests/e2e/autograder.sh runs its scripts as the platforms do. ----

shows 0 '^gradescope, raft: 6 of 6 tests' autograder autograder --course staff
has '^classroom50, raft: 5 of 6 tests'
"${user[@]}" unzip -q autograder/gradescope.zip -d platform
upload=(--impl handout/raft/handin/raft.zip --submitted 2027-02-01T12:00:00Z)
expect 0 '^total +40 of +40 ' "${user[@]}" platform/raftlab/raftlab grade "${upload[@]}" \
    --rubric platform/raftlab/rubrics/raft.json --seal platform/seal.key --out preview
shows 0 '^confirmed' appeal preview/report.json "${upload[@]}" --rubric platform/raftlab/rubrics/raft.json --seal staff/seal.key
has '^seal: valid'

# ---- The second deadline ----

mkdir staff/uploads/2B && cp moodle.zip staff/uploads/2B && cp moodle.csv staff/uploads/2B/book.csv
decide() { printf '%s\n' 'name,deadline,days,until,late days,points,score,part,reason' "${extensions[@]}" "$@" >staff/decisions.csv; }
extensions=('Nia Nutmeg,2B,3' 'otto oak,2b,,2027-02-18 12:00' 'Sam Spruce,2B,,,0')
decide 'Pia Pine,2B'
shows 2 'decisions.csv:5: this row decides nothing' term staff
decide
shows 2 '^35 graded, 0 kept from before, 2 not graded' term staff
has "^for the staff: Zeke Zelkova_105 has no score: 'handin.zip/a/raft.c' and"
has_no '^import staff/grades/2A'
has 'the sum of Xia Xylia.* is withheld: no score yet for 2A'
holds 'the scores for 2B' "$course" check_book moodle.csv staff/grades/2B/gradebook.csv Grade 4 1
holds 'the second deadline has seeds of its own' is_true_of_list 'map([.tests[0].runs[].seed]) | .[0] - .[1] == .[0] and all(length > 0)' \
    staff/grades/2A/reports/birchbo_*/report.json 'staff/grades/2B/reports/Bo Birch_129/report.json'
json_has 'staff/grades/2B/reports/Bo Birch_129/report.json' '.tests[2] | [.name, .runs[].verdict] == ["behind.json", "pass"]'
! grep -rlE 'behind\.json|short log loses' staff/grades/2B/reports/*/student >"$out"
fact 'the hidden scenario has run, and no student is shown it' $?
expect 0 '3 days after the deadline, 2027-02-15T23:59:00-05:00, of which 1 is free: 20 % off' \
    "$course" show staff/grades/2B/feedback.zip 'Pia Pine_115_assignsubmission_file_/feedback.txt'
has '^free late days: 1 used, 0 left'
expect 0 'next: make why TEST=TestBasicAgree2B SEED=[0-9]{9,}$' \
    cat 'staff/grades/2B/reports/Fay Fir_125/student/feedback.txt'
has '^ +picture: case-TestBasicAgree2B.html$'
expect 0 'next: make why' "$course" show staff/grades/2B/feedback.zip 'Fay Fir_125_*/feedback.txt'
"$course" show staff/grades/2B/feedback.zip 'Fay Fir_125_*/report.json' >>"$out"
! grep 'case-' "$out" 'staff/grades/2B/reports/Fay Fir_125/results.json'
fact 'feedback names no file that is not sent with it' $?
printf '%s\n' name,id,deadline,score,reason 'Ada Ash,204,2B,4,a namesake handed in by mail' >staff/decisions.csv
shows 2 "decisions.csv:2: 'Ada Ash' has the id '204' here, but Ada Ash_130 has" term staff

# ---- The regrade. Without a compiler, nothing can run again. ----

sed -i 's/"points": 20/"points": 30/' staff/course.json
decide 'Ada Ash,2B,,,,-2,,,copied a helper' 'Zeke Zelkova,2B,,,,,25,total,"graded a/raft.c, as Zeke asked"'
export CC=none
shows 2 '^the score of Bo Birch.* has changed from 20 to 30' term staff
has '^1 graded, 35 kept from before, 1 not graded'
! grep -E '^the score of (Fay Fir|Ida Ivy)' "$out"
fact 'scores that stay the same are not listed' $?
holds 'the scores after the regrade' "$course" check_book moodle.csv staff/grades/2B/gradebook.csv Grade 5 0.75
holds 'pictures survive it' test -s 'staff/grades/2B/reports/Fay Fir_125/student/case-TestBasicAgree2B.html'
shows 0 '^seal: valid' appeal 'staff/grades/2B/reports/Bo Birch_129/report.json' --seal staff/seal.key
holds 'the runs are unchanged' is_true_of_list 'map([.tests[].runs]) | .[0] == .[1] and .[0][0][0].verdict == "pass"' \
    'staff/grades/2B/reports/Bo Birch_129/report.json' 'staff/record/2B/earlier/Bo Birch_129/1/report.json'
holds 'the published report is kept' is_true '.score == 20' 'staff/record/2B/earlier/Bo Birch_129/1/report.json'
sed -i 's/"grace_minutes": 15/"grace_minutes": 16/' staff/course.json
shows 2 '^the score of Lou Larch.* has changed from 27 to 30' term staff
cp staff/grades/2B/grades.csv "$out"
has '^Ada Ash_130,graded,28,30,30,0,0,-2,0,0,corrected: copied a helper,Ada Ash,130,2027-02-16T03:59:00Z,1'
has '^Zeke Zelkova_105,refused,25,'
has "^'=Wes"
shows 2 '^0 graded, 36 kept' term staff
unset CC

# ---- Appeals ----

"$course" show staff/grades/2B/feedback.zip 'Otto Oak_*/report.json' >otto.json
shows 0 '^confirmed' appeal otto.json --course staff
has '^score: 27 there, 27 here'
has_no 'deadlines were not applied'
shows 0 '^confirmed' appeal 'staff/grades/2B/reports/Ada Ash_130/student/report.json' --course staff
shows 0 '^confirmed' appeal 'staff/record/2B/earlier/Bo Birch_129/1/student/report.json' --course staff
has '^score: 20 there, 20 here'
shows 0 'event for event' appeal 'staff/grades/2B/reports/Fay Fir_125/student/case-TestBasicAgree2B.tar' --course staff

# ---- The class page ----

# class_page: $out has the page. The unchanged skeleton counts as no mistake.
class_page() {
    sed -nE 's/.*data-key="([^"]*)"[^>]*><summary><b>([0-9]+) submission.*/\2 \1/p' "$out" >ranking
    has '<iframe [^>]*src="reports/Cal%20Cypress%5F102/student/case%2DTestBasicAgree2B.html'
    ! grep -F '<b>Wenge' "$out"
    fact 'a name stays text' $?
    holds 'symptoms are ranked by students' diff ranking <(printf '%s\n' '2 E302' '1 E301')
}

cp staff/grades/2B/index.html "$out"
has '<h1>Raft, deadline 2B</h1>'
class_page
if needs chromium; then
    "$root/tools/browser.sh" --dump-dom "file://$PWD/staff/grades/2B/index.html" >"$out" 2>/dev/null
    class_page
fi

cp staff/grades/2B/lecture.html "$out"
has '<b>2 submissions:</b> A test reported: agreement'
has '<td>TestBasicAgree2B<'
! grep -F -e reports/ -f <(sed -nE 's/^[^#|][^|]* ([^ |]{4,}) +\|.*/\1/p' "$root/tests/data/term.txt") "$out"
fact 'the page for the lecture names nobody' $?

# ---- The next lab, with the free days that are left ----

echo '{"seeds": 1, "late_penalty": 0.1, "late_days": 1, "deadline": "2027-03-12 23:59",
       "parts": [{"name": "next", "tests": [{"test": "TestPersist12C", "points": 10}]}]}' >staff/next.json
settle '.labs.kvraft = "next.json" | .carry_late_days = true'
mkdir staff/uploads/kvraft
"$course" classroom50 staff/uploads/kvraft/ds-lab3_submissions_2027_03_20_T_09_00_00 && mv teams.csv staff/uploads/kvraft || exit 2
shows 2 'is a download from Classroom 50, with 5 submissions' term staff
holds 'the scores for the next lab' "$course" check_next staff/grades/kvraft/grades.csv

# ---- Checking a download without grading it ----

shows 2 '^33 ready, 3 with errors in their code, 1 for the staff' batch canvas.zip 2A --course staff --lab raft --check
has '^does not compile +hazelhal_108: raft.c:[0-9:]+ error'
facts_end
