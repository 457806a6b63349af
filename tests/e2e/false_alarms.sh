#!/usr/bin/env bash
# Does the tester ever accuse a right Raft? Runs each of this repository, and each
# variant of tests/mutants/right/, with new seeds under two policies, and under
# crashes at any save, request or reply, until there are so many runs in all; a run
# of this script begins where the last one ended. Usage:
# tests/e2e/false_alarms.sh [RUNS], with 1,000,000. Stops at the first failure; its
# runs are then done again. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
wanted=${1:-1000000}
state=build/false_alarms # a line for each block of runs: their number, the block
touch "$state" || exit 2
variants=(tests/mutants/right/*.patch)
variants=("${variants[@]#tests/}")
rafts=(compact raft raftcore traft "${variants[@]%.patch}")
kinds=(mixed pct storms services) # a round of each; two are policies
seeds=10 storms=2
contract=('TestContract[!L]*' TestOrderlyEnd) # but for the long log
export NO_COLOR=1

# block <raft> <kind> <first seed>: says what failed, or how many runs passed.
block() {
    local what=(2 rsm strict swarm "${contract[@]}" --seeds "$seeds" --policy "$2") said
    case $2 in
    services) what=(3 TestContractLongLog --seeds 1) ;; # takes as long as all others
    storms)
        RAFT=$1.so SEED=$3 CRASHES=$((storms * 500)) TEST_CPU_S=0 \
            build/plain/test/tester tester_crashes >"$state.said" 2>&1 &&
            echo $storms && return
        cat "$state.said"
        return 1
        ;;
    esac
    said=$(./raftlab test "${what[@]}" --seed "$3" --impl "build/plain/$1.so") || {
        printf '%s\n' "$said" | grep -v '^pass '
        return 1
    }
    printf '%s\n' "$said" | sed -n '$s/ passed.*//p'
}

read -r blocks runs < <(awk '{ n += $1 } END { print NR, n + 0 }' "$state")
while [ "$runs" -lt "$wanted" ]; do
    raft=${rafts[blocks % ${#rafts[@]}]}
    round=$((blocks / ${#rafts[@]}))
    kind=${kinds[round % ${#kinds[@]}]}
    first=$((10001 + seeds * (round / ${#kinds[@]})))
    said=$(block "$raft" "$kind" $first) || {
        printf '%s\n' "$said" "$raft, $kind, seeds from $first, after $runs runs"
        echo "$runs passed, 1 failed"
        exit 1
    }
    echo "$said $raft $kind $first" >>"$state"
    blocks=$((blocks + 1)) runs=$((runs + said))
done
echo "$runs passed, 0 failed"
