#!/usr/bin/env bash
# After a failure, a terminal of 80 by 24 shows the result and the next command.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
root=$PWD
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
cd "$scratch" && ln -s "$lab" lab || exit 2

# last_screen <result> <next command> <command>: the prompt takes the last row.
last_screen() {
    TERM=dumb script -qec "stty cols 80 rows 24; $3" /dev/null </dev/null | tr -d '\r' | fold -w 80 | tail -n 23 >"$out"
    has "$1"
    has "$2"
}

# ---- A Raft with a bug ----

patch -so raft.c "$root/tests/plugins/compact/raft.c" "$root"/tests/mutants/student/14-*.patch
read -ra flags < <("$lab" flags)
holds 'the Raft compiles' cc "${flags[@]}" raft.c -o raft.so
echo 'int x(' >broken.c

# The columns are the form, the result, the next command, and the arguments.
table='
^  mistake: |^Next: .* why |test TestFailAgree2B TestBackup2B --impl raft.so
^fail +TestFailAgree2B|shrink and draw it: |replay
^total +0 of|next: .* replay |grade TestFailAgree2B TestBackup2B --seeds 1 --no-judge --impl raft.so
^  mistake: |^Next: .* why |run --partition follower@1s-4s --crash leader@3990ms --load 20ms --seeds 20 --fail-fast --impl raft.so
does not compile|broken.c:1:|build broken.c -o broken.so
^  mistake: |^Next, after a fix: |why TestFailAgree2B --seed 1 --impl raft.c --seconds 3600
shrunk to|^again: |shrink TestFailAgree2B --seed 1 --impl raft.so --seconds 3600
^Task [0-9]+ of|^Next: .* why |next --seeds 1 --impl raft.so
^found: |^again: |search --impl raft.so
^0 passed, 2 failed|replay: |sweep TestFailAgree2B raft.so --seeds 2 -o night
^0 passed, 2 failed|replay: |merge night
^  finding 1: |^Next, for finding 1: .* why |hunt --impl raft.so --seeds 1 --shrink-seconds 0'
while IFS='|' read -r result next arguments; do
    [ -n "$result" ] || continue
    last_screen "$result" "$next" "./lab $arguments"
done <<<"$table"

# These run no solution's tests, end with a verdict that needs no further command, or are interactive.
others='appeal autograder batch bench cluster datadriven debug doctor explain flags gather handout help labs lincheck list'
others+=' mutants new play rubric selftest similar term version view'
holds 'each command is in the table, or is known not to need it' diff \
    <("$lab" help | sed -n 's/^  \([a-z]*\)  .*/\1/p' | sort) \
    <({ cut -d'|' -f3 <<<"$table" | cut -d' ' -f1 && tr ' ' '\n' <<<"$others"; } | grep . | sort)

# ---- An unchanged skeleton is sent to its first task ----

"$lab" new mine >/dev/null
last_screen '^README.md:[0-9]+ describes this task' '^Next, after you have written that task: make next$' 'make -sC mine next'
last_screen '^TestInitialElection2A, seed 1: fail' '^Next: make next$' 'make -sC mine 2A SEEDS=1'

echo 'int begun = 1;' >>mine/raft.c
last_screen '^TestInitialElection2A, seed 1: fail' '^Next: make why$' 'make -sC mine 2A SEEDS=1'
facts_end
