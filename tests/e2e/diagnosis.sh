#!/usr/bin/env bash
# needs: plugins/*.so build/ucontext/raftlab
#
# Reports on code under test: each kind of mistake, planted once in a plug-in
# (tests/plugins/bad), is named with the right words, thread, server, file and
# line. One line for each fact; last line "N passed, N failed".
# Usage: tests/e2e/diagnosis.sh [directory of the program]
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
. tests/support/facts.sh

# at <plug-in> <text>: "bad/<plug-in>.c:<line>" of the first line there
# that has this text.
at() {
    echo "bad/$1.c:$(grep -nF -- "$2" "tests/plugins/bad/$1.c" | head -n 1 |
        cut -d : -f 1)"
}

# says <regular expression>...: each is in the output, where "; " may stand for the
# start of an indented line.
says() {
    local wanted
    for wanted in "$@"; do
        grep -qE -- "$wanted" "$out" || sed -z 's/\n    /; /g' "$out" | grep -E -- "$wanted" >/dev/null
        fact "$plugin: $wanted" $?
    done
}

# report <plug-in> <verdict> <regular expression>...: in what is said without
# --verbose, at most 14 lines besides the diagnosis and the variables.
report() {
    plugin=$1
    "$lab" test "${test:-TestManyElections2A}" --impl "$build/plugins/$1.so" \
        >"$out" 2>&1 </dev/null
    grep -q "^$2 " "$out"
    fact "$1: verdict $2" $?
    [ "$(sed '/^  your variables/,/^$/d' "$out" | grep '^  ' |
        grep -cvE '^  (fix this first|mistake|observed|not checked|also found): ')" -le 14 ]
    fact "$1: at most 14 lines" $?
    says "${@:3}"
}

make='in thread server0/raft_make, in misbehave'
held='holding a mutex taken in'

# Memory: what was done, where it was allocated, where freed.
report double_free 'memory error' \
    '^  double free: server0/raft_make frees a block of 40 bytes that was freed' \
    "^    server0/raft_make was in misbehave \($(at double_free '/* again */')\)" \
    "^    allocated in misbehave \($(at double_free '/* allocated */')\)" \
    "^    freed in misbehave \($(at double_free '/* freed */')\)"
report heap_overflow 'memory error' \
    '^  heap overflow: server 0 has written beyond the end of a block of 48 bytes' \
    "^    allocated in misbehave \($(at heap_overflow '/* allocated */')\)"
report use_after_free 'memory error' \
    '^  use after free: server 0 has written to a block of 40 bytes that was freed' \
    "^    allocated in misbehave \($(at use_after_free '/* allocated */')\)" \
    "^    freed in misbehave \($(at use_after_free '/* freed */')\)"
report freed_pointer 'memory error' \
    '^  use after free: .* follows a pointer, which was read from a block of 40 bytes' \
    "^    .* was in misbehave \($(at freed_pointer '/* followed */')\)" \
    "^    freed in misbehave \($(at freed_pointer '/* freed */')\)"
report frees_variable 'memory error' \
    '^  bad free: .* that belongs to a local variable' \
    "^    .* was in misbehave \($(at frees_variable '/* here */')\)"
report claims_too_much 'memory error' \
    '^  out of bounds: .* passes forward_args.command with 82458760327404 bytes .* a block that has 24' \
    "^    .* was in .*misbehave \($(at claims_too_much '/* sent */')\)" \
    "^    allocated in misbehave \($(at claims_too_much '/* allocated */')\)"
report wild_pointer 'memory error' \
    "^  out of bounds: .* passes persister_save_state: the state with 24 bytes, where it has no memory" \
    "in misbehave \($(at wild_pointer '/* save */')\)"
"$lab" test TestBasicAgree2B --impl "$build/plugins/keeps_command.so" \
    >"$out" 2>&1 </dev/null
plugin=keeps_command
says '^memory error ' 'passes forward_args.command .*only lent to it; .*bytes_copy'
"$lab" test TestInitialElection2A --impl "$build/plugins/shares_reply.so" \
    >"$out" 2>&1 </dev/null
plugin=shares_reply
says '^memory error ' 'passes message.value .*puts in its reply is freed'
! grep -qF 'was in ?' "$out"
fact "$plugin: a place that is unknown is left out" $?
plugin='a handler that keeps its arguments'
sed 's/reply->value = rf->value;/rf->value = args->value;/; s/args = {0}/args = {rf->value}/' \
    tests/plugins/bad/shares_reply.c >"$scratch/keeps_arguments.c"
