#!/usr/bin/env bash
# Runs shards on this machine. What a driver gets and does: docs/hunt.md.
set -u
timeout=$1 jobs=${2:-$(nproc)}
trap 'kill -KILL 0' TERM

# xargs would give up after a command that a signal has ended; this one does not.
# shellcheck disable=SC2016 # for the inner shell
xargs -n 1 -P "$jobs" \
    sh -c './run-shard "$0" "$1" >"logs/$1" 2>&1 && rm -f "logs/$1"' "$timeout" <&0 &
wait
