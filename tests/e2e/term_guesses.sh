#!/usr/bin/env bash
# A term stops where a guess could change a grade, but only at deadlines that it has graded so from
# the start (docs/deadlines.md). facts.sh checks each term's messages for options that it lacks.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
tests/stages/cut.sh raft 2C >"$scratch/raft.c"
helpers=(settle put hand_in book due scores grades stops listing edit_record as_before pin confirms
    confirm_rows services)

# The course changes the built-in rubric, which leaves 20 points at 2A and 30 at 2B.
before_each_case() {
    cd "$case_folder" && "$lab" new --course staff >/dev/null || return
    settle '.zone = "UTC" | .labs = {raft: {seeds: 1, feedback: "rule", parts: {"2C": null, "2D": null,
        contract: null, strict: null, swarm: null, races: null, search: null,
        "2A": {tests: [{test: "TestInitialElection2A", points: 20}]},
        "2B": {tests: [{test: "TestBasicAgree2B", points: 30}]}}}}'
}

# settle <jq filter> [file in staff]: edits the course.
settle() { jq "$1" "staff/${2:-course.json}" >edited && mv edited "staff/${2:-course.json}"; }

# put <file in uploads> <rows...>
put() { mkdir -p "staff/uploads/${1%/*}" && printf '%s\n' "${@:2}" >"staff/uploads/$1"; }

# hand_in <file in uploads> [a further line of code]
hand_in() { put "$1" "$(<"$scratch/raft.c")" "${2-}"; }

# book <the cells of Cy> [headings]: Canvas's export for 2A.
book() {
    put 2A/book.csv "Student,ID,Section,${2:-Elections (1),Quiz 2A (2)}" '    Points Possible,,,20,20' \
        "\"Cedar, Cy\",105,L1,$1"
}

due() {
    settle '.labs.raft |= (.late_penalty = 0.1 | .parts["2A"].deadline = "2027-02-01 23:59" |
        .parts["2B"].deadline = "2027-02-15 23:59")'
}

scores() {
    python3 -c 'import csv, sys
print(*(row["score"] or row["status"] for row in csv.DictReader(open(sys.argv[1]))))' "staff/grades/$1/grades.csv"
}

# grades <deadline> <its scores>: grades the term. $ends is the status.
grades() {
    shows "${ends:-0}" '' term staff
    fact "$1 has the scores $2" "$([ "$(scores "$1")" = "$2" ]; echo $?)" "It has $(scores "$1")."
}

listing() { find staff -type f ! -name .raftlab-lock -exec cksum {} + | sort; }

# stops <regular expression>: the command gives one message, and writes nothing.
stops() {
    local before
    before=$(listing)
    shows 2 "$1" term staff
    fact 'in one message' $(($(grep -c '^raftlab: ' "$out") != 1))
    fact 'nothing has changed' "$([ "$before" = "$(listing)" ]; echo $?)"
}

edit_record() { settle "$2" "record/$1/deadline.json"; }
as_before() { edit_record "$1" 'del(.is_strict, .filled_column)'; }
pin() { edit_record "$1" '.grader.build = "another"'; }

# confirms <deadline> <submission>: an appeal finds the same terms and the same result.
confirms() {
    shows 0 '^confirmed' appeal "staff/grades/$1/reports/$2/student/report.json" --course staff
    has '^rubric and options: the same'
}

# Saves the rows that the last message has offered.
confirm_rows() { sed -n 's/^    //p' "$out" >"staff/uploads/$1/times.csv"; }

# ---- Lateness ----

a_deadline_needs_a_penalty() {
    local lacks='course.json: .labs.raft: part 2A has a deadline, but no "late_penalty"; set one in the lab'
    hand_in 2A/cy.c && put 2A/times.csv name,submitted 'cy,2027-02-02 10:00'
    due && settle 'del(.labs.raft.late_penalty)'
    stops "$lacks"
    settle '.labs.raft.late_penalty = null'
    stops "$lacks"
    settle '.labs.raft.late_penalty = 1'
    grades 2A 0

    settle 'del(.labs.raft.late_penalty)' && rm -r staff/uploads/2A
    stops "$lacks"
    pin 2A
    stops "$lacks"
}

