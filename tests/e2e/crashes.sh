#!/usr/bin/env bash
# Each statement on a screen of `why` holds in the run: gdb repeats that run with the plain
# build, and confirms every quoted line and value. The bugs of tests/data/crashes/ crash in
# different ways and places, or use uninitialized memory.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/screens.sh
. tests/support/why.sh

grown=tests/data/grown
helpers=(plant crashes witness gdb_confirms)

# plant_patch replaces the draft in the scratch folder.
before_each_case() {
    cd "$scratch" || exit 2
}

# plant <bug> <source...>: builds lab.so, which gdb can read, and lines.so.
plant() {
    local compiler=${CC:-cc} language='' sources
    plant_patch "crashes/$1" "${@:2}"
    [[ $2 != *.cpp ]] || compiler=${CXX:-c++} language=--c++

    mapfile -t sources < <(cd "$draft" && find . -name '*.c' -printf '%P\n' -o -name '*.cpp' -printf '%P\n')
    for kind in lab: lines:--lines; do
        read -ra flags < <(CC=$compiler CXX=$compiler "$lab" flags --std "${std:-c23}" $language ${kind#*:})
        holds "${kind%:*}.so compiles" env -C "$draft" "$compiler" "${flags[@]}" -isystem "$root/course" -O0 -w "${sources[@]}" -o "../${kind%:*}.so"
    done
}

# crashes <test and options...>
crashes() {
    run=("$@")
    impl=./lab.so explain "$@" --lines-impl ./lines.so
    has_no 'last input'
}

witness() {
    SCREEN=$screen gdb -batch -nx -x "$root/tests/support/gdb_witness.py" --args "$lab" debug --no-gdb "${run[@]}" --impl ./lab.so
}

gdb_confirms() {
    needs gdb || return 0
    holds 'and gdb confirms each line and value' witness
}

a_handler_shows_its_request_and_not_the_accessor() {
    plant prev-in-snapshot $grown/raft.c
    crashes TestSnapshotBasic2D --seed 3 --policy mixed
    has 'call of term_at\(\) at line 132, while server 2 handled AppendEntries \{[^}]*prev_log_index:17'
    has 'in at\(\), raft.c: // index is 17'
    has 'last_included_index is 29'
    has_no 'retry_from'
    marks_only 0
    gdb_confirms
}

a_null_pointer_is_named_with_the_reply_in_hand() {
    plant no-match-array $grown/raft.c
    crashes TestBasicAgree2B --seed 1
    has 'got \{term:1, vote_granted:true\} from server 1 for its RequestVote'
    has 'rf->match_index is NULL, p is 0'
    marks 'rf->match_index[p] = 0;'
    gdb_confirms
}

an_uninitialized_variable_is_named() {
    plant uninit-count $grown/raft.c
    crashes TestBackup2B --seed 1
    has 'uninitialized memory: the variable have '
    quotes 'int have;'
}

it_is_named_even_if_a_negative_number_acts_like_zero() {
    plant uninit-count $grown/raft.c
    "$lab" why TestContractOneServer --seed 1 --impl ./lab.so --lines-impl ./lines.so >"$out"
    has 'uninitialized memory: the variable have '
}

it_is_also_named_in_a_run_that_passes() {
    sed 's/^    timer_reset(\(.*election, 400\) + rand/    int jitter;\n    timer_reset(\1 + (jitter \& 63) + rand/' \
        "$root/$grown/raft.c" >jitter.c
    shows 0 'uninitialized memory: the variable jitter ' why TestInitialElection2A --seed 1 --impl jitter.c
}

the_witness_refuses_a_false_value_line_or_message() {
    thorough || return
    needs gdb || return
    plant divides-by-length $grown/raft.c
    crashes TestBasicAgree2B --seed 1
    cp "$screen" true.txt

    for lie in 's/log_count is 0/log_count is 1/' 's/ 431 | / 435 | /' 's/at line 433:/at line 433, with {term:9}:/'; do
        sed "$lie" true.txt >"$screen"
        witness >"$out" 2>&1
        fact "it fails after $lie" $(($? != 1))
        has '^FALSE'
    done
}

a_thread_shows_the_comparison_that_let_it_through() {
    thorough || return
    plant snapshot-boundary $grown/raft.c
    crashes TestSnapshotInstall2D --seed 1
    quotes 'if (rf->next_index[p] < rf->saved.last_included_index)'
    has 'next_index\[p\] is ([0-9]+), rf->saved.last_included_index is \1 '
    marks_only 0
    gdb_confirms
}

a_loop_shows_only_its_current_round() {
    thorough || return
    plant applies-one-too-many $grown/raft.c
    crashes TestBasicAgree2B --seed 1
    quotes 'rf->last_applied <= rf->commit_index)'
    has_no 'bytes_free'
    gdb_confirms
}

a_division_in_a_call_of_the_api_shows_its_divisor() {
    thorough || return
    plant divides-by-length $grown/raft.c
    crashes TestBasicAgree2B --seed 1
    has 'rf->saved.log_count is 0'
    marks 'size_t share ='
    gdb_confirms
}

an_abort_shows_its_condition_and_has_no_mark() {
    thorough || return
    plant aborts-on-heartbeat $grown/raft.c
    crashes TestBasicAgree2B --seed 1
    quotes 'if (last_new == rf->commit_index)'
    marks_only 0
    gdb_confirms
}

an_access_at_a_guard_page_shows_the_index_and_the_room() {
    thorough || return
    plant short-array $grown/raft.c
    crashes TestBasicAgree2B --seed 1
    has 'rf->next_index has room for 2, p is 2'
    quotes 'rf->next_index = lab_xcalloc('
    FENCE=0 gdb_confirms
}

an_uninitialized_block_is_named() {
    thorough || return
    plant unset-array $grown/raft.c
    crashes TestFigure82C --seed 1
    has 'uninitialized memory: a block from this line'
    quotes 'rf->match_index = malloc('
}

a_service_shows_its_entry_request_or_reply() {
    thorough || return
    for row in 'session-by-number:took entry 1 .*r->seq is 1' \
        'asserts-leader:handled Request \{kind:1.* from clerk 1.*s.is_leader is false' \
        'clerk-divides:clerk 1 got \{done:false\}.*ck->leader is 1'; do
        plant "kv-${row%%:*}" $grown/{raft,kvraft}.c
        crashes TestBasic3A --seed 1
        has "${row#*:}"
        gdb_confirms
    done
}

a_call_from_the_test_names_its_server() {
    thorough || return
    plant paxos-divides-by-instance "$root"/course/labs/paxos/solution/*.[ch]
    crashes TestPaxosSingle --seed 1 --lab paxos
    has 'while server [0-9] handled Start \{seq:0.* from the test'
    has 'slot->seq is 0'
    gdb_confirms
}

several_files_and_other_names_make_no_difference() {
    thorough || return
    plant ring-without-room "$root"/tests/zoo/actor/*
    crashes TestBasicAgree2B --seed 1
    quotes 'log->used > log->room)'
    has 'in cell\(\), log.c: // offset is 0 .*log->room is 0'
    marks_only 0
    gdb_confirms
}

a_vector_shows_its_length() {
    needs "${CXX:-c++}" || return
    plant vector-without-check tests/zoo/objects/raft.cpp
    crashes TestFailAgree2B --seed 1
    has 'in at\(\), raft.cpp: // index is 6 .*state.log has length 1'
    marks_only 0
    gdb_confirms
}

clang_shows_the_same_values() {
    thorough || return
    needs clang || return
    std=c11 CC=clang plant applies-one-too-many $grown/raft.c
    crashes TestBasicAgree2B --seed 1
    has 'in at\(\), raft.c: // index is 2'
    gdb_confirms
}

gdb_confirms_the_screens_of_drawn_mutants() {
    thorough || return
    needs gdb || return
    local count=$((2 * EFFORT))
    holds "no claim is false for $count mutants" "$root/tools/mutants/truth.py" "$case_folder" $count
}

run_cases "$@"
