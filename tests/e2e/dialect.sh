#!/usr/bin/env bash
# needs: kit
#
# A submission has one dialect, at home and in the grader. It is recorded, and a file that
# records none means C11. No compiler that misreads it gets to see a solution.
#
# Law: What `make handin` accepts is the program that `make grade` has graded, whatever `CFLAGS` says.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC CXX CFLAGS CXXFLAGS MAKEFLAGS MAKELEVEL SEEDS STD
root=$PWD
one=TestInitialElection2A
quick=("$one" --seeds 1)
helpers=(solution course edit has_old_gcc set_up)

before_each_case() { cd "$case_folder" || return; }

# solution <c23, c11 or both> <file>: a Raft for part 2A that compiles only in that dialect.
solution() {
    mkdir -p "$(dirname "$2")" && cp "$root/examples/raft/raft.c" "$2"
    case $1 in
    c23) echo 'void *nothing = nullptr;' ;;
    c11) echo 'void *ticker_of_old() { return 0; } void *(*body)(void *) = ticker_of_old;' ;;
    esac >>"$2"
}

# course <members of JSON, each with a comma> [changes to the lab]: its deadline 2A has one run.
course() {
    mkdir -p staff
    echo "{\"title\": \"One\", \"parts\": [{\"name\": \"2A\", \"tests\": [{\"test\": \"$one\", \"seeds\": 1}]}]}" >staff/raft.json
    echo "{\"format\": \"raftlab-course/1\", \"secret\": \"nobody can guess this one\", $1
           \"labs\": {\"raft\": ${2:-\"raft.json\"}}}" >staff/course.json
}

# edit <file> <filter of jq>
edit() { jq "$2" "$1" >edited && mv edited "$1"; }

# Sets $old to a gcc that misreads C23.
has_old_gcc() {
    old=$(command -v gcc-12 gcc-11 | head -n 1)
    [ -n "$old" ] || { skip 'an old compiler' 'there is no gcc 11 or 12' && false; }
}

# ---- The choice ----

new_work_is_in_c23() {
    shows 0 '^-std=gnu2x ' flags
    shows 0 '^-std=gnu\+\+2b ' flags --c++
    shows 0 '^-std=gnu11 ' flags --std c11
    shows 0 '^-std=gnu\+\+20 ' flags --c++ --std c11
    rejects "'c99': must be c23 or c11" flags --std c99

    "$lab" new --course staff >/dev/null
    json_has staff/course.json '.std == "c23"'
    "$lab" rubric --lab raft >printed.json
    json_has printed.json '.std == "c23"'
    shows 0 '^solutions are compiled as C23 or C\+\+23$' rubric printed.json
}

a_course_or_rubric_without_a_dialect_means_c11() {
    course ''
    solution c11 raft.c
    shows 0 '^total +5 of +5' grade --course staff --impl raft.c --report report.json
    json_has report.json '.std == "c11"'
    shows 0 '^1 passed' test $one --course staff --impl raft.c
    shows 0 'compiled in' build raft.c --rubric staff/raft.json -o x.so

    rejects 'contradicts staff/course.json' grade --course staff --impl raft.c --std c23
    rejects 'contradicts staff/raft.json' grade --rubric staff/raft.json --impl raft.c --std c23
}

a_course_has_one_dialect_for_all_its_labs() {
    course '"std": "c23",'
    shows 0 'compiled as C23' rubric --course staff
    edit staff/raft.json '.std = "c11"'
    rejects '\.labs\.raft: .*"c11".*c23' rubric --course staff

    course '' '{"std": "c23"}'
    rejects '\.labs\.raft: .*"c23".*c11' rubric --course staff
    course '"std": 23,'
    rejects '\.std: must be c23 or c11' rubric --course staff
}

a_failure_is_repeated_in_its_dialect() {
    cp "$root/course/labs/raft/raft.c" raft.c
    echo 'void *old() { return 0; } void *(*body)(void *) = old;' >>raft.c
    shows 1 'replay: .* --impl raft.c --std c11' test $one --impl raft.c --std c11
    shows 1 'no connected server became leader' replay
}

# ---- Code in the other dialect ----

one_line_names_the_dialect_and_the_cure() {
    solution c23 new.c
    solution c11 old.c
    echo 'void *nothing = nullptr; int broken = ;' >broken.c
    echo 'auto size = 0uz; constexpr int f() { return __cplusplus; } static_assert(f() > 202002L);' >new.cpp

    shows 1 '^raftlab: .*only as C23, but the dialect is C11; .*nullptr.*--std c23$' build new.c --std c11 -o x.so
    shows 1 '^raftlab: .*only as C11, but the dialect is C23; .*ticker\(void \*\).*--std c11$' build old.c -o x.so
    shows 1 '^raftlab: .*only as C\+\+23, but the dialect is C\+\+20; ' build new.cpp --std c11 -o x.so
    shows 1 'does not compile' build broken.c --std c11 -o x.so
    has_no dialect
    holds 'the other dialect never yields a plug-in' test ! -e x.so
}

