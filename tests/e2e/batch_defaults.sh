#!/usr/bin/env bash
# needs: stored-samples
#
# A single batch stops where a guess could give a wrong grade, and inherits
# nothing from another batch (docs/deadlines.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD right=$scratch/right.c wrong=$scratch/wrong.c
tests/stages/cut.sh raft 2A >"$right"
echo 'typo raft_make;' >"$wrong"

helpers=(put edit scores stops stops_until_named zipped worksheet confirmation stored as_of_0_9 as_stored)

# Part 2A has 10 points, and 4 more need it. Each day of lateness costs a tenth.
before_each_case() {
    cd "$case_folder" && mkdir in staff || return
    cat >staff/course.json <<'END'
{"format": "raftlab-course/1", "secret": "known to the staff alone", "zone": "UTC", "seeds_by_lab": true,
 "labs": {"raft": {"seeds": 1, "late_penalty": 0.1, "parts": {
  "2A": {"deadline": "2027-02-01 23:59", "tests": [{"test": "TestInitialElection2A", "points": 10}]},
  "strict": {"seeds": 1, "tests": [{"test": "TestStrictRefusedVote", "needs": "2A", "points": 4}]},
  "2B": null, "2C": null, "2D": null, "contract": null, "swarm": null, "races": null, "search": null}}}}
END
    seq 32 >staff/seal.key
    graded=(--course staff --out out)
    punctual=("${graded[@]}" --submitted 'on time')
}

put() { printf '%s\n' "${@:2}" >"$1"; }
edit() { jq "$2" "$1" >edited.json && mv edited.json "$1"; }

# scores <the scores in out/grades.csv> <arguments of batch...>
scores() {
    shows 0 '' batch "${@:2}"
    fact "the scores are $1" "$([ "$(tail -n +2 out/grades.csv | cut -d , -f 3 | xargs)" = "$1" ]; echo $?)" \
        "$(cat out/grades.csv)"
}

# stops <pattern> <arguments of batch...>: with status 2, and no file in out/ changes.
stops() {
    local files=(find . -path './out/*' -type f -not -path '*/programs/*' -exec cksum {} +) before
    before=$("${files[@]}" | sort)
    shows 2 "$1" batch "${@:2}"
    fact 'nothing is lost' "$([ "$("${files[@]}" | sort)" = "$before" ]; echo $?)"
}

# stops_until_named <file> <scores>: the file has changed, and the advice gives these scores.
stops_until_named() {
    local words
    stops "^raftlab: $1 has changed since out " --again out
    mapfile -t words < <(sed -n 's/.*: raftlab batch //p' "$out" | xargs printf '%s\n')
    scores "$2" "${words[@]}"
    has_no '^not taken'
    scores "$2" --again out
}

