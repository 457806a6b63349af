#!/usr/bin/env bash
# Runs shards as Slurm job arrays. The nodes must see the sweep's folder under the
# same path. sbatch takes partition and account from SBATCH_PARTITION and so on.
# What a driver gets and does: docs/hunt.md.
set -u
timeout=$1 jobs=$2
name=raftlab-$$-$RANDOM
# The user's default filters would hide our jobs from these two commands.
unset "${!SQUEUE_@}" "${!SCANCEL_@}"

fail() {
    echo "raftlab: $1" >&2
    exit 2
}

# submit <shards...>: task i runs the i-th of them. Slurm would wait two minutes
# before it requeues the task of a dead node; the sweep's next round is sooner.
submit() {
    sbatch --quiet --job-name="$name" --array="0-$(($# - 1))${jobs:+%$jobs}" \
        --time=$((timeout / 60 + 2)) "${memory[@]}" --no-requeue --output=/dev/null <<END
#!/bin/sh
set -- $*
shift "\$SLURM_ARRAY_TASK_ID"
echo "Slurm job \$SLURM_JOB_ID did not finish on \$SLURMD_NODENAME" >"logs/\$1"
./run-shard $timeout "\$1" >>"logs/\$1" 2>&1 && rm -f "logs/\$1"
END
}

# Ask for the 2 GiB that a run may use, and some more for the shard itself. The
# site's default may be less than that, or a whole node.
choose_memory() {
    memory=()
    [ -z "${SBATCH_MEM_PER_NODE:-}${SBATCH_MEM_PER_CPU:-}${SBATCH_MEM_PER_GPU:-}" ] || return
    # A cluster that does not know its nodes' memory refuses any such request.
    if sbatch --test-only --time=1 --mem=2560M --wrap=true >/dev/null 2>&1; then
        memory=(--mem=2560M)
    fi
}

# Every state but these may still run a shard. A job on a dead node stays
# COMPLETING for minutes.
finished() {
    local states ended='BOOT_FAIL|CANCELLED|COMPLETED|COMPLETING|DEADLINE|FAILED'
    ended+='|NODE_FAIL|OUT_OF_MEMORY|PREEMPTED|REVOKED|TIMEOUT'
    states=$(squeue --me --all --noheader --name="$name" --states=all --format=%T) &&
        ! grep -qvxE "($ended)?" <<<"$states"
}

# Unlike a sleep in the foreground, this lets a trap run at once.
pause() {
    sleep "$1" &
    wait
}

# Ask less and less often: the controller has other users. One that does not
# answer may be restarting, and its jobs go on.
await() {
    local seconds=1
    until finished; do
        pause $seconds
        seconds=$((seconds < 15 ? seconds + 1 : seconds))
    done
}

command -v sbatch >/dev/null ||
    fail 'this driver needs sbatch: start the sweep on a login node'
most=$(scontrol show config | awk '$1 == "MaxArraySize" { print $3 }')
[ "${most:-0}" -gt 0 ] || fail 'Slurm does not answer, or allows no job arrays'
trap 'scancel --user="$UID" --name="$name"; exit' TERM
choose_memory
mapfile -t shards
size=$((most < 1000 ? most : 1000)) next=0 retries=0
while [ $next -lt ${#shards[@]} ]; do
    array=("${shards[@]:next:size}")
    if refusal=$(submit "${array[@]}" 2>&1); then
        await
        next=$((next + size)) retries=3
    elif [ $retries -gt 0 ]; then
        # The previous array may still count towards the user's limit.
        retries=$((retries - 1))
        pause 5
    elif [ ${#array[@]} -gt 1 ]; then
        # Limits such as max_array_tasks and MaxSubmitJobs show only as a refusal.
        size=$((${#array[@]} / 2))
    else
        fail "Slurm has refused the job array: $refusal"
    fi
done
