#!/usr/bin/env bash
# needs: zoo
#
# Each correct Raft of the zoo passes every Raft test. With the same build, it goes on where it ended.
# Usage: tests/prerelease/zoo_seeds.sh [SEEDS]; the default is EFFORT.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
seeds=${1:-$EFFORT}
designs=(build/plain/zoo/*.so)
build=$(cat raftlab "${designs[@]}" | cksum)

shows 0 '^[1-9][0-9]* passed, 0 failed' sweep 2 contract strict swarm TestEpisode{WholeLogs,One,Two,Three,Four,Five} \
    "${designs[@]}" --seeds "$seeds" --shard-seeds 5 -o "build/zoo/seeds-$seeds-${build% *}"
facts_end