# zipped <name in the archive> <source>: writes download.zip.
zipped() { rm -rf z download.zip && mkdir z && cp "$2" "z/$1" && zip -qj download.zip z/*; }

worksheet() {
    put sheet.csv 'Identifier,Full name,Status,Grade,Maximum Grade,Last modified (submission)' \
        "Participant 1,Ada Ash,Submitted,,14,$1"
}

# The table that the last command has offered.
confirmation() { sed -n 's/^    //p' "$out"; }

# stored <release> <folder in its sample>: copies it here, and enters the copy.
stored() {
    sample=$root/build/stored/$1/$2
    cp -R --no-preserve=mode "$sample" old && cd old && (umask 077 && seq 32 >staff/seal.key)
}

# as_of_0_9 [filter]: removes from the record of out/ what that release did not write.
as_of_0_9() { edit out/.batch.json ".command |= (del(.inputs, .old_tables, .may_lack_times) | ${1:-.})"; }

# as_stored <batch>: it has the scores and the seeds of the sample.
as_stored() {
    local facts='[.student, .score, .corrections, [.tests[] | [.name, .runs[]?.seed]]]'
    holds "$1 has the stored grades" diff <(jq -c "$facts" "$sample/$1"/reports/*/report.json) \
        <(jq -c "$facts" "$1"/reports/*/report.json)
}

# ---- Files that a regrade recalls ----

a_replaced_archive_stops_a_regrade() {
    zipped ashada_101_1_raft.c "$wrong"
    scores 0 download.zip "${graded[@]}"
    cp download.zip first.zip

    zipped ashada_101_2_raft.c "$right"
    stops '^raftlab: download.zip has changed' --again out
    stops '^raftlab: download.zip has changed' --out out
    stops '^raftlab: download.zip has changed' --again out --check

    cp first.zip download.zip
    scores 0 --again out
}

a_changed_folder_stops_a_regrade() {
    mkdir in/ada && cp "$wrong" in/ada/raft.c
    scores 0 in "${punctual[@]}"

    # A file manager leaves such files, and a copy has new dates.
    touch in/.DS_Store in/ada/raft.c
    scores 0 --again out

    cp "$wrong" in/bo.c
    stops_until_named in '0 0'
    cp "$right" in/ada/raft.c
    stops '^raftlab: in has changed' --again out
}

changed_times_stop_a_regrade() {
    cp "$right" in/ada.c
    put times.csv name,submitted 'ada,2027-02-01 10:00'
    scores 14 in "${graded[@]}" --submitted times.csv

    put times.csv name,submitted 'ada,2027-02-06 10:00'
    stops_until_named times.csv 7
}

changed_times_of_a_part_stop_a_regrade() {
    cp "$right" in/ada.c
    put 'my times.csv' name,submitted 'ada,2027-02-01 10:00'
    scores 14 in "${punctual[@]}" --submitted '2A=my times.csv'

    put 'my times.csv' name,submitted 'ada,2027-02-06 10:00'
    stops_until_named '(2A=)?my times.csv' 7
}

changed_teams_stop_a_regrade() {
    cp "$right" in/eve.c
    put teams.csv name,team eve,red fay,red
    scores 14 in "${punctual[@]}" --class teams.csv

    put teams.csv name,team eve, fay,
    stops_until_named teams.csv 14
    holds 'Fay has left the team' grep -q '^fay,missing,' out/grades.csv
}

a_changed_grade_book_stops_a_regrade() {
    cp "$wrong" in/ada.c
    put book.csv name,Lab ada,
    scores 0 in "${punctual[@]}" --gradebook book.csv --column Lab

    put book.csv name,Lab ada, bo,
    stops_until_named book.csv 0
}

# ---- A time and an acceptance belong to one upload ----

new_code_gets_the_old_time_only_if_that_is_confirmed() {
    cp "$wrong" in/ada.c
    put times.csv name,submitted 'ada,2027-02-06 10:00'
    scores 0 in "${graded[@]}" --submitted times.csv

    cp "$right" in/ada.c
    stops '^    ada,.* for [0-9a-f]{8}$' in --again out
    stops '^    ada,.* for [0-9a-f]{8}$' in "${graded[@]}" --submitted times.csv
    confirmation >times.csv
    scores 7 in --again out --submitted times.csv

    scores 7 --again out

    # The confirmation is about that code alone.
    echo 'int third;' >>in/ada.c
    stops '^    ada,.* for [0-9a-f]{8}$' in --again out
    echo 'ada,2027-02-07 10:00' >>times.csv
    scores 5.6 in --again out --submitted times.csv
}

a_typed_time_is_about_the_uploads_that_are_named_with_it() {
    cp "$wrong" in/ada.c
    scores 0 in "${punctual[@]}"

    cp "$right" in/ada.c
    stops '^    ada,on time for ' in --again out
    stops '^    ada,on time for ' in --again out --check
    scores 14 in --again out --submitted 'on time'
}

a_time_for_everybody_confirms_no_other_time() {
    cp "$wrong" in/ada.c && cp "$wrong" in/bo.c
    put late.csv name,submitted 'ada,2027-02-06 10:00'
    scores '0 0' in "${punctual[@]}" --submitted late.csv

    cp "$right" in/ada.c
    stops '^    ada,.* for ' in "${punctual[@]}" --submitted late.csv
    stops '^    ada,.* for ' in "${punctual[@]}" --submitted late.csv --check
}

a_recalled_time_confirms_nothing_beside_a_new_table() {
    cp "$wrong" in/ada.c
    put times.csv name,submitted 'ada,on time'
    scores 0 in "${graded[@]}" --submitted times.csv --submitted '2A=2027-02-01 10:00'

    cp "$right" in/ada.c
    stops '^    ada,.* for ' in --again out --submitted times.csv
}

new_code_gets_the_time_of_a_new_worksheet() {
    local upload='in/Ada Ash_1_assignsubmission_file_raft.c'
    cp "$wrong" "$upload" && worksheet '2027-02-01 10:00'
    scores 0 in "${graded[@]}" --gradebook sheet.csv

    cp "$right" "$upload"
    stops ' for [0-9a-f]{8}$' in --again out
    worksheet '2027-02-06 10:00'
    scores 7 in --again out --gradebook sheet.csv
}

an_old_download_keeps_its_time_beside_a_newer_worksheet() {
    cp "$right" 'in/Ada Ash_1_assignsubmission_file_raft.c' && worksheet '2027-02-01 10:00'
    scores 14 in "${graded[@]}" --submitted sheet.csv

    worksheet '2027-02-06 10:00'
    scores 14 --again out --submitted sheet.csv
    json_has out/.batch.json 'any(.finished.remarks[]; .code == "doubtful-time")'
    scores 14 --again out
    shows 0 '^confirmed$' appeal out/reports/*/student/report.json --batch out
}

