#!/usr/bin/env bash
# The shortcuts that save a student's time lose no result. "make bench PART=waits" measures them.
#
# Law: A test gets no more seeds than were asked for, hidden output keeps its order and its last line, and an
# edit leaves no stale code.
set -u
cd "$(dirname "$0")/../.." || exit 2
root=$PWD
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS RAFTLAB SEEDS
compact=$root/tests/plugins/compact/raft.c
helpers=(new_folder write_talker printed_lines compiles)

before_each_case() { cd "$case_folder" || exit 2; }

new_folder() { "$lab" new mine >/dev/null && cd mine && cp "$compact" .; }

# ---- Costly tests ----

the_rubric_decides_how_many_seeds_a_test_gets() {
    cat >own.json <<'RUBRIC'
{"seeds": 8, "parts": [{"name": "all", "tests": [
    {"test": "TestInitialElection2A", "seeds": 1}, {"test": "TestReElection2A", "seeds": 2},
    {"test": "TestBasicAgree2B", "seeds": 3}, {"test": "TestRPCBytes2B", "seeds": 50},
    {"races": ["TestReElection2A"], "points": 1}]}]}
RUBRIC
    local tests=(TestInitialElection2A TestReElection2A TestManyElections2A TestBasicAgree2B TestRPCBytes2B) seeds runs
    while read -r seeds runs; do
        shows 0 ' passed, 0 failed$' test "${tests[@]}" --spare own.json --seeds "$seeds" --json report.json
        json_has report.json "[.tests[].runs | length] == $runs and .not_run == 0"
    done <<'CASES'
1 [1, 1, 1, 1, 1]
5 [1, 2, 5, 5, 5]
16 [2, 4, 16, 16, 16]
CASES
    has '^pass +TestInitialElection2A +2/2 '

    rejects 'absent.json' test 2A --spare absent.json
    thorough || return
    shows 0 '^not checked for races.*: TestInitialElection2A$' test 2A --spare own.json --race
    has '^pass +TestReElection2A'
    shows 0 '^pass +TestInitialElection2A' test TestInitialElection2A --spare own.json --race
}

a_folder_spares_a_test_unless_it_is_named() {
    new_folder
    expect 0 '^pass +TestContractLongLog +1/1$' make -s contract SEEDS=2
    has '^pass +TestContractTimeouts +2/2$'
    expect 0 '^pass +TestContractLongLog +2/2$' make -s test TEST=TestContractLongLog SEEDS=2

    thorough || return
    expect 0 '^not checked for races.*: TestContractLongLog$' make -s race PART=contract SEEDS=1
}

# ---- Hidden output ----

# write_talker <c or cpp> <statement that prints `n`> <last statement>: talker/ prints 1,500 lines, and then ends.
write_talker() {
    rm -rf talker && mkdir talker
    sed '/^struct raft_state raft_get_state/{n;s/{/{ void talk(void); talk();/}' "$compact" >talker/raft.c
    cat >"talker/talk.$1" <<SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#ifdef __cplusplus
#include <iostream>
extern "C"
#endif
void talk(void)
{
    for (int n = 0; n < 1500; n++) {
        $2;
    }
    $3;
}
SOURCE
    holds 'the talker builds' "$lab" build talker -o talker.so
}

printed_lines() { "$lab" "$@" TestInitialElection2A --seed 1 --impl talker.so 2>&1 | grep -o 'said [0-9]*'; }

hidden_output_ends_with_the_last_line() {
    local language print end
    while IFS='|' read -r language print end; do
        [ "$language" = c ] || thorough || continue
        write_talker "$language" "$print" "$end"
        "$lab" test TestInitialElection2A --impl talker.so --no-diagnosis --json report.json >/dev/null
        jq -r '.tests[0].runs[0].output' report.json | grep -o 'said [0-9]*' >hidden
        holds "all lines precede $end, in order" cmp hidden <(seq -f 'said %g' 0 1499)
        holds 'as in a replay' cmp hidden <(printed_lines replay)
    done <<'CASES'
c|printf("said %d\n", n)|_exit(0)
c|fprintf(n % 2 ? stderr : stdout, "said %d\n", n)|*(volatile int *)0 = 1
c|char text[16]; n % 3 ? printf("said %d\n", n) : write(1, text, sprintf(text, "said %d\n", n))|abort()
c|printf("said %d\n", n)|for (volatile int i = 1; i;) {}
cpp|std::cout << "said " << n << std::endl|_exit(0)
cpp|std::cout << "said " << n << '\n'|throw 1
CASES
}