"$lab" test TestInitialElection2A --impl "$scratch/keeps_arguments.c" >"$out" 2>&1 </dev/null
says '^memory error ' 'passes message.value .*the arguments of a handler are yours until it returns'
"$lab" test TestOrderlyEnd --impl "$build/plugins/leaks.so" \
    >"$out" 2>&1 </dev/null
plugin=leaks
says '^fail ' 'orderly end: server 1: raft_kill has left 20 blocks of memory' \
    "server 1 20 blocks, 500 bytes in leak \($(at leaks '/* for each call */')\)"

"$lab" test TestOrderlyEnd --impl "$build/plugins/locked_at_end.so" \
    >"$out" 2>&1 </dev/null
plugin=locked_at_end
says "warning: mutex left locked: server[0-2]/raft_kill returned"

plugin='a crash in raft_kill'
sed '/^void raft_kill(/{n;s/$/ abort();/}' tests/plugins/compact/raft.c >"$scratch/at_end.c"
"$lab" test TestInitialElection2A --impl "$scratch/at_end.c" >"$out" 2>&1 </dev/null
says '^  orderly end: this happened after the test'

# With --race at the access itself.
# stale <number of the mistake> <what is said>
stale() {
    read -ra flags <<<"$("$lab" flags --race)"
    ${CC:-cc} "${flags[@]}" -I. -DMISTAKE="$1" -o "$scratch/stale.so" \
        tests/plugins/bad/stale_memory.c
    "$lab" test TestManyElections2A --race --impl "$scratch/stale.so" \
        >"$out" 2>&1 </dev/null
    plugin="stale memory $1"
    says '^memory error ' "^  $2" \
        '^    server0/raft_make was in misbehave \(bad/stale_memory.c:[0-9]+\)'
}
stale 0 'use after free: server0/raft_make reads 4 bytes of a block of 28 bytes that was freed'
stale 1 'out of bounds: server0/raft_make reads 4 bytes at offset 28 of a block that has 28'
stale 2 'use after return: server0/raft_make reads 4 bytes of a local variable whose function has returned'
stale 3 'use after return: server0/raft_make uses a local variable of a thread that has ended'

report diag_deadlock deadlock \
    '^  every thread waits, and no timer is left that could wake one$' \
    "^    server0/raft_make waits for a condition variable, in misbehave \($(
        at diag_deadlock '/* here */')\), from raft_make "
report lock_order deadlock \
    '^  lock order: server0/raft_make waits for a mutex held by server0/take_two_one, which waits for a mutex held by server0/raft_make; take' \
    "^    server0/raft_make waits for a mutex in take \($(
        at lock_order 'pthread_mutex_lock(second)')\)" \
    "^    server0/take_two_one locked it in take \($(
        at lock_order 'pthread_mutex_lock(first)')\)" \
    "^    server0/take_two_one waits for a mutex in take \($(
        at lock_order 'pthread_mutex_lock(second)')\)"
report diag_lost_wakeup deadlock \
    "^    server[0-6]/raft_make waits for a condition variable \(its last signal found no waiter: a lost wake-up\?\), in misbehave \($(
        at diag_lost_wakeup '/* here */')\)"
report diag_early_signal deadlock \
    "^    server0/raft_make waits for a condition variable \(its last signal found no waiter: a lost wake-up\?\), in misbehave \($(
        at diag_early_signal '/* here */')\)"
report unlock misuse \
    'thread server0/raft_make unlocks a mutex that it does not hold \(no thread does\)$' \
    "$make \($(at unlock 'pthread_mutex_unlock(')\)"
report relock deadlock \
    '^  mutex locked twice: server0/raft_make locks a mutex that it holds already$' \
    "^    server0/raft_make locked it in misbehave \($(
        at relock 'pthread_mutex_lock(')\)"
unlock='hold no mutex while you call anything that can wait'
report deadlock_call deadlock \
    "^  mutex held over a call: server1/call_other waits for the reply to Raft.Forward from server 0; server0/call_other waits for .* from server 1; .*; $unlock" \
    "^    server1/call_other locked it in call_other \($(
        at deadlock_call '/* here */')\)"
test=TestContractLongLog report deadlock_apply deadlock \
    "^  mutex held over apply_put: (server[0-2])/Raft.Forward waits for the service to take a message \(apply_put\); meanwhile, \1/raft_snapshot waits for a mutex that \1/Raft.Forward holds; $unlock"
