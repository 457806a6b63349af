#!/usr/bin/env bash
# The first line of a service's failure says which operation went wrong, and what
# happened to its request (docs/diagnosis.md). Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
# shellcheck source=tests/support/causes.sh
. tests/support/causes.sh

causes <<'T'
all 591 TestBasic3A is missing .* \{client: 3, seq: 0\}, taken for a duplicate. It was the first write of its clerk
all 592 TestBasic3A An earlier write of another clerk had the same numbers
all 596 TestSpeed3A ms passed between the arrival of the reply and the clerk's return
quick 597 TestBasic3A accepted the reply \{done: false\} of server ., which was not the leader
all 598 TestUnreliable3A took effect twice, at indexes 10 and 19, although both requests had the numbers
all 600 TestOnePartition3A which added no entry to the log for it; it had applied only up to index 1
all 603 TestOnePartition3A the put of "14" was appended to the old value
all 604 TestSnapshotRecover3B restarted .* that snapshot has the value, so was it restored
all 606 TestSnapshotRSM index 75, which a service had passed to raft_snapshot.. when it had already taken index 76
all 608 TestSnapshotRPC3B locked it in install
all 609 TestOnePartition3A when another command was committed at the index of its entry
all 611 TestBasic3A before its entry at index 1 was committed
all 612 TestSpeed3A the handler's reply, which usually came only after a later entry
quick 613 TestUnreliableKVSrv first sent \{client: 6, seq: 2\}, but retried with \{client: 6, seq: 3\}
all 785 TestBasic3A no get has returned any value so far
all 786 TestBasic3A has damaged the value: it has the correct length
all 787 TestPersistPartitionUnreliableLinearizable3A which was made to another key
all 788 TestBasic3A that was freed, in find .*; the block was freed in execute [^;]*$
all 792 TestSnapshotSize3B a follower, has never called raft_snapshot
all 793 TestSnapshotUnreliable3B has taken nothing from its apply channel since index
all 794 TestManyPartitionsOneClient3A server 0 still returned it .*; server 3 had received that entry as a follower
all 798 TestBasicKVSrv returned the value after the append
all 801 TestReliablePutKVSrv1 left the key at version 1 instead of 2
all 802 TestReliableBasicLock the last kvlock_release had returned after Access
all 803 TestReliableBasicLock last answered Access \{put: true, .*, and then Access \{put: false
all 812 TestShardJoinLeave an earlier copy was committed at index 2 and refused
all 816 TestShardStatic its clerk had only the reply \{done: true, served: false
all 819 TestJoinLeaveBasic5A no call has ever moved that shard
all 951 TestUnreliableKVSrv executed it again, or did not return the result of the first copy
all 973 TestOnePartition3A beyond the end of a block of 2 bytes, in add_bytes
all 1053 TestReliableBasicLock client 0 had taken it after reading the same value
all 1056 TestCtrlerBasic ctrler_join.1. was committed at index 2 .* seq: 0, .* taken for a duplicate
all 1107 TestSpeed3A it appended to a key that did not exist
all 1108 TestSnapshotRecoverManyClients3B the first write of its clerk after server 0 restarted
all 1109 TestBasicRSM rsm_submit.., called on server 1 .* its entry at index 1 was committed
all 1118 TestBasicKVRaft1 which was not the leader and added no entry
all 1120 TestReliableBasicLock status: 1, .* .1 is KV_NO_KEY.
all 1122 TestReliableBasicLock or the kvlock_make.. before it, wrote its key: Access .put: true, key: l, value: ""
all 1125 TestCtrlerBasic does not include it, so either it made no configuration, or the query
all 1133 TestShardStatic none of its servers has ever asked the controller
all 1134 TestShardJoinLeave An earlier write of the same clerk had the same numbers$
all 1136 TestJoinBasic5A the store had refused its put of "next" at version 2
all 1137 TestRecoverCtrler5B it had read "current", and it had written nothing; it sent nothing to any group
all 1138 TestJoinBasic5A then Delete to group 1, all to the same group
all 1139 TestJoinBasic5A sent Freeze .shard: 0, number: 0. to group 1
all 1140 TestJoinBasic5A then Install to group 2, then Delete to group 2$
all 1206 TestBasic3A taken for a duplicate, or its value stored wrongly
all 1211 TestUnreliableKVSrv reply to a retry, .value: ""., which differs from the reply to the first copy
all 1227 TestCtrlerBasic the last request was .op: 0, .* number: 5,
all 1231 TestShardStatic although it got a call about that shard at 0.967 s: Install
all 1302 TestRestartReplayRSM had to execute its log again; its counter is now 1, after index 101
all 1310 TestPersistOneClient3A when the get arrived, server 2 had applied only up to index 0
all 1323 TestOneClientUnreliableLock this very call had put that value
all 1333 TestShardConcurrent1 of server 5; its shard has since moved away from group 1
all 1334 TestShardStatic the last Install went at .* to server 6, which does not lead
all 1337 TestJoinBasic5A group 2, which answered, has accepted no transfer that carried it
all 1338 TestRecoverCtrler5B in shardkv1_recover.., client 3 keeps calling only server 0
all 1448 TestSnapshotRecover3B the append of "x 0 394 y" took effect twice
all 1455 TestReliablePutKVSrv1 the put of "refused", which had returned KV_WRONG_VERSION$
all 1480 TestJoinBasic5A returned a status that only the service knows, after the reply .done: true, status: 4
T
if thorough; then
    plant causes/780
    shows 1 '^  heap overflow: a client has written beyond' test TestUnreliable3A --impl "$so"
    # These runs take seconds; the second is too long to repeat in full.
    causes <<'T'
all 799 TestMemManyAppendsKVSrv 999 blocks .* were allocated at one place, in on_Write
T
fi

# These failures of the controller name the cause themselves: patch, test, words.
while thorough && read -r name test words; do
    plant "$name"
    shows 1 "^  [^ ].*$words" test "$test" --impl "$so"
done <<'T'
causes/955 TestCtrlerBasic it moved 1 of the shards, and a balance needs 5 to move$
causes/956 TestCtrlerBasic ctrler_query.0. returned configuration 4 instead of the one
causes/1126 TestCtrlerBasic ctrler_leave.1. .* gids removed: 2;
causes/1226 TestCtrlerBasic the content has changed but the number has not$
causes/1055 TestCtrlerBasic to group 1, which has left or never joined
shardctrler/06 TestCtrlerReplicas it now has the owners of configuration 4, .*array.$
shardctrler/11 TestCtrlerBasic a number beyond the latest configuration asks for the latest$
T

if thorough; then
    # Neither a false wrong_leader, as in the Go labs, nor a false existed is a refusal.
    sed 's/BOOL(served) BYTES(value)/& BOOL(wrong_leader) BOOL(existed)/' shardkv/messages.h |
        diff -u --label a/shardkv/messages.h --label b/shardkv/messages.h shardkv/messages.h - |
        cat tests/mutants/shardkv/14-*.patch - >"$scratch/flag.patch"
    so=$scratch/flag.so
    holds "a reply with wrong_leader compiles" tools/mutants/mutant_build.sh \
        "$scratch/flag.patch" "$so" "${CC:-cc}" "${flags[@]}" -O0
    first_line 'committed a late or repeated Install' test TestShardLateTransfer
fi

# Mutants of the labs: name, test, cause.
while thorough && read -r name test cause; do
    plant "$name"
    first_line "$cause" test "$test"
done <<'T'
services/03 TestInterruptedKVSrv which differs from the reply to the first copy
services/06 TestInterruptedKVSrv1 returned KV_WRONG_VERSION instead of KV_MAYBE
services/09 TestManyClientsUnreliableLock client 8 took the lock after a retry of Access .put: true, .* status: 2
services/11 TestManyClientsUnreliableLock while client 1 held the lock, kvlock_release."l". of client 5 wrote its key
services/13 TestDeposedLeaderKVRaft1 answered the get without adding an entry to the log
services/24 TestJoinLeaveBasic5A does not call group 2, .* and does not ask for the configuration again
services/32 TestLongOutage5B its last Freeze got no reply$
services/34 TestLongOutage5B its clerk had received no reply from a group$
shardctrler/05 TestCtrlerMulti the first result came from server 1 and this one from server 2
shardctrler/08 TestCtrlerUnreliable may have taken effect twice: .* although both requests had the numbers
shardctrler/09 TestCtrlerMinority answered the query without adding an entry to the log
shardctrler/12 TestCtrlerMulti ctrler_join.1 2. entered the log as two different commands
shardkv/01 TestShardJoinLeave carried it to group 2 .* which did not keep it
shardkv/02 TestShardLostReplies executed it after it had given the key away
shardkv/05 TestShardRetryAfterMove the first went to group 1 and the retry to group 2
shardkv/08 TestShardInterruptedMove its leader has never answered a transfer; the last Install went at 4.019 s
shardkv/14 TestShardLateTransfer committed a late or repeated Install
shardkv/16 TestShardLostReplies a call between groups keeps repeating: Install
T
facts_end
