#!/usr/bin/env bash
# needs: stored-samples
# needs: deps-clang
#
# A term goes on from the batches that the releases wrote, and an upgrade changes no finished grade.
# tests/releases/README.md describes the stored terms.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(add_key stored_batch stored_term sections scores totals same_totals has_scores sums seeds decide edit_batch edit_course
    has_sources imports_sections imports_or_says_why build_failing graded_term other_build keeps_its_grades)

add_key() { (umask 077 && seq 32 >staff/seal.key); }

# stored_batch <commit>: enters a copy of its batch "grades", beside a course with that batch's rubric.
stored_batch() {
    mkdir -p "$case_folder/$1/staff" && cd "$case_folder/$1" || exit 2
    cp -R --no-preserve=mode "$root/build/stored/$1"/{grades,submissions} .
    cp --no-preserve=mode "$root/build/stored/$1"/{rubric,found,stale-candidate}.json staff
    echo '{"format": "raftlab-course/1", "secret": "a secret of this test", "labs": {"raft": "rubric.json"}}' >staff/course.json
    add_key
}

# stored_term <commit>: enters a copy of its batches 2A and 2B.
stored_term() {
    cp -R --no-preserve=mode "$root/build/stored/$1/term" "$case_folder/$1" && cd "$case_folder/$1" || exit 2
    add_key
}

# Enters a new copy of the term in which 0.9 graded two labs and two sections.
sections() {
    cd "$case_folder" && "$root/tools/samples.sh" unpack "$root/tests/releases/terms/7d8e9b0.tar.xz" term && cd term || exit 2
    add_key
}
imports_sections() { shows 0 '^2B becomes the deadline 2B' term staff --import warmup north south 2B; }

# scores <folder...>: prints "id=score/free days" for each person.
scores() {
    python3 -c 'import csv, sys
rows = [row for folder in sys.argv[1:] for row in csv.DictReader(open(folder + "/grades.csv", encoding="utf-8-sig"))]
own = {who: row for row in rows for who in (row.get("id") or row["submission"]).split("; ")}
print(*(who + "=" + own[who]["score"] + "/" + own[who].get("late_days_left", "") for who in sorted(own)))' "$@"
}

# has_scores <deadline> <scores>
has_scores() { expect 0 "^$2\$" scores "staff/grades/$1"; }

# totals <deadline>: prints "id=sum/free days" for each person, of the lab's sum so far.
totals() {
    jq -r --arg name "$1" '.deadlines[$name].tally | [.class.people, .results] | transpose |
        map("\([.[0].id, .[0].submission] | map(select(length > 0))[0])=\(.[1].sum // "")/\(.[1].days_left | select(. >= 0) // "")") |
        sort | join(" ")' staff/record/scores.json
}

# same_totals <deadline> <its batches...>: a later grant now reaches the whole lab, so only the last deadline
# must have the same free days.
same_totals() {
    local days='s|/[0-9]*||g'
    [ "$1" != 2B ] || days=
    holds "$1 has the totals of ${*:2}" diff <(totals "$1" | sed "$days") <(scores "${@:2}" | sed "$days")
}

sums() { find "$@" -type f ! -name .raftlab-lock -exec cksum {} + | sort; }
seeds() { jq -c '[.tests[] | {name, seeds: [.runs[]?.seed]}]' "$1"; }
decide() { printf '%s\n' "$@" >>staff/decisions.csv; }
edit_batch() { jq "$2" "$1/.batch.json" >batch.new && mv batch.new "$1/.batch.json"; }
edit_course() { jq "$1" staff/course.json >course.new && mv course.new staff/course.json; }

# has_sources <deadline> <the sorted list of the uploads whose sources the record has>
has_sources() { json_has "staff/record/$1/deadline.json" "(.uploads | map_values(select(.content)) | keys) == $2"; }

build_failing() { cc -D_GNU_SOURCE -shared -fPIC -o "$case_folder/failing.so" "$root/tests/e2e/failing_batch.c"; }

# ---- The batches of the releases ----

