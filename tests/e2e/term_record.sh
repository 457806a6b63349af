#!/usr/bin/env bash
#
# A term is one record of people and uploads, and one table of decisions (docs/deadlines.md). Most
# classes come as from Moodle, which numbers its participants anew in each assignment.
#
# Law: A kill or a full disk at any file of a regrade leaves the old record of the term or the new one.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
tests/stages/cut.sh raft 2C >"$scratch/raft.c"
helpers=(part rubric settle sheet upload put decide scores has_scores grades remarks
    sums sheet_says from_blackboard from_gradescope canvas confirm first_seed listing)

part() { echo "{\"name\": \"$1\", \"deadline\": \"2027-$2T23:59:00-05:00\", \"tests\": [{\"test\": \"$3\", \"points\": $4}]}"; }
rubric() { jq -s '{seeds: 1, feedback: "rule", late_penalty: 0.1, late_days: 3, parts: .}'; }

# The second lab, too, has a test of Raft, so that one source serves all deadlines.
before_each_case() {
    cd "$case_folder" && "$lab" new --course staff >/dev/null || return
    { part 2A 02-01 TestInitialElection2A 30 && part 2B 02-15 TestBasicAgree2B 30 && part 2C 02-22 TestPersist12C 40; } | rubric >staff/raft.json
    part later 03-01 TestReElection2A 100 | rubric >staff/later.json
    settle '.zone = "America/New_York" | .labs = {raft: "raft.json", kvraft: "later.json"}'
}

# settle <jq filter> [file in staff]: edits the course.
settle() { jq "$1" "staff/${2:-course.json}" >edited && mv edited "staff/${2:-course.json}"; }

# put <file in uploads> <rows...>
put() { mkdir -p "staff/uploads/${1%/*}" && printf '%s\n' "${@:2}" >"staff/uploads/$1"; }

decide() { printf '%s\n' name,deadline,days,points,score,accept,reason,part "$@" >staff/decisions.csv; }

# sheet <deadline> [one more heading]: begins a worksheet and a download.
sheet() {
    name=$1
    rm -rf "staff/uploads/$1"
    put "$1/book.csv" "Identifier,Full name,Email address,Status,Grade,Last modified (submission),${2:-Group}"
}

# upload <participant> <name> <mailbox> <day in 2027> [the last cell]: sets $file.
upload() {
    echo "Participant $1,$2,${3:+$3@example.edu},Submitted for grading,,2027-$4 20:00,${5:-}" >>"staff/uploads/$name/book.csv"
    file="staff/uploads/$name/$2_$1_assignsubmission_file/raft.c"
    mkdir -p "${file%/*}" && cp "$scratch/raft.c" "$file"
}

# scores <deadline>: prints "score/free days" for each row of its grades.
scores() {
    python3 -c 'import csv, sys
print(*(row["score"] + "/" + row["late_days_left"] for row in csv.DictReader(open(sys.argv[1]))))' "staff/grades/$1/grades.csv"
}
has_scores() { holds "$1 has the scores $2" diff <(scores "$1") <(echo "$2"); }

# grades <"score/free days" of each row>: grades the term, and checks the last sheet. $ends is the status.
grades() {
    shows "${ends:-0}" '' term staff
    has_scores "$name" "$1"
}

# remarks <deadline> <code> <the submissions of each such remark, as JSON>
remarks() { json_has staff/record/scores.json "[.deadlines[\"$1\"].remarks[] | select(.code == \"$2\").submissions] == $3"; }

# sums <the cells of each person>: the term's table has these sums of Raft, and these notes.
sums() {
    expect 0 "^$1\$" python3 -c 'import csv
print(*(row["raft sum"] + row["note"] for row in csv.DictReader(open("staff/grades/term.csv"))), sep="|")'
}

# sheet_says <deadline> <grades>: those of the worksheet to import.
sheet_says() {
    expect 0 "^$2\$" python3 -c 'import csv, sys
print(*(row["Grade"] for row in csv.DictReader(open(sys.argv[1]))))' "staff/grades/$1/gradebook.csv"
}

listing() { find staff -type f ! -name .raftlab-lock -exec cksum {} + | sort; }

# ---- People ----

