#!/usr/bin/env bash
# make zoo-shrinks: shrinks the failures of failures.txt, and prints a line for each. One
# counts if it becomes a scenario of at most 20 steps that fails in the same way at 20 of
# 20 seeds, and never on the design without the bug. Last line: "N of N became scenarios".
# Usage: tests/zoo/shrinks.sh [PATTERN]
set -u
cd "$(dirname "$0")/../.." || exit 2
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
export XDG_STATE_HOME=$scratch
lab=build/plain/raftlab
TIMEFORMAT='%U %S'
good=0 all=0

while read -r design bug test seed; do
    buggy=$(tests/zoo/plant.py "$design" "$bug") && right=$(tests/zoo/plant.py "$design" none) || exit 2
    if "$lab" test "$test" --seed "$seed" --impl "$buggy" --no-diagnosis >/dev/null; then
        echo "$design $bug: $test passes at seed $seed; update failures.txt" >&2 && exit 2
    fi

    rm -f "$scratch"/*.json
    cpu=$({ time "$lab" shrink "$test" --seed "$seed" --impl "$buggy" -j 1 --seconds 3600 \
        -o "$scratch/s.json" >/dev/null 2>&1; } 2>&1 | awk '{ print $1 + $2 }')
    steps=$(jq '.steps | length' "$scratch/s.json" 2>/dev/null)
    result='no scenario'
    if [ -n "$steps" ]; then
        "$lab" run "$scratch/s.json" --impl "$buggy" --seeds 20 -j 1 --json "$scratch/buggy.json" >/dev/null
        "$lab" run "$scratch/s.json" --impl "$right" --seeds 20 -j 1 --json "$scratch/right.json" >/dev/null
        same=$(jq --slurpfile s "$scratch/s.json" '[.tests[].runs[] | select(.rule == $s[0].breaks.rule)] | length' \
            "$scratch/buggy.json")
        wrong=$(jq .failed "$scratch/right.json") || exit 2
        result="$steps steps, which fail at $same seeds, and at $wrong without the bug"
        good=$((good + (steps <= 20 && same == 20 && wrong == 0)))
    fi
    all=$((all + 1))
    echo "$design $bug: $result; $cpu s of CPU time"
done < <(grep -v '^#' tests/zoo/failures.txt | grep -E "${1:-.}")
echo "$good of $all became scenarios"
