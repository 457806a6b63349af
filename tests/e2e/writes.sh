#!/usr/bin/env bash
# needs: raftcore-queued.so
#
# Writes that end later, or fail (docs/hosting.md): correct Rafts pass, and the mutants
# in tests/mutants/writes/ are found. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
core=build/plain/raftcore-queued.so
story=tests/data/writes/failed-write.json
all_pass='^[1-9][0-9]* passed, 0 failed$'
swarm=(test TestSwarmThree --policy mixed -j 1)

build() { holds "$2 is built" tools/mutants/mutant_build.sh tests/mutants/"$2"*.patch "$scratch/$1.so" cc "${flags[@]}"; }
build right fullraft-right/queued-writes
build ignores writes/01

shows 1 '^  breaks "no commit without a majority"' "${swarm[@]}" --seeds 20 --fail-fast --impl "$scratch/ignores.so"
has '^  not checked: the saved state, because the Raft queues its writes'
shows 0 "$all_pass" "${swarm[@]}" --seeds 3 --judge --impl "$scratch/right.so"

build stands writes/02
shows 1 'in write_snapshot' "${swarm[@]}" --seeds 20 --fail-fast --impl "$scratch/stands.so"
shows 0 "$all_pass" "${swarm[@]}" --seeds 3 --verify --impl $core
# Its answers follow a write, in calls of their own. Scripts must still apply, or its grade is capped.
shows 0 '^2 passed, 0 failed$' test TestStrictGapsInSnapshots TestStrictCrashBetweenSaves --seed 2 --policy mixed -j 1 --impl $core

# ---- A scenario, its log and its tape ----

shows 1 '^  breaks "no commit without a majority"' run $story --impl "$scratch/ignores.so"
shows 0 "$all_pass" run $story --impl $core --log save --tape "$scratch/tape"
has 'write [0-9]* of server 1 fails'
has 'server 1 begins write [0-9]*, which is held'
has 'server 1 loses .*open write'
shows 0 'the same run as on the tape' replay "$scratch/tape" --impl $core
holds 'the run is drawn' "$lab" view "$scratch/tape" -o "$scratch/run.html"
shows 3 'server 1 cannot be called while it waits for its disk' run $story --impl "$scratch/right.so"
shows 3 'step 2: the Raft does not call persister_begin' run $story

# ---- The search ----

shows 1 '^found: 2 steps break a rule' search --only elect,submit,disk --depth 3 -j 1 \
    --impl "$scratch/ignores.so" -o "$scratch/found.json"
holds 'one of them makes a disk fail' grep -q '"state": "failing"' "$scratch/found.json"
shows 0 '^nothing found.* the schedules of up to 2 steps' search --only elect,submit,disk --depth 2 -j 1 --impl "$scratch/right.so"
shows 0 '^nothing found.* the schedules of up to 2 steps' search --depth 2 -j 1 --impl $core
shows 2 'needs a Raft that calls persister_begin' search --only elect,disk

shows 0 '^also with one disk that holds or fails its writes' search --depth 3 -j 1 --impl "$scratch/right.so"
shows 0 "$all_pass" test 2 TestOrderlyEnd -j 1 --impl $core
shows 0 "$all_pass" test TestSwarmThree TestJointChurn TestReadsChurn --seeds 25 --policy mixed -j 1 --impl $core
facts_end
