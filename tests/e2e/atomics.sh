#!/usr/bin/env bash
# needs: kit deps-clang
#
# A plug-in is not linked with libatomic, so raftlab must have all that a compiler may
# take from it.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
export LC_ALL=C

functions_of() { nm -D --defined-only "$1" | awk '$2 != "A" { sub(/@.*/, "", $3); print $3 }' | sort; }

# has_all <program>: prints the functions that it lacks.
has_all() {
    grep -q __atomic_load "$scratch/wanted" && ! functions_of "$1" | comm -23 "$scratch/wanted" - | grep .
}

functions_of "$(gcc -print-file-name=libatomic.so)" >"$scratch/wanted"
holds 'raftlab has every function of libatomic' has_all "$lab"

# A handout's program hides most names.
holds 'a handout is written' "$lab" handout "$scratch/handout" --labs raft --tests 2A --machines native
holds 'and so has its program' has_all "$scratch/handout/raftlab/raftlab-$(uname -m)"

mkdir "$scratch/sources" && cp tests/plugins/atomics/library.c "$scratch/sources"
sed 's/\braft_make\b/inner_make/' examples/raft/raft.c >"$scratch/sources/raft.c"
for cc in gcc clang; do
    for race in '' --race; do
        holds "$cc${race:+ with $race}: the functions work" env CC=$cc \
            "$lab" test TestInitialElection2A --seeds 3 --policy mixed $race --std c11 --impl "$scratch/sources"
    done
done
facts_end
