#!/usr/bin/env bash
# needs: stored-samples
#
# An import loses no score that somebody has typed into a batch's grades.csv.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(stops_after)

before_each_case() {
    cd "$case_folder" && mkdir staff || exit 2
    echo '{"format": "raftlab-course/1", "secret": "a secret of this test", "labs": {"raft": "rubric.json"}}' >staff/course.json
    (umask 077 && seq 32 >staff/seal.key)
}

# stops_after <edit for sed> <regular expression>: then undoes the edit.
stops_after() {
    cp grades/grades.csv written.csv && sed -i "$1" grades/grades.csv
    shows 2 "^raftlab: grades/grades.csv:[0-9]+: $2.*decisions.csv" term staff --import grades
    holds 'there is no term yet' test ! -e staff/record -a ! -e staff/grades
    cp written.csv grades/grades.csv
}

an_edited_score_stops_the_import() {
    echo '{"seeds": 1, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 10}]}]}' >staff/rubric.json
    mkdir download && cp "$root/tests/plugins/compact/raft.c" download/red.c
    printf '%s\n' name,team ada,red bob,red cy, >class.csv
    printf '%s\n' name,points,reason bob,-2.5,style >corrections.csv
    shows 0 '^1 graded' batch download --course staff --class class.csv --corrections corrections.csv --out grades -j 1

    stops_after 's/,graded,10,/,graded,9,/' "the score is '9', but the batch gave 10;"
    stops_after 's/,graded,10,/,graded,,/' "the score is '', but the batch gave 10;"
    stops_after 's/,graded,7.5,/,graded,10,/' "the score is '10', but the batch gave 7.5;"
    stops_after 's/,missing,,/,missing,4,/' "the score is '4', but the batch gave none;"

    # A spreadsheet may spell the same number in another way.
    sed -i 's/,graded,7.5,/,graded,"7,50",/' grades/grades.csv
    shows 0 '^grades becomes the deadline' term staff --import grades
}

so_does_one_in_the_batch_of_the_first_release() {
    cp -R --no-preserve=mode "$root"/build/stored/a869873/{grades,submissions} .
    cp --no-preserve=mode "$root"/build/stored/a869873/{rubric,found,stale-candidate}.json staff
    stops_after 's/^ada,graded,30,/ada,graded,35,/' "the score is '35', but the batch gave 30;"
    shows 0 '^grades becomes the deadline' term staff --import grades
}

run_cases "$@"
