#!/usr/bin/env bash
# Tests the Slurm driver against stand-ins for Slurm's commands, with limits and
# job states that are hard to arrange in the real cluster of sweep_drivers.sh.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
driver=$PWD/tester/suite/sweep/drivers/slurm.sh
unset "${!SBATCH_@}"
mkdir "$scratch/bin" && cd "$scratch" || exit 2

stand_in() {
    { echo '#!/bin/bash' && cat; } >"bin/$1" && chmod +x "bin/$1"
}
stand_in sleep </dev/null
stand_in scontrol <<<'echo "MaxArraySize = 1001"'
stand_in sbatch <<'END'
[[ -z $NO_MEMORY || $* != *--mem* ]] || exit 1
[ "$1" != --test-only ] || exit 0
shards=$(sed -n 's/^set -- //p')
[ "$(wc -w <<<"$shards")" -le "${LIMIT:-1000}" ] || { echo 'over the limit' >&2 && exit 1; }
if [ -n "$LINGER" ] && rm completing 2>/dev/null; then exit 1; fi
touch completing
echo "$*" >>arguments
echo "$shards" >>submitted
END
# Reports the next line of the file "states" each time, for a hidden partition.
stand_in squeue <<'END'
[[ -z $SQUEUE_PARTITION && $* == *--all* && $* == *--states=all* ]] || exit 0
head -n 1 states && sed -i 1d states
END

# drive [NAME=value...]: runs ten shards.
drive() {
    rm -f arguments submitted completing
    touch states
    seq 0 9 | env PATH="$scratch/bin:$PATH" "$@" "$driver" 60 '' >"$out" 2>&1
    status=$?
    [ $status = 0 ] && [ "$(xargs <submitted)" = "$(seq 0 9 | xargs)" ]
}

drive && grep -q -- --mem=2560M arguments
fact "tasks ask for memory" $?
drive SBATCH_MEM_PER_CPU=4G && ! grep -q -- --mem arguments
fact "the user's memory setting wins" $?
drive NO_MEMORY=1
fact "a cluster may reject memory requests" $?
drive LIMIT=3 && [ "$(wc -l <submitted)" = 5 ]
fact "a refused array is halved, and each shard is submitted once" $?
drive LIMIT=1 LINGER=1
fact "a task that is still completing does not end the sweep" $?
! drive LIMIT=0 && [ $status = 2 ] && [ "$(grep -c 'over the limit' "$out")" = 1 ]
fact "a final refusal is reported once, with Slurm's reason" $?
printf '%s\n' STOPPED SIGNALING REQUEUE_HOLD RESV_DEL_HOLD COMPLETED unread >states
drive SQUEUE_PARTITION=other && [ "$(<states)" = unread ]
fact "stopped and held jobs are awaited, whatever the user's filters" $?
facts_end