namesakes_keep_their_own_lateness() {
    sheet 2A && upload 1 'Same Name' one 02-01 && upload 2 'Same Name' two 02-08
    sheet 2B && upload 11 'Same Name' two 02-15 && upload 12 'Same Name' one 02-15
    grades '30/0 30/3'
    sums '60\|48'
}

a_person_may_change_their_name() {
    thorough || return
    sheet 2A && upload 1 'Same Name' one 02-01 && upload 2 'Same Name' two 02-08
    sheet 2B && upload 11 'New Name' two 02-15 && upload 12 'Other Name' one 02-15
    grades '30/0 30/3'
    remarks 2B unclear-person '[]'

    decide 'Same Name,2B,,1,,,neat'
    shows 2 "decisions.csv:2: 'Same Name' fits several people" term staff
    decide 'New Name,2A,7'
    grades '30/3 30/3'
}

a_newcomer_inherits_nothing_from_a_namesake_who_has_left() {
    thorough || return
    sheet 2A && upload 1 'Same Name' one 02-01 && upload 2 'Same Name' two 02-08
    sheet 2B && upload 11 'Same Name' one 02-15 && upload 13 'Same Name' three 02-15
    decide 'two@example.edu,2A,,-4,,,copied'
    grades '30/3 30/3'
    sums '60\|14\|30'
    expect 1 '^0$' grep -c copied 'staff/grades/2B/reports/Same Name_13/student/feedback.txt'
}

a_login_that_has_changed_does_not_outrank_an_address() {
    thorough || return
    sheet 2A Username && upload 1 'Ada Ash' ada 02-01 ash && upload 2 'Same Name' two 02-08 first
    sheet 2B Username && upload 11 'Ada Ash' ada 02-15 ash && upload 12 'Same Name' two 02-15 second
    sheet 2C Username && upload 21 'Ada Ash' ada 02-22 ash && upload 23 'Same Name' three 02-22 second
    grades '40/3 40/3'
    sums '100\|48\|40'
}

namesakes_without_addresses_are_unclear_until_a_list_has_those() {
    thorough || return
    sheet 2A && upload 1 'Same Name' '' 02-01 && upload 2 'Same Name' '' 02-08 && upload 3 'Zed Other' '' 02-03
    sheet 2B && upload 11 'Same Name' one 02-15 && upload 13 'Zed Other' zed 02-15
    grades '30/3 30/1'
    sums '(no sum for raft: not identified at 2A\|){2}60\|no sum for raft: not identified at 2B'
    remarks 2B unclear-person '[["Same Name_11"]]'

    put 2A/teams.csv id,email 1,one@example.edu 2,two@example.edu
    grades '30/3 30/1'
    sums '60\|18\|60'
    remarks 2B unclear-person '[]'
}

a_score_that_depends_on_who_somebody_is_stops_the_term() {
    sheet 2A && upload 1 'Same Name' '' 02-01 && upload 2 'Same Name' '' 02-08
    sheet 2B && upload 11 'Same Name' one 02-17
    shows 2 'Same Name.*teams.csv' term staff
    holds 'nothing is published' test ! -e staff/grades/2B

    sheet 2B && upload 11 'Same Name' one 02-15 && settle '.scores = "sum"'
    shows 2 'Same Name.*teams.csv' term staff
}

the_university_may_change_all_addresses() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-01 && upload 2 'Bo Birch' bo 02-08
    sheet 2B && upload 11 'Ada Ash' ash 02-15 && upload 12 'Bo Birch' birch 02-15
    grades '30/3 30/0'
    remarks 2B input '[[]]'
}

# from_PLATFORM <folder> <id> <name> <number of the upload> [time]
from_blackboard() {
    local entry="$1/Lab_$2_attempt_2027-02-01-09-00-00"
    mkdir -p "$1" && cp "$scratch/raft.c" "${entry}_raft.c" && printf 'Name: %s (%s)\r\n' "$3" "$2" >"$entry.txt"
}
from_gradescope() {
    mkdir -p "$1/submission_$4" && cp "$scratch/raft.c" "$1/submission_$4"
    printf 'submission_%s:\n  :created_at: %s\n  :submitters:\n  - :name: %s\n    :sid: %s\n' \
        "$4" "${5:-2027-02-01T09:00:00Z}" "$3" "$2" >>"$1/submission_metadata.yml"
}

