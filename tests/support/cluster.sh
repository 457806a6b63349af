# shellcheck shell=bash disable=SC2154 # facts.sh sets the variables
# Four machines, n1 to n4, with sshd and slurmd; sourced after facts.sh by root, in
# namespaces of its own for mounts, network, name and processes. Each machine has
# its own processes, address, name and home folder; all see $scratch.
declare -A machine # name -> the process whose end is the machine's
export SLURM_CONF=$scratch/slurm/slurm.conf PARALLEL_SSH="ssh -F $scratch/ssh_config"
export HOME=$scratch/login PATH=$PATH:/usr/sbin

# shadow <file>: for us, it holds the input.
shadow() { cat >"$scratch/${1##*/}" && mount --bind "$scratch/${1##*/}" "$1"; }

configure_ssh() {
    ssh-keygen -q -t ed25519 -N '' -f "$scratch/key"
    echo "n? $(<"$scratch/key.pub")" >"$scratch/known_hosts"
    printf '%s\n' "IdentityFile $scratch/key" "UserKnownHostsFile $scratch/known_hosts" \
        'KexAlgorithms curve25519-sha256' >"$scratch/ssh_config"
    printf '%s\n' "HostKey $scratch/key" "AuthorizedKeysFile $scratch/key.pub" \
        'StrictModes no' 'PidFile none' >"$scratch/sshd_config"
}

start_slurm() {
    cat >"$SLURM_CONF" <<END
ClusterName=test
SlurmctldHost=login
SlurmUser=root
StateSaveLocation=$scratch/slurm
SlurmdSpoolDir=$scratch/slurm/%n
SlurmdPidFile=/run/slurmd-%n.pid
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SlurmdParameters=config_overrides
SchedulerParameters=batch_sched_delay=0,sched_interval=1,max_array_tasks=7
# Notice a dead node soon, and split 20 shards into several arrays.
SlurmdTimeout=30
MaxArraySize=12
ReturnToService=2
NodeName=n[1-4] CPUs=1 RealMemory=4000
PartitionName=all Nodes=ALL Default=YES
END
    (umask 077 && head -c 1024 /dev/urandom >"$scratch/munge.key")
    munged --force --key-file="$scratch/munge.key" --seed-file=/run/munge/seed \
        --log-file=/run/munge/log
    slurmctld -D >"$scratch/slurm/log" 2>&1 &
}

# boot <name>
boot() {
    ip netns add "$1"
    ip link add name "$1" master switch up type veth peer name eth0 netns "$1"
    ip -n "$1" address add "192.0.2.${1#n}/24" dev eth0
    ip -n "$1" link set eth0 up
    ip -n "$1" link set lo up
    ip neighbour flush dev switch
    nsenter --net="/run/netns/$1" unshare --uts --pid --mount-proc --kill-child bash -c "
        hostname $1 && mount -t tmpfs -o size=48m none '$HOME' &&
        /usr/sbin/sshd -f '$scratch/sshd_config' && { slurmd -D & wait; }" \
        >"$scratch/$1.log" 2>&1 &
    machine[$1]=$!
    disown
    # shellcheck disable=SC2086 # a command with its words
    eventually $PARALLEL_SSH -nq "$1" true
}

# power_off <name>: first the cable, so that nobody is told.
power_off() {
    ip link delete "$1"
    ip netns delete "$1"
    kill -KILL "${machine[$1]}"
}

all_idle() { [ "$(sinfo -h -N -o %T | grep -cx idle)" = 4 ]; }

# cluster_begin <folder of unpacked packages>
cluster_begin() {
    local n
    mount -t overlay -o "lowerdir=$1/usr:/usr" none /usr
    mount -t tmpfs -o mode=755 none /run
    mkdir "$HOME" "$scratch"/{slurm,small} /run/{sshd,munge}
    mount -t tmpfs -o size=48m none "$scratch/small"
    printf '%s\n' "root:*:0:0::$HOME:/bin/sh" 'sshd:*:1:1::/:/bin/false' \
        'nobody:*:65534:65534::/:/bin/false' | shadow /etc/passwd
    printf '192.0.2.%s\n' '9 login' '1 n1' '2 n2' '3 n3' '4 n4' | shadow /etc/hosts
    hostname login
    ip link set lo up
    ip link add name switch address 02:00:00:00:00:09 up type bridge
    ip address add 192.0.2.9/24 dev switch
    configure_ssh
    start_slurm
    for n in n{1..4}; do
        boot "$n"
    done
    eventually all_idle
}