a_function_of_glibc_may_be_redefined_in_both_dialects() {
    printf '#include <stdlib.h>\nstatic int random(int n) { return n; }\nint f(void) { return random(1); }\n' >own.c
    shows 0 'compiled in' build own.c --std c11 -o x.so
    echo 'void *nothing = nullptr;' >>own.c
    shows 0 'compiled in' build own.c -o x.so
}

a_term_lists_such_an_upload_instead_of_giving_it_0() {
    course '"std": "c23",'
    solution c23 staff/uploads/2A/ada/raft.c
    solution c11 staff/uploads/2A/bob/raft.c
    solution both staff/uploads/2A/eve/raft.c
    echo 'int broken = ;' >>staff/uploads/2A/eve/raft.c

    for _ in first second; do
        "$lab" term staff >"$out" 2>&1
        has 'bob has no score: this code compiles only as C11'
        has_no '--std'
        expect 0 '^ada,graded,5,' cat staff/grades/2A/grades.csv
        has '^bob,refused,,'
        has '^eve,does not compile,0,'
    done
    expect 0 'error: ' cat staff/record/2A/reports/bob/student/feedback.txt
    has_no 'packed'
}

# ---- What is stored ----

a_batch_is_regraded_and_appealed_in_its_dialect() {
    solution c11 class/bob/raft.c
    shows 2 'bob has no score' batch class "${quick[@]}" --out grades
    expect 0 'pass --std c11' cat grades/grades.csv
    shows 0 '^1 graded' batch --again grades --std c11
    json_has grades/reports/bob/report.json '.score == 5 and .std == "c11"'
    cp grades/reports/bob/report.json report.json

    shows 0 '^0 graded, 1 kept' batch --again grades
    # So did version 0.10 write them.
    edit grades/.batch.json 'del(.std)'
    edit report.json 'del(.std)'
    shows 0 '^confirmed' appeal report.json --batch grades
    shows 0 '^confirmed' appeal report.json "${quick[@]}" --impl class/bob
    shows 0 '^0 graded, 1 kept' batch class "${quick[@]}" --out grades
}

a_finished_deadline_keeps_its_dialect_after_an_upgrade() {
    course ''
    solution c11 staff/uploads/2A/bob/raft.c
    holds 'a term begins' "$lab" term staff
    edit staff/record/2A/deadline.json '.grader.build = "another"'

    edit staff/course.json '.std = "c23"'
    edit staff/raft.json '.parts[0].tests[0].points = 7'
    holds 'and goes on' "$lab" term staff
    json_has staff/record/2A/reports/bob/report.json '.score == 7 and .std == "c11"'
}

# ---- Old compilers ----

a_compiler_that_misreads_c23_stops_the_command() {
    has_old_gcc || return
    solution both class/ada/raft.c
    export CC=$old
    rejects 'gcc 1[12] misreads; set CC to gcc 13 or later, or pass --std c11' flags
    shows 2 misreads build class/ada -o x.so
    rejects misreads batch class "${quick[@]}" --out grades
    holds 'nobody is graded' test ! -e grades
    shows 0 '^1 graded' batch class "${quick[@]}" --out grades --std c11

    course '"std": "c23",'
    mkdir staff/uploads && cp -r class staff/uploads/2A
    shows 2 misreads term staff
    holds 'nor in a term' test ! -e staff/record/2A/reports
    course ''
    shows 0 '^1 graded' term staff
}

a_learner_with_an_old_compiler_gets_c11() {
    has_old_gcc || return
    CC=$old shows 0 'uses C11 and C\+\+20, because gcc 1[12]' new mine
    expect 0 '^STD := c11$' cat mine/Makefile
    holds 'it builds' make -s -C mine CC="$old"

    sed -i 's/^STD := c11/STD := c23/' mine/Makefile
    expect 2 'misreads; .*write STD := c11 in the Makefile' make -s -C mine CC="$old"
    expect 1 '^missing +dialect' env -C mine CC="$old" "$lab" doctor
}

# ---- At home ----

a_folder_records_its_dialect() {
    "$lab" new mine >/dev/null
    expect 0 '^STD := c23$' cat mine/Makefile
    solution c11 mine/raft.c
    expect 2 '^raftlab: .*only as C11.*write STD := c11 in the Makefile$' make -s -C mine
    expect 2 'STD cannot be set' make -s -C mine STD=c11

    sed -i 's/^STD := c23/STD := c99/' mine/Makefile
    expect 2 "must be c23 or c11" make -s -C mine
}

