#!/usr/bin/env bash
# needs: plugins/*.so
#
# raftlab test and grade give each plug-in of tests/plugins/bad its verdict.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/cli.sh

# bad <plug-in> <verdict> <regular expression> [option...]: it gets this verdict
# in TestManyElections2A, with this text; the next test is not disturbed.
bad() {
    local alone both
    run "$lab" test TestBasicAgree2B --impl "$bait/$1.so"
    alone=$(verdicts)
    [ $status = 0 ]
    fact "$1: behaves in other tests" $?
    run "$lab" test TestManyElections2A TestBasicAgree2B \
        --impl "$bait/$1.so" -j 1 "${@:4}"
    both=$(verdicts)
    [ $status = 1 ] &&
        [[ $both == "$2 TestManyElections2A "* ]]
    fact "$1: verdict $2" $?
    grep -qE -- "$3" "$out"
    fact "$1: says '$3'" $?
    [ "${both#*$'\n'}" = "$alone" ] &&
        [ "$(last_line)" = "1 passed, 1 failed" ]
    fact "$1: the next test is not disturbed" $?
    # Instructions that enter the system are told before the run.
    ! grep -qv 'makes system calls directly' "$err"
    fact "$1: nothing on standard error" $?
    grep -qF "replay: $lab replay TestManyElections2A --seed 1 --impl $bait/$1.so" \
        "$out"
    fact "$1: the command that repeats it" $?
}

bad lock_order deadlock 'lock'
bad segfault crash 'segmentation fault'

thorough || { cli_end; exit; }

bad relock deadlock 'mutex|lock'
bad unlock misuse 'unlock|not held|nobody holds'
bad endless_loop livelock 'calls? anything|loop|without'
bad busy_loop timeout 'polled in a loop'
bad calls_system misuse 'made a direct system call \(socket\), at raft_make'
bad stack_overflow crash 'stack'
bad exit_serving exit 'exit\(0\)|exit'
bad exit_at_once exit '_exit|exit'
bad aborts crash 'abort'
bad failed_assert crash 'rf->count < BAD_COUNT'
bad bad_record 'memory error' 'server0/raft_make passes pieces.list with 1 element of 8 bytes where it has no memory'
bad sleeps_in_make timeout 'raft_make of server 0 was called at 0.000000 s and has not returned by 300.000'
grep -q '^    server 0: starting, ' "$out" &&
    grep -q '^    servers 1 to 6: not started, ' "$out"
fact "servers in raft_make are called starting, others not started" $?
bad ends_thread misuse 'pthread_exit\(\) ended the thread server0/raft_make'
bad memory_hog memory 'memory'
bad closes_all fail 'leader'
bad chatty fail 'one leader' --json "$scratch/chatty.json"
grep -q '^    servers 3 to 6: up, not leader, in term 1 when asked at 6[01]\.[0-9]* s,' "$out"
fact "chatty: a server that does not lead is not called a leader" $?
! grep -q 'says line' "$out"
fact "chatty: its output is left out" $?
grep -q "\"output_cut\": true" "$scratch/chatty.json" &&
    grep -q "says line 49999" "$scratch/chatty.json"
fact "chatty: the report has the end of its output" $?

# What breaks no rule but is hardly meant.
dirty=$bait/dirty_record.so
warning='a record that is not empty: .* forward_reply.taken .*dirty_record.c:[0-9]'
run "$lab" test TestBasicAgree2B --impl "$dirty" --json "$scratch/dirty.json"
[ $status = 0 ] &&
    [ "$(grep -c "^  warning: $warning" "$out")" = 1 ] &&
    grep -q "\"notes\": \"$warning" "$scratch/dirty.json"
fact "a pass with a note has a warning" $?
run "$lab" test TestBasicAgree2B --impl "$dirty" --seeds 3
[ $status = 0 ] &&
    grep -q "^ *3 with warnings; seed 1: $warning" "$out"
