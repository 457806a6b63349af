#!/usr/bin/env bash
# needs: compact.so mutants/field/36-*.so
# needs: zoo/*.so mutants/right/*.so
#
# Episodes (docs/faults.md) accuse no correct Raft, and a failing one becomes a
# scenario. The patches of tests/mutants/field/ check which bugs they find.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
compact=build/plain/compact.so
waits=build/plain/mutants/field/36-candidate-waits-for-all.so
file=$scratch/s.json
rafts=(TestEpisode{WholeLogs,One,Two,Three,Four,Five})

shows 0 '^75 passed, 0 failed' test episodes --seeds 5 --policy mixed --verify -j 1
shows 0 '^30 passed, 0 failed' test "${rafts[@]}" --seeds 5 --judge -j 1 --impl $compact

shows 1 '^  breaks "an election after a silence": ' test TestEpisodeThree --seeds 100 --fail-fast -j 1 --impl $waits
shows 1 '^shrunk to [1-5] steps? with 3 servers' shrink -o "$file" -j 1 --seconds 3600
json_has "$file" '.watch_silences and .breaks.rule == "an election after a silence"'
holds "the story has a picture" test -s "$scratch/s.html"
shows 1 '^  breaks "an election after a silence": ' run "$file" --impl $waits
shows 0 '^5 passed, 0 failed' run "$file" --seeds 5 --impl $compact
jq 'del(.watch_silences)' "$file" >"$scratch/unwatched.json"
shows 1 '^  breaks "an election after a silence": ' run "$scratch/unwatched.json" --impl $waits
shows 0 '^1 passed, 0 failed' run "$scratch/unwatched.json" --impl $waits --require-optional

thorough || facts_exit

for raft in build/plain/zoo/*.so build/plain/mutants/right/*.so; do
    shows 0 '^60 passed, 0 failed' test "${rafts[@]}" --seeds 10 --policy mixed -j 1 --impl "$raft"
done
facts_end