a_folder_without_a_dialect_stays_in_c11() {
    "$lab" new mine >/dev/null
    sed -i '/^STD/d' mine/Makefile
    solution c11 mine/raft.c
    STD=c23 holds 'make' make -s -C mine
    expect 0 '^-std=gnu11 ' env -C mine "$lab" flags

    holds 'an update' "$lab" new --update mine
    holds 'a later lab' "$lab" new --lab rsm mine
    expect 0 '^2$' sh -c 'cat mine/Makefile mine/rsm/Makefile | grep -cx "STD := c11"'
    expect 0 '^-std=gnu11$' cat mine/compile_flags.txt

    solution c23 mine/raft.c
    expect 2 '^raftlab: .*only as C23.*nullptr' make -s -C mine
    sed -i 's/^STD := c11/STD := c23/' mine/Makefile
    holds 'the cure works' make -s -C mine
}

# This Raft works only with -DWORKS, which the grader lacks.
what_is_handed_in_is_what_was_graded() {
    "$lab" new mine >/dev/null
    { echo '#ifdef WORKS' && cat mine/election.c && echo '#else' && cat mine/raft.c && echo '#endif'; } >both.c
    mv both.c mine/raft.c && rm mine/election.c
    echo 'CFLAGS += -DWORKS' >>mine/Makefile

    expect 0 '^1 passed' make -s -C mine test TEST=$one SEEDS=1
    has_no ignores
    expect 2 '^total +0 of' make -s -C mine grade PART=$one SEEDS=1
    has '^This ignores your CFLAGS;'

    printf '#ifndef WORKS\n#error\n#endif\n' >>mine/raft.c
    expect 2 '^This ignores your CFLAGS and CXXFLAGS;' make -s -C mine handin CXXFLAGS=-O2
    holds 'there is nothing to upload' test ! -e mine/handin
}

# ---- Handouts and autograders ----

a_handout_has_the_dialect_of_its_course() {
    thorough || return
    course '"std": "c23", "compiler": "gcc 12",' '{}'
    rejects '\.compiler: gcc 12 misreads C23' handout made --course staff
    rejects '\.compiler: gcc 12 misreads C23' autograder made --course staff

    local std other
    for std in c23 c11; do
        [ $std = c23 ] && other=c11 || other=c23
        course "\"std\": \"$std\"," '{}'
        holds "a handout in $std" "$lab" handout $std --course staff --tests $one --machines native
        expect 0 "compiled as ${std^^} or C\+\+" cat $std/README.md
        sed -i 's/$/\r/' $std/raftlab/std.mk # as Windows may leave it

        solution $std $std/raft/raft.c
        expect 0 '^Hand in' make -s -C $std/raft handin
        expect 0 '^1 passed' $std/raftlab/raftlab test $one --impl $std/raft/raft.c
        solution $other $std/raft/raft.c
        expect 2 "only as ${other^^}, but" make -s -C $std/raft handin
        has_no '--std|STD'
    done
}

the_rubrics_of_a_handout_agree() {
    thorough || return
    mkdir rubrics
    "$lab" rubric --lab raft --std c11 >rubrics/raft.json
    "$lab" rubric --lab 0-warmup >rubrics/0-warmup.json
    shows 2 'has the dialect c23, but rubrics/raft.json has c11' handout made --rubrics rubrics
    shows 2 'contradicts' handout made --rubrics rubrics --labs raft --std c23
}

# set_up <compiler that "gcc-13" turns out to be>: runs setup.sh on an image with an old gcc.
# Its package tools only note what they are asked.
set_up() {
    local tool
    rm -rf bin && mkdir bin && ln -s "$old" bin/cc
    for tool in apt-get add-apt-repository update-alternatives; do
        printf '#!/bin/sh\necho %s "$@"\n' $tool >bin/$tool
    done
    echo "ln -sf '$1' '$PWD/bin/cc'" >>bin/update-alternatives
    chmod +x bin/{apt-get,add-apt-repository,update-alternatives}
    PATH=$PWD/bin:$PATH sh -c "$(sed "s|/autograder/|$PWD/|" source/setup.sh)"
}

an_autograder_gets_a_compiler_for_its_dialect() {
    thorough || return
    has_old_gcc || return
    course '"std": "c23", "compiler": "gcc 13",'
    shows 0 'choose Ubuntu 22.04, where the set-up installs gcc 13' autograder made --course staff
    has_no Warning
    unzip -q made/gradescope.zip -d source
    json_has source/raftlab/rubrics/raft.json '.std == "c23"'
    expect 0 '^apt-get install .* gcc-13 g\+\+-13$' set_up "$(command -v cc)"
    expect 2 misreads set_up "$old"

    echo 'STD := c11' >source/raftlab/std.mk
    holds 'C11 needs no other compiler' set_up "$old"
    has_no gcc-13
}

run_cases "$@"