the_other_platforms_have_lasting_ids() {
    thorough || return
    for platform in blackboard gradescope; do
        rm -rf staff/{uploads,record,grades}
        "from_$platform" staff/uploads/2A ada 'Same Name' 1 && "from_$platform" staff/uploads/2A bo 'Same Name' 2
        "from_$platform" staff/uploads/2B ada 'New Name' 3 && "from_$platform" staff/uploads/2B bo 'New Name' 4
        echo 'int second;' | find staff/uploads/2B -name '*.c' -exec tee -a {} + >/dev/null
        put 2A/times.csv id,submitted bo,2027-02-08T20:00Z
        put 2B/times.csv id,submitted {ada,bo},2027-02-15T20:00Z
        name=2B grades '30/3 30/0'
    done
}

# Ada is punctual and Bo late, and Cy has missed 2A. All three hand in 2B together, and 2C alone.
teams_form_and_split_and_free_days_carry_over_only_on_request() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-01 && upload 2 'Bo Birch' bo 02-09
    sheet 2B && upload 11 'Ada Ash' ada 02-15 Red && upload 12 'Bo Birch' bo 02-15 Red && upload 13 'Cy Cedar' cy 02-15 Red
    sheet 2C && upload 21 'Ada Ash' ada 02-22 && upload 22 'Bo Birch' bo 02-22 && upload 23 'Cy Cedar' cy 02-22
    sheet later && upload 32 'Bo Birch' bo 03-03 && upload 34 'Di Dogwood' di 03-03
    grades '100/1 100/1'
    has_scores 2A '30/3 15/0'
    has_scores 2B '30/3 30/0 30/3'
    has_scores 2C '40/3 40/0 40/3'

    settle '.carry_late_days = true' && settle 'del(.late_days)' later.json
    grades '80/0 100/1'
}

each_member_of_a_late_team_spends_their_own_days_and_reads_their_own_feedback() {
    sheet 2A && upload 1 'Ada Ash' ada 02-01 && upload 2 'Bo Birch' bo 02-09
    sheet 2B && upload 11 'Ada Ash' ada 02-17 Red && upload 12 'Bo Birch' bo 02-17 Red
    decide 'Ada Ash,2B,,-1,,,absent from the review' 'Red,2B,,-2,,,no comments'
    grades '27/1 22/0'
    sheet_says 2B '27 22'

    expect 0 'absent from the review' unzip -p staff/grades/2B/feedback.zip 'Ada Ash_11*/feedback.txt'
    has 'no comments'
    expect 0 '^raftlab: 22 of 30' unzip -p staff/grades/2B/feedback.zip 'Bo Birch_12*/feedback.txt'
    has 'no comments'
    has_no 'absent from the review'

    expect 0 '^raftlab: 22 of 30' cat staff/grades/2B/reports/*/student/feedback.txt
    has "this is the team's report"
    has_no 'absent from the review|free late days'

    shows 0 '^confirmed' appeal staff/grades/2B/reports/*/student/report.json --course staff
    shows 0 '^confirmed' appeal 'staff/grades/2B/people/Ada Ash_11/report.json' --course staff
    has '^tests: the same; the score of 27 has the free days and corrections of Ada Ash alone'
}

a_teams_name_gives_the_time_of_a_members_upload() {
    put 2A/teams.csv name,team cy,red di,red
    put 2A/times.csv name,submitted 'red,2027-02-06 10:00'
    cp "$scratch/raft.c" staff/uploads/2A/cy.c
    name=2A grades '24/0 24/0'
}

whoever_skips_a_deadline_has_no_score_there() {
    mkdir -p staff/uploads/2{A,B} && tee staff/uploads/{2A/bo,2A/ada,2B/ada}.c <"$scratch/raft.c" >/dev/null
    echo 'int second;' >>staff/uploads/2B/ada.c
    put 2A/times.csv name,submitted {ada,bo}',on time' cy,
    put 2A/teams.csv name ada bo cy
    put 2B/times.csv name,submitted 'ada,on time'
    decide 'cy,2A,,,12,,by mail' 'bo,2A,,-1,,,style'
    name=2B grades '30/3 /3 /3'
    sums '60\|29\|12'

    decide 'cy,2A,,,12,,by mail' 'bo,2A,,-1,,,style' 'bo,2B,,,5,,on paper'
    name=2B grades '30/3 5/3 /3'
    sums '60\|34\|12'

    decide 'bo,2B,,5,,,on paper'
    shows 2 'bo has handed in nothing for 2B, so there is no score to add points to' term staff
    decide 'bo,2B,,,5,,too late,2A'
    shows 2 'no test of part 2A earns points at 2B' term staff
}

