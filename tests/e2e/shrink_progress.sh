#!/usr/bin/env bash
# needs: mutants/services/10-*.so mutants/services/45-*.so mutants/kv/10-*.so
#
# A call that hangs shrinks in every lab, and the result spares the reference (docs/finding-bugs.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
read -ra flags < <("$lab" flags)

# plant <file> <sed script>: sets $wrong to the reference with that change.
plant() {
    wrong=$scratch/wrong.so
    sed "$2" "$1" | diff -u --label "a/$1" --label "b/$1" "$1" - >"$scratch/wrong.patch"
    holds "a bug is planted in $1" tools/mutants/mutant_build.sh "$scratch/wrong.patch" "$wrong" \
        "${CC:-cc}" "${flags[@]}" -I. -O0
}

# mutant <folder/number>: sets $wrong.
mutant() { wrong=$(echo "build/plain/mutants/$1"-*.so); }

# shrinks <test> <seed> <steps> <the call that hangs>
shrinks() {
    rm -f "$scratch"/s.*
    shows 1 "then: $4" shrink "$1" --seed "$2" --impl "$wrong" -o "$scratch/s.json" --seconds 3600
    has '^(shrunk to|a search finds the same failure in) [0-9]+ steps? '
    has 'all faults end, and there must be'
    shows 1 ' [1-9][0-9]* failed' run "$scratch/s.json" --impl "$wrong"
    shows 0 ' 0 failed' run "$scratch/s.json"
    json_has "$scratch/s.json" ".steps | length == $3"
    shows 1 'the same run as on the tape' replay "$scratch/s.tape" --impl "$wrong"
    # A tape cannot repeat a check in another run, so look at the calls themselves.
    shows 3 '^(pass|not applicable) ' replay "$scratch/s.tape" --trace "$scratch/events"
    # shellcheck disable=SC2016 # variables of jq
    holds "all calls of the reference return" is_true_of_list \
        'map(select(.kind == "call")) as $calls | map(select(.kind == "return")) as $returns |
        ($calls | length) > 0 and ($calls | length) == ($returns | length)' "$scratch/events"
}

mutant services/45
shrinks TestNamesLock 1 3 'kvlock_acquire of clerk'
mutant services/10
shrinks TestOneClientUnreliableLock 1 3 'kvlock_acquire of clerk'
mutant kv/10
shrinks TestLeaderPartitionRSM 1 3 'rsm_submit has not returned'
# The test's own commands must never be committed, which is fair only with all its faults.
holds 'a command that is left may be committed' is_true_of_list \
    'map(select(.function == "rsm_submit" and .kind == "call") | .value) | unique | length == 1' "$scratch/events"

one_server_less='s/replicas_new(config->count,/replicas_new(config->count - 1,/'
plant course/labs/shardctrler/solution/clerk.c "$one_server_less"
shrinks TestCtrlerBasic 1 4 'ctrler_[a-z]+ of clerk'
plant course/labs/kvraft1/solution/clerk.c "$one_server_less"
shrinks TestOnePartitionKVRaft1 1 1 'kvraft1_[a-z]+ of clerk'

# These hang only in a clerk that has met the fault, which a new one has not.
never_retries='s/ clock_sleep_ms(RETRY_MS);/ for (;;) clock_sleep_ms(1000);/'
plant course/labs/kvsrv/solution/clerk.c "$never_retries"
shrinks TestUnreliableKVSrv 1 3 'kvsrv_[a-z]+ of clerk'
plant course/labs/kvsrv1/solution/clerk.c "$never_retries"
shrinks TestUnreliableNetKVSrv1 1 3 'kvsrv1_[a-z]+ of clerk'
plant course/labs/shardkv1/solution/clerk.c '/^        FREE(assignment, &ck->config);/d; s/RETRY_MS 20/RETRY_MS 1000/'
shrinks TestJoinLeaveBasic5A 1 2 'shardkv1_[a-z]+ of clerk'
facts_end
