#!/usr/bin/env bash
# needs: zoo
#
# Each correct Raft of the zoo passes every Raft test. With the same build, it goes on where it ended.
# Usage: tests/prerelease/zoo_seeds.sh [SEEDS]; the default is EFFORT.
set -eu
cd "$(dirname "$0")/../.."
seeds=${1:-${EFFORT:-1}}
designs=(build/plain/zoo/*.so)
build=$(cat raftlab "${designs[@]}" | cksum)

exec ./raftlab sweep 2 contract strict swarm TestEpisode{WholeLogs,One,Two,Three,Four,Five} "${designs[@]}" \
    --seeds "$seeds" --shard-seeds 5 -o "build/zoo/seeds-$seeds-${build% *}"
