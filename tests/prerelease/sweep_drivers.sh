#!/usr/bin/env bash
# needs: mutants/raft/03-*.so
#
# Sweeps by GNU parallel over ssh and by Slurm, on four machines
# that are namespaces of this one (tests/support/cluster.sh). Needs root. The script
# is process 1 of all daemons, so none outlives it. Last line: "N passed, N failed".
# Usage: tests/prerelease/sweep_drivers.sh [parallel | slurm | cost]
set -u
cd "$(dirname "$0")/../.." || exit 2
if [ -z "${IN_CLUSTER:-}" ]; then
    [ $UID = 0 ] || { echo "$0: needs root, for sshd and slurmd" >&2 && exit 2; }
    tools/deps.sh cluster && TMPDIR=$(mktemp -d) || exit 2
    trap 'rm -rf "$TMPDIR"' EXIT
    IN_CLUSTER=1 TMPDIR=$TMPDIR setpriv --pdeathsig KILL \
        unshare --net --uts --pid --mount-proc --kill-child tests/prerelease/sweep_drivers.sh "$@"
    exit
fi
. tests/support/facts.sh
. tests/support/sweep_faults.sh
. tests/support/cluster.sh
trap - EXIT # the scratch folder goes when its mounts have gone
what=(2A TestBasicAgree2B build/plain/{raft,mutants/raft/03-commits-one-replica-short}.so
    --seeds 10 --shard-seeds 2 --policy 'mixed,pct')
s=$scratch/s

dead_machine() {
    faulty "$s" die 6
    "$lab" sweep -o "$s" "$@" >"$out" 2>&1 &
    local sweep=$! victim
    eventually test -s "$scratch/struck/host"
    victim=$(<"$scratch/struck/host")
    power_off "$victim"
    wait $sweep
    status=$?
    [ $status = 1 ] && is_true '.shards == 20 and (.cost.hosts |
        add == 20 and length > 1 and all(keys[]; test("^n[1-4]$")))' "$s/report.json"
    fact "20 shards on 4 machines, of which $victim dies" $? "$(jq -c .cost.hosts "$s/report.json")"
    same "$s" "as on one machine"
    boot "$victim"
}

no_copies() { [ -z "$($PARALLEL_SSH -n "$1" ls .cache/raftlab)" ]; }
no_jobs() { [ -z "$(squeue -h)" ]; }

test_parallel() {
    dead_machine --hosts n1,n2,n3,n4 -j 1
    killed_worker --hosts 1/n1,root@n2
    endless_shard --hosts n1 -j 1
    faulty "$s" fill 0
    shows 1 '^raftlab: leaving out n5: ' sweep -o "$s" --hosts n1,n2,n5 -j 1
    same "$s" "after the disk of a host was full"
    faulty "$s" fill 1
    nearly_done "$s"
    shows 1 '^retrying 2 of 20' sweep -o "$s" --hosts n1 -j 1
    same "$s" "after the disk of the only host was full"
    eventually no_copies n1 && eventually no_copies n2
    fact "no copy stays on the hosts" $?
    shows 2 'none of the hosts' sweep 2A -o "$scratch/none" --hosts n5
}

test_slurm() {
    eventually all_idle
    killed_worker --driver slurm -j 1
    squeue -h -t all -o %m | sort -u >"$out"
    [[ $(<"$out") =~ ^(2560M|2.50G)$ ]]
    fact "every task has asked for memory" $?
    SQUEUE_PARTITION=none SCANCEL_PARTITION=none endless_shard --driver slurm
    full_disk --driver slurm
    eventually no_jobs
    fact "no job stays in the queue" $?
    SBATCH_PARTITION=none shows 2 'Slurm has refused' sweep 2A -o "$scratch/none" --driver slurm
    dead_machine --driver slurm
}

# Of all machines and daemons, with the children that they have waited for.
cpu_ms() {
    cat /proc/[0-9]*/stat 2>/dev/null | awk -v hz="$(getconf CLK_TCK)" \
        '{ sub(/.*\) /, ""); n += $12 + $13 + $14 + $15 } END { print n * 1000 / hz }'
}

# For docs/hunt.md: what a shard of one short run costs.
test_cost() {
    local driver before shards=48
    for driver in --driver=local --hosts=n1,n2,n3,n4 --driver=slurm; do
        rm -rf "$s"
        before=$(cpu_ms)
        shows 0 "^$shards passed" sweep TestBasicAgree2B --seeds $shards --shard-seeds 1 \
            -o "$s" "$driver"
        echo "# $driver: $((($(cpu_ms) - before) / shards)) ms of CPU time a shard"
    done
}

set -e
cluster_begin "$PWD/build/cluster"
set +e
shows 1 ' in 20 shards$' sweep "${what[@]}" -o "$scratch/calm"
for driver in ${1:-parallel slurm}; do
    "test_$driver"
done
facts_end