a_penalty_may_stand_in_a_part_or_in_a_rubric_file() {
    hand_in 2A/cy.c && put 2A/times.csv name,submitted 'cy,2027-02-02 10:00'
    echo '{"seeds": 1, "parts": [
        {"name": "2A", "deadline": "2027-02-01 23:59", "tests": [{"test": "TestInitialElection2A", "points": 20}]},
        {"name": "more", "needs": "2A", "tests": [{"test": "TestReElection2A", "points": 10}]}]}' >staff/raft.json
    settle '.labs.raft = "raft.json"'
    stops 'no "late_penalty"; set one at the top level of raft.json'
    settle '.parts[0].late_penalty = 0.5' raft.json
    grades 2A 15
}

a_deadline_without_seconds_includes_its_last_minute() {
    due && for who in a b c d; do hand_in 2A/$who.c; done
    put 2A/times.csv name,submitted a,2027-02-01T23:59:59 b,2027-02-02T00:00:00 c,2027-02-02T23:59:59 d,2027-02-03T00:00:00
    grades 2A '20 18 18 16'
    expect 0 '2027-02-01T23:59:59Z' cat staff/grades/2A/reports/b/student/feedback.txt
    confirms 2A b

    printf '%s\n' 'c,2A,,2027-02-02 23:59,,,,ill' 'b,2A,1,,,,,ill' >>staff/decisions.csv
    grades 2A '20 20 20 16'
    sed -i 's/23:59,/23:59:00,/' staff/decisions.csv # as a spreadsheet may save it
    grades 2A '20 20 20 16'
    settle '.labs.raft.parts["2A"].deadline += ":00"'
    grades 2A '18 20 20 16'
}

the_last_minute_outlasts_an_upgrade() {
    due && hand_in 2A/cy.c && put 2A/times.csv name,submitted cy,2027-02-02T23:59:20
    grades 2A 18
    pin 2A
    grades 2A 18
    has 'graded by another program'

    settle '.labs.raft.parts["2A"].deadline = "2027-02-02T23:59+00:00"'
    grades 2A 20
    settle '.labs.raft.parts["2A"].deadline = "2027-02-02T23:59:00+00:00"'
    grades 2A 18
    echo 'cy,2A,,2027-02-02 23:59,,,,ill' >>staff/decisions.csv
    grades 2A 20
}

an_offset_that_contradicts_the_zone_is_still_noticed() {
    due && settle '.labs.raft.parts["2A"].deadline = "2027-02-01T23:59-05:00"'
    hand_in 2A/cy.c && put 2A/times.csv name,submitted 'cy,on time'
    shows 0 'the deadline 2027-02-01T23:59-05:00 is ' term staff
}

a_misspelt_name_in_the_times_stops() {
    due && hand_in 2A/all/cedarcy_105_900_raft.c && book ,
    echo '"Dogwood, Di",106,L1,,' >>staff/uploads/2A/book.csv
    put 2A/times.csv name,submitted 'Cy Ceder,2027-02-04 10:00' 'Di Dogwood,on time'
    stops "2A/times.csv, nobody is known as 'Cy Ceder'; write each name"

    sed -i s/Ceder/Cedar/ staff/uploads/2A/times.csv
    grades 2A '14 missing'
    sed -i s/Cedar/Ceder/ staff/uploads/2A/times.csv
    stops "nobody is known as 'Cy Ceder'"
}

# ---- The grade book ----

a_guessed_column_must_have_no_other_scores() {
    local taken="csv: the column 'Quiz 2A \\(2\\)' already has scores.* \"columns\": \\{\"2A\": .*'Elections \\(1\\)'"
    hand_in 2A/all/cedarcy_105_900_raft.c
    for score in 7 0 B+; do
        book ",$score"
        stops "$taken"
    done

    settle '.columns = {"2A": "Elections"}'
    grades 2A 20
    expect 0 '^Student,ID,Section,Elections' cat staff/grades/2A/gradebook.csv
    settle 'del(.columns)'
    stops "$taken"
    rm -r staff/uploads/2A
    stops "$taken"
}