# ---- Sums ----

a_course_without_the_key_imports_sums() {
    sheet 2A && upload 1 'Ada Ash' ada 02-06
    sheet 2B && upload 11 'Ada Ash' ada 02-15 && upload 12 'Bo Birch' bo 02-15
    grades '30/0 30/3'
    sheet_says 2B '30 30'
    cp staff/grades/term.csv before.csv

    settle 'del(.scores)'
    shows 0 '^import staff/grades/2B/gradebook.csv$' term staff
    has_no 'has changed'
    has "2B/gradebook.csv has the lab's sums so far"
    sheet_says 2B '54 30'
    holds 'the table is the same' cmp before.csv staff/grades/term.csv
}

an_excuse_concerns_its_deadline_and_withholds_the_sum() {
    thorough || return
    canvas 2A/one.zip birchbo_102_2
    canvas 2B/one.zip ashada_101_3 && canvas 2B/two.zip birchbo_102_4
    put 2A/book.csv 'Student,ID,Section,Lab 2A (1)' 'Points Possible,,,30' 'Ada Ash,101,A,EX' 'Bo Birch,102,A,'
    put 2B/book.csv 'Student,ID,Section,Lab 2B (2)' 'Points Possible,,,30' 'Ada Ash,101,A,' 'Bo Birch,102,A,'
    name=2B grades '30/3 30/3'
    holds 'she has all points of 2B' grep -q '^Ada Ash,101,A,30' staff/grades/2B/gradebook.csv
    sums '60\|no sum for raft: excused from 2A'

    settle '.scores = "sum"'
    shows 0 'the sum of Ada Ash.* is withheld: excused from 2A' term staff
    expect 1 '^0$' grep -c '^Ada Ash' staff/grades/2B/gradebook.csv
}

# ---- Decisions ----

only_an_extension_covers_all_and_only_a_correction_the_total() {
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    decide 'Ada Ash,2A,,-1,,,style,all'
    shows 2 "decisions.csv:2: only an extension can cover 'all'" term staff
    decide 'Ada Ash,2A,5,,,,illness,total'
    shows 2 "decisions.csv:2: only a correction can be of the 'total'" term staff
}

a_part_without_a_deadline_among_others_stops_the_command() {
    settle 'del(.parts[0].deadline)' raft.json
    sheet 2B && upload 1 'Ada Ash' ada 02-20
    shows 2 'part 2A is first graded at 2B, but unlike other parts it could never be late' term staff
    settle '.parts[0].late_penalty = 0' raft.json
    grades 54/0
    settle '.parts[0].deadline = .parts[1].deadline | del(.parts[0].late_penalty)' raft.json
    grades 48/0
}

namesakes_are_told_apart_in_remarks() {
    sheet 2A && upload 1 'Ada Ash' ada 02-01 && upload 2 'Ada Ash' ash 02-01
    sheet 2B && upload 11 'Bo Birch' bo 02-15
    shows 0 "lacks: 'Ada Ash .ada@example.edu.', 'Ada Ash .ash@example.edu.'" term staff
}

a_decision_holds_at_its_deadline_until_its_row_is_deleted() {
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    decide 'Ada Ash,2A,,-4,,,copied' 'Nobody Known,2B,1'
    shows 0 '^1 decision waits for staff/uploads/2B$' term staff

    sheet 2B && upload 11 'Ada Ash' ada 02-15
    shows 2 "nobody is known as 'Nobody Known'" term staff
    decide 'Ada Ash,2A,,-4,,,copied a helper'
    grades 30/3
    has_scores 2A 26/3

    decide
    shows 0 'Ada Ash.* has changed from 26 to 30' term staff
    has_no '^import staff/grades/2B'
    has '^import staff/grades/2A/gradebook.csv$'
    shows 0 '^there is nothing new to import$' term staff
}

