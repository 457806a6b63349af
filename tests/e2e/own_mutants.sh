#!/usr/bin/env bash
# needs: plain-kit
#
# raftlab mutants --lab (docs/own-labs.md), on the template with a few more lines.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
export XDG_CACHE_HOME=$scratch/cache
cd "$scratch" || exit 2
folder=cs/labs/sample
mutants=(mutants --course cs --lab sample -j 1)

holds 'a course is made' "$lab" new --course cs
holds 'a lab is made' "$lab" new --lab sample cs
cat >>$folder/solution/sample.c <<'END'

// Nothing calls these functions, and 1 < 2.
int spare(int n)
{
    n += n < 7;
    n += n < 7;
    return n;
}

const int *last(void)
{
    static const int numbers[1] = {0};
    _Static_assert(sizeof(numbers) >= sizeof(int), "one number");
    return numbers;
}
END
shows 1 '^[0-9]+ mutants: [1-9][0-9]* killed, 2 survived, 1 did not compile, 1 changed no code$' "${mutants[@]}"
has "^$folder/solution/sample.c:[0-9]+: survived: less-or-equal in spare, nth 2$"
has '^  - n \+= n < 7;$'
has '^  \+ n \+= n <= 7;$'
has '^kills: [1-9][0-9]* in 3 or more runs of a grade, 0 by luck$'

# entry <function> <line> <change> [further members]
entry() { printf '{"file": "sample.c", "function": "%s", "line": "%s", "change": "%s", "why": "unused"%s},' "$1" "$2" "$3" "${4:-}"; }
first=$(entry spare 'n += n < 7;' less-or-equal)
echo "[$first]" >$folder/harmless.json
shows 1 ', 1 survived, 1 recorded as harmless' "${mutants[@]}"
has_no 'in spare$'

thorough || facts_exit

# The entries outlast moved lines, and both files may come from Windows.
echo "[$first $(entry spare 'n += n<7;' less-or-equal ', "nth": 2')]" | iconv -t UTF-16 >$folder/harmless.json
sed -i '1s/^/\n\n/; s/^    /\t/; s/$/\r/' $folder/solution/sample.c
shows 0 ', 0 survived, 2 recorded as harmless' "${mutants[@]}"

# ---- The file never reaches students ----

shows 0 'The handout is in' handout given --course cs --labs sample --machines native
holds 'it lacks the file' test -z "$(find given -name 'harmless*')"
cp $folder/harmless.json given/sample/notes.json
shows 1 'notes.json is a copy of harmless.json' handout given --course cs --labs sample --check

# ---- Stale entries, and mistakes ----

echo "[$(entry spare 'n -= 1;' never) $(entry on_Take '{' early-return)]" >$folder/harmless.json
line=$(($(grep -n '^void on_Take' $folder/solution/sample.c | cut -d: -f1) + 2))
test=$("$lab" rubric --course cs --lab sample --expand | jq '.parts[0].tests[0].test')
echo '{"seeds": 2, "parts": [{"name": "sample", "tests": [{"test": '"$test"', "points": 10}]}]}' >$folder/rubric.json
shows 1 'harmless.json: \.\[0\] is stale, because the solution has no such mutant' "${mutants[@]}" "sample.c:$((line - 1))-$line"
has '\.\[1\] is stale, because a test kills it'
has '^1 mutant: 1 killed, 0 survived$'
has ': killed, failing runs 2 \(by luck\): early-return in on_Take$'
rejects "no mutant in 'other.c'" "${mutants[@]}" other.c
rejects 'seeds of its rubric' "${mutants[@]}" --seeds 3
rejects 'or else a lab' "${mutants[@]}" --patch x.patch
rejects 'raft is built in' mutants --lab raft
rejects "no lab 'nothing'" mutants --lab nothing
echo "[$first $first]" >$folder/harmless.json
rejects '\.\[1\]: repeats entry 0' "${mutants[@]}"
echo "[${first/unused/ }]" >$folder/harmless.json
rejects '\.\[0\]\.why: must be a text' "${mutants[@]}"
echo '[{' >$folder/harmless.json
rejects 'harmless.json:2:' "${mutants[@]}"
rm $folder/harmless.json

# ---- A test that breaks down kills nothing, and a failing solution is refused ----

cat >$folder/tests/fragile.c <<'END'
#include "labapi/test.h"
#include "labs/sample/sample.h"

LAB_TEST(TestFragile, "trusts a reply", .servers = 1, .kinds = {"sample"})
{
    struct ticket ticket = {0};
    call_server(c, 0, Take, &(struct nothing){0}, &ticket);
    LAB_ASSERT(ticket.number == 1);
}
END
find $folder/tests -name '*.c' ! -name fragile.c -delete
echo '{"seeds": 2, "parts": [{"name": "sample", "tests": [{"test": "sample", "total": 10}]}]}' >$folder/rubric.json
shows 0 '^1 mutant: 0 killed, 0 survived, 1 could not be judged$' "${mutants[@]}" "sample.c:$((line - 1))-$line"
has 'could not be judged: early-return in on_Take'
sed -i 's/(void)args;/LAB_ASSERT(!args);/' $folder/solution/sample.c
shows 2 '^raftlab: the solution does not pass TestFragile' "${mutants[@]}"
facts_end
