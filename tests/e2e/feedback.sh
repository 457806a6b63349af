#!/usr/bin/env bash
# What the feedback tells a student, and whether its commands work in a handout.
# SEED=N draws other bugs.
#
# Law: The feedback's commands repeat its failures in a handout, and no file for a student has a path of the
# grader.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
root=$PWD
RANDOM=${SEED:-1}
unset SEED
helpers=(plant test_of rubric_of enter_handout follow)

before_each_case() { cd "$case_folder" || return; }

# plant <number of a student's bug> <file>
plant() { patch -so "$2" "$root/tests/plugins/compact/raft.c" "$root/tests/mutants/student/$1"-*.patch; }

test_of() { sed -n 's/^Test: //p' "$root/tests/mutants/student/$1"-*.patch | head -n 1; }

# rubric_of <test>: a rubric with this test and a search.
rubric_of() {
    jq -n --arg test "$1" '{seeds: 1, parts: [{name: "tests", tests: [{test: $test, points: 2}]},
        {name: "search", tests: [{search: 20000, points: 10}]}]}' >rubric.json
}

# enter_handout <solution>: all cases share one handout.
enter_handout() {
    [ -d "$scratch/handout" ] ||
        holds 'there is a handout' "$lab" handout "$scratch/handout" --labs raft --machines native
    cp "$1" "$scratch/handout/raft/raft.c" && cd "$scratch/handout/raft" && rm -rf build
}

# follow <feedback.txt> <text>: each of its commands works, and each "make why" shows this text.
follow() {
    local command count=0
    while read -r command; do
        holds "$command" sh -c "$command"
        sed -n '/^cc .*--lines$/,$p' "$out" | tr -s ' \n' ' ' >"$case_folder/why"
        [[ $command != *'make why'* ]] || holds 'and it ends with that failure' grep -F -- "$2" "$case_folder/why"
        count=$((count + 1))
        rm -rf build/lines{,.so} build/raftlab
    done < <(sed -nE 's/^ *(next|explain): //p' "$1" | sort -u)
    fact 'the feedback has commands' $((count < 2))
}

a_search_counts_under_the_mistake_of_the_tests() {
    mkdir class && plant 12 class/ada.c && rubric_of TestStrictFigure8
    shows 0 ' graded' batch class --rubric rubric.json --out out

    json_has out/reports/ada/report.json '.losses | length == 1 and .[0].points_lost == 12 and .[0].tests == 2'
    json_has out/reports/ada/student/report.json '.losses | map(.diagnosis.kind) == ["old-term-committed"]'
    expect 0 'average cost of 12.0 points' cat out/index.html
    has_no 'class=symptom'
}

why_explains_what_a_search_has_found() {
    plant 12 raft.c
    shows 1 '^mistake: .* committed index 1' search --impl raft.c --lab-state=warn
    shows 1 '^  mistake: .* committed index 1' why
}

the_command_for_a_search_repeats_it_in_a_handout() {
    plant 12 raft.c && rubric_of TestInitialElection2A
    shows 1 '^  again: .* search ' grade --impl raft.c --rubric rubric.json --out out
    holds 'the entry of the search has a command' grep -q '^ *next: ' <(sed -n '/ search: fail/,$p' out/student/feedback.txt)

    enter_handout raft.c
    follow "$case_folder/out/student/feedback.txt" 'mistake: at 3.836 s the leader of term 3, server 0, committed index 1'
}

the_commands_for_drawn_bugs_work_in_a_handout() {
    local bugs=(03 06 07 08 09 10 11 13 14 22) bug
    for _ in 1 2; do
        bug=${bugs[RANDOM % ${#bugs[@]}]}
        cd "$case_folder" && plant "$bug" raft.c || return
        shows 1 '^fail ' grade "$(test_of "$bug")" --impl raft.c --seeds 1 --out out

        expect 0 "^ *next: make why TEST=$(test_of "$bug") " sed '/^Each test/q' out/student/feedback.txt
        enter_handout raft.c
        follow "$case_folder/out/student/feedback.txt" \
            "$(jq -r '.losses[0] | "\(.test), seed \(.seed): "' "$case_folder/out/report.json")"
    done
}

a_skeleton_is_sent_to_elections_first() {
    shows 1 '^total +0 ' grade 2A 2B --impl "$root/course/labs/raft/raft.c" --seeds 1 --out out
    json_has out/report.json '.losses[0].first == "TestBasicAgree2B"'

    expect 0 '^Where the points went' head -n 6 out/student/feedback.txt
    expect 0 'make why TEST=TestInitialElection2A SEED=1$' grep -m 1 'next: ' out/student/feedback.txt
}

no_file_for_a_student_has_a_path_of_the_grader() {
    mkdir class && plant 12 class/ada.c && plant 12 "class/Łukasz O'Neil.c" && rubric_of TestStrictFigure8
    echo 'int broken(' >class/bob.c
    shows 0 ' graded' batch "$PWD/class" --rubric "$PWD/rubric.json" --out "$PWD/out"

    holds 'there are pictures' test -s "out/reports/Łukasz O'Neil/student/case-search.html"
    grep -rlaF -e "${scratch##*/}" -e .raftlab-scratch -e "$root" out/reports/*/student >"$out"
    fact 'no file has such a path' $(($? != 1))
}

the_warm_up_is_not_called_a_raft() {
    shows 1 '^total +0 ' grade 0A --lab 0-warmup --impl "$root/course/labs/0-warmup/warmup.c" --seeds 1 --out out
    expect 0 '^code: the warm-up in the submission' cat out/student/feedback.txt
}

run_cases "$@"