a_score_covers_only_the_tests_of_its_deadline() {
    thorough || return
    settle '.parts += [{name: "strict", tests: [{needs: "2A", test: "TestStrictRefusedVote", points: 4},
                                                {needs: "2B", test: "TestStrictOldLeader", points: 6}]}]' raft.json
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    sheet 2B && upload 11 'Ada Ash' ada 02-15

    decide 'Ada Ash,2A,,,20,,agreed' && grades 36/3 && sums 56
    decide 'Ada Ash,2A,,,1,,appeal,strict' && grades 36/3 && sums 67
    decide 'Ada Ash,2A,,,1,,paper,total' && grades 36/3 && sums 37
    decide 'Ada Ash,2B,,,20,,agreed' && grades 20/3 && sums 54
    decide 'Ada Ash,2A,,,2,,half,strict' 'Ada Ash,2B,,,3,,half,strict' && grades 33/3 && sums 65
    holds 'no student learns which tests that covers' is_true '.corrections | map(has("tests")) == [false]' \
        'staff/grades/2B/reports/Ada Ash_11/student/report.json'

    decide 'Ada Ash,2A,,,35,,too much'
    shows 2 'is above the 34 points' term staff
    decide 'Ada Ash,2A,,,20,,agreed' 'Ada Ash,2A,,,1,,appeal,strict'
    shows 2 'decisions.csv:3: .*decisions.csv:2 already sets the score' term staff
}

an_extension_covers_its_own_deadline_unless_it_names_all() {
    thorough || return
    settle '.late_days = 0' raft.json
    sheet 2A && upload 1 'Ada Ash' ada 02-03
    sheet 2B && upload 11 'Ada Ash' ada 02-17 && upload 12 'Eve Elm' eve 02-15

    decide 'Ada Ash,2A,2' && grades '24/ 30/'
    decide 'Ada Ash,2A,2,,,,,all' && grades '30/ 30/'
    printf '%s\n' 'name,deadline,until,late days' 'Ada Ash,2A,,3' 'Eve Elm,2A,2027-02-15 23:59' >staff/decisions.csv
    grades '27/0 30/'
}

a_row_never_waits_for_a_deadline_that_others_replace() {
    settle '.parts += [{name: "strict", tests: [{needs: "2A", test: "TestStrictRefusedVote", points: 4}]}]' raft.json
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    grades 34/3

    decide 'Ada Ash,raft,2,,,,illness,all'
    rejects 'decisions.csv:2: raft is graded in parts; under deadline, name one such as 2A' term staff
    decide 'Ada Ash,strict,,1,,,appeal'
    rejects 'decisions.csv:2: strict is no deadline' term staff
}

a_row_for_a_part_applies_within_a_larger_deadline() {
    thorough || return
    settle 'del(.parts[].deadline)' raft.json
    sheet raft && upload 1 'Ada Ash' ada 02-03
    decide 'Ada Ash,2B,,,5,,agreed'
    grades 75/3
}

a_table_of_decisions_that_could_be_misread_stops_the_term() {
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    decide 'Ada Ash,2E,1'
    shows 2 "decisions.csv:2: there is no deadline '2E'; .* 2A 2B 2C raft later kvraft" term staff
    decide 'Ada Ash,,1'
    shows 2 "decisions.csv:2: there is no deadline ''" term staff
    printf '%s\n' name,deadline,day 'Ada Ash,2A,1' >staff/decisions.csv
    shows 2 "heading 'day' is unknown" term staff
    printf '%s\n' name,part,days 'Ada Ash,2A,1' >staff/decisions.csv
    shows 2 'needs a row of headings' term staff
}

moodles_due_date_is_an_extension() {
    thorough || return
    sheet 2A 'Due date' && upload 1 'Ada Ash' ada 02-06 '"Monday, 8 February 2027, 11:59 PM"'
    upload 2 'Bo Birch' bo 02-06 '"Monday, 1 February 2027, 11:59 PM"'
    grades '30/3 24/0'
}

