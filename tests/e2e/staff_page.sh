#!/usr/bin/env bash
# needs: deps-browser
#
# The pages of a class say nothing false about unusual classes, and can be used on a phone.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(plant)

before_each_case() { cd "$case_folder" && mkdir class; }

# plant <number of a student's bug> <file>
plant() { patch -so "class/$2" "$root/tests/plugins/compact/raft.c" "$root/tests/mutants/student/$1"-*.patch; }

a_mutex_left_locked_is_a_mistake() {
    plant 03 ada.c
    shows 0 ' graded' batch class 2B --lab raft --seeds 1 --out out
    expect 0 '<details class=mistake data-key="E807"' cat out/index.html
    has 'Mistakes found in 1 of 1 submission<'
    has_no 'cause was not found'
}

a_bad_access_behind_a_symptom_is_a_mistake() {
    sed '/^static void \*ask_for_vote/,/^}/{/free(call)/d; s/if (ok) {/free(call); &/}' "$root/tests/plugins/compact/raft.c" >class/ada.c
    shows 0 ' graded' batch class TestInitialElection2A --lab raft --seeds 1 --out out
    json_has out/reports/ada/report.json '.tests[0].failure | .code == "E301" and .diagnosis.access_code == "E702"'

    expect 0 '<details class=mistake data-key="E702"' cat out/index.html
    has 'average cost of 5.0 points'
    has 'For example, .* freed, in ask_for_vote'
    has_no 'cause was not found'
}

only_uploads_are_counted_and_each_score_is_explained() {
    echo '{"seeds": 1, "late_penalty": 0.2, "parts": [{"name": "2A", "deadline": "2027-02-01T00:00:00Z", "points": 5,
        "tests": [{"test": "TestInitialElection2A"}, {"scenario": "what-if.json", "points": 1}]}]}' >rubric.json
    cp "$root/examples/what-if.json" .
    "$root/tests/stages/cut.sh" raft 2A >class/ada.c && cp class/ada.c class/bob.c
    printf '%s\n' name,submitted 'ada,on time' bob,2027-02-01T01:00:00Z >times.csv
    printf '%s\n' name,Lab ada, bob, cy, >book.csv
    shows 0 ' graded' batch class --rubric rubric.json --submitted times.csv --gradebook book.csv --column Lab --out out

    expect 0 '<h2>The results of 2 submissions' cat out/index.html
    has '>ada<.*<td>scaled from 5 points'
    has '>bob<.*lateness costs 1 of its points'
    has_no 'passed no test'
}

a_class_that_does_not_compile_has_not_passed() {
    echo 'int broken(' >class/ada.c
    shows 0 'does not compile' batch class 2A --lab raft --seeds 1 --out out
    expect 0 'No submission passed a test' cat out/index.html

    cp "$root/tests/plugins/compact/raft.c" class/bob.c
    shows 0 ' graded' batch class 2A --lab raft --seeds 1 --out out
    expect 0 '1 submission passed no test' cat out/index.html
}

namesakes_are_told_apart() {
    mkdir class/'Ann Lee_11_assignsubmission_file' class/'Ann Lee_12_assignsubmission_file'
    plant 14 'Ann Lee_11_assignsubmission_file/raft.c'
    plant 14 'Ann Lee_12_assignsubmission_file/raft.c'
    shows 0 ' graded' batch class TestFailAgree2B --lab raft --seeds 1 --out out

    expect 0 'Found in: Ann Lee \(11\) &middot; Ann Lee \(12\)' sed 's/<[^>]*>//g' out/index.html
    has '^Ann Lee \(12\)graded'
}

the_warm_up_gets_no_hint_on_elections() {
    patch -so class/ada.c "$root/course/labs/0-warmup/stages/warmup.c" "$root"/tests/mutants/named/02-warmup-*.patch
    shows 0 ' graded' batch class --lab 0-warmup --seeds 1 --out out
    expect 0 'data-key="E302"' cat out/index.html
    has_no 'elect'
}

the_pages_fit_a_phone_and_links_open_their_rows() {
    needs chromedriver || return
    plant 03 ada.c && plant 12 bob.c && plant 14 a-student-with-a-rather-long-name.c
    shows 0 ' graded' batch class 2A 2B --lab raft --seeds 1 --out out
    tally /usr/bin/python3 -B "$root/tests/support/staff_page.py" out
}

run_cases "$@"
