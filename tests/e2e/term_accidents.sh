#!/usr/bin/env bash
#
# A term never takes an accident for a decision (docs/deadlines.md). Each stop here is followed by
# what its message advises. tests/support/term_accidents.py has the law.
#
# Law: After any accident with files, a term gives the undisturbed scores or stops, and loses nothing that a
# person wrote.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/small_term.sh
root=$PWD
helpers=(stops goes_on as_after_an_upgrade listing)
holds 'the term is graded' make_small_term || facts_exit

before_each_case() { cd "$case_folder" && cp -a "$scratch/whole" staff; }

listing() { find "$@" -type f -exec cksum {} + | sort; }

# stops <regular expression>: with this message, and with the grades as they were.
stops() {
    listing staff/grades >before
    expect 2 "$1" "${obedient[@]}" "$lab" term staff
    has_no '^import |nothing new'
    cp "$out" message
    holds 'no grade has changed' diff before <(listing staff/grades)
}

# goes_on <the scores of books_have> [regular expression]
goes_on() {
    shows 0 "${2:-}" term staff
    books_have "$1"
}

as_after_an_upgrade() {
    local file
    for file in staff/record/2?/deadline.json; do
        jq '.grader.build = "another"' "$file" >edited && cat edited >"$file"
    done
}

any_accident_leaves_the_scores_or_stops_the_term() {
    tally "${obedient[@]}" "$root/tests/support/term_accidents.py" "$lab" staff "$scratch/first" $((30 * EFFORT))
}

# ---- What has vanished ----

the_decisions_are_withdrawn_only_by_a_row_of_headings() {
    local content
    rm staff/decisions.csv
    stops 'decisions.csv had rows, and is now missing or empty. Restore it.*leave only this row of headings'
    for content in '' '\n' 'name,deadline,da' 'ada,2A,2,,,,,illness\n'; do
        printf %b "$content" >staff/decisions.csv
        stops 'decisions.csv.*Restore it.*leave only this row of headings'
    done

    sed 's/.*headings in it: //' message >staff/decisions.csv
    goes_on '20 30 60 0' 'the score of ada has changed from 40 to 20'
}

a_course_that_never_had_decisions_needs_no_file_of_them() {
    rm -r staff/{record,grades,decisions.csv}
    goes_on '20 30 60 0'
    goes_on '20 30 60 0' 'nothing new to import'
}

a_copy_of_the_decisions_may_have_other_rows() {
    local name
    for name in decisions.xlsx Decisions.csv 'decisions (conflicted copy).csv' 'Copy of decisions.csv' decisions.csv.orig fixes.csv; do
        cp staff/decisions.csv "staff/$name"
        stops 'would not be read. Make sure that staff/decisions.csv has every row'
        rm "staff/$name"
    done

    touch staff/{decisions.csv~,'.~lock.decisions.csv#',"~\$decisions.csv",decisions.md}
    printf 'name,points,reason\nada,-1,missed the deadline\n' >staff/corrections.csv
    goes_on '40 30 59 0' 'nothing new to import'
}

two_equal_corrections_need_two_reasons() {
    echo 'Ada,2B,,,-1.0,,,Style' >>staff/decisions.csv
    stops 'decisions.csv:4: staff/decisions.csv:3 has the same correction.*another reason'

    sed -i 's/Style/style again/' staff/decisions.csv
    goes_on '40 30 58 0'
}

grades_without_their_record_are_kept() {
    rm -r staff/record/2B
    stops 'staff/grades/2B has grades whose record is lost.*move staff/grades/2B out of the course'
    rm -r staff/uploads/2B
    stops 'staff/record/2B is gone'

    mv staff/grades/2B undone
    goes_on '40 30'
}

an_older_record_does_not_undo_a_resubmission() {
    rm -r staff/{uploads,record}/2A && cp -a "$scratch/first/record/2A" staff/record
    stops 'staff/record/2A is older'

    mv staff/grades/2A undone
    goes_on '40 0 59 0' 'the score of bob has changed from 30 to 0'
}