# Such an upload looks like a fault of the machine.
an_upload_that_was_not_graded_withholds_the_sum_unless_it_is_corrected() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-01 && echo '#error No space left on device' >>"$file"
    upload 2 'Bo Birch' bo 02-01 && echo '#error No space left on device' >>"$file"
    sheet 2B && upload 11 'Ada Ash' ada 02-15 && upload 12 'Bo Birch' bo 02-15
    decide 'Ada Ash,2A,,,12,,read by hand'
    ends=2 grades '30/3 30/3'
    has_scores 2A '12/3 /3'
    sums '42\|no sum for raft: no score yet for 2A'
    shows 0 '^confirmed' appeal 'staff/grades/2B/reports/Ada Ash_11/student/report.json' --course staff
}

# ---- Uploads that change ----

# Adds the rows that the last command has suggested to the times of a deadline.
confirm() { sed -n 's/^    //p' "$out" >"staff/uploads/$1/times.csv"; }

new_code_never_gets_the_time_of_the_old() {
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    grades 30/3
    cp 'staff/grades/2A/reports/Ada Ash_1/student/report.json' first.json

    echo 'int second;' >>"$file"
    before=$(listing)
    shows 2 '^    Ada Ash_1,2027-02-02T01:00:00Z for [0-9a-f]{8}$' term staff
    holds 'nothing has changed' test "$before" = "$(listing)"
    thorough || return

    shows 2 'other code' term staff && confirm 2A
    grades 30/3
    echo 'int third;' >>"$file"
    shows 2 'other code' term staff
    sed -i s/02-01/02-09/ staff/uploads/2A/book.csv
    grades 15/0

    shows 0 '^confirmed' appeal first.json --course staff
    has '^score: 30 there, 30 here'
    sheet 2A && upload 1 'Ada Ash' ada 02-01 && put 2A/times.csv name,submitted
    shows 2 'older code has come back' term staff && confirm 2A
    grades 30/3
}

old_code_keeps_its_time_under_a_newer_worksheet() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    grades 30/3
    sed -i s/02-01/02-09/ staff/uploads/2A/book.csv && echo notes >"${file%/*}/design.pdf"
    grades 30/3
    remarks 2A doubtful-time '[["Ada Ash_1"]]'

    echo 'int second;' >>"$file"
    grades 15/0
}

