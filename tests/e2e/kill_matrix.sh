#!/usr/bin/env bash
# The scripts behind make mutants (tests/mutants/README.md): which patches a run
# chooses, which rows it replaces, and how it judges a mutant of a service.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# value <expression>: prints it, with the names of kill_matrix.py.
value() { PYTHONPATH=tools/mutants python3 -Bc "from kill_matrix import *; print($1)"; }

names='["raft/01-a", "raft/15-b", "student/01-c", "field/d", "kv/01-e"]'
holds "no name chooses all" test "$(value "*choose($names, [])[1]")" = 'catalogue field kv labs'
holds "a folder may cover one corpus and part of another" \
    test "$(value "*choose($names, ['raft', 'field'])[1]")" = 'field labs'

# A new result for corpus kv, with a single mutant that survives.
result='dict(name="kv/99-new", harm="safety", kills=[], killed_at=None, otherwise=None, why="unknown")'
page=tests/mutants/RESULTS.md write="write_table(Path('$scratch/new')"
version=$("$lab" --version | cut -d ' ' -f 2)
cp $page "$scratch/new"
value "$write, SURVIVORS, survivors, {})" >"$out" && diff $page "$scratch/new" >"$out"
fact "the page is unchanged without a complete corpus" $?

value "$write, SURVIVORS, survivors, {'kv': [dict($result, name='kv/98-old')]})" >"$out"
value "$write, SURVIVORS, survivors, {'kv': [$result]})" >"$out"
rows='/^### Not killed/,/^### Failing/ { /^| kv\// '
holds "it keeps the rows of other corpora and tables" diff <(sed "$rows d }" $page) <(sed "$rows d }" "$scratch/new")
holds "the rows of the corpus are replaced" test "$(sed -n "$rows p }" "$scratch/new")" = "| kv/99-new | safety | - | - | unknown | $version |"

holds "a kill at seed 150 counts among those within 400 seeds" \
    test "$(value "*counts([dict($result, kills=[dict(suite='swarm', seeds=150)])]).values()")" = '1 1 0 0 1'
holds "such a mutant is a survivor only where the suites have 20 seeds" \
    test "$(value "*(len(list(survivors(corpus, [dict($result, killed_at=150)]))) for corpus in ('kv', 'blind'))")" = '0 1'

expect 2 "there is no corpus 'right'" tools/mutants/kill_matrix.py right
expect 2 "there is no corpus 'causes'" tools/mutants/kill_matrix.py causes

# counts <words> <verdicts>: the margin in a test with nine seeds, which pass but for these.
counts() {
    local run="dict(seed=a[3], verdict={$2}.get(a[3], 'pass'))"
    expect 0 "^$1\$" value "in_words((m := sys.modules['margin']).count({'T': range(1, 10)},
        lambda *a: m.Run(0, '', dict(tests=[dict(name=name, runs=[$run]) for name in ('T', 'TLonger')])), []))"
}
counts '2 \(by luck\)' '1: "fail", 9: "crash", 10: "fail"'
counts '3 or more' '1: "fail", 4: "fail", 5: "fail", 6: "fail"'
counts 'not measured \(at least 1\)' '1: "fail", 2: "unknown"'
lucky="dict($result, margin=dict(runs=2, exact=True))"
expect 0 'kv/99-new should fail 3 runs.* 2 \(by luck\)' value "complain_of_luck([dict($lucky, why='')])"
expect 0 '^False$' value "complain_of_luck([$lucky])"
value "$write, MARGINS, margin_totals, {'kv': [$lucky]})" >"$out"
holds "margins have a row of their own" grep -qxF "| kv | 1 | 0 | 1 | 0 | 0 | $version |" "$scratch/new"
holds "they leave the survivors alone" grep -q '^| kv/99-new ' "$scratch/new"
expect 2 'have no margins' tools/mutants/kill_matrix.py --margins mechanical

shows 0 '^swarm: Test(Swarm|Episode).* --seed 1: no commit without a majority' \
    mutants --patch tests/mutants/raft/03-commits-one-replica-short.patch --seeds 1
has '^directed: TestContract'
has '^failing runs in a default grade: 3 or more$'
shows 2 'cannot read the patch' mutants --patch "$scratch/none.patch"
shows 2 'must change one of raft/' mutants --patch Makefile
shows 2 'needs --patch FILE' mutants

cat >"$scratch/slips.c" <<'END'
enum { NOBODY = -1 };
RECORD(saved, INT(vote)
       LIST(entry, log));
    struct args a = {.term = max(b, c), .id = NOBODY};
    for (int i = 0; i < n - 1; i++) {
    UNPACK(saved, state(p), &s);
END
awk -v slips=1 -f tools/mutants/operators.awk "$scratch/slips.c" | tr -s ' ' >"$scratch/slips"
diff - "$scratch/slips" >"$out" <<'END'
1 zero enum { NOBODY = 0 };
4 without-term struct args a = { .id = NOBODY};
4 without-id struct args a = {.term = max(b, c), };
4 zero struct args a = {.term = max(b, c), .id = 0};
5 from-one for (int i = 1; i < n - 1; i++) {
5 ends-early for (int i = 0; i + 1 < n - 1; i++) {
6 lost-vote ({ enum lab_err unpacked = UNPACK(saved, state(p), &s); (&s)->vote = 0; unpacked; });
6 lost-log_count ({ enum lab_err unpacked = UNPACK(saved, state(p), &s); (&s)->log_count = 0; unpacked; });
END
fact 'each slip is planted' $?

sed 's/^Harm: .*/Harm: cost/' tests/mutants/raft/03-*.patch >"$scratch/cost.patch"
shows 1 'breaks no rule of cost, but fails' mutants --patch "$scratch/cost.patch" --seeds 1
patch=tests/mutants/services/45-lock-name-as-a-string.patch
shows 0 '^standard: TestNamesLock --seed 1: a call returns' mutants --patch $patch --seeds 1
! grep -q '^directed\|^swarm' "$out"
fact "suites that the lab lacks are not listed" $?
grep -v '^Test: ' $patch >"$scratch/unlisted.patch"
for each in $patch "$scratch/unlisted.patch"; do
    expect 0 "'test': 'TestNamesLock'.*'killed_at': 1," value "hunt(read(Path('$each')), 'grade', 1, 20)"
done
facts_end
