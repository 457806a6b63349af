#!/usr/bin/env bash
# group: labs
# covers: tests/mutants
# needs: mutants/raft/*.so
#
# The suite is tested, too: each planted bug of the table "Raft" in
# tests/mutants/README.md fails the test of its row at every seed, by the rule of
# its row. All other patches still apply. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <("$lab" flags)

while IFS='|' read -r name test rule; do
    so=build/plain/mutants/$name.so
    if [[ $name != raft/* ]]; then # make builds only those
        thorough || continue
        so=$scratch/${name##*/}.so
        tools/mutants/mutant_build.sh "tests/mutants/$name.patch" "$so" cc "${flags[@]}"
    fi
    shows 1 "^  $rule: " test "$test" --seeds 3 --impl "$so"
    has '^0 passed, 3 failed'
done < <(sed -n '/^## Raft/,/^## Cat/p' tests/mutants/README.md |
    awk -F ' *[|] *' '$2 ~ /\// { print $2 "|" $3 "|" $4 }')

for patch in tests/mutants/{blind,catalogue,field}/*.patch; do
    base=$(sed -n 's/^Base: //p' "$patch")
    if [ -z "$base" ]; then
        patch -s -f --dry-run -p1 <"$patch"
    else
        cp --parents -r raft kvraft tests/plugins/compact "$scratch"
        cat "tests/mutants/$base.patch" "$patch" | patch -s -f -d "$scratch" -p1
    fi >"$out" 2>&1
    fact "$patch applies" $?
done

shows 0 '^swarm: TestSwarm.* --seed 1: no commit without a majority' \
    mutants --patch tests/mutants/raft/03-commits-one-replica-short.patch --seeds 1
has '^directed: TestContract'
if thorough; then
    sed 's/^Harm: .*/Harm: cost/' tests/mutants/raft/03-*.patch >"$scratch/cost.patch"
    shows 1 'breaks no rule of cost, but fails' mutants --patch "$scratch/cost.patch" --seeds 1
fi
shows 2 'cannot read the patch' mutants --patch "$scratch/none.patch"
shows 2 'must change one of raft/' mutants --patch Makefile
shows 2 'needs --patch FILE' mutants
facts_end
