#!/usr/bin/env bash
# needs: kit
#
# The same term for Raft and for a course's own lab: handout, hand-in, autograder, batch,
# regrade, term and appeal. A protection for one of them belongs here, so that the other has it.
# term.sh adds deadlines and the platforms' files, which do not depend on the lab.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD cases=$PWD/tests/data/abd
cd "$scratch" || exit 2

# Each lab has a right solution that needs its backup.c, and one that only the hidden test
# shows to be unsafe.
mkdir -p {right,unsafe}/{raft,abd}
{ echo 'int pick(void);' && "$root/tests/stages/cut.sh" raft 2A | sed 's/rand()/pick()/'; } >right/raft/raft.c
printf '#include <stdlib.h>\nint pick(void) { return rand(); }\n' >right/raft/backup.c
sed 's/rf->voted_for == NOBODY ||/true ||/' "$root/examples/raft/raft.c" >unsafe/raft/raft.c
cp "$cases"/split/* right/abd && cp "$cases"/unsafe/* unsafe/abd

shows 0 'handout DEST' new --course staff
cp -R "$cases/course/labs" staff
echo '{"format": "raftlab-course/1", "secret": "the same seeds in every term", "seeds_by_lab": true,
       "labs": {"raft": "raft.json", "abd": {}}}' >staff/course.json

# rubric <points of the visible test>
rubric() {
    echo '{"safety_cap": 0.5, "cap_crashes": true, "cap_unfinished": true, "excused_tests": 0, "parts": [
        {"name": "open", "seeds": 1, "tests": [{"test": "'"$visible"'", "points": '"$1"'}]},
        {"name": "closed", "visibility": "hidden", "tests": [{"test": "'"$hidden"'", "points": 2}]}]}' >"staff/$file"
}

term() {
    local name=$1 other=$2 file=$3 visible=$4 hidden=$5
    local course=(--course staff --lab "$name") home=$name/handout/$name
    local zip=$home/handin/$name.zip batch=(batch "$name/class" "${course[@]}" --out "$name/grades")
    rubric 8
    shows 0 "^$name: 1 of 2 tests, 8 of 10 points" handout "$name/handout" --course staff --labs "$name" --machines native
    expect 1 '^0$' grep -c . <(grep -ralE "body_$hidden|LAB_TEST\($hidden|same seeds in every" "$name/handout")
    expect 2 '^total +0 of +8 ' make -s -C "$home" grade
    mkdir -p "$name/class/idle" && cp "$home"/*.c "$name/class/idle"

    cp "right/$name/"* "$home" && mv "$home"/backup.{c,txt}
    expect 2 'could not compile or load this' make -s -C "$home" handin
    mv "$home"/backup.{txt,c}
    echo '#error a grade does not compile this, so make must not' >"$home/old.c"
    expect 0 '^total +8 of +8 ' make -s -C "$home" grade
    has '^left out: old.c '
    expect 0 '^compiled: .*backup.c' make -s -C "$home" handin
    has '^left out: old.c '

    shows 0 "^classroom50, $name: 1 of 2 tests" autograder "$name/autograder" "${course[@]}"
    unzip -q "$name/autograder/gradescope.zip" -d "$name/platform"
    expect 0 '^total +10 of +10 ' "$name/platform/raftlab/raftlab" grade --impl "$zip" \
        --rubric "$name/platform/raftlab/rubrics/$name.json" --seal "$name/platform/seal.key" --out "$name/preview"
    expect 0 '^confirmed' "$name/platform/raftlab/raftlab" appeal "$name/preview/report.json" --impl "$zip" \
        --rubric "$name/platform/raftlab/rubrics/$name.json" --seal staff/seal.key
    local platform=("$name/platform/raftlab/raftlab" grade --rubric "$name/platform/raftlab/rubrics/$name.json" --out "$name/preview")
    local mistaken="^note: found code for the lab $other, but none for the lab $name\$"
    expect 1 "^note: $name.c is an unchanged skeleton" "${platform[@]}" --impl "$name/class/idle"
    expect 1 "$mistaken" "${platform[@]}" --impl "unsafe/$other"
    expect 0 "$mistaken" jq -r .output "$name/preview/results.json"

    cp "$zip" "$name/class/right.zip"
    cp -R "unsafe/$name" "$name/class/unsafe" && cp -R "unsafe/$other" "$name/class/other"
    shows 0 ' 10 of 10 +graded +right' "${batch[@]}"
    has ' 5 of 10 +graded +unsafe'
    has "^for the staff: .*no file of the lab $name was found.* meant for the lab $other\$"
    holds 'that student is told' grep "$mistaken" "$name/grades/reports/other/student/feedback.txt"
    holds 'the skeleton is called so' grep '^idle,graded,0,.*,it is an unchanged skeleton' "$name/grades/grades.csv"
    expect 1 '^0$' grep -c 'Found in: .*reports/idle/' "$name/grades/index.html"
    holds 'but a real mistake is listed' grep 'Found in: .*reports/unsafe/' "$name/grades/index.html"
    expect 0 '^other,.*(no file of the lab|does not compile)' cat "$name/grades/grades.csv"
    read -ra next < <(sed -n 's/^ *next: //p' "$name/grades/reports/unsafe/student/feedback.txt")
    holds "the feedback's command works at home" env -C "$home" "${next[@]:-false}"
    expect 1 '^0$' grep -c . <(grep -rl "$hidden" "$name"/grades/reports/*/student)

    rm -r "$name/class/other" && rubric 18
    CC=none shows 0 '^the score of right has changed from 10 to 20' batch "$name/class" --again "$name/grades"
    has '^the score of unsafe has changed from 5 to 10'
    shows 0 '^confirmed' appeal "$name/grades/reports/unsafe/report.json" --impl "unsafe/$name" "${course[@]}"
    has '^seal: valid'
    shows 0 '^confirmed' appeal "$name/grades/reports/right/report.json" --batch "$name/grades"

    cp -R "$name/class" "staff/uploads/$name"
    shows 0 ' 20 of 20 +graded +right' term staff
    shows 0 '^confirmed' appeal "staff/grades/$name/reports/unsafe/student/report.json" --course staff
}

term raft abd raft.json TestInitialElection2A TestManyElections2A
term abd raft labs/abd/rubric.json TestAbdBasic TestAbdInversion

# The program of a course's own lab is the same wherever the course lies.
mv staff moved && echo 'right,abd,,,-1,,,style' >>moved/decisions.csv
shows 0 '^the score of right has changed from 20 to 19' term moved
has_no 'another program|^[1-9] graded'
facts_end
