#!/usr/bin/env bash
# needs: mutants/raft/03-*.so
#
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
prints 0 'cd .*/mine && make next' new "$scratch/mine"
run make -C "$scratch/mine" 2A SEEDS=1
[ $status = 2 ] && grep -q 'no connected server became leader' "$out" &&
    ! grep -q warning "$out" "$err"
fact "its Raft compiles without warnings, and elects no leader" $?
run make -C "$scratch/mine" 2A SEEDS=1 RAFT=election
fact "the example elects one" $status
run make -C "$scratch/mine" race replay SEEDS=1 RAFT=election \
    TEST=TestInitialElection2A
fact "make race, make replay" $status
run make -C "$scratch/mine" replay
grep -q '^TestInitialElection2A, seed 1: fail$' "$out"
fact "make replay repeats the last failure" $?
run make -C "$scratch/mine" grade PART=TestInitialElection2A SEEDS=1 RAFT=election
[ $status = 0 ] && grep -q '^this score is a preview' "$out"
fact "make grade does without the judge" $?
run make -C "$scratch/mine" run RAFT=election
grep -q '^0 passed, 0 failed, 20 not applicable, so nothing was tested$' "$out"
fact "make run plays a scenario, for which it has no log" $?
run make -C "$scratch/mine" replay
grep -q 'no failure is remembered' "$err"
fact "after a grade that passes, make replay has nothing to repeat" $?

thorough || { cli_end; exit; }

# ---- Paths that make or the shell would take apart ----

odd="it's #1, \$5"
home="$scratch/program $odd" folder="$scratch/lab ($odd"
mkdir -p "$home/build/plain"
cp "$lab" "$home/build/plain"
mapfile -t headers < <(tools/manifest.sh handed-out)
(cd build/include && cp -r --parents "${headers[@]}" course/{handout,labs,DEBUGGING.md} \
    examples/{raft,what-if.json} hostkit/hostkit.h tools/gdb "$home")
there() { make -s -C "$folder" SEEDS=1 "$@"; }

# pasted <label>: runs the command that the last one printed after the label.
pasted() { (cd "$folder" && sh -c "$(sed -n "s/^ *$1: //p" "$scratch/said" | head -n 1)"); }

expect 0 '^Begin with: ' "$home/build/plain/raftlab" new "$folder"
cp "$out" "$scratch/said"
SEEDS=1 RAFT=election expect 2 '^Task 8 of ' pasted 'Begin with'
expect 2 '^0 passed, 3 failed' there 2A ARGS=--verbose
cp "$out" "$scratch/said"
expect 1 '^TestInitialElection2A, seed 1: fail$' pasted replay
expect 2 '^TestInitialElection2A, seed 1: fail$' there replay
expect 0 'failure.html' there picture
cp "$out" "$scratch/said"
expect 2 '^There is no scenario of a failure that the playground' there play SCENARIO=last
expect 1 '^build/failure.json, seed 1: fail$' pasted again
! needs gdb || expect 0 '^The run ends: ' there debug
expect 0 '^E103' there explain CODE=E103
expect 0 '^1 passed' there test race RAFT=election TEST=TestInitialElection2A
mv "$folder/what-if.json" "$folder/what if.json"
expect 2 ' 1 not applicable, so nothing was tested$' there run RAFT=election SCENARIO='what if.json'
expect 0 '^this score is a preview' there grade RAFT=election PART=TestInitialElection2A
expect 0 '^Hand in lab .*/handin/raft.zip$' there handin
expect 0 '^ok +headers' there doctor
expect 0 'cd kvraft' there lab
expect 2 '^Task 1 of 13' there -C kvraft next
# make signals it a second time, and only some tries hit its clean-up.
for _ in {1..30}; do
    expect 0 'http://127.0.0.1' until_served there play
done
expect 1 '^again: ' "$home/build/plain/raftlab" search --depth 3 -o "$folder/found it.json" \
    --impl "$build/mutants/raft/03-commits-one-replica-short.so"
cp "$out" "$scratch/said"
expect 1 '^0 passed, 1 failed' pasted again
touch "$home/build/plain/raftlab"
expect 0 ' -c raft.c$' there raft.so
expect 0 '^E103' there explain CODE=E103 RAFTLAB="env $lab"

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