our_own_scores_and_excuses_do_not_stop() {
    hand_in 2A/all/cedarcy_105_900_raft.c && book 7, 'Quiz (1),Lab 2A (2)'
    printf '%s\n' '"Dogwood, Di",106,L1,7,EX' '"Elm, Eve",107,L1,7,-' >>staff/uploads/2A/book.csv
    grades 2A '20 missing missing'

    sed -i '/Cedar/s/$/20/' staff/uploads/2A/book.csv && rm -r staff/grades staff/record/scores.json
    grades 2A '20 missing missing'
    book 7,20 'Quiz 2A (1),Elections (2)'
    stops "the column 'Quiz 2A \\(1\\)' already has scores"
}

moodles_column_is_no_guess() {
    hand_in '2A/Cy Cedar_1_assignsubmission_file/raft.c'
    put 2A/book.csv 'Identifier,Full name,Status,Grade' 'Participant 1,Cy Cedar,Submitted for grading,7'
    grades 2A 20
}

# ---- Downloads ----

a_download_must_not_repeat_an_earlier_one() {
    hand_in 2A/all/cedarcy_105_900_raft.c && hand_in 2A/all/dogwooddi_106_901_raft.c
    grades 2A '20 20'
    cp -R staff/uploads/2A staff/uploads/2B && rm -r staff/uploads/2A
    stops '2B/all holds only uploads that were handed in for 2A.* into staff/uploads/2B/times.csv:$'

    confirm_rows 2B && cp staff/uploads/2B/times.csv rows && sed -i /dogwood/d staff/uploads/2B/times.csv
    stops '^    dogwooddi_106,on time for [0-9a-f]{8}$'
    cp rows staff/uploads/2B/times.csv
    grades 2B '30 30'
    put 2B/times.csv name,submitted
    grades 2B '30 30'
}

