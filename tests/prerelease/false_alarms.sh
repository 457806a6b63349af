#!/usr/bin/env bash
# needs: compact.so build/plain/test/tester mutants/right/*.so
#
# Does the tester ever accuse a right Raft? Sweeps (docs/hunt.md) each of this
# repository, and each variant of tests/mutants/right/: the Raft tests under two
# policies; then, with a tenth of the seeds, the services, and crashes at any save,
# request or reply. Stops at the first failure. With the same build and SEEDS it
# goes on where it ended.
# Usage: tests/prerelease/false_alarms.sh [SEEDS [OPTIONS OF SWEEP]]; the default is
# EFFORT, and 300 seeds are a million runs.
set -eu
cd "$(dirname "$0")/../.."
seeds=${1:-${EFFORT:-1}} first=10001
few=$(((seeds + 9) / 10))
rafts=(build/plain/{compact,raft,raftcore,traft}.so)
for patch in tests/mutants/right/*.patch; do
    rafts+=("build/plain/mutants/right/$(basename "$patch" .patch).so")
done
build=$(cat raftlab build/plain/*.so "${rafts[@]}" | cksum)
folder=build/alarms/${build% *}-$seeds
sweep=(./raftlab sweep "${rafts[@]}" --seed "$first" --fail-fast "${@:2}")
mkdir -p "$folder/storms"

"${sweep[@]}" 2 rsm strict swarm 'TestContract[!L]*' TestOrderlyEnd \
    TestEpisode{WholeLogs,One,Two,Three,Four,Five} \
    --seeds "$seeds" --shard-seeds 5 --policy mixed,pct -o "$folder/raft"
"${sweep[@]}" 3 TestContractLongLog --seeds $few --shard-seeds 1 -o "$folder/services"

# Storms of crashes are a unit test, which a sweep cannot run.
for raft in "${rafts[@]}"; do
    passed=$folder/storms/${raft##*/}.passed
    [ -e "$passed" ] || RAFT=${raft#build/plain/} SEED=$first CRASHES=$((few * 1000)) \
        TEST_CPU_S=0 build/plain/test/tester tester_crashes
    touch "$passed"
done
echo "no false alarm; reports in $folder"
echo "${#rafts[@]} passed, 0 failed"
