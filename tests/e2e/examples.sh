#!/usr/bin/env bash
# needs: deps-clang
#
# The examples are right: built by gcc and clang with the commands of their
# walk-through, without warnings, examples/raft passes part 2A at 50 seeds under
# two policies and in a fresh process each, and has no data race. The skeleton
# compiles, too. The compact Raft passes all tests of a Raft, and nothing is said
# against it. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# documented <name of the plug-in>: what the walk-through says after "cc".
documented() {
    sed -n "s/^\\\$ cc \(.*\) -o $1\.so examples\/raft\/raft\.c\$/\1/p" \
        examples/raft/README.md
}

# build <compiler> <name>
build() {
    local words
    words=$(documented "$2")
    [ -n "$words" ] || {
        echo "the walk-through does not say how to make $2.so"
        return 1
    }
    eval "$1 $words -Werror -o '$scratch/$2.so' examples/raft/raft.c"
}

# plain <compiler> <source>: as a student compiles it, without a warning.
plain() {
    # shellcheck disable=SC2046 # a list of words
    "$1" $(./raftlab flags) -Werror -o "$scratch/plain.so" "$2"
}

# unsuspected <test...>: the Raft that was made last passes without a warning.
unsuspected() {
    ./raftlab test "$@" --impl "$scratch/plain.so" >"$scratch/result"
    cat "$scratch/result"
    grep -q ' passed, 0 failed$' "$scratch/result" &&
        ! grep -q warning "$scratch/result"
}

for cc in "${CC:-gcc}" "${CLANG:-clang}"; do
    holds "$cc makes the new folder's Raft" plain "$cc" course/labs/raft/raft.c
    holds "$cc makes it without warnings" build "$cc" mine
    holds "$cc makes it for --race" build "$cc" race
    for policy in random pct; do
        holds "it passes part 2A, $cc, $policy" ./raftlab test 2A \
            --impl "$scratch/mine.so" --seeds 50 --policy "$policy"
        holds "it has no data race, $cc, $policy" ./raftlab test 2A --race \
            --impl "$scratch/race.so" --seeds 10 --policy "$policy"
    done
    holds "two runs of a seed are equal, $cc" ./raftlab test 2A --verify \
        --impl "$scratch/mine.so" --seeds 3
done

holds "the compact Raft compiles" plain "${CC:-gcc}" tests/plugins/compact/raft.c
holds "it passes parts 2A to 2D and strict" unsuspected 2 strict

facts_end
