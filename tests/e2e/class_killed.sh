#!/usr/bin/env bash
# A batch that is killed at random moments, and started again, ends with the CSV of
# one that is left alone. Usage: tests/e2e/class_killed.sh [SUBMISSIONS]
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
count=${1:-$((4 * EFFORT))} example=$PWD/examples/raft/raft.c
cd "$scratch" && mkdir class || exit 2

echo '{"seeds": 2, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A"}]}]}' >rubric.json
for ((i = 0; i < count; i++)); do
    case $((i % 10)) in
        0) echo "#error $i" ;;
        1 | 2) sed 's/\.is_leader = /&0 \&\& /' "$example" ;;
        *) cat "$example" && echo "/* $i */" ;;
    esac >class/$i.c
done
shows 0 "^$count graded" batch class --rubric rubric.json --out whole
has ' 0 of 5 +graded'
has ' 5 of 5 +graded'

# Each attempt has a little longer, so that a slow machine gets through.
for ((kills = 0; ; kills++)); do
    timeout --foreground -s KILL "$((RANDOM % (kills + 2))).$((RANDOM + 1))" \
        "$lab" batch class --rubric rubric.json --out killed >"$out" 2>&1
    [ $? = 137 ] || break
done
cmp whole/grades.csv killed/grades.csv >"$out"
fact "the CSV is the same after $kills kills" $?
# Each folder records its own path, by which a regrade notices a move.
diff -r -I '^ *"out": ' -x report.json -x .summary.json -x result.json -x spent.json -x log.txt whole killed >"$out"
fact 'and so are all files without times' $?
facts_end
