#!/usr/bin/env bash
# Lies around run-shard of a sweep (see sweep_faults.sh), and lets one shard suffer.
# Usage: sweep_fault.sh SCRATCH FAULT VICTIM FOLDER SECONDS SHARD
scratch=$1 fault=$2 victim=$3 seconds=$5 shard=$6
real=$(dirname "$0")/../../tester/suite/sweep/run-shard.sh
cd "$4" || exit 1

# The real script, as if it lay in the current folder.
run() { exec sh -c "$(<"$real")" ./run-shard "$seconds" "$shard"; }

# Start the shard, and set $worker when its runs have begun.
begin() {
    run &
    until [ -e "shards/.$shard.json.raftlab0" ] || ! kill -0 $!; do
        sleep 0.005
    done
    worker=$(pgrep -P "$(pgrep -P $!)")
} 2>/dev/null

[ "$shard" = "$victim" ] || run
mkdir "$scratch/struck" 2>/dev/null || [ "$fault" = hang ] || run
case $fault in
kill)
    begin
    kill -KILL "$worker"
    wait
    rm -f "shards/$shard.json" # in case it was faster
    exit 1
    ;;
kill-run) # as the kernel does when memory is short
    begin
    sleep 0.15
    kill -KILL "$(pgrep -n -P "$worker")"
    wait $!
    ;;
hang) # reading the plan never returns, as from a dead file server
    stuck=$(mktemp -d -p "$scratch")
    ln -s "$PWD/bin" "$stuck" && cd "$stuck" && mkfifo plan.json && run
    ;;
fill)
    [ "$(stat -f -c %T .)" = tmpfs ] && head -c 64M /dev/zero >ballast 2>/dev/null
    run
    ;;
die) # the test ends this machine
    begin
    kill -STOP "$worker"
    rm -f "shards/$shard.json"
    uname -n >"$scratch/struck/host"
    sleep infinity
    ;;
esac