report left_locked deadlock \
    '^  mutex left locked: server0/Raft.Forward has returned without unlocking a mutex, for which server0/Raft.Forward waits'
report diag_destroyed_mutex misuse \
    'thread server0/raft_make locks a mutex that was destroyed; destroy it only when no thread will use it any more' \
    "in thread server0/raft_make, in lock \($(
        at diag_destroyed_mutex '/* here */')\), from misbehave \($(
        at diag_destroyed_mutex '    lock(rf)')\)"
report diag_destroyed_cond misuse \
    'thread server0/raft_make signals a condition variable that was destroyed; destroy it only' \
    "$make \($(at diag_destroyed_cond '/* here */')\)"
report diag_copied_mutex misuse \
    'thread server0/raft_make locks a mutex that is a copy of another' \
    "$make \($(at diag_copied_mutex '/* here */')\)"
report busy_wait fail \
    "^  also found: busy wait: server0/wait_busily polled in a loop .*, in wait_busily \(bad/busy_wait.c:1[0-9]\) \(E806\)$"
report busy_loop timeout \
    '^  also found: busy wait: server0/raft_make polled in a loop without waiting' \
    "without waiting, in misbehave \($(at busy_loop 'sched_yield()')\)"
report endless_loop livelock \
    'endless loop: 1 s of CPU time without a call' \
    "$make \(bad/endless_loop.c:[0-9]+\)"
# large_frame <MiB of a local array> <MiB of stack>: with the flags that students use.
large_frame() {
    # shellcheck disable=SC2046 # a list of words
    cc $("$lab" flags) -I. -DFRAME_MIB="$1" -DSTACK_MIB="$2" -o "$scratch/frame.so" \
        tests/plugins/bad/large_frame.c &&
        "$lab" test TestManyElections2A --impl "$scratch/frame.so"
}
expect 1 'stack overflow \(8 MiB\) at fill ' large_frame 12 8
expect 1 'asks for a stack of 65536 KiB, but simulated threads have 8192 KiB' large_frame 1 64
expect 1 '^fail +TestManyElections2A' large_frame 7 8

report stack_overflow crash \
    'stack overflow \(8 MiB\) .* in thread server0/raft_make' \
    'in thread server0/raft_make, in descend \(bad/stack_overflow.c:[0-9]+\)'
report segfault crash \
    'segmentation fault through a null pointer' \
    "$make \(bad/segfault.c:[0-9]+\)"
report diag_jump crash \
    'segmentation fault through a null pointer' \
    "$make \($(at diag_jump '/* here */')\)"
report aborts crash 'abort' "$make \($(at aborts '    abort()')\)"
report smashed_stack crash \
    'stack smashing detected: a function of server 0 has written beyond the end of one of its local arrays' \
    'in thread server0/raft_make, in misbehave \(bad/smashed_stack.c:[0-9]+\)'

# What makes other threads wait heads a failure that it may explain.
report diag_held fail \
    "^  also found: mutex held over a call: server0/hold_over_call waited for the reply to Raft.Forward from server 6, in hold_over_call \($(
        at diag_held '/* the call */')\), $held hold_over_call \($(
        at diag_held '/* for the call */')\) \(E802\)$" \
    '^  explain: .* explain E301$'
"$lab" test TestManyElections2A --verbose --impl "$build/plugins/diag_held.so" \
    >"$out" 2>&1
says '^    tester .* from body_TestManyElections2A ' \
    "^    mutex held over a wait: server0/raft_make waited for a sleep to end, in misbehave \($(
        at diag_held '/* sleep */')\), from raft_make .*, $held misbehave \($(
        at diag_held '/* for the sleep */')\)$"
[ "$(grep -c 'mutex held over a wait: .* waited for a sleep ' "$out")" = 1 ]
fact "advice: once for each place, on whichever servers" $?

held_so=$build/plugins/diag_held.so
"$lab" replay TestBasicAgree2B --seed 1 --impl "$held_so" >"$out" 2>&1
fact "advice fails no test" $?
says "^  warning: mutex held over apply_put: server[12]/.*Forward waited for the service to take a message \(apply_put\), .*, $held on_Forward \(bad/fixed.h:[0-9]+\) \(E803\)$"
"$lab" test TestBasicAgree2B --impl "$held_so" --json "$scratch/report.json" \
    >"$out" 2>&1