each_stored_batch_keeps_its_score_and_takes_a_correction() {
    thorough || return
    local release before count=0
    for release in "$root"/build/stored/*/; do
        stored_batch "$(basename "$release")"
        before=$(sums grades)
        shows 0 '^0 graded, 1 kept' term staff --import grades
        has_no 'has changed'
        has_scores raft ada=30/

        decide 'ada,raft,,,-2,,,style'
        shows 0 'ada has changed from 30 to 28' term staff
        holds 'the batch is unchanged' test "$(sums grades)" = "$before"
        count=$((count + 1))
    done
    counted releases $count "$(find "$root/tests/releases/stored" -name '*.tar.xz' | wc -l)"
}

each_stored_batch_keeps_its_seeds_and_is_open_to_appeal() {
    thorough || return
    local release report=reports/ada/report.json count=0 this_build=$lab
    for release in "$root"/build/stored/*/; do
        stored_batch "$(basename "$release")"
        shows 0 '' term staff --import grades
        shows 0 '^confirmed' appeal grades/reports/ada/student/report.json --course staff --impl submissions/ada.c
        has '^seal: valid'

        # Only another build runs the tests again, and this one may have written this version's samples.
        [ ! -d "staff/record/programs/$(jq -r .build grades/$report)" ] || other_build
        mkdir -p staff/uploads && cp -R submissions staff/uploads/raft
        shows 0 '^1 graded' term staff --rerun raft
        has_scores raft ada=30/
        holds 'the same seeds have run' diff <(seeds grades/$report) <(seeds staff/grades/raft/$report)
        lab=$this_build
        count=$((count + 1))
    done
    counted releases $count "$(find "$root/tests/releases/stored" -name '*.tar.xz' | wc -l)"
}

# That batch had no times, and so deducted nothing.
a_batch_without_times_keeps_its_points_at_later_deadlines() {
    thorough || return
    stored_batch 5e3d282
    jq '.parts += [{name: "2C", deadline: "2027-03-01T23:59:00Z", late_penalty: 0.1, tests: [{test: "TestPersist12C", points: 10}]}]' \
        staff/rubric.json >rubric.new && mv rubric.new staff/rubric.json
    shows 0 '^grades becomes the deadline checks' term staff --import grades

    mkdir -p staff/uploads && cp -R submissions staff/uploads/2C && cp submissions/ada.c staff/uploads/2C/cy.c
    printf '%s\n' name,submitted {ada,cy},2027-03-01T09:00Z >staff/uploads/2C/times.csv
    shows 0 '^2 graded' term staff
    expect 0 '^ada=40/ cy=10/$' totals 2C
}

an_extension_reaches_the_sums_of_a_stored_term() {
    local commit before
    for commit in f1c6599 7d8e9b0; do
        stored_term $commit
        before=$(sums 2A 2B)
        shows 0 '^2B was graded by a batch \(raftlab 0\.[89]' term staff --import 2B 2A
        has_no 'has changed'
        same_totals 2A 2A
        same_totals 2B 2B

        decide bob,2A,3
        shows 0 'bob has changed from 24 to 30' term staff
        has_no '^[1-9][0-9]* graded'
        expect 0 '^ada=89.4/0 bob=96/1$' totals 2B
        holds 'the batches are unchanged' test "$(sums 2A 2B)" = "$before"
    done
}

the_free_days_of_a_stored_term_reach_the_next_lab() {
    thorough || return
    stored_term f1c6599
    echo '{"seeds": 1, "late_penalty": 0.1, "parts": [{"name": "later", "deadline": "2027-03-01T23:59:00Z",
        "tests": [{"test": "TestInitialElection2A", "points": 100}]}]}' >staff/later.json
    edit_course '.labs.fullraft = "later.json" | .carry_late_days = true'
    shows 0 '' term staff --import 2A 2B

    mkdir -p staff/uploads && cp -R uploads staff/uploads/later
    printf '%s\n' name,submitted {ada,bob},2027-03-02T09:00Z >staff/uploads/later/times.csv
    shows 0 '^2 graded' term staff
    has_scores later 'ada=90/0 bob=90/0'
    decide bob,2A,3
    shows 0 '' term staff
    has_scores later 'ada=90/0 bob=100/0'
}

