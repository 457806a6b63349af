#!/usr/bin/env bash
# needs: stored-samples
#
# A term that 0.10 began keeps the totals that it has published (docs/compatibility.md).
# tests/releases/README.md describes the stored terms.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(enter recorded sums decide has_row)
tools/samples.sh unpack tests/releases/terms/f2c0609.tar.xz "$scratch/drawn" || exit 2

# enter <folder>: enters a copy. The course is in "staff", and what 0.10 has published is in "grades".
enter() {
    cd "$case_folder" && rm -rf copy && cp -R --no-preserve=mode "$1" copy && cd copy || exit 2
    (umask 077 && seq 32 >staff/seal.key)
}

# Ada has 28 and 89.4 points. Bob was three days late with 2A, and has 24 and 90.
recorded() { enter "$root/build/stored/f2c0609/recorded"; }

sums() { find "$@" -type f -exec cksum {} + | sort; }
decide() { printf '%s\n' "$@" >>staff/decisions.csv; }
has_row() { expect 0 "^$1.\$" cat staff/grades/term.csv; }

drawn_terms_keep_their_published_totals() {
    local term count=0 terms=("$scratch"/drawn/*)
    for term in "${terms[@]}"; do
        enter "$term"
        shows 0 '^2A is converted' term staff
        has_no 'has changed|^[1-9][0-9]* graded|^import '
        tally "$root/tests/support/published_totals.py" grades staff/grades

        rm -r staff/grades
        shows 0 '' term staff
        has_no 'is converted|has changed'
        tally "$root/tests/support/published_totals.py" grades staff/grades
        count=$((count + 1))
    done
    counted terms $count 20
}

# The sample has only some of the files. Those of the reports were hard links.
the_grades_of_the_release_are_replaced_unless_they_were_edited() {
    local deadline
    recorded && mv grades staff
    for deadline in 2A 2B; do
        rm -r staff/grades/$deadline/reports && cp -lR staff/record/$deadline/reports staff/grades/$deadline
        rm staff/grades/$deadline/reports/*/.summary.json
    done
    echo cy,50 >>staff/grades/2B/gradebook.csv
    shows 0 '^2B is converted' term staff

    expect 0 '^staff/set-aside/1/grades/2B/gradebook.csv$' sh -c 'find staff/set-aside -type f | xargs'
    expect 0 '^0$' sh -c 'find staff/grades -type f -links +1 | wc -l'
}

the_conversion_leaves_what_the_release_reads() {
    local before
    recorded
    before=$(sums staff)
    shows 0 '^2B is converted: it keeps the [0-9]+ tests that it was the first to grade' term staff --check
    holds 'a preview changes nothing' test "$(sums staff)" = "$before"

    before=$(sums staff/course.json staff/record/*/{deadline.json,rubrics})
    shows 0 '^2B is converted' term staff
    json_has staff/record/converted.json '.format == "raftlab-converted/1"'
    holds 'the course, the deadlines and their rubrics are unchanged' \
        test -z "$(comm -23 <(echo "$before") <(sums staff/course.json staff/record/*/{deadline.json,rubrics}))"

    shows 0 '^confirmed' appeal grades/2B/reports/bob/student/report.json --course staff
    shows 0 '^confirmed' appeal staff/grades/2B/reports/bob/student/report.json --course staff
}

no_later_deadline_scores_a_converted_test_again() {
    recorded
    jq '.labs.raft.parts |= (del(.races) | .["2C"] = {deadline: "2027-03-01 23:59"})' staff/course.json >edited && mv edited staff/course.json
    mkdir staff/uploads/2C && "$root/tests/stages/cut.sh" raft 2C >staff/uploads/2C/ada.c
    printf '%s\n' name,submitted 'ada,on time' >staff/uploads/2C/times.csv

    shows 0 '^1 graded' term staff
    holds 'each test has its points once' is_true_of_list '[.[].tests[] | select(.points > 0).name] | length == (unique | length)' \
        staff/grades/2{A,B,C}/reports/ada/report.json
}

a_correction_that_is_newer_than_the_totals_stops_the_conversion() {
    recorded
    decide 'bob,2A,,,-5,,,copied'
    shows 2 "the correction 'copied' for bob at 2A is newer than the published totals" term staff
    holds 'nothing is converted' test ! -e staff/record/converted.json
}

a_lost_or_damaged_conversion_stops_the_command() {
    recorded
    shows 0 '' term staff
    truncate -s 40 staff/record/converted.json
    rejects 'converted.json is damaged' term staff
    rm staff/record/converted.json
    shows 2 'restore its converted.json' term staff
}

run_cases "$@"
