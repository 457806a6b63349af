#!/usr/bin/env bash
# Runs shards as Slurm job arrays. The nodes must see the sweep's folder under the
# same path. sbatch takes partition and account from SBATCH_PARTITION and so on.
# What a driver gets and does: docs/sweeps.md.
set -u
timeout=$1 jobs=$2
name=raftlab-$$-$RANDOM

fail() {
    echo "raftlab: $1" >&2
    exit 2
}

# submit <shards...>: task i runs the i-th of them. Slurm would wait two minutes
# before it requeues the task of a dead node; the sweep's next round is sooner.
submit() {
    sbatch --quiet --job-name="$name" --array="0-$(($# - 1))${jobs:+%$jobs}" \
        --time=$((timeout / 60 + 2)) --no-requeue --output=/dev/null <<END
#!/bin/sh
set -- $*
shift "\$SLURM_ARRAY_TASK_ID"
echo "Slurm job \$SLURM_JOB_ID did not finish on \$SLURMD_NODENAME" >"logs/\$1"
./run-shard $timeout "\$1" >>"logs/\$1" 2>&1 && rm -f "logs/\$1"
END
}

# Ask less and less often: the controller has other users. One that does not
# answer may be restarting, and its jobs go on.
await() {
    local pause=1 left
    until left=$(squeue --me --noheader --name="$name" --format=%i \
        --states=PENDING,CONFIGURING,RUNNING,SUSPENDED) && [ -z "$left" ]; do
        sleep $pause &
        wait
        pause=$((pause < 15 ? pause + 1 : pause))
    done
}

command -v sbatch >/dev/null ||
    fail 'this driver needs sbatch: start the sweep on a login node'
most=$(scontrol show config | awk '$1 == "MaxArraySize" { print $3 }')
[ "${most:-0}" -gt 0 ] || fail 'Slurm does not answer, or allows no job arrays'
trap 'scancel --user="$UID" --name="$name"; exit' TERM
while mapfile -t -n $((most < 1000 ? most : 1000)) shards && [ ${#shards[@]} -gt 0 ]; do
    submit "${shards[@]}" || fail 'Slurm has refused the job array'
    await
done