sections_teams_namesakes_and_decisions_keep_their_scores() {
    sections
    imports_sections
    has_no 'has changed'
    has 'add "zone": "America/New_York"'
    has 'add "carry_late_days": true'
    same_totals 0-warmup warmup
    same_totals 2A north south
    same_totals 2B 2B

    holds 'the repeated correction has one row' test "$(grep -c copié staff/decisions.csv)" = 1
    holds 'the grade book has both sections' diff <(cut -d, -f1,4 staff/grades/2A/gradebook.csv | tr -d '\r' | sort) \
        <(cat {north,south}/gradebook.csv | cut -d, -f1,6 | tr -d '\r' | sort -u)

    sed -i /copié/d staff/decisions.csv
    shows 0 'Zoë Zelkova has changed from 10.6 to 12.6' term staff
}

# The course does not carry free days, but this lab has begun with them.
a_new_deadline_adds_its_scores_to_the_old_totals() {
    thorough || return
    sections
    edit_course '.zone = "America/New_York"'
    imports_sections

    mkdir -p staff/uploads && cp -R downloads/2C staff/uploads && cp 2C.csv staff/uploads/2C/book.csv
    shows 0 '^5 graded' term staff
    has_scores 2C '41=27/0 42=30/0 43=27/0 44=30/0 45=30/1'
    expect 0 '^41=64.4/0 42=70/0 43=68/0 44=64/0 45=56/1$' totals 2C

    shows 0 '^confirmed' appeal '2B/reports/Ada Ash_35/student/report.json' --course staff
    has '^score: 37.4 there, 37.4 here'
}

a_link_names_the_deadline_of_a_batch_that_graded_later_parts() {
    thorough || return
    stored_term 7d8e9b0
    edit_batch 2A '.command.names = ["2A", "2B"]'
    rejects '2B inherits from 2A, but has graded no later part' term staff --import 2A 2B

    edit_batch 2B '.command.options |= map(if .[0] == "--previous" then ["--submitted", "2A=2A/grades.csv"] else . end)'
    shows 0 '^2A becomes the deadline 2A' term staff --import 2A 2B
    same_totals 2B 2B
}

another_secret_changes_neither_scores_nor_seeds() {
    thorough || return
    local report=2A/reports/bob/report.json
    stored_term f1c6599
    edit_course '.secret = "another secret of this test"'
    shows 0 '' term staff --import 2A 2B
    same_totals 2B 2B
    shows 0 '^confirmed' appeal 2A/reports/bob/student/report.json --course staff

    shows 0 '^2 graded' term staff --rerun 2A
    holds 'the same seeds have run' diff <(seeds $report) <(seeds staff/grades/$report)
}

a_batch_of_this_version_without_a_course_can_be_imported() {
    thorough || return
    cd "$case_folder" && mkdir class || exit 2
    "$root/tests/stages/cut.sh" raft 2A >class/ada.c
    printf '%s\n' name,email,Lab ada,ada@example.edu, bob,bob@example.edu, >book.csv
    printf '%s\n' name,part,points,reason ada,2A,-2,style >fixes.csv
    shows 0 '' batch class 2A --lab raft --seeds 1 --gradebook book.csv --column Lab --corrections fixes.csv --out first

    shows 0 '' new --course staff
    shows 0 '^first becomes the deadline 2A' term staff --import first
    has '^0 graded, 1 kept'
    same_totals 2A first
    holds 'the grade book is the same' cmp first/gradebook.csv staff/grades/2A/gradebook.csv
}

# Before 0.9, only the batch's copy had the corrections, and before 0.8, only the staff's file had the extensions.
decisions_that_were_not_recorded_come_from_their_files() {
    thorough || return
    stored_term f1c6599
    edit_batch 2A '.command.options += [["--corrections", "fixes.csv"], ["--extensions", "granted.csv"]] | del(.finished.extensions)'
    shows 2 'graded with --extensions granted.csv, which is gone' term staff --import 2A 2B
    printf '%s\n' name,part,days bob,2A,3 >granted.csv
    shows 2 '2A/corrections.csv is gone' term staff --import 2A 2B

    printf '%s\n' name,points,reason ada,-2,style >2A/corrections.csv
    shows 0 '' term staff --import 2A 2B
    has_scores 2A 'ada=28/1 bob=30/1'
    has_scores 2B 'ada=59.4/0 bob=66/1'
}