a_mark_of_lateness_needs_a_late_time() {
    zipped ashada_LATE_101_2_raft.c "$right"
    stops "nothing gives the time of 'ashada_101'" download.zip "${graded[@]}"
    has_no "--submitted 'on time'"
    stops '^    ashada_101,on time for ' download.zip "${punctual[@]}"

    put times.csv name,submitted 'ashada_101,2027-01-20 10:00'
    stops '^    ashada_101,.* for [0-9a-f]{8}$' download.zip "${graded[@]}" --submitted times.csv
    confirmation >confirmed.csv

    put times.csv name,submitted 'ashada_101,2027-02-06 10:00'
    scores 7 download.zip "${graded[@]}" --submitted times.csv
    scores 14 --again out --submitted confirmed.csv
}

an_acceptance_does_not_pass_to_new_code() {
    edit staff/course.json '.labs.raft.parts.races = {seeds: 1, tests: [{races: ["TestInitialElection2A"], points: 6}]}'
    echo '#define QUIET __attribute__((no_sanitize_thread))' | cat "$right" - >in/ada.c
    put accepted.csv name,accept,reason 'ada,races,the macro is never used'
    scores 20 in "${punctual[@]}" --corrections accepted.csv

    echo 'QUIET void hidden(void) {}' >>in/ada.c
    scores 14 in --again out --submitted 'on time'
    local tagged
    tagged=$(grep -oE 'races for [0-9a-f]{8}' "$out")
    scores 14 --again out

    put accepted.csv name,accept,reason "ada,$tagged,the function is empty"
    scores 20 --again out --corrections accepted.csv
    shows 0 '^confirmed$' appeal out/reports/ada/student/report.json --batch out
}

# ---- Other defaults ----

a_score_for_a_part_covers_the_tests_that_need_it() {
    edit staff/course.json '.labs.raft.deadline = "2027-03-15 23:59"'
    cp "$right" in/ada.c
    put agreed.csv name,part,score,reason 'ada,2A,7,as agreed'
    scores 7 in 2A "${punctual[@]}" --corrections agreed.csv

    # Before 0.10, the row left out the tests with another deadline.
    as_of_0_9
    scores 11 --again out
    scores 11 --again out
}

deadlines_need_times() {
    cp "$wrong" in/ada.c
    stops "nothing gives the time of 'ada'.* --submitted 'on time'" in "${graded[@]}"
    shows 1 '^0 ready, 1 with errors' batch in --course staff --check
    scores 0 in "${punctual[@]}"
    stops "nothing gives the time of 'ada'" in "${graded[@]}"
}