printing_changes_no_hash() {
    patch -s -o prints.c "$compact" "$root/tests/data/prints.patch"
    "$lab" test 2A 2B --seeds 3 --impl "$compact" --json silent.json >/dev/null
    shows 0 'to see what your code printed' test 2A 2B --seeds 3 --impl prints.c --json prints.json
    holds 'the runs are the same' is_true_of_list 'map([.tests[].runs[].hash]) | .[0] == .[1]' silent.json prints.json
}

# ---- Edits ----

# compiles <files> [variable of make...]: building the plug-in compiles exactly these.
compiles() {
    make -s raft.so "${@:2}" >"$out" 2>&1 && [ "$(sed -n 's/^[^ ]* -c //p' "$out" | xargs)" = "$1" ]
    fact "make ${*:2} compiles '$1'" $?
}

an_edit_compiles_what_it_touches_and_leaves_nothing_stale() {
    new_folder
    sed -i 's/rand()/pick()/; s/^#include "raftapi.raftapi.h"/&\nint pick(void);/' raft.c
    echo '#define MARK "first mark"' >mark.h
    printf '#include <stdlib.h>\n#include "mark.h"\nconst char *mark = MARK EXTRA;\n' >pick.c
    echo 'int pick(void) { return rand(); }' >>pick.c
    export CFLAGS='-DEXTRA=\"\"'
    compiles 'pick.c raft.c'
    compiles ''

    echo '/* an edit */' >>pick.c
    compiles pick.c

    echo '#define MARK "second mark"' >mark.h && touch -d 2001-01-01 mark.h
    compiles 'pick.c raft.c'
    holds 'a header counts, whatever its date' grep -q 'second mark' raft.so

    compiles 'pick.c raft.c' CFLAGS='-DEXTRA=\"s\"'
    holds 'so does a flag' grep -q 'second marks' raft.so

    compiles 'pick.c raft.c'
    echo 'CFLAGS += -DUNUSED' >>Makefile
    compiles 'pick.c raft.c'
    compiles ''

    rm pick.c mark.h && cp "$compact" .
    compiles raft.c
    expect 1 '^0$' grep -c 'second mark' raft.so
}

the_next_steps_stay_with_the_raft_that_has_failed() {
    new_folder
    sed '/^struct raft_state raft_get_state/,/^}/{/unlock/d}' election.c >buggy.c
    expect 2 '^Next: make why$' make 2A RAFT=buggy
    expect 0 '^Next, after a fix: make test TEST=[A-Za-z0-9]+ RAFT=buggy$' make why

    cp election.c buggy.c
    expect 0 ' -c buggy.c$' make replay
    expect 0 '^These were the basic tests. Next: make grade PART=2A RAFT=buggy$' make 2A RAFT=buggy SEEDS=1
    expect 2 '^Next: make next RAFT=buggy$' make next LIST=1 RAFT=buggy SEEDS=1
}

# ---- Endless loops ----

the_first_endless_loop_ends_the_tests() {
    patch -s -o loop.c "$compact" "$root/tests/mutants/student/18-endless-loop.patch"
    "$lab" build loop.c -o loop.so >/dev/null
    shows 1 '^62 passed, 1 failed, 137 not run$' test 2B --brief --seeds 20 --policy mixed --impl loop.so -j 4
    has 'endless loop: 1 s of CPU time .* at index_after_refusal'

    thorough || return
    shows 1 '^62 passed, 1 failed, 137 not run$' test 2B --brief --seeds 20 --policy mixed --impl loop.so -j 1

    # This gdb ends at once.
    mkdir bin && ln -s "$(type -P true)" bin/gdb
    PATH=$PWD/bin:$PATH shows 0 'press Ctrl-C' debug
}

run_cases "$@"
