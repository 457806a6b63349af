#!/usr/bin/env bash
# group: labs
# covers: tools/mutants tester/cli/cmd_mutants.c
#
# The scripts behind make mutants (docs/kill-matrix.md): which patches a run
# chooses, which rows it replaces, and how it judges a mutant of a service.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

query() { jq -L tools/mutants "${@:2}" "include \"mutants\"; $1"; }

# complete <names in JSON>: the corpora that they cover completely.
complete() {
    printf 'tests/mutants/%s.patch\n' raft/01-a raft/15-b student/01-c field/d kv/01-e |
        query "[inputs] | chosen($1).complete | join(\" \")" -Rnr
}
holds "no name chooses all" test "$(complete '[]')" = 'catalogue field kv labs'
holds "a folder may cover one corpus and part of another" \
    test "$(complete '["raft", "field"]')" = 'field labs'

# A new result for corpus kv, with a single mutant that survives.
summary='{"mutants": [{"name": "kv/99-new", "corpus": "kv", "harm": "safety",
    "seeds": 20, "kills": [], "why": "unknown"}]}'
for pair in totals:docs/kill-matrix.md details:tests/mutants/RESULTS.md; do
    sed '1,/^<!-- make mutants/d' "${pair#*:}" >"$scratch/old"
    query "tables(${pair%:*}; \$old; [])" -r --rawfile old "$scratch/old" <<<"$summary" >"$scratch/new"
    holds "${pair#*:} is unchanged without a complete corpus" diff "$scratch/old" "$scratch/new"
    query "tables(${pair%:*}; \$old; [\"kv\"])" -r --rawfile old "$scratch/old" \
        <<<"$summary" >"$scratch/new"
    holds "${pair#*:} keeps the rows of other corpora" \
        diff <(grep -v '^| kv[ /]' "$scratch/old") <(grep -v '^| kv[ /]' "$scratch/new")
    grep '^| kv[ /]' "$scratch/new" >>"$scratch/rows"
done
cat >"$scratch/expected" <<'END'
| kv | 1 | 1 | 0 | 0 |
| kv/99-new | safety | - | - | unknown |
END
holds "the rows of the corpus are replaced" diff "$scratch/rows" "$scratch/expected"

holds "a grade's kill counts beyond seed 20" \
    test "$(query '.mutants | .[0].killed_at = 150 | corpus_row' -r <<<"$summary")" = '| kv | 1 | 1 | 1 | 1 |'

lab=tools/mutants/mutants.sh shows 2 "there is no corpus 'right'" right
lab=tools/mutants/mutants.sh shows 2 "there is no corpus 'causes'" causes

shows 0 '^swarm: Test(Swarm|Episode).* --seed 1: no commit without a majority' \
    mutants --patch tests/mutants/raft/03-commits-one-replica-short.patch --seeds 1
has '^directed: TestContract'
shows 2 'cannot read the patch' mutants --patch "$scratch/none.patch"
shows 2 'must change one of raft/' mutants --patch Makefile
shows 2 'needs --patch FILE' mutants

if thorough; then
    sed 's/^Harm: .*/Harm: cost/' tests/mutants/raft/03-*.patch >"$scratch/cost.patch"
    shows 1 'breaks no rule of cost, but fails' mutants --patch "$scratch/cost.patch" --seeds 1
    patch=tests/mutants/services/45-lock-name-as-a-string.patch
    shows 0 '^standard: TestNamesLock --seed 1: a call returns' mutants --patch $patch --seeds 1
    ! grep -q '^directed\|^swarm' "$out"
    fact "suites that the lab lacks are not listed" $?
    grep -v '^Test: ' $patch >"$scratch/unlisted.patch"
    for each in $patch "$scratch/unlisted.patch"; do
        lab=tools/mutants/mutant.sh shows 0 '"test":"TestNamesLock".*"killed_at":1,' grade "$each" 1 20
    done
fi
facts_end
