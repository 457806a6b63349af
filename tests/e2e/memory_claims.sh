#!/usr/bin/env bash
# A solution whose only bug is in its protocol is never accused of a memory error.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra c_flags < <("$lab" flags)
read -ra cxx_flags < <("$lab" flags --c++)
claim='not initialized|uninitialized|different addresses|changed when it was repeated'
claim+='|fix this first:|also found: at [0-9.]+ s .*(block|freed)'

# fails <patch> <arguments of test>: builds the mutant, which fails and is diagnosed.
fails() {
    local arguments
    read -ra arguments <<<"$2"

    if grep -q '^+++ .*\.cpp' "$1"; then
        patch -s -o "$scratch/raft.cpp" tests/zoo/objects/raft.cpp "$1" &&
            c++ "${cxx_flags[@]}" -O0 -w -o "$scratch/mutant.so" "$scratch/raft.cpp"
    else
        tools/mutants/mutant_build.sh "$1" "$scratch/mutant.so" cc "${c_flags[@]}" -O0
    fi >"$out" 2>&1
    fact "$1 is built" $?

    shows 1 '^  replay: ' test "${arguments[@]}" --impl "$scratch/mutant.so" -j 1
    has_no 'memory accesses, because (of|the run)'
}

# is_cleared <patch> <arguments of test>
is_cleared() {
    fails "$@"
    has_no "$claim"
}

first_test() { sed -n 's/^Test: //p' "$1" | head -n 1; }

# The pattern finds a true claim.
fails tests/mutants/causes/741-*.patch TestPersist32C
has "$claim"

# These runs use up the fences, and allocate blocks of zero bytes, which have none.
is_cleared tests/data/verdicts/backs-up-short-calloc.patch TestBackup2B

thorough || facts_exit

is_cleared tests/data/verdicts/backs-up-short-cxx.patch TestBackup2B

sample=0
while read -r patch; do
    in_turn 4 || continue
    is_cleared "$patch" "$(first_test "$patch")"
    sample=$((sample + 1))
done < <(grep -lE '^Harm: (safety|progress|cost)' tests/mutants/{raft,kv,shardctrler,shardkv,services,fullraft,catalogue}/*.patch |
    xargs grep -l '^Test:' | xargs grep -LE '^(Lab|Verdict):')
fact "the sample has $sample mutants in C" $((sample < 40))

# The zoo plants bugs of the compact Raft in a Raft in C++.
sample=0
for patch in tests/zoo/bugs/objects/*.patch; do
    twin=$(grep -lx "Zoo: $(basename "$patch" .patch)" tests/mutants/*/*.patch) || continue
    catches=$(first_test "$twin")
    [[ $patch != */figure-8.patch ]] || catches=TestStrictFigure8Backlog # this Raft passes the twin's test
    is_cleared "$patch" "$catches --seeds 20 --fail-fast"
    sample=$((sample + 1))
done
fact "the sample has $sample mutants in C++" $((sample < 10))
facts_end