# As 0.8 wrote it: Ada has handed in for herself and Cy, and a correction has given her a second row.
each_member_of_an_old_team_gets_their_own_row_of_the_grade_book() {
    thorough || return
    stored_term f1c6599
    sed -i '/^ada,/{h; s/,ada,,/,Cy Cedar,cy,/; p; g; s/,ada,,/,Ada Ash,ada,/; s/,30,/,28,/}' 2A/grades.csv
    printf '%s\n' submission,name,email,Lab 'ada,Ada Ash,ada@example.edu,28' 'cy,Cy Cedar,cy@example.edu,30' \
        bob,bob,bob@example.edu,24 >2A/gradebook.csv
    printf '%s\n' email,points,reason ada@example.edu,-2,style >2A/corrections.csv
    edit_batch 2A '.command.options += [["--gradebook", "book.csv"], ["--column", "Lab"]] | .finished.people["ada/Ada Ash"] = 28'

    shows 0 '' term staff --import 2A
    holds 'the grade book is the same' diff 2A/gradebook.csv <(tr -d '\r' <staff/grades/2A/gradebook.csv)
}

# ---- Sources ----

only_sources_with_the_recorded_hash_are_taken() {
    thorough || return
    stored_term 7d8e9b0
    echo 'int later;' >>uploads/bob/raft.c
    shows 0 'bob: the record lacks these sources' term staff --import 2A 2B
    has_sources 2A '["ada"]'

    shows 0 '^1 graded, 1 kept' term staff --rerun 2A
    has_scores 2A 'ada=30/1 bob=24/0'
    json_has staff/grades/2A/reports/bob/report.json '.program == "raftlab 0.9"'
}

