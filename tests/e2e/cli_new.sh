#!/usr/bin/env bash
# raftlab new and raftlab flags.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/cli.sh

usage 'new takes the name of one folder' new
usage 'new takes the name of one folder' new one two
usage 'new: .* is not empty; name a new folder' new "$scratch"
usage 'new: cannot make the folder .*/out: File exists' new "$scratch/out"
usage 'new: cannot make the folder .*: No such file' new "$scratch/no/such"
(ulimit -f 4
    run "$lab" new "$scratch/mine"
    [ $status = 2 ] && [ "$(wc -l <"$err")" = 1 ] &&
        grep -q '^raftlab: cannot write .*/mine/.*: File too large' "$err" &&
        [ ! -e "$scratch/mine" ])
fact "a disk that is full: no folder is left" $?
mkdir "$scratch/mine"
prints 0 'cd .*/mine && make 2A' new "$scratch/mine"
run make -C "$scratch/mine" 2A SEEDS=1
[ $status = 2 ] && grep -q 'no connected server became leader' "$out" &&
    ! grep -q warning "$out" "$err"
fact "its Raft compiles without warnings, and elects no leader" $?
run make -C "$scratch/mine" 2A SEEDS=1 RAFT=election
fact "the example elects one" $status
run make -C "$scratch/mine" race replay SEEDS=1 RAFT=election \
    TEST=TestInitialElection2A
fact "make race, make replay" $status
run make -C "$scratch/mine" grade PART=TestInitialElection2A SEEDS=1 RAFT=election
[ $status = 0 ] && grep -q '^no judge has confirmed' "$out"
fact "make grade does without the judge" $?
run make -C "$scratch/mine" run RAFT=election
grep -q '^0 passed, 0 failed, 20 not applicable$' "$out"
fact "make run plays a scenario, for which it has no log" $?
run make -C "$scratch/mine" replay
grep -q '^TestInitialElection2A, seed 1: fail$' "$out"
fact "make replay repeats the last failure" $?

prints 0 ' -fstack-protector-strong ' flags
run "$lab" flags
flags=$(cat "$out")
# shellcheck disable=SC2086 # flags are words
run cc $flags -o "$scratch/mine.so" tests/plugins/bad/decent.c
fact "raftlab flags makes a plug-in" $status
# As lld's -z rodynamic does: clear PF_W in the program header of the section.
cp "$build/raft.so" "$scratch/constant.so"
at=$(readelf -lW "$scratch/constant.so" |
    awk '$2 ~ /^0x/ { if ($1 == "DYNAMIC") print 64 + 56 * n + 4; n++ }')
printf '\4' | dd of="$scratch/constant.so" bs=1 seek="$at" conv=notrunc status=none
run "$lab" test TestInitialElection2A --impl "$scratch/constant.so"
fact "a plug-in may have a read-only dynamic section" $status
(cd "$scratch" && "$lab" test TestInitialElection2A TestBasicAgree2B \
    --impl mine.so --json mine.json --verify) >"$out" 2>"$err"
status=$?
[ $status = 0 ] &&
    [ "$(last_line)" = "2 passed, 0 failed" ]
fact "it passes two tests, twice, from another directory" $?
cli_end