# canvas <archive in uploads> <entry> [a line of code]
canvas() {
    rm -rf entries "staff/uploads/$1" && mkdir -p entries "staff/uploads/${1%/*}"
    { cat "$scratch/raft.c" && echo "${3-}"; } >"entries/$2_raft.c" && zip -qj "staff/uploads/$1" entries/*
}

canvas_gives_no_time_to_a_replaced_or_late_upload() {
    thorough || return
    canvas 2A/submissions.zip ashada_101_1
    name=2A grades 30/3
    canvas 2A/submissions.zip ashada_101_2 'int second;'
    shows 2 '^    ashada_101,on time for ' term staff

    rm -r staff/uploads/2A && canvas 2B/submissions.zip ashada_LATE_101_3
    shows 2 "nothing gives the time of 'ashada_101'" term staff
    put 2B/times.csv name,submitted 'ashada_101,2027-02-02 10:00'
    shows 2 'Canvas marks the uploads below as late' term staff
    put 2B/times.csv name,submitted 'ashada_101,2027-02-16 10:00'
    name=2B grades 30/2
}

a_resubmission_on_gradescope_has_its_own_name_and_time() {
    thorough || return
    from_gradescope staff/uploads/2A/submissions ada 'Ada Ash' 1
    name=2A grades 30/3
    from_gradescope staff/uploads/2A/submissions-2 ada 'Ada Ash' 2 2027-02-06T09:00:00Z
    echo 'int second;' >>staff/uploads/2A/submissions-2/submission_2/raft.c
    name=2A grades 24/0
}

an_acceptance_is_about_one_upload() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    decide 'Ada Ash,2A,,,,budget,slow'
    report='staff/grades/2A/reports/Ada Ash_1/report.json'
    grades 30/3
    json_has "$report" '.corrections[0].accept == "budget"'

    sheet 2A && upload 1 'Ada Ash' ada 02-02 && echo 'int second;' >>"$file"
    shows 0 'accepts another upload' term staff
    json_has "$report" '.corrections == null'
    decide "Ada Ash,2A,,,,$(grep -oE 'budget for [0-9a-f]+' "$out"),still slow"
    grades 30/2
    json_has "$report" '.corrections[0].accept == "budget"'
}

no_graded_upload_vanishes_unless_it_is_withdrawn() {
    thorough || return
    canvas 2A/one.zip ashada_101_1 && canvas 2A/two.zip birchbo_102_2
    name=2A grades '30/3 30/3'
    canvas 2A/three.zip birchbo_102_3 'int second;'
    shows 2 'two downloads in .* different uploads of birchbo_102' term staff

    rm staff/uploads/2A/t*.zip
    shows 2 '^    birchbo_102,withdrawn [0-9a-f]{8}$' term staff && confirm 2A
    shows 0 '^the score of birchbo has changed from 30 to none' term staff
    has_scores 2A 30/3
}

# ---- Folders ----

a_students_own_archive_is_no_download() {
    thorough || return
    settle 'del(.parts[].deadline)' raft.json
    mkdir -p staff/uploads/2A/bo && cp "$scratch/raft.c" staff/uploads/2A/bo && echo notes >notes.txt
    zip -qj staff/uploads/2A/ada.zip "$scratch/raft.c" notes.txt
    shows 0 '30 of 30 +graded +ada' term staff
    has_no 'ignored, as no submission'
    has '30 of 30 +graded +bo'
}

a_folder_that_would_give_wrong_scores_stops_the_term() {
    shows 2 'there is nothing to grade' term staff
    sheet 2B && upload 11 'Ada Ash' ada 02-15
    shows 2 'part 2A was due before 2B, but has no uploads' term staff

    mv staff/uploads/2B staff/uploads/2B-spring
    shows 2 'uploads/2B-spring is not the folder of a deadline' term staff
    rm -r staff/uploads/2B-spring

    put 2A/ada/warmup.c "$("$root/tests/stages/cut.sh" 0-warmup 0D)"
    shows 2 'but some of the lab 0-warmup' term staff

    sheet 2A && upload 1 'Ada Ash' ada 02-01
    mkdir -p staff/grades/2A && echo mine >staff/grades/2A/grades.csv
    shows 2 'grades/2A has files that' term staff
    holds 'they stay' grep -qx mine staff/grades/2A/grades.csv
}

a_graded_deadline_keeps_its_tests() {
    settle 'del(.parts[].deadline)' raft.json
    sheet 2B && upload 11 'Ada Ash' ada 02-15
    grades 60/3

    sheet 2A && upload 1 'Ada Ash' ada 02-01
    shows 2 'uploads/2A.* 2B' term staff
    rm -r staff/uploads/2A

    sheet 2C && upload 21 'Ada Ash' ada 02-22
    grades 40/3
    sheet raft && upload 31 'Ada Ash' ada 02-22
    shows 2 'no test is left for the deadline raft' term staff
}

the_course_settles_a_column_that_is_in_doubt() {
    thorough || return
    canvas 2A/submissions.zip ashada_101_1
    put 2A/book.csv 'Student,ID,Section,Lab 2A (1),Quiz 2A (2),Lab 12A (3)' 'Points Possible,,,60,5,5' 'Ada Ash,101,A,,,'
    shows 2 'unclear where the scores go; .*"columns": \{"2A"' term staff
    settle '.columns = {"2A": "Lab 2A"}'
    name=2A grades 30/3
    holds 'that column has the score' grep -q '^Ada Ash,101,A,60' staff/grades/2A/gradebook.csv
}

a_preview_lists_the_changes_and_writes_nothing() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-06
    grades 24/0
    sheet 2B && upload 11 'Ada Ash' ada 02-15
    decide 'Ada Ash,2A,5'
    before=$(listing)
    shows 0 'Ada Ash.* would change from 24 to 30' term staff --check
    has '30 of 30 +graded +Ada Ash_11'
    holds 'no file has changed' test "$before" = "$(listing)"
}

first_seed() { jq -r '.tests[0].runs[0].seed' "$1/report.json"; }

each_deadline_has_seeds_that_nothing_else_reveals() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-01
    sheet 2B && upload 11 'Ada Ash' ada 02-15
    sheet later && upload 1 'Ada Ash' ada 03-01
    grades 100/3
    shows 0 '' grade 2A --course staff --lab raft --impl "$file" --out preview

    seeds=$(for folder in staff/grades/*/reports/* preview; do first_seed "$folder"; done)
    holds 'there are four' test "$(sort -u <<<"$seeds" | grep -cE '^[0-9]{9,}$')" = 4
    settle '.seed = 2' raft.json && settle '.secret = "a secret that has leaked"'
    shows 0 '' term staff
    has_no '^[1-9] graded'
}

a_damaged_record_gives_the_same_scores_or_a_message() {
    thorough || return
    sheet 2A && upload 1 'Ada Ash' ada 02-06
    sheet 2B && upload 11 'Ada Ash' ada 02-15
    grades 30/0
    rm -r staff/uploads && mv staff whole

    mapfile -t files < <(cd whole && find record -type f ! -path 'record/programs/*' ! -path 'record/2B/*')
    for file in "${files[@]}"; do
        for damage in 'rm' 'truncate -s 40'; do
            rm -rf staff && cp -R whole staff && $damage "staff/$file"
            "$lab" term staff >"$out" 2>&1
            outcome="$?:$(scores 2A):$(scores 2B)"
            [[ $outcome == '0:24/0:30/0' ]] || { [[ $outcome == '2:24/0:30/0' ]] && grep -q '^raftlab: ' "$out"; }
            fact "$damage $file gives $outcome" $?
        done
    done

    for damage in '.uploads[].submitted = "noon"' '.people[0].submission = "x"' '.format = "raftlab-term/3"' '.book.file = "../x"'; do
        rm -rf staff && cp -R whole staff && settle "$damage" record/2A/deadline.json
        shows 2 'record/2A/deadline.json: .*restore it from a backup' term staff
    done
}

# ---- Interruptions ----

the_same_command_finishes_after_a_kill_or_a_full_disk() {
    thorough || return
    cc -D_GNU_SOURCE -shared -fPIC -o failing.so "$root/tests/e2e/failing_batch.c" || return
    sheet 2A && upload 1 'Ada Ash' ada 02-06
    grades 24/0
    sheet 2B && upload 11 'Ada Ash' ada 02-15
    decide 'Ada Ash,2A,5'
    mv staff whole

    step=$(((3 + EFFORT) / EFFORT))
    for fault in KILL_AT FULL_AT; do
        for ((n = 1; n < 200; n += step)); do
            rm -rf staff && cp -R whole staff
            first=$(env LD_PRELOAD="$PWD/failing.so" "$fault=$n" "$lab" term staff -j 1 2>&1; echo "status $?")
            [[ $first != *'status 0' ]] || break

            shows 0 '' term staff
            grep -q 'Ada Ash.* has changed from 24 to 30' "$out" && grep -q '^import staff/grades/2A/gradebook.csv' "$out"
            fact "after $fault=$n, the staff still learn of the change" $? "$first"
            holds 'the scores are whole' test "$(scores 2A) $(scores 2B)" = '30/3 30/3'
        done
        fact "$fault has ended the command at many places, but not at all" $((n < 30 || n >= 200))
    done
}

a_second_command_waits_for_the_first() {
    sheet 2A && upload 1 'Ada Ash' ada 02-06
    exec {held}<>staff/.raftlab-lock && flock "$held"
    "$lab" term staff >waiting 2>&1 {held}<&- &
    eventually grep -q 'waiting for another raftlab' waiting
    decide 'Ada Ash,2A,5'
    exec {held}<&-

    wait $!
    fact 'it succeeds' $?
    has_scores 2A 30/3
}

# ---- The zone ----

# The clocks went back the day before.
a_deadline_follows_the_zone_of_the_course() {
    thorough || return
    put 2A/times.csv name,submitted 'ada,2027-11-08 23:30' && cp "$scratch/raft.c" staff/uploads/2A/ada.c
    settle '.late_days = 0 | .parts = [.parts[0] | .deadline = "2027-11-08 23:59"]' raft.json
    name=2A grades 30/
    remarks 2A input '[]'

    settle '.parts[0].deadline = "2027-11-08T23:59:00-04:00"' raft.json
    name=2A grades 27/
    remarks 2A input '[[]]'

    settle '.zone = "Mars/Olympus"'
    shows 2 'zone: must be' term staff
    settle 'del(.zone)' && settle '.parts[0].deadline = "2027-11-08 23:59"' raft.json
    shows 2 'deadline: must be' term staff
}

run_cases "$@"
