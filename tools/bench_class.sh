#!/usr/bin/env bash
# make bench PART=class: measures the work that batch and term do themselves, with
# the whole built-in rubric. One solution is graded for real, and its report is copied.
set -euo pipefail
cd "$(dirname "$0")/.."
lab=$PWD/build/optimized/raftlab
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/class"
tests/stages/cut.sh raft 2C >"$scratch/raft.c"
cd "$scratch"
zip -q class/1.zip raft.c
seq 32 >key
"$lab" rubric --lab raft >rubric.json

# timed <what> <pattern of a line> <arguments...>
timed() {
    local TIMEFORMAT="$1: %1R s, %1U s of user and %1S s of system CPU time"
    time "$lab" "${@:3}" >log 2>&1 || true
    grep -q "$2" log || { cat log && exit 1; }
}

# measure <what> <pattern of the last line> <submissions> <out>
measure() { timed "$1" "$2" batch "$3" --rubric rubric.json --seal key --out "$4"; }

measure 'grading one submission' '^1 graded' class out
for i in {2..300}; do
    ln class/1.zip "class/$i.zip"
    cp -al out/reports/1 "out/reports/$i"
done
sed -i 's/"points": 6/"points": 7/' rubric.json
measure 'regrading 300 with other points' '^0 graded, 300 kept' class out
measure 'repeating that' '^0 graded, 300 kept' class out
for count in 100 1000; do
    mkdir -p "empty$count" && (cd "empty$count" && seq $count | xargs mkdir)
    measure "$count empty submissions" " $count not graded" "empty$count" "out$count"
done

"$lab" new --course staff >/dev/null
uploads=staff/uploads/raft reports=staff/record/raft/reports
mkdir "$uploads" && cp class/1.zip "$uploads/s1.zip"
timed 'a term with one upload' '^1 graded' term staff
for i in {2..500}; do
    ln class/1.zip "$uploads/s$i.zip"
    cp -al "$reports/s1" "$reports/s$i"
done
timed 'scoring 500 from their runs' '^0 graded, 500 kept' term staff
echo 's7,raft,,,-1,,,style' >>staff/decisions.csv
timed 'one correction among 500' '^the score of s7 has changed' term staff
