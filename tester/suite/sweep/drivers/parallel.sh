#!/usr/bin/env bash
# Runs shards on other machines, by GNU parallel over ssh. They need no shared file
# system: each gets a copy of program and plug-ins, and prints its results.
# What a driver gets and does: docs/hunt.md.
set -u
timeout=$1 jobs=${2:-100%}
# The list may come from a file, as in --hosts "$(cat hosts.txt)".
list=${3#$'\xef\xbb\xbf'}
read -r -a hosts <<<"${list//[,$'\r\n']/ }"
# Notice within half a minute that a host is gone.
export PARALLEL_SSH="${PARALLEL_SSH:-ssh} -o BatchMode=yes -o ConnectTimeout=20 \
-o ServerAliveInterval=5 -o ServerAliveCountMax=4"
there=.cache/raftlab/sweep-$(uname -n)-$$-$RANDOM
ready=()

fail() {
    echo "raftlab: $1" >&2
    exit 2
}

# on <host, or JOBS/host> <command>
on() { $PARALLEL_SSH -- "${1#*/}" "$2"; }

# Prints the host if the copy has arrived and its program starts there.
copy_to() {
    local said
    if said=$(tar -c plan.json run-shard bin plugins | on "$1" \
        "mkdir -p $there/shards && tar -x -m --no-same-owner -C $there &&
        $there/bin/raftlab version || { rm -rf $there; false; }" 2>&1); then
        echo "$1"
    else
        echo "raftlab: leaving out ${1#*/}: ${said%%[$'\r\n']*}" >&2
    fi
}

remove_copies() {
    local host
    for host in "${ready[@]}"; do
        on "$host" "rm -rf $there" </dev/null >/dev/null 2>&1 &
    done
    wait
}

# Each line begins with its shard: a result, or a reason why there is none.
store() {
    local shard line
    while IFS=$'\t' read -r shard line; do
        if [[ ! $shard =~ ^[0-9]+$ ]]; then
            echo "$shard $line" >&2
        elif [[ $line == '{'* ]]; then
            printf '%s\n' "$line" >"shards/.$shard" &&
                mv "shards/.$shard" "shards/$shard.json" && rm -f "logs/$shard"
        elif [ ! -e "shards/$shard.json" ]; then
            printf '%s\n' "$line" >>"logs/$shard"
        fi
    done
}

[[ $(parallel --version 2>&1) == *'GNU parallel'* ]] ||
    fail 'this driver needs GNU parallel: apt-get install parallel'
trap 'trap "" TERM; kill -TERM 0; remove_copies; exit' TERM
mapfile -t ready < <(for host in "${hosts[@]}"; do copy_to "$host" & done)
[ ${#ready[@]} -gt 0 ] || fail 'none of the hosts can run shards'

# A host that fails at once would take all shards: --retries passes each on to the
# others. --timeout is for a host that answers ssh, but runs nothing any more.
parallel --plain --tag --jobs "$jobs" --retries ${#ready[@]} \
    --timeout $((timeout + 60)) --sshlogin "$(IFS=, && echo "${ready[*]}")" \
    "$there/run-shard $timeout {} 2>&1 && cat $there/shards/{}.json" <&0 2>&1 | store &
wait
remove_copies