fact "with many seeds they are counted" $?
run "$lab" test TestBasicAgree2B TestRPCBytes2B --impl "$dirty" --seeds 3
[ "$(grep -c "$warning" "$out")" = 1 ] &&
    grep -q '^ *3 with warnings, as in TestBasicAgree2B$' "$out"
fact "the same warning is printed once" $?
run "$lab" replay TestBasicAgree2B --impl "$dirty" --seed 2
grep -q "^  warning: $warning" "$out"
fact "replay shows them" $?

# The call that used what is not determined is the first event that differs.
for plugin in by_address uninitialised uninitialised_local; do
    run "$lab" test TestManyElections2A --impl "$bait/$plugin.so" --seeds 4 \
        --verify
    wait='thread server0/raft_make: wait for="a sleep to end" until=[0-9]+'
    [ $status = 1 ] &&
        grep -q "(nondeterministic)" "$out" &&
        grep -qE "two runs of this seed differ: .* they diverge after [0-9]+ equal events: in one process at 0\.[0-9]+ s, $wait; in the other at 0\.[0-9]+ s, $wait;" "$out"
    fact "--verify finds $plugin at the right event" $?
done

# ---- Runs that have to be stopped -------------------------------------------

run "$lab" test TestBasicAgree2B --impl "$bait/loops_at_end.so"
[ $status = 0 ] && grep -q "warning: .* without a call .*raft_kill" "$out"
fact "an endless loop after the test is a warning" $?

run "$lab" test TestManyElections2A --verbose --impl "$bait/chatty.so"
grep -q 'server [0-9] says line 49999 ? with an escape' "$out"
fact "chatty: but shown with --verbose" $?
! grep -q $'\033' "$out"
fact "chatty: its escape sequences do not reach the terminal" $?
[ "$(wc -c <"$out")" -lt 20000 ]
fact "chatty: only the end of its output is shown" $?

loop=$bait/endless_loop.so
two=(TestManyElections2A TestBasicAgree2B)
run "$lab" grade "${two[@]}" --impl "$loop" --seeds 4 \
    --report "$scratch/loop.json"
[ $status = 1 ] && [ "$(last_line)" = "4 passed, 1 failed, 3 not run" ] &&
    grep -q "^ *not run: 3 more seeds, as seed 1 had to be stopped$" "$out" &&
    grep -q '^total *2 of *12 points$' "$out" &&
    grep -q '^ "not_run": 3,$' "$scratch/loop.json"
fact "grade: an endless loop ends the seeds of its test only" $?
run "$lab" test "${two[@]}" --impl "$loop" --seeds 4 -j 3
[ $status = 1 ] && [ "$(last_line)" = "0 passed, 3 failed, 5 not run" ] &&
    grep -q "^ *failing seeds: 1 (livelock), 2 (livelock), 3 (livelock)$" "$out"
fact "test: the third endless loop is the last run" $?

# With the least limit on CPU time; by default it is 300 s.
saves="GB went through persister_save_state; see persister_save_end"
run bash -c "ulimit -t 4 && exec \"\$@\"" - \
    "$lab" test "${two[@]}" --impl "$bait/saves_all.so"
[ $status = 1 ] && [ "$(last_line)" = "1 passed, 0 failed, 1 not judged" ] &&
    grep -qE "^not judged TestManyElections2A +[0-9.]+ s .* [0-9a-f]{16}$" \
        "$out" &&
    grep -q "after 2 s of CPU time$" "$out" && grep -qE "^    [0-9.]+ $saves" "$out"
fact "not judged: with virtual time, hash, and what took the CPU time" $?
run bash -c "ulimit -t 4 && exec \"\$@\"" - \
    "$lab" grade "${two[@]}" --impl "$bait/saves_all.so" --seeds 3 \
    --report "$scratch/saves.json"
[ $status = 1 ] &&
    [ "$(last_line)" = "3 passed, 0 failed, 1 not judged, 2 not run" ] &&
    grep -q "^ *not judged: seed 1, nor when it ran again alone$" "$out" &&
    grep -q '^total *2 of *12 points$' "$out"
fact "grade repeats what was not judged, then it earns no points" $?
cli_end
