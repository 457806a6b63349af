#!/usr/bin/env bash
# What a lab's folder tells a student can be followed, and no row of it is wasted.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS SEED SEEDS ARGS TEST PART
root=$PWD
grown=$PWD/tests/data/grown
helpers=(plant line_of)

before_each_case() { "$lab" new "$case_folder/mine" >/dev/null && cd "$case_folder/mine" || exit 2; }

# plant <patch of tests/data/grown, without its ending...>
plant() {
    local name
    cp "$grown/raft.c" raft.c
    for name; do
        holds "$name applies" patch -s --no-backup-if-mismatch raft.c "$grown/$name.patch"
    done
}

line_of() { grep -nF -- "$1" raft.c | cut -d: -f1; }

# ---- Advice never asks for a mutex during a call that waits ----

a_race_inside_apply_put_asks_for_a_copy() {
    plant bugs/applier-borrows
    expect 2 '\(E805\)' make -s race TEST=TestSwarmThree SEED=2 SEEDS=1
    has 'apply_put\(\) .*bytes_copy\(\) before you unlock'
    has_no 'hold the same mutex'
}

a_race_inside_a_call_asks_for_a_copy() {
    plant bugs/request-borrows-log
    expect 2 '\(E805\)' make -s race TEST=TestConcurrentStarts2B SEEDS=10
    has 'LIST_COPY\(\) .*before you unlock'
    has_no 'hold the same mutex'
}

a_race_on_a_reply_asks_for_a_local_variable() {
    plant bugs/shared-reply
    expect 2 '\(E805\)' make -s race TEST=TestInitialElection2A
    has 'fill in a local variable'
    has_no 'hold the same mutex'
}

a_race_outside_such_calls_asks_for_the_mutex() {
    plant bugs/state-without-lock
    expect 2 '\(E805\)' make -s race TEST=TestReElection2A
    has 'hold the same mutex'
    has_no 'before you unlock'
}

freed_bytes_that_are_passed_ask_for_a_copy() {
    plant bugs/applier-borrows
    expect 2 '\(E702\)' make -s test TEST=TestSwarmFour SEED=10 SEEDS=1
    has 'bytes_copy\(\) .*before you unlock'
}

# ---- A test's name is enough to repeat its failure ----

each_failure_of_a_grade_is_found_by_its_name() {
    local test seed hash late=0
    plant bugs/applier-borrows
    expect 2 '^total' make -s grade PART='TestSwarmFour TestSwarmFive races'

    while read -r -u 3 test seed hash; do
        expect 0 "^$test, seed $seed: " make -s why TEST="$test"
        has_no 'nothing to explain'
        expect 2 " $hash\$" make -s replay TEST="$test"
        late=$((late + (seed > 1)))
    done 3< <(jq -r '.tests[].failure | values | "\(.test) \(.seed) \(.hash)"' report.json)
    counted 'failures beyond seed 1' $late 3

    expect 0 '^TestSwarmFour, seed 1: pass' make -s why TEST=TestSwarmFour SEED=1
    expect 0 '^TestBasicAgree2B, seed 1: pass' make -s why TEST=TestBasicAgree2B
}

each_failure_of_a_test_run_is_found_by_its_name() {
    plant bugs/applier-borrows
    expect 2 '^TestSwarmFour, seed 10: ' make -s test TEST='TestSwarmFour TestSwarmFive' SEEDS=10
    expect 0 '^TestSwarmFour, seed 10: memory error' make -s why
    expect 0 '^TestSwarmFive, seed 7: memory error' make -s why TEST=TestSwarmFive
}

# ---- The screen of "make next" ----

a_lone_server_fails_the_task_that_describes_it() {
    plant bugs/one-server
    expect 2 '^Task 4 of ' make -s next
    has 'only one server'
}

a_mistake_leads_to_the_task_of_its_rule() {
    sed 's/rf->votes = 1;/rf->votes++;/' "$grown/raft.c" >raft.c
    expect 2 '^Task 4 of ' make -s next
    has '^5 tasks pass'
    has "^README.md:$(grep -nF '**Task 4:' README.md | cut -d: -f1) describes the broken rule"
    expect 2 '^Task 4 of ' make -s next ARGS=--verbose

    cp "$root/tests/plugins/compact/raft.c" .
    holds 'the bug applies' patch -s raft.c "$root"/tests/mutants/causes/195-*.patch
    expect 2 '^ +in Raft, .*\(section 7\)' make -s test TEST=TestSnapshotBasic2D SEEDS=3
}

a_warning_is_printed_with_its_line() {
    plant bugs/default-before-unpack mistakes/snapshot-not-delivered
    expect 2 '^warning in .*\(W101\)' make -s next
    has "saved\.voted_for .*raft\.c:$(line_of 'UNPACK(saved')\)\$"

    COLUMNS=80 expect 2 '^Task 22 of ' make -s next
    holds 'the warning and the failure fit on one screen' test "$(wc -l <"$out")" -le 24
}

a_failure_wastes_no_rows() {
    plant mistakes/own-vote
    expect 2 '^Task 6 of ' make -s next
    has_no '^code: '

    plant mistakes/follower-no-wake
    expect 2 '^Task 25 of ' make -s next
    has_no '^code: '
    counted "make's own lines" "$(grep -c '^make.*\*\*\*' "$out")" 1
}

paths_are_relative() {
    local program=$case_folder/raftlab
    ln -s "$lab" "$program"
    echo "$program" >.raftlab/program
    plant mistakes/own-vote
    expect 2 '^Task 6 of ' make -s next

    expect 2 '^\.\./raftlab replay ' make -s replay
    has_no "$case_folder"
    expect 0 '^again: \.\./raftlab run ' make -s picture
    has_no "$case_folder"
    expect 2 'faults-[0-9a-f]+\.json' make -s run ARGS='--servers 3 --crash 1@0s --expect commits' SEEDS=1
    has_no "$case_folder"
}

run_cases "$@"
