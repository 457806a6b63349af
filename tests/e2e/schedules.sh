#!/usr/bin/env bash
# needs: mutants/raft/03-*.so
# needs: mutants/schedule/role-*.so mutants/schedule/sleep-*.so
# needs: mutants/schedule/snapshot-in-*.so race/start-*.so race/get-state-*.so
#
# Policies and --every-access, as a user sees them: they accuse no right Raft, each run
# can be repeated, and they find what docs/faults.md says they are for.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

mutants=build/plain/mutants/schedule
install=TestSnapshotInstall2D

for how in '--policy pos' '--policy surw' '--policy stall-long' --every-access \
    '--policy surw --every-access'; do
    read -ra with <<<"$how"
    expect 0 ' 0 failed' ./raftlab test 2A 2B TestOnePartition3A "${with[@]}"
    expect 0 ' 0 failed' ./raftlab test TestRejoin2B "${with[@]}" --verify
    expect 0 ' 0 failed' ./raftlab test TestPersist12C "${with[@]}" --tape "$scratch/run.tape"
    hash=$(grep -oE '[0-9a-f]{16}' "$out")
    expect 0 "$hash" ./raftlab replay TestPersist12C --seed 1 "${with[@]}"
    expect 0 "^pass.*$hash" ./raftlab replay "$scratch/run.tape"
done

# Long stalls excuse no broken rule, nor a cluster that stays stuck after them.
expect 1 'replay: .* --policy stall-long' ./raftlab test TestFailNoAgree2B --seeds 3 \
    --policy stall-long --impl build/plain/mutants/raft/03-commits-one-replica-short.so

# Windows that last no virtual time open at the seeds of grade.
for name in snapshot-in-its-own-thread sleep-in-place-of-a-wait; do
    expect 1 'apply order' ./raftlab test $install --impl $mutants/$name.so \
        --policy mixed --seeds 20 --fail-fast
done
expect 1 'election safety' ./raftlab test 2D --impl $mutants/role-checked-earlier.so \
    --policy mixed --seeds 20 --fail-fast

# shellcheck disable=SC2046 # a list of words
"${CC:-gcc}" $(./raftlab flags) -o "$scratch/election.so" examples/raft/raft.c
expect 1 'agreement: ' ./raftlab test TestBasicAgree2B --policy stall-long \
    --impl "$scratch/election.so"

# No handler is still to begin when a server is shut down.
expect 0 ' 0 failed' ./raftlab test TestRestartSubmitRSM --policy stall --seed 4 \
    --impl build/plain/traft.so

# A leader that lay still in a change of members does not spin afterwards.
expect 0 ' 0 failed' ./raftlab test TestMembersUnordered --policy stall-long --seed 2 \
    --impl build/plain/traftkv.so

# With --every-access a race is no verdict, but what it leads to is.
racy=(--every-access --impl build/plain/race/start-appends-without-lock.so)
expect 0 ' 0 failed' ./raftlab test TestInitialElection2A --every-access \
    --impl build/plain/race/get-state-without-lock.so
expect 1 'replay: .* --every-access' ./raftlab test TestConcurrentStarts2B --seeds 5 "${racy[@]}"
expect 2 'every-access needs a plug-in with instrumented' ./raftlab test 2A \
    --every-access --impl build/plain/raft.so
expect 2 'search takes random' ./raftlab search --policy surw

facts_end
