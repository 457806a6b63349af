# shellcheck shell=bash disable=SC2154 # facts.sh sets the variables
# What every driver of sweeps has to survive; sourced after facts.sh. The caller
# sets the array $what to the arguments of a sweep of at least 4 shards, and runs
# it undisturbed into $scratch/calm.

# faulty <folder> <fault of sweep_fault.sh> <shard>: plan a sweep with that fault.
faulty() {
    rm -rf "$1" "$scratch/struck"
    "$lab" sweep "${what[@]}" -o "$1" --plan-only >"$out" 2>&1
    cat >"$1/run-shard" <<END
#!/bin/sh
exec '$PWD/tests/support/sweep_fault.sh' '$scratch' $2 $3 "\$(dirname "\$0")" "\$@"
END
}

# nearly_done <folder>: only the shards 1 and 2 are left to run.
nearly_done() {
    cp "$scratch"/calm/shards/*.json "$1/shards" && rm "$1"/shards/[12].json
}

# same <folder> <when>
same() {
    [ -s "$1/report.json" ] && diff <(jq 'del(.cost)' "$scratch/calm/report.json") \
        <(jq 'del(.cost)' "$1/report.json") >"$out"
    fact "the same report $2" $?
}

# Does a worker of this test hang (fault "hang")?
hangs() {
    local pid
    for pid in $(pgrep -x raftlab); do
        [[ $(readlink "/proc/$pid/cwd") != "$scratch"/tmp.* ]] || return 0
    done
    return 1
}
none_hangs() { ! hangs; }

# The arguments of the rest are the options that choose the driver.

killed_worker() {
    faulty "$scratch/s" kill 2
    nearly_done "$scratch/s"
    shows 1 ' failed$' sweep -o "$scratch/s" "$@"
    test -d "$scratch/struck"
    fact "a worker was killed" $?
    same "$scratch/s" "after that"
}

endless_shard() {
    faulty "$scratch/s" hang 2
    nearly_done "$scratch/s"
    "$lab" sweep -o "$scratch/s" --shard 1
    shows 1 '^1 of [0-9]+ shards are missing' sweep -o "$scratch/s" --shard-timeout 1 "$@"
    has '^  shard 2: killed on .* --shard-timeout 1$'
    has ' failed, [0-9]+ missing$'
    local signal
    for signal in TERM:130 KILL:137; do
        "$lab" sweep -o "$scratch/s" "$@" >"$out" 2>&1 &
        eventually hangs
        kill "-${signal%:*}" $!
        wait $! 2>/dev/null
        status=$?
        [ $status = "${signal#*:}" ] && eventually none_hangs
        fact "SIG${signal%:*} to the sweep ends its workers" $?
    done
    cp "$scratch/calm/run-shard" "$scratch/s"
    shows 1 '^resuming with 1 of' sweep -o "$scratch/s" "$@"
    same "$scratch/s" "after a shard that never ended"
}

# Needs a file system of less than 64 MiB at $scratch/small.
full_disk() {
    local folder=$scratch/small/s
    faulty "$folder" fill 2
    nearly_done "$folder"
    "$lab" sweep -o "$folder" --shard 1
    shows 2 'the disk of .* is full' sweep -o "$folder" "$@"
    has ' missing$'
    rm "$folder/ballast"
    shows 1 '^resuming with' sweep -o "$folder" "$@"
    same "$folder" "after a full disk"
}