a_later_download_may_land_in_an_earlier_folder() {
    due && hand_in 2A/cy.c && put 2A/times.csv name,submitted 'cy,on time'
    hand_in 2B/cy.c 'int more;' && put 2B/times.csv name,submitted 'cy,2027-02-15 10:00'
    grades 2A 20
    cp staff/uploads/2B/* staff/uploads/2A
    stops '2A holds only uploads that were handed in for 2B'
}

one_section_may_be_the_repeated_download() {
    hand_in 2A/one/cedarcy_105_900_raft.c && hand_in 2A/two/dogwooddi_106_901_raft.c
    hand_in 2B/one/cedarcy_105_902_raft.c && cp -R staff/uploads/2A/two staff/uploads/2B
    shows 2 '2B/two holds only uploads that were handed in for 2A' term staff
    holds 'nothing was graded' test ! -e staff/grades
}

the_same_code_may_be_handed_in_again() {
    hand_in 2A/all/cedarcy_105_900_raft.c && hand_in 2B/all/cedarcy_105_901_raft.c
    hand_in 2A/di.c && hand_in 2B/di.c
    grades 2B '30 30'
}

plain_files_repeat_only_if_all_of_them_do() {
    hand_in 2A/cy.c && hand_in 2A/di.c
    grades 2A '20 20'
    cp -R staff/uploads/2A staff/uploads/2B
    stops '2B holds only uploads that were handed in for 2A'
    hand_in 2B/di.c 'int more;'
    grades 2B '30 30'
}

# ---- Services ----

# services <people...>: Cy hands in a Raft with the service, Di none, and Eve its skeleton.
services() {
    settle '.labs.kvraft = {seeds: 1, feedback: "rule", parts: {"3B": null, contract: null, strict: null, phases: null,
        swarm: null, workload: null, races: null, search: null, "3A": {tests: [{test: "TestOnePartition3A", points: 30}]}}}'
    for who in "$@"; do put "kvraft/$who/kvraft.c" "$("$root/tests/stages/cut.sh" kvraft 3A)"; done
    [ ! -d staff/uploads/kvraft/cy ] || hand_in kvraft/cy/raft.c
    [ ! -d staff/uploads/kvraft/eve ] || cp "$root/course/labs/raft/raft.c" staff/uploads/kvraft/eve
}

a_service_needs_its_own_raft_until_the_course_decides() {
    services cy di eve
    ends=2 grades kvraft '30 refused refused'
    has '^for the staff: di has no score: .*without a Raft of its own.*"reference_raft"'
    confirms kvraft cy

    settle '.labs.kvraft.reference_raft = true'
    grades kvraft '30 30 30'
    confirms kvraft di
    settle '.labs.kvraft.reference_raft = null'
    ends=2 grades kvraft '30 refused refused'
    settle '.labs.kvraft.reference_raft = false'
    grades kvraft '30 0 0'
}

a_course_may_decide_by_its_files_or_its_labs() {
    services di && settle '.labs.kvraft.files = ["kvraft.c"]'
    grades kvraft 30
    settle 'del(.labs.kvraft.files)'
    ends=2 grades kvraft refused
    settle 'del(.labs.raft)'
    grades kvraft 30
}

a_refused_service_does_not_lend_its_time_to_new_code() {
    services di
    ends=2 grades kvraft refused
    echo 'int more;' >>staff/uploads/kvraft/di/kvraft.c
    stops 'other code than was graded'
}

# ---- Earlier grades ----

a_deadline_that_was_graded_before_keeps_its_guesses() {
    hand_in 2A/all/cedarcy_105_900_raft.c && hand_in 2B/all/cedarcy_105_901_raft.c && services di
    ends=2 grades kvraft refused
    json_has staff/record/2A/deadline.json .is_strict
    for name in 2A 2B kvraft; do as_before $name; done

    due && settle 'del(.labs.raft.late_penalty)' && book ,7
    put 2A/times.csv name,submitted 'Cy Cedar,2027-02-01 23:59:20' 'Nobody,on time'
    mv staff/uploads/2B/all/cedarcy_105_90{1,0}_raft.c
    grades 2A 0
    expect 0 '^30$' scores kvraft
    json_has staff/record/2A/deadline.json 'has("is_strict") | not'
    confirms 2A cedarcy_105
}

a_batch_keeps_its_guesses() {
    due && settle 'del(.labs.raft.late_penalty)'
    hand_in 2A/cy.c && printf '%s\n' name,submitted cy,2027-02-01T23:59:20 'Nobody,on time' >times.csv
    shows 0 ' 0 of 20 +graded +cy' batch staff/uploads/2A 2A --course staff --submitted times.csv --out grades
}

# ---- Advice ----

messages_advise_the_settings_of_the_course() {
    hand_in 2A/cy.c && put 2A/times.csv name,submitted 'cy,2/3/2027 10:00'
    stops 'add "dates": "dmy" or "dates": "mdy" to course.json$'
    shows 2 'add --dates dmy' batch staff/uploads/2A/ 2A --course staff --submitted staff/uploads/2A/times.csv --out grades
    put 2A/times.csv name,submitted $'zo\xeb,on time'
    stops 'as in "encoding": "windows-1250" in course.json$'
    printf 'z\0\xeb\0' >staff/uploads/2A/times.csv
    stops 'as in "encoding": "UTF-16LE" in course.json$'

    settle 'del(.zone)' && put 2A/times.csv name,submitted 'cy,2027-02-01 10:00'
    stops 'as in "zone": "America/New_York" in course.json$'
    echo short >staff/seal.key
    stops 'seal.key'
    rm staff/seal.key && settle '.labs.raft = "course.json"' && mv staff/uploads/{2A,raft}
    stops 'this is a course'
    cd staff && rejects 'the current folder is one' term staff
}

run_cases "$@"
