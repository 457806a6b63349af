#!/usr/bin/env bash
# needs: deps-browser plain-kit
#
# A page says what the terminal says, hides nothing, and offers only commands that work
# for its reader.
#
# Laws:
# - The picture of `why` opens with all that its screen says, and a page's commands work in its reader's
#   folder.
# - On no page does text overlap, or lie where it cannot be scrolled into view, at 1280×720 and 1920×1080.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(plant member in_browser grade_for)

before_each_case() {
    cd "$case_folder" || exit 2
    export XDG_STATE_HOME=$case_folder
}

# plant <number of a student's mutant> <file>
plant() { patch -so "$2" "$root/tests/plugins/compact/raft.c" "$root/tests/mutants/student/$1"-*.patch; }

# member <page> <name>: prints that member of the page's run.
member() { sed -n '/^<script id="data"/,/^<\/script>/{//!p}' "$1" | jq -r ".runs[0].$2 // empty"; }

# in_browser <script> <count>
in_browser() {
    needs chromedriver 'what the pages show' || return
    tally /usr/bin/python3 -B "$root/tests/support/$1" "$lab" "${SEED:-1}" $(($2 * EFFORT))
}

# grade_for <feedback> <file>: grades two tests that one mistake fails, and a search.
grade_for() {
    jq -n --arg feedback "$1" '{feedback: $feedback, points: 1, parts: [
        {name: "votes", tests: [{test: "TestBasicAgree2B"}]},
        {name: "logs", needs: "votes", tests: [{test: "TestFailAgree2B"}, {test: "TestBackup2B"}, {search: 3000, name: "search"}]}]}' >rubric.json
    shows 1 '^total' grade --rubric rubric.json --impl "$2" --out "$case_folder/${2%.c}" --seeds 1
}

the_commands_of_a_view_work_where_it_was_drawn() {
    plant 14 raft.c
    shows 1 '^  mistake: ' test TestFailAgree2B --seed 1 --impl raft.c --tape run.tape
    shows 0 '^picture: ' view run.tape
    expect 1 'the same run as on the tape' sh -c "$(member run.html again)"

    mkdir away && mv raft.c away
    shows 0 '^picture: ' view run.tape
    holds 'without the code, it offers no command' test -z "$(member run.html again)$(member run.html program)"

    shows 0 '^picture: ' view run.tape --impl away/raft.c
    expect 1 'the same run as on the tape' sh -c "$(member run.html again)"
    thorough || return
    expect 1 '^picture: shrunk.html' sh -c "$(member run.html shrink)"
}

a_case_has_the_explanation_and_no_path_of_the_grader() {
    plant 14 Łukasz.c
    grade_for picture Łukasz.c
    cd Łukasz/student || return

    holds 'each failure has a picture' ls case-{TestFailAgree2B,TestBackup2B,search}.html
    cat ./*.html | grep -oE "raftlab-scratch|submission\.so|$case_folder" >"$out"
    has_no .
    expect 0 '^search$' member case-search.html test
    expect 0 '^ +[.0-9]+ \| ' member case-TestFailAgree2B.html 'passages[][1]'
    expect 0 '^on_RequestVote$' member case-TestFailAgree2B.html 'code.functions[].name'
    holds 'the second picture of a mistake costs no explanation' test -z "$(member case-TestBackup2B.html passages)"
    expect 0 '^make why TEST=TestBackup2B ' member case-TestBackup2B.html again
}

a_shrunk_run_keeps_its_options_and_names_no_seed_of_its_own() {
    needs chromium 'the page of a shrunk run' || return
    plant 14 raft.c
    shows 1 '^picture: ' shrink TestFailAgree2B --seed 5000000003 --impl raft.c --lab-state=warn -o shrunk.json
    echo "<script>$(cat "$root/tests/support/page_check.js")</script>" >>shrunk.html

    "$root/tools/browser.sh" --enable-logging=stderr --dump-dom "file://$case_folder/shrunk.html" 2>&1 | grep -o '"@shrunk .*' >"$out"
    has 'head: TestFailAgree2B, shrunk run: '
    has 'what if: .* run what-if.json .*--lab-state=warn'
}

a_picture_opens_at_a_bad_access() {
    sed '/^static void \*ask_for_vote/,/^}/{/free(call)/d; s/if (ok) {/free(call); &/}' "$root/tests/plugins/compact/raft.c" >Zoë.c
    shows 1 '^ +in ask_for_vote\(\), Zoë\.c:$' why TestInitialElection2A --seed 1 --impl Zoë.c -o why.html
    expect 0 'a block .* that was freed' member why.html mark
    holds 'that is long before the end' test "$(member why.html mark_at)" -lt 5000000
}

a_crash_names_its_function_and_only_the_name_of_its_file() {
    local check
    for check in assert LAB_ASSERT; do
        sed "1i #include <assert.h>
            s/\bentry_at\b/at/; /^static struct entry \*at(/{n; s/\$/ $check(index < 1);/}" "$root/tests/plugins/compact/raft.c" >raft.c
        shows 1 ': crash in at\(\) at [0-9]' why TestBasicAgree2B --seed 1 --impl raft.c -o why.html
        has_no "in at at|$case_folder/raft.c"
    done
}

a_test_without_pictures_reveals_none() {
    thorough || return
    plant 14 raft.c
    grade_for message raft.c
    holds 'the student gets no page' test -z "$(find raft/student -name '*.html')"
}

the_commands_of_a_case_work_in_a_handout() {
    thorough || return
    unset MAKEFLAGS MAKELEVEL
    plant 14 raft.c
    grade_for picture raft.c
    mkdir staff && mv rubric.json staff/raft.json
    expect 0 '^raft: ' make -C "$root" -s -o plain-kit -o deps handout DEST="$case_folder/kit" MACHINES=native \
        RUBRICS="$case_folder/staff" LABS=raft
    cp raft.c kit/raft/raft.c

    local page count=0
    for page in raft/student/case-*.html; do
        env -C kit/raft sh -c "$(member "$page" again)" >"$out" 2>&1
        has 'leader completeness|more up to date'
        count=$((count + 1))
    done
    holds 'each of the three pictures has a command' test $count = 3
}

the_page_of_a_history_has_clients_and_no_heartbeats() {
    thorough || return
    needs chromium 'the page of a history' || return
    shows 1 not-linearizable lincheck "$root/tests/data/histories/txn-torn-read-bad.edn" --html history.html
    "$root/tools/browser.sh" --dump-dom "file://$case_folder/history.html" 2>/dev/null | sed '/<style>/,$d' >"$out"
    has '>client [0-9]+<'
    has '>Clients<'
    has_no '>clerk [0-9]'
    has '<label hidden=""><input id="dull"'
}

the_picture_of_why_opens_at_its_code() {
    thorough || return
    in_browser one_explanation.py 6
}

nothing_covers_or_hides_anything() {
    thorough || return
    in_browser layouts.py 1
}

run_cases "$@"