a_download_supplies_the_sources_and_changes_nothing_else() {
    thorough || return
    sections
    mv downloads elsewhere
    imports_sections
    has_sources 2A '[]'

    mkdir -p staff/uploads/2A && cp -R elsewhere/south staff/uploads/2A
    shows 0 '^0 graded, 3 kept' term staff
    has_no 'has changed'
    has_no '^import '
    has_sources 2A '["Bo Birch_23"]'
    same_totals 2A north south
    holds 'the feedback is in the form for Moodle' grep -q assignsubmission_file staff/grades/2A/feedback.zip
    holds 'the grade book stays' test -s staff/grades/2A/gradebook.csv

    echo 'int later;' | tee -a staff/uploads/2A/south/*/raft.c >/dev/null
    shows 2 'uploads/2A has new code or tables.* add its grade book as book.csv' term staff
}

# ---- Accidents ----

a_preview_of_an_import_changes_nothing() {
    local before
    sections
    before=$(find . | sort && sums .)
    shows 0 '^this was a preview' term staff --import warmup north south 2B --check
    has '^0 graded, 5 kept'
    holds 'no file has changed' test "$(find . | sort && sums .)" = "$before"
}

a_second_import_keeps_the_new_decisions() {
    thorough || return
    stored_term f1c6599
    shows 0 '' term staff --import 2A 2B
    decide bob,2A,3
    shows 0 'bob has changed from 24 to 30' term staff --import 2A 2B
    has_no becomes
}

an_import_replaces_neither_decisions_nor_a_record() {
    local before
    stored_term f1c6599
    decide name,deadline,days bob,2A,3
    before=$(sums staff)
    shows 2 'staff/decisions.csv has rows' term staff --import 2A 2B
    holds 'the course is unchanged' test "$(sums staff)" = "$before"

    sed -i 2d staff/decisions.csv
    shows 0 '' term staff --import 2A
    before=$(sums staff)
    rejects 'staff/record is not empty' term staff --import 2A 2B
    holds 'the course is unchanged' test "$(sums staff)" = "$before"
}

a_missing_earlier_batch_is_named() {
    sections
    rejects '2C inherits from 2B, which is not among' term staff --import warmup north south 2C
    rejects '2B inherits from south, which is not among' term staff --import warmup north 2B
    rejects 'north inherits from warmup, which is not among' term staff --import north

    edit_course '.labs |= {raft, "0-warmup"}'
    rejects 'list the lab 0-warmup before raft' term staff --import warmup north
    holds 'there is no record' test ! -e staff/record
}

a_renamed_batch_is_still_the_earlier_one() {
    thorough || return
    stored_term f1c6599
    mv 2A elections
    shows 0 '^elections becomes the deadline 2A' term staff --import elections 2B
    same_totals 2B 2B
}

a_batch_and_its_copy_are_not_two_sections() {
    thorough || return
    stored_term f1c6599
    cp -R 2A backup
    shows 2 'backup and an earlier folder are both batches of 2A' term staff --import 2A backup 2B
    holds 'there is no record' test ! -e staff/record
}

a_batch_where_the_term_writes_is_refused() {
    stored_batch f1c6599
    mv grades staff
    rejects 'move staff/grades out of there' term staff --import staff/grades
}

a_copy_without_its_hidden_files_is_refused() {
    local commit
    for commit in f1c6599 7d8e9b0; do
        stored_term $commit
        mkdir copy && cp -R 2B/* copy
        rejects 'cannot import copy: its hidden file .batch.json' term staff --import 2A copy
    done
}

# imports_or_says_why <what has happened> <the scores> <batches...>
imports_or_says_why() {
    rm -rf staff/{record,grades,decisions.csv}
    "$lab" term staff --import "${@:3}" >"$out" 2>&1
    status=$?
    if [ $status = 0 ]; then
        [ "$(totals 2A | sed 's|/[0-9]*||g') $(totals 2B)" = "$2" ]
    else
        [[ $status == 2 && ! -e staff/record ]] && grep -q '^raftlab: ' "$out" && ! grep -qE 'assertion|was killed' "$out"
    fi
    fact "$1 gives the same grades, or a message and no record" $?
}

one_lost_or_damaged_file_gives_the_same_grades_or_a_message() {
    thorough || return
    local term batches damaged file files right
    for term in f1c6599 sections; do
        if [ $term = sections ]; then
            sections
            batches=(warmup north south 2B) damaged=south right="$(scores north south | sed 's|/[0-9]*||g') $(scores 2B)"
        else
            stored_term $term
            batches=(2A 2B) damaged=2A right="$(scores 2A | sed 's|/[0-9]*||g') $(scores 2B)"
        fi

        mapfile -t files < <(find $damaged -type f ! -path '*/ada/*' ! -name '*.md' ! -name '*.xml' ! -name '*.txt' | sort)
        holds 'the batch has files' test ${#files[@]} -ge 10
        for file in "${files[@]}"; do
            in_turn 2 || continue
            mv "$file" whole
            imports_or_says_why "the loss of $file" "$right" "${batches[@]}"
            head -c $(($(wc -c <whole) * 2 / 3)) whole >"$file"
            imports_or_says_why "a part of $file" "$right" "${batches[@]}"
            mv whole "$file"
        done

        sed -i 2d $damaged/grades.csv
        imports_or_says_why 'the loss of a row' "$right" "${batches[@]}"
    done
}

the_same_import_finishes_after_a_kill_or_a_full_disk() {
    thorough || return
    local fault n
    build_failing
    for fault in KILL_AT FULL_AT; do
        for ((n = 1; n < 800; n += 1 + n / 4)); do
            sections
            LD_PRELOAD=$case_folder/failing.so env "$fault=$n" "$lab" term staff --import warmup north south 2B >"$out" 2>&1 && break
            shows 0 '' term staff --import warmup north south 2B
            same_totals 2B 2B
        done 2>/dev/null
        holds "$fault has interrupted some imports, and not the last" test $n -gt 2 -a $n -lt 800
    done

    # An import writes the decisions first, and then the record.
    rm -r staff/record staff/grades
    imports_sections
    same_totals 2B 2B
}

# ---- Upgrades ----

# Enters a course whose deadline 2A this program has graded. Bob is two days late.
graded_term() {
    cd "$case_folder" && mkdir -p staff/uploads/2A || exit 2
    add_key
    echo '{"format": "raftlab-course/1", "secret": "a secret of this test", "labs": {"raft": {"seeds": 1, "late_penalty": 0.1, "parts": {
        "2A": {"deadline": "2027-02-01T23:59:00Z", "tests": [{"test": "TestInitialElection2A", "points": 10}]},
        "2B": null, "2C": null, "2D": null, "contract": null, "strict": null, "swarm": null, "races": null, "search": null}}}}' >staff/course.json
    "$root/tests/stages/cut.sh" raft 2A | tee staff/uploads/2A/ada.c >staff/uploads/2A/bob.c
    printf '%s\n' name,submitted 'ada,on time' bob,2027-02-03T09:00Z >staff/uploads/2A/times.csv
    echo name,deadline,days,until,points,score,accept,reason >staff/decisions.csv
    shows 0 '^2 graded' term staff
}

# From here on, $lab is the record's copy of the program, with one more byte.
other_build() {
    cp -RL staff/record/programs/* other && chmod u+w other/raftlab && echo >>other/raftlab || exit 2
    lab=$PWD/other/raftlab
}

keeps_its_grades() {
    local before
    before=$(sums staff/record/2A/reports/*/report.json)
    shows 0 '^2A was graded by another program \(raftlab .*: raftlab term staff --rerun 2A$' term staff
    has '^0 graded, 2 kept'
    has '^there is nothing new to import'
    holds 'the reports are the same' test "$(sums staff/record/2A/reports/*/report.json)" = "$before"

    decide ada,2A,,,-1,,,style
    edit_course '.labs.raft.parts["2A"] |= (.tests[0].points = 20 | .deadline = "2027-02-02T23:59:00Z")'
    shows 0 '^0 graded, 2 kept' term staff
    has_scores 2A 'ada=19/ bob=18/'

    shows 0 '^2 graded' term staff --rerun 2A
    has_no 'has changed'
    shows 0 '^0 graded, 2 kept' term staff
    has_no 'another program'
}