[ "$(grep -c '^  warning: ' "$out")" = 1 ]
fact "advice is a warning for what passes" $?
grep -q '"advice_count": 1,' "$scratch/report.json"
fact "but counted in the report" $?
"$lab" test TestManyElections2A --impl "$build/plugins/relock.so" \
    --json "$scratch/report.json" >"$out" 2>&1
grep -q "\"where\": \"misbehave ($(at relock 'lock(&rf->mu)' | sed 's/:.*//'):" \
    "$scratch/report.json"
fact "the report has the place" $?

# A plug-in without debugging information: names of functions are left.
cp "$build/plugins/diag_destroyed_mutex.so" "$scratch/bare.so"
strip -g "$scratch/bare.so"
"$lab" test TestManyElections2A --impl "$scratch/bare.so" >"$out" 2>&1
plugin='without -g'
says 'in thread server0/raft_make, in [a-z_]+$'

# ---- What it prints ----------------------------------------------------------

plugin=diag_prints
"$lab" replay TestManyElections2A --seed 1 \
    --impl "$build/plugins/diag_prints.so" >"$out" 2>&1
says '^\[  0\.00000[0-9]\] server0: begun by 0, ended later$' \
    '^\[  0\.00000[0-9]\] server0: an error$' \
    '^\[  0\.50[0-9]{4}\] server0: one$' \
    '^\[  0\.50[0-9]{4}\] server0: two$' \
    '^raw$' \
    '^\[  1\.00[0-9]{4}\] server1: half a line$'

# ---- gdb ---------------------------------------------------------------------

wrong=$build/plugins/lock_order.so
PATH=/nowhere "$lab" debug TestManyElections2A --seed 1 --impl "$wrong" \
    >"$out" 2>&1
[ $? = 2 ] && grep -q '^raftlab: gdb is not installed' "$out"
fact "without gdb debug says so" $?
"$lab" debug TestManyElections2A --impl "$wrong" >"$out" 2>&1
[ $? = 2 ] && grep -q '^raftlab: debug needs a test and a seed' "$out"
fact "debug needs a seed" $?

debug() {
    "$lab" debug "$@" >"$out" 2>&1
}

if needs gdb "raftlab debug" 17; then
    plugin='gdb at a failure'
    printf '%s\n' fibers 'servers 0' 'fiber 3' 'info locals' fiber continue |
        debug TestManyElections2A --seed 1 --impl "$wrong"
    says '^The run ends: server0/raft_make waits for a mutex held by' \
        'server0/raft_make +(running|waits    a mutex held by fiber)' \
        'server0/take_two_one +(running|waits    a mutex held by fiber)' \
        "in take \\(.*$(at lock_order 'pthread_mutex_lock(second)')\\)" \
        '^\(gdb\) first = 0x[0-9a-f]+ <(one|two)>$|^\(gdb\) __func__|^\(gdb\) No locals' \
        '^#[0-9]+ .* in take \(' \
        '^deadlock, hash '
    hash=$(sed -n 's/^deadlock, hash //p' "$out")
    "$lab" test TestManyElections2A --seed 1 --impl "$wrong" >"$out" 2>&1
    grep -q "^deadlock .* $hash\$" "$out"
    fact "gdb: the same run as outside of it" $?
    plugin='gdb with the switch of libc'
    lab=$(dirname "$build")/ucontext/raftlab
    if needs "$lab" "$plugin" 4; then
        printf '%s\n' 'servers 0' 'fiber 3' fiber continue |
            debug TestManyElections2A --seed 1 --impl "$wrong"
        says "in take_two_one \\(.*$(at lock_order 'take(&two')\\)" \
            "in misbehave \\(.*$(at lock_order 'take(&one')\\)" \
            '^#[0-9]+ .* in take \(' \
            "^deadlock, hash $hash\$"
    fi
    lab=$build/raftlab
    plugin='gdb without a failure'
    printf '%s\n' 'servers 1' 'break on_AppendEntries' run 'fiber 1' delete \
        continue continue continue | debug TestInitialElection2A --seed 1
    says "^The test's checks are over; raft_kill comes next" '^Type continue ' \
        '^          in wait_until \(raft/thread.c:[0-9]+\)$' \
        '^Breakpoint [0-9.]+, on_AppendEntries \(' \
        '^#[0-9]+ .* body_TestInitialElection2A ' \
        '^pass, hash '
fi

facts_end