older_code_needs_its_tag() {
    cp "$scratch"/first/uploads/2A/* staff/uploads/2A
    stops 'older code has come back'
    sed -n 's/^    //p' message >>staff/uploads/2A/times.csv
    goes_on '40 0 59 0' 'the score of bob has changed from 30 to 0'

    # A backup brings the confirmation back too.
    cp -a staff/uploads/2A confirmed
    cp "$scratch/B.c" staff/uploads/2A/bob.c && echo 'bob,2027-02-02 10:00' >>staff/uploads/2A/times.csv
    sed -i '/^bob,on time/d' staff/uploads/2A/times.csv
    goes_on '40 30 59 0'
    cp confirmed/* staff/uploads/2A
    stops 'older code has come back'
}

a_table_of_a_deadline_is_withdrawn_only_by_a_row_of_headings() {
    printf 'name,team\nada,\nbob,red\ncy,red\n' >staff/uploads/2B/teams.csv
    shows 0 'the score of cy has changed from none to 0' term staff
    rm staff/uploads/2B/teams.csv
    stops '2B/teams.csv was graded, and is now missing.*only its row of headings'

    echo name,team >staff/uploads/2B/teams.csv
    goes_on '40 30 59 0' 'the score of cy has changed from 0 to none'

    rm staff/uploads/2B/book.csv
    stops '2B/book.csv was graded'
    echo 'name,Lab 2B' >staff/uploads/2B/book.csv
    shows 0 '' term staff
    holds 'there is nothing to import' test ! -e staff/grades/2B/gradebook.csv
}

reports_stay_signed() {
    : >staff/seal.key
    stops 'seal.key, the key that signs the reports, is cut short'
    rm staff/seal.key
    stops 'is missing. Restore it'

    holds 'the advice makes a key' sh -c "$(tail -n 1 message)"
    goes_on '40 30 59 0'
    shows 0 '^confirmed' appeal staff/grades/2B/reports/ada/student/report.json --course staff
}

runs_that_cannot_be_repeated_are_not_replaced() {
    as_after_an_upgrade
    rm -r staff/record/2A/reports/ada
    stops '2A/reports/ada is missing or damaged; restore it.*--rerun 2A'

    shows 0 '' term staff --rerun 2A
    books_have '40 30 59 0'
}

an_extension_that_ends_before_the_deadline_is_named() {
    echo 'bob,2A,,2027-01-03 18:00,,,,illness' >>staff/decisions.csv
    goes_on '40 30 59 0' 'decisions.csv:4: the time under "until" is not after the deadline of 2A'
}

the_runs_from_before_a_rerun_do_not_come_back() {
    local earlier=staff/record/2A/earlier/ada/1
    as_after_an_upgrade
    mkdir "${earlier%/*}" && mv staff/record/2A/reports/ada $earlier && rm $earlier/.files
    jq '.build = "an even older one"' $earlier/report.json >edited && mv edited $earlier/report.json
    stops '2A/reports/ada is missing or damaged'
}

# ---- What a person has written ----

an_edit_in_grades_is_set_aside() {
    local round
    mkdir staff/grades/2B/reports/marked && echo 'B+' >staff/grades/2B/reports/marked/ada.txt
    echo 'See me.' | tee -a staff/grades/2B/reports/bob/student/feedback.txt >>staff/grades/term.csv
    for round in 1 2; do
        sed -i "s/^bob,0/bob,7$round/" staff/grades/2B/gradebook.csv
        goes_on '40 30 59 0' "gradebook.csv is not as raftlab wrote it, so it has been moved to staff/set-aside/$round/"
    done

    expect 0 '^1/grades/2B/gradebook.csv 1/grades/2B/reports/bob/student/feedback.txt 1/grades/2B/reports/marked/ada.txt 1/grades/term.csv 2/grades/2B/gradebook.csv$' \
        sh -c 'find staff/set-aside -type f -printf "%P\n" | LC_ALL=C sort | xargs'
    holds 'the grades are as before' diff -r "$scratch/whole/grades" staff/grades
    holds 'and so is the record' diff -r "$scratch/whole/record/2B" staff/record/2B
}

a_regrade_sets_nothing_aside() {
    echo 'bob,2B,,,2,,,appeal' >>staff/decisions.csv
    goes_on '40 30 59 2'
    sed -i 's/"seeds": 1/"seeds": 2/; s/18:00/18:00:59/' staff/raft.json
    goes_on '40 30 59 2'
    rm staff/grades/2?/.derived
    goes_on '40 30 59 2'

    holds 'there is no such folder' test ! -e staff/set-aside
    expect 0 '^0$' sh -c 'find staff/grades -type f -links +1 | wc -l'
}

damaged_files_of_the_record_are_written_again() {
    truncate -s 1000 staff/record/programs/*/raftlab staff/record/2B/reports/bob/student/case-*.html
    : >staff/record/2B/reports/ada/student/feedback.txt
    goes_on '40 30 59 0' 'bob is graded again: its report was edited, damaged or merged'

    holds 'the program is whole' cmp staff/record/programs/*/raftlab "$scratch"/whole/record/programs/*/raftlab
    holds 'and so is the feedback' cmp {"$scratch/whole",staff}/grades/2B/reports/ada/student/feedback.txt
    holds 'and the picture' grep -q '</script>' staff/grades/2B/reports/bob/student/case-*.html
}

litter_changes_nothing() {
    find staff -type d -exec touch {}/.DS_Store {}/Thumbs.db {}/desktop.ini \;
    listing staff ! -name scores.json >before
    goes_on '40 30 59 0' 'nothing new to import'
    holds 'no file has changed' diff before <(listing staff ! -name scores.json)
}

# ---- Writes that fail ----

a_report_that_cannot_be_replaced_ends_the_command() {
    echo 'ada,2A,,,1,,,found a typo' >>staff/decisions.csv
    chmod a-w staff/record/2A/earlier
    stops 'cannot move staff/record/2A/reports/ada to .*: Permission denied'

    chmod u+w staff/record/2A/earlier
    goes_on '41 30 59 0' 'the score of ada has changed from 40 to 41'
}

a_picture_that_cannot_be_written_ends_the_command() {
    cat >full.c <<'END'
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
int rename(const char *from, const char *to)
{
    errno = ENOSPC;
    return strstr(to, "/case-") && strstr(to, ".html") ? -1 : renameat(AT_FDCWD, from, AT_FDCWD, to);
}
END
    holds 'the full disk compiles' cc -shared -fPIC -o full.so full.c
    rm -r staff/record/2B/reports/bob
    ASAN_OPTIONS=verify_asan_link_order=0 LD_PRELOAD=$PWD/full.so stops 'cannot write .*case-TestBasicAgree2B.html: No space left'

    goes_on '40 30 59 0'
    holds 'the picture is there' test -s staff/record/2B/reports/bob/student/case-TestBasicAgree2B.html
}

no_file_is_named_unless_that_can_be_remembered() {
    chmod a-w staff/record/scores.json
    stops 'cannot write staff/record/scores.json'
}

a_preview_needs_no_right_to_write() {
    echo 'ada,2A,,,1,,,found a typo' >>staff/decisions.csv
    chmod -R a-w staff
    expect 0 'the score of ada would change from 40 to 41' "${obedient[@]}" "$lab" term staff --check
    stops 'cannot write staff/.raftlab-lock'
    chmod -R u+w staff
}

run_cases "$@"
