#!/usr/bin/env bash
# needs: mutants/named/38-*.so mutants/services-right/*.so
#
# The labs of docs/labs.md §10: the references pass, also before the judge and
# from tapes.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

shows 0 '^15 passed, 0 failed' test kvsrv1 lock -j 1
! thorough || shows 0 '^74 passed, 0 failed' test kvsrv kvraft1 5 -j 1

# Between them, these call every function of these labs.
short=(TestInterruptedKVSrv TestManyClientsUnreliableLock TestDeposedLeaderKVRaft1
    TestPartitionControllerJoin5C)
shows 0 '^5 passed' test "${short[@]}" TestMemPutKVSrv --judge
shows 0 '^4 passed' test "${short[@]}" --race
for name in "${short[@]}"; do
    shows 0 '^1 passed' test "$name" --tape "$scratch/tape"
    shows 0 'the same run as on the tape' replay "$scratch/tape"
done
shows 0 'versioned_put "k" returns KV_MAYBE' replay TestInterruptedKVSrv1 --seed 1 --log all

shows 2 'needs a lock \(kvsrv1/lock.h\)' test lock --impl build/plain/shardkv1.so
shows 2 'needs a Raft' test 2A --impl build/plain/kvsrv.so
shows 0 '^1 passed' test TestJoinBasic5A --impl build/plain/raftcore.so

thorough || facts_exit

# Part "phases" holds messages of controllers and delays appliers. Services that
# answer reads without the log pass it too.
phases=(TestPhasesRecover TestPhasesReadKVRaft1 TestPhasesDeposedShardKV1)
shows 0 '^16 passed, 0 failed' test phases -j 1
! grep -qi 'warning\|orderly end' "$out"
fact "every phase and scene is arranged on the references" $?
shows 0 '^3 passed' test "${phases[@]}" --judge
for name in "${phases[@]}"; do
    shows 0 '^1 passed' test "$name" --tape "$scratch/tape"
    shows 0 'the same run as on the tape' replay "$scratch/tape"
done
# A call that hangs ends the test after one trip's limit, not after the test's own.
shows 1 'within its limit of 3[0-9][0-9] s' test TestPhasesChange --impl build/plain/mutants/named/38-*.so
declare -A reads=([kvraft]=KVRaft [kvraft1]=KVRaft1 [shardctrler]=Ctrler [shardkv]=Shard
    [shardkv1]=ShardKV1)
for patch in tests/mutants/services-right/*.patch; do
    name=$(basename "$patch" .patch)
    shows 0 '^6 passed' test TestPhases{Read,Deposed}"${reads[${name%%-*}]}" --seeds 3 -j 1 \
        --impl "build/plain/mutants/services-right/$name.so"
done

# Part "workload" draws clerk ids and limits from the seed, which a tape and the judge must repeat.
shows 0 '^36 passed, 0 failed' test workload --judge -j 1
for name in TestWorkloadThreeServers TestWorkloadShard; do
    shows 0 '^1 passed' test "$name" --seed 3 --tape "$scratch/tape"
    shows 0 'the same run as on the tape' replay "$scratch/tape"
done
declare -A workloads=([kvraft]='*Server*' [kvraft1]='*KVRaft1' [shardctrler]='*Ctrler' [shardkv]='*Shard'
    [shardkv1]=ShardKV1)
for patch in tests/mutants/services-right/*.patch; do
    name=$(basename "$patch" .patch)
    shows 0 '^[1-9] passed, 0 failed' test "TestWorkload${workloads[${name%%-*}]}" --seeds 3 -j 1 \
        --impl "build/plain/mutants/services-right/$name.so"
done
# A lab on labapi/ gets large ids at seed 2, but not at seed 1.
shows 0 ':"[0-9]{16,}"' replay TestPBFailover --lab pb --seed 2 --log all
shows 0 '^pass' replay TestPBFailover --lab pb --seed 1 --log all
has_no ':"[0-9]{16,}"'

# The compiler in the cage sees each header that students are given.
tools/manifest.sh headers | sed 's/.*/#include "&"/' >"$scratch/headers.c"
shows 0 'compiled in' build "$scratch/headers.c" -o "$scratch/headers.so"

# A single server needs no reference beside the program.
cp "$lab" "$scratch/raftlab"
lab=$scratch/raftlab shows 0 '^8 passed' test lock --impl build/plain/kvsrv1.so
facts_end
