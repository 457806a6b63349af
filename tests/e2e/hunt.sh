#!/usr/bin/env bash
# group: tools
# sanitized: yes
# covers: tester/suite/hunt tester/cli/cmd_hunt.c tests/data/hunt
# needs: compact.so
# thorough-needs: raftcore-queued.so zoo/drip.so zoo/pigeon.so zoo/sloth.so
#
# raftlab hunt (docs/finding-bugs.md): findings come with files that work, correct Rafts
# have none, and nothing untested reads as passed. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
built=$PWD/build/plain

# mutant <name> <patch>
mutant() { holds "$2 is built" tools/mutants/mutant_build.sh tests/mutants/"$2"*.patch "$scratch/$1.so" cc "${flags[@]}"; }
mutant figure8 student/12-
mutant votes raft/01-

# planted <name> <statement>: the compact Raft, which executes that in raft_start().
planted() {
    sed "/^struct raft_start raft_start(/,/^{/s/^{/{ $2/" tests/plugins/compact/raft.c >"$scratch/$1.c"
    holds "$1 is built" cc "${flags[@]}" -include assert.h -o "$scratch/$1.so" "$scratch/$1.c"
}
planted asserts 'static int calls; assert(++calls < 3);'
planted loops 'for (;;) {}'
holds 'the chatter is built' cc "${flags[@]}" -w -o "$scratch/chatter.so" tests/data/hunt/made_types.c
cd "$scratch" || exit 2

# ---- Findings ----

shows 1 '^finding 1: ' hunt --impl ./figure8.so --seeds 1 -j 1
has '^    TestStrictFigure8Small: 1 of 1 runs, first at seed 1'
sed -n '/^raftlab /,$p' "$out" >printed
holds 'the report is what was printed' diff printed hunt-1/report.txt
mapfile -t commands < <(sed -nE 's/^  (scenario|the whole run|no scenario.*the tape): //p' hunt-1/report.txt)
mapfile -t pictures < <(sed -n 's/^  picture: //p' hunt-1/report.txt)
findings=$(grep -c '^finding ' hunt-1/report.txt)
holds 'each finding has two commands and a picture' test "${#commands[@]} ${#pictures[@]}" = "$((2 * findings)) $findings"
for each in "${commands[@]}"; do expect 1 '^fail ' sh -c "$each"; done
holds 'the pictures are pages' grep -qi '<html' "${pictures[@]}"
shows 1 'the report is hunt-2/report.txt' hunt --impl ./figure8.so --seeds 1 -j 2
holds 'the report does not depend on -j' diff hunt-1/report.txt <(sed s/hunt-2/hunt-1/ hunt-2/report.txt)

shows 1 '^finding 1: crash in raft_start' hunt --impl ./asserts.so --seeds 1 -j 1 -o asserted
has 'calls < 3'
has '^1 finding in'

# ---- No findings ----

# A message arrives after its sender was reset, but before its constructors run.
shows 1 '^timeout ' test TestSwarmFour --seed 23 --policy stall-long --time-limit 35 --impl ./chatter.so

mkdir empty
shows 0 '^0 findings in' hunt --impl "$built/compact.so" --seeds 1 -j 1 -o empty
has '^  not applicable: the plug-in does not define raft_change'
has '^  ended early with "a leader without a quorum steps down"'
has '^  ended early with "the members make progress"'
has '^  writes that end later or fail'
has 'membership changes: the plug-in has no raft_change'
shows 0 '^0 findings in' hunt --impl "$built/fullraft.so" --seeds 1 -j 1
has '^  the search of membership changes: schedules longer than [1-9]'

# ---- Bad input ----

echo mine >empty/report.txt
shows 2 'cannot write into empty: Directory not empty' hunt --impl ./figure8.so -o empty
holds 'its files are untouched' grep -qx mine empty/report.txt
shows 2 'Not a directory' hunt --impl ./figure8.so -o empty/report.txt
shows 2 'hunt needs a Raft' hunt
shows 2 'either --seconds or --seeds' hunt --impl ./figure8.so --seconds 1 --seeds 1
shows 2 'has no Raft' hunt --impl "$built/kvsrv.so" -o never
shows 2 'nowhere.so' hunt --impl ./nowhere.so -o never
holds 'no folder is left behind' test ! -e never
thorough || facts_exit

shows 1 'stopped at its first failure, searched/search.json' hunt --impl ./votes.so --seeds 3 -j 1 -o searched
shows 1 '^fail ' run searched/search.json --impl ./votes.so
# Each run takes a second of CPU time, so no machine gets far.
"$lab" hunt --impl ./loops.so --seconds 1 -j 1 >"$out" 2>&1
has '^  not reached in the time'
has 'restarts: not reached'
for each in "$built"/{raftcore-queued,zoo/{drip,pigeon,sloth}}.so; do
    shows 0 '^0 findings in' hunt --impl "$each" --seeds 1 -j 1
    ! grep 'not searched' "$out"
    fact "and it was searched" $?
done
facts_end
