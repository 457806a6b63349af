#!/usr/bin/env bash
# needs: mutants/raft/02-*.so mutants/raft/03-*.so
# needs: mutants/raft/01-*.so mutants/raft/07-*.so mutants/kv/06-*.so
# needs: mutants/kv/08-*.so mutants/student/08-*.so mutants/raft/04-*.so
# needs: mutants/raft/05-*.so mutants/raft/13-*.so mutants/kv/01-*.so
# needs: mutants/kv/07-*.so mutants/student/07-*.so mutants/student/11-*.so
#
# raftlab search: finds the planted bugs that tester/debug/README.md lists, in as many
# steps, and nothing in right Rafts. One line for each fact; last line "N
# passed, N failed".
# Usage: tests/e2e/search.sh [directory of the program]
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
. tests/support/facts.sh

# ---- Planted bugs ------------------------------------------------------------

# rows <most steps judged>: rows of the table, as "patch|options|steps|judged".
rows() {
    awk -v most="$1" -F ' *\\| *' '{ gsub(/`/, "") }
        $2 ~ /^(raft|kv|student)\/[0-9]/ && $6 <= most {
            print $2 "|" $3 "|" $4 "|" $6 }' tester/debug/README.md
}
while IFS='|' read -r patch options steps judged; do
    thorough || [ "$judged" -le 40 ] || continue
    # shellcheck disable=SC2086 # several words
    shows 1 "^$judged steps judged" search $options -o "$scratch/found.json" \
        --impl "$build/mutants/$patch.so"
    grep -q "^found: $steps steps break a rule at 20 of 20 seeds" "$out"
    fact "$patch is found in $steps steps" $?
    # A right one may refuse a step, such as an election.
    "$lab" run "$scratch/found.json" --seeds 20 >"$out" 2>&1
    status=$?
    [[ $status = [03] ]] && grep -q ' 0 failed' "$out"
    fact "and not in the reference" $?
done < <(rows 6000)
counted 'rows of the table' "$(rows 1000000000 | wc -l)" \
    "$(sed -n '/^| *patch *|/,/^$/p' tester/debug/README.md | tail -n +3 | grep -c .)"
fact "some of them were searched" $((passed == 1))

# ---- Right Rafts -------------------------------------------------------------

if thorough; then
    for impl in raft raftcore; do
        shows 0 '^nothing found: the schedules of up to 4 steps' \
            search --depth 4 --impl "$build/$impl.so"
    done
    shows 0 '^nothing found: the schedules of up to 3 steps' \
        search --depth 3 --messages
    has '^steps tried: elect, stand, lead, submit, release, restart; left out: crash, crash_at, snapshot, append, get; no reply to a leader is held$'
    shows 0 '^nothing found: the schedules of up to 3 steps' \
        search --depth 3 --only elect,lead,append,get
fi
shows 0 '^nothing found in the schedules of up to [23] steps, and in some of' \
    search --states 300

thorough || facts_exit

shows 0 '^ *nothing found in the schedules' grade search --lab raft --search 300 \
    --json "$scratch/report.json"
has '^ *also with one late request or reply of a vote \(elect, stand, release\): '
has '^ *left out: lead, crash, crash_at, append, get; two late messages'
grep -q '"complete_to_depth": [23]' "$scratch/report.json"
fact "the report says how far the search got" $?

# The narrow passes; --faults 0 and --depth keep the main one short.
read -ra flags < <("$lab" flags)
late() {
    tools/mutants/mutant_build.sh tests/mutants/"$1"-*.patch "$scratch/late.so" "${CC:-cc}" "${flags[@]}" -O0
    shows 1 "$2" search --depth 4 --faults 0 "${@:3}" --impl "$scratch/late.so" -o "$scratch/found.json"
}
late catalogue/E19 '^fail, breaks "terms never go back"' --commands 0
late raft/05 'takes a snapshot' --commands 1
late blind/10 'are delayed'

# Without optimization, gcc lays out a plug-in's record types in another order.
counts() { "$lab" search --states 300 -j 1 "$@" | grep -oE '^[0-9]+ steps judged, [0-9]+'; }
cc "${flags[@]}" -O0 -o "$scratch/unoptimized.so" raft/*.c &&
    expected=$(counts) && [ "$(counts --impl "$scratch/unoptimized.so")" = "$expected" ]
fact "the compiler does not change what a search visits" $?

# ---- Code that misbehaves in a branch ----------------------------------------

# A "Raft" in which server 0 always leads; a follower that is sent something
# does this.
branch() {
    cat >"$scratch/branch.c" <<T
#include <string.h>
#include "raftapi/raftapi.h"
/* Its leader would commit without a majority, which the search finds first. */
#define apply_put(...) ((void)0, true)
#define MISBEHAVE_SERVING(rf) do { (void)(rf); $1 } while (0)
#include "tests/plugins/bad/fixed.h"
static void misbehave(struct raft *rf) { (void)rf; }
T
    # shellcheck disable=SC2046 # several options
    "${CC:-cc}" $("$lab" flags) -I. -o "$scratch/branch.so" \
        "$scratch/branch.c" >"$out" 2>&1
}
while IFS='|' read -r verdict act; do
    branch "$act"
    shows 1 "^$verdict" search --depth 1 --impl "$scratch/branch.so" \
        -o "$scratch/found.json"
done <<'T'
exit|exit(0);
crash|*(volatile int *)8 = 1;
livelock|for (;;) { }
memory|for (;;) { memset(malloc(1 << 20), 1, 1 << 20); }
T

# ---- Wrong usage -------------------------------------------------------------

shows 2 "^raftlab: --only: 'cut': must be some of elect, " search --only cut
shows 2 '^raftlab: --only: append and get are calls of a key/value service' \
    search --only submit,get
for step in change disk transfer read_index; do
    rejects " $step: " search --only append,$step
done
shows 2 "^raftlab: --servers '6': must be a whole number from 1 to 5" \
    search --servers 6
shows 2 '^raftlab: cannot write /none/found.json: ' search -o /none/found.json \
    --impl "$build/mutants/raft/07-vote-saved-as-none.so"

facts_end
