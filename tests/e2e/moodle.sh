#!/usr/bin/env bash
# With a worksheet to import, a term names the rows that Moodle may skip. The worksheets are invented.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(book)

# Ada earns all points, and Bob and Cy none.
before_each_case() {
    local name
    cd "$case_folder" && mkdir -p staff/uploads/2A || exit 2
    echo '{"format": "raftlab-course/1", "secret": "a secret of this test", "labs": {"raft": "raft.json"}}' >staff/course.json
    echo '{"seeds": 1, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 10}]}]}' >staff/raft.json
    cp "$root/tests/plugins/compact/raft.c" 'staff/uploads/2A/Ada Ash_1_assignsubmission_file_raft.c'
    for name in 'Bob Birch_2' 'Cy Cedar_3'; do
        echo 'no C' >"staff/uploads/2A/${name}_assignsubmission_file_raft.c"
    done
}

book() { printf '%s\n' "$@" >staff/uploads/2A/book.csv; }

each_zero_is_named_with_the_file_to_import() {
    book 'Identifier,Full name,Grade,Maximum Grade,Last modified (submission),Last modified (grade)' \
        'Participant 1,Ada Ash,5.00,10.00,-,"Monday, 1 February 2027, 10:00 AM"' \
        'Participant 2,Bob Birch,,10.00,-,-' 'Participant 3,Cy Cedar,,10.00,-,-'
    shows 0 '^import ' term staff -j 1
    has '^  Moodle may skip a score of 0.*: Bob Birch; Cy Cedar$'
    has_no 'dates'

    shows 0 'nothing new to import' term staff -j 1
    has_no 'Moodle may'

    printf '%s\n' name,deadline,score,reason {'Bob Birch','Cy Cedar'},2A,0.5,effort >staff/decisions.csv
    shows 0 '^import ' term staff -j 1
    has_no 'Moodle may'
}

each_row_with_a_foreign_date_is_named_with_the_option() {
    local day='"Montag, 1. Februar 2027, 10:00"'
    jq '.columns = {"2A": "Bewertung"}' staff/course.json >new.json && mv new.json staff/course.json
    book 'ID,Name,Bewertung,Bestwertung,Zuletzt geändert (Abgabe),Zuletzt geändert (Bewertung)' \
        "Teilnehmer/in1,Ada Ash,\"5,00\",\"10,00\",$day,$day" \
        "Teilnehmer/in2,Bob Birch,,\"10,00\",$day,-" "Teilnehmer/in3,Cy Cedar,,\"10,00\",$day,-"
    shows 0 '^import ' term staff -j 1
    has '^  Moodle may skip .* dates .*modified more recently.*: Ada Ash$'
    expect 0 "^Teilnehmer/in1,Ada Ash,10,$day,$day" cat staff/grades/2A/gradebook.csv
}

an_english_worksheet_without_the_date_of_the_grade_has_no_foreign_one() {
    book 'Identifier,Full name,Grade,Last modified (submission)' 'Participant 1,Ada Ash,,2027-02-01 10:00' \
        'Participant 2,Bob Birch,,-' 'Participant 3,Cy Cedar,,-'
    shows 0 '^  Moodle may skip a score of 0' term staff -j 1
    has_no 'dates are not'
}

another_platform_gets_no_such_advice() {
    book 'name,Lab 2A' 'Ada Ash,' 'Bob Birch,' 'Cy Cedar,'
    shows 0 '^import ' term staff -j 1
    has_no 'Moodle may'
    expect 0 '^Bob Birch,0' cat staff/grades/2A/gradebook.csv
}

run_cases "$@"