another_build_runs_nothing_until_it_is_asked_to() {
    thorough || return
    graded_term
    other_build
    keeps_its_grades
}

another_compiler_runs_nothing_until_it_is_asked_to() {
    thorough || return
    needs clang || return
    CC=gcc graded_term
    CC=clang keeps_its_grades
}

a_late_upload_gets_the_kept_tests_and_seeds() {
    thorough || return
    graded_term
    other_build
    edit_course '.labs.raft.parts["2A"].tests += [{test: "TestReElection2A", points: 5}] | .secret += " and more"'
    cp staff/uploads/2A/{ada,cy}.c && echo cy,2027-02-02T09:00Z >>staff/uploads/2A/times.csv
    shows 0 '^1 graded, 2 kept' term staff
    has_scores 2A 'ada=10/ bob=8/ cy=9/'
    holds 'Cy has the seeds of the others' diff <(seeds staff/grades/2A/reports/ada/report.json) <(seeds staff/grades/2A/reports/cy/report.json)

    shows 0 'ada would change from 10 to 15' term staff --rerun 2A --check
    has_scores 2A 'ada=10/ bob=8/ cy=9/'
    shows 0 '^3 graded' term staff --rerun 2A
    has_scores 2A 'ada=15/ bob=12/ cy=13.5/'
}

an_interruption_loses_no_kept_result() {
    thorough || return
    local n
    graded_term
    other_build
    build_failing
    edit_course '.labs.raft.parts["2A"].tests[0].points = 20'
    mv staff whole

    for ((n = 1; n < 200; n += 1 + n / 8)); do
        rm -rf staff && cp -a whole staff
        LD_PRELOAD=$case_folder/failing.so KILL_AT=$n "$lab" term staff -j 1 >"$out" 2>&1 && break
        shows 0 '^0 graded, 2 kept' term staff
        has 'another program'
        has_scores 2A 'ada=20/ bob=16/'
    done 2>/dev/null
    holds 'some commands were killed, and not the last' test $n -gt 2 -a $n -lt 200
}

# An edit before the import stands for an upgrade: the same definition now gives another rubric than the kept one.
only_the_staffs_later_edits_reach_a_kept_rubric() {
    thorough || return
    stored_term f1c6599
    edit_course '.labs.raft.parts["2A"].tests = [{test: "TestInitialElection2A", points: 40}]'
    shows 0 '' term staff --import 2A 2B
    has_scores 2A 'ada=30/1 bob=24/0'

    edit_course '.labs.raft.late_penalty = 0.2'
    shows 0 '^0 graded, 2 kept' term staff
    has_scores 2A 'ada=30/1 bob=18/0'

    shows 0 '^2 graded' term staff --rerun 2A
    has_scores 2A 'ada=50/1 bob=30/0'
}

run_cases "$@"