a_worksheet_that_is_the_grade_book_gives_the_times() {
    cp "$right" 'in/Ada Ash_1_assignsubmission_file_raft.c' && worksheet '2027-02-06 10:00'
    scores 7 in "${graded[@]}" --gradebook sheet.csv
    shows 0 '^confirmed$' appeal out/reports/*/student/report.json --batch out
    scores 14 --again out --submitted 'on time'
}

most_uploads_must_be_of_the_lab() {
    cp "$wrong" in/ada.c
    mkdir in/{bo,cy} && tee in/bo/warmup.c <"$root/course/labs/0-warmup/stages/warmup.c" >in/cy/warmup.c
    stops '^raftlab: 2 of the 3 uploads .* 0-warmup; .*--lab' in "${punctual[@]}"

    rm -r in/cy
    shows 0 '^2 graded' batch in "${punctual[@]}"
}

a_folder_keeps_the_grades_of_its_lab() {
    cp "$wrong" in/ada.c
    scores 0 in "${punctual[@]}"

    edit staff/course.json '.labs["0-warmup"] = {seeds: 1}'
    mkdir warm && cp "$root/course/labs/0-warmup/stages/warmup.c" warm/ada.c
    stops '^raftlab: out has the grades of another lab.* --out' warm "${graded[@]}" --lab 0-warmup
    stops '^raftlab: out has the grades of another lab' warm --out out --lab 0-warmup --rubric built-in
    stops '^raftlab: out has the grades of another lab' warm --again out --lab 0-warmup
}

a_batch_leaves_the_folders_of_a_term_alone() {
    mkdir -p staff/uploads/2A && tee in/bo.c <"$wrong" >staff/uploads/2A/ada_1_1_raft.c
    shows 0 '^1 graded' term staff
    cp -R staff before

    for folder in staff/{grades,record}/2A; do
        rejects ': raftlab term .*staff$' batch --again "$folder"
        rejects ': raftlab term .*staff$' batch in --course staff --submitted 'on time' --out "$folder"
    done
    holds 'the term is as it was' diff -r before staff
    shows 0 '^1 graded' batch in --course staff --submitted 'on time' --out staff/grades/other
}

an_appeal_uses_the_rubric_that_gave_the_grade() {
    cp "$right" in/ada.c
    scores 14 in "${punctual[@]}"
    cp out/reports/ada/student/report.json published.json

    edit staff/course.json '.labs.raft.parts["2A"].tests = [{test: "TestReElection2A", points: 15}]'
    shows 0 '^confirmed$' appeal published.json --batch out
    has '^seal: valid$'
    shows 1 '^not confirmed' appeal published.json --batch out --course staff

    scores 19 --again out
    shows 0 '^confirmed$' appeal published.json --batch out
    shows 0 '^confirmed$' appeal out/reports/ada/student/report.json --batch out -j 1

    # What the command line says wins.
    shows 1 '^not confirmed' appeal published.json --batch out --seeds 2
    shows 1 '^not confirmed' appeal published.json --batch out TestReElection2A
}

a_case_can_be_appealed_after_a_regrade_with_other_seeds() {
    edit staff/course.json '.labs.raft.parts["2A"].tests[0].test = "TestBasicAgree2B"'
    cp "$right" in/ada.c
    shows 0 '' batch in "${punctual[@]}"
    cp "$(find out/reports -name case-TestBasicAgree2B.tar | head -n 1)" case.tar

    shows 0 '' batch --again out --seeds 2
    shows 0 '^confirmed$' appeal case.tar --batch out
}

# ---- Batches of earlier releases ----

a_stored_batch_keeps_its_seeds_and_the_meaning_of_its_rows() {
    stored 7d8e9b0 class
    for _ in first second; do
        shows 0 '' batch --again 2A
        as_stored 2A
    done
}

a_stored_batch_keeps_its_lack_of_times() {
    sample=$root/build/stored/7d8e9b0
    cp -R --no-preserve=mode "$sample"/{grades,submissions,*.json} . && seq 32 >key
    for _ in first second; do
        shows 0 '' batch --again grades
        as_stored grades
        json_has grades/.batch.json 'any(.finished.remarks[]; .code == "no-times")'
    done
}

a_stored_batch_gives_no_old_time_to_new_code() {
    local release
    for release in f1c6599 7d8e9b0; do
        cd "$(mktemp -d -p "$case_folder")" && stored $release term
        echo 'int other;' >>uploads/bob/raft.c
        shows 2 '^    bob,2027-02-04T09:00:00Z for ' batch --again 2A
        has_no '^    ada,'
        holds 'the folder is as it was' diff -r "$sample/2A" 2A
    done
}

other_code_in_the_download_of_an_old_batch_stops_a_regrade() {
    zipped ashada_101_1_raft.c "$wrong"
    scores 0 download.zip "${graded[@]}"
    as_of_0_9 && rm out/.term.json

    zipped ashada_101_2_raft.c "$right"
    stops_until_named download.zip 14
}

an_old_batch_knows_a_refused_upload_again() {
    mkdir in/ada && touch in/ada/notes.txt
    shows 2 '1 not graded' batch in "${punctual[@]}"
    as_of_0_9 && rm out/.term.json
    cp -R out copy
    shows 2 '1 not graded' batch --again copy

    cp "$right" in/ada/raft.c
    stops '^    ada,.* for ' --again out
}

an_old_batch_takes_no_times_from_its_grade_book() {
    cp "$right" 'in/Ada Ash_1_assignsubmission_file_raft.c' && worksheet '2027-02-06 10:00'
    scores 14 in "${punctual[@]}" --gradebook sheet.csv

    as_of_0_9 'del(.options[] | select(.[0] == "--submitted"))'
    scores 14 --again out
    scores 14 --again out
    scores 7 --again out --submitted sheet.csv
}

# ---- Links between batches ----

each_kind_of_link_names_the_step_to_take() {
    local advice="'raftlab term COURSE --import DIR"
    cp "$wrong" in/ada.c
    scores 0 in "${punctual[@]}"
    cp out/grades.csv copy.csv

    rejects "$advice" batch in --course staff --out next --previous out
    rejects "$advice" batch in --course staff --out next --previous=out
    rejects "$advice" batch --again out --later
    rejects '--help lists all$' test --previous out
    rejects "$advice" grade --impl in/ada.c --course staff --previous out
    rejects "$advice" appeal out/reports/ada/report.json --previous out
    for link in --submitted={2A=,}out/grades.csv --submitted=2A=copy.csv --extensions=out/grades.csv; do
        rejects "$advice" batch in --course staff --out next --submitted 'on time' "$link"
    done
}

times_are_no_link_whatever_their_file_is_called() {
    cp "$wrong" in/ada.c
    put grades.csv name,submitted 'ada,on time'
    scores 0 in "${graded[@]}" --submitted grades.csv
    scores 0 --again out
}

a_linked_batch_names_the_importer_and_still_hears_appeals() {
    local release
    for release in f1c6599 7d8e9b0; do
        cd "$(mktemp -d -p "$case_folder")" && stored $release term
        rejects '^raftlab: 2B .* --import ' batch --again 2B
        rejects '^raftlab: 2B .* --import ' batch uploads --course staff --submitted 2B.csv --out 2B
        holds 'the folder is as it was' diff -r "$sample/2B" 2B

        # Ada is late, and has a free day from the first deadline.
        shows 0 '^confirmed$' appeal 2B/reports/ada/student/report.json --batch 2B
    done
}

a_copy_of_earlier_grades_is_a_link_too() {
    cp "$right" in/ada.c
    scores 7 in "${graded[@]}" --submitted '2027-02-06 10:00'
    cp out/grades.csv first.csv
    as_of_0_9 '.options += [["--submitted", "2A=first.csv"]]'

    stops ' --import ' --again out
    shows 0 '^confirmed$' appeal out/reports/ada/student/report.json --batch out
}

# ---- The summary that is kept beside a report ----

a_kept_summary_hides_no_change() {
    local report=out/reports/ada/report.json
    mkdir in/ada && cp "$right" in/ada/raft.c
    scores 14 in "${punctual[@]}"
    holds 'there is a summary' test -s out/reports/ada/.summary.json
    CC=none scores 14 --again out

    put days.csv name,days ada,1
    scores 7 --again out --submitted '2027-02-06 10:00'
    scores 8.4 --again out --extensions days.csv
    edit staff/course.json '.labs.raft.parts["2A"].tests[0].points = 16'
    scores 12 --again out

    for file in $report out/reports/ada/.summary.json; do
        edit "$file" '(.summary // .).score = 20'
        scores 12 --again out
        json_has $report '.score == 12'
    done
    rm $report
    scores 12 --again out
    json_has $report '.score == 12'

    cp $report first.json && seq 2 33 >staff/seal.key
    scores 12 --again out
    holds 'the report has the new seal' is_true_of_list '.[0].seal.key != .[1].seal.key' first.json $report

    # Neither the size nor the date of the file tells of this edit.
    sed 's/raft_make(/raft_mend(/' "$right" >in/ada/raft.c && touch -r "$right" in/ada/raft.c
    scores 0 in --again out --submitted '2027-02-06 10:00'
}

a_kept_summary_hides_no_change_in_any_layout() {
    local source
    mkdir canvas moodle archives
    for source in "$wrong:0" "$right:14"; do
        cp "${source%:*}" canvas/ashada_101_1_raft.c
        cp "${source%:*}" 'moodle/Ada Ash_1_assignsubmission_file_raft.c'
        zipped raft.c "${source%:*}" && mv download.zip archives/ada.zip
        for download in canvas moodle archives; do
            shows 0 '^1 graded' batch $download --course staff --submitted 'on time' --out $download.out
            json_has $download.out/.batch.json "[.finished.submissions[].score] == [${source##*:}]"
        done
    done
}

run_cases "$@"
