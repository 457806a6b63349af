#!/usr/bin/env bash
# `why` shows the line that decides (docs/variables.md).
#
# Law: The screen has the conditions, the call and the definitions behind its statement. The page lists the whole
# functions of each step as the source has them, and marks exactly the lines of the screen.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/screens.sh
. tests/support/why.sh

# lists <code>: the page agrees with the source and the screen, and a line with this text has run.
lists() { holds "the page lists '$1'" python3 "$root/tests/support/listed_code.py" why.html "$screen" "$draft/raft.c" "$1"; }

# The head of a loop around the statement.
plant_patch ../mutants/student/12-entries-of-older-terms-counted "$compact"
explain TestStrictFigure8 --seed 1
quotes 'for (uint64_t n = last_index(rf); n > rf->commit_index; n--)'
lists 'n > rf->commit_index'

# The call that passed its arguments.
plant_patch why/acknowledges-its-own-end "$compact"
explain TestFailNoAgree2B --seed 1
quotes 'acknowledged(rf, peer, last_index(rf));'
lists 'last_index(rf));'

cp why.html plain.html
capture 1 "${why[@]}" --verbose
holds 'the page is the same with --verbose' cmp plain.html why.html
holds 'and has its table' grep -q 'your variables at' why.html

# The definition of a local variable, in a file with the line ends of Windows.
plant_patch ../mutants/student/09-off-by-one-after-a-snapshot "$compact"
sed -i 's/$/\r/' "$draft/raft.c"
explain TestSnapshotBasic2D --seed 1
quotes 'size_t gone = '
lists 'size_t gone ='

# The return of a helper that a condition has tested.
rm -r "$draft" && mkdir "$draft"
sed 's/args->last_log_index >= last_index(rf)/args->last_log_index + 99 >= last_index(rf)/' "$root/$compact" >"$draft/raft.c"
explain TestFailAgree2B --seed 1
has 'last_log_index \+ 99'
lists 'last_log_index + 99'

# The helper that a waiting loop tests comes before the hints.
rm -r "$draft" && mkdir "$draft"
read -ra flags < <("$lab" flags)
holds 'the mutant compiles' env -C "$root" tools/mutants/mutant_build.sh \
    course/labs/txn/mutants/55-never-wounds-locks-by-age.patch "$scratch/bug.so" "${CC:-cc}" "${flags[@]}"
find bug -name '*.[ch]' -exec cp -t "$draft" {} +
explain TestTxnOpposite --seed 1 --policy random --lab txn
has 'in try_locks\(\), participant.c: [0-9]+ \| '

# A request belongs to the thread that has filled it in and sent it, even in a run that passes.
plant_patch why/sends-its-end-as-committed tests/designs/raft.c
"$lab" run --servers 3 --load 100ms --duration 3s -o told.json >/dev/null
capture 0 "$lab" why told.json --seed 1 --impl "$draft" --seconds 3600
joined "$screen" >"$out"
has 'in replicate\(\), sent AppendEntries'
has 'leader_commit = last_index\(rf\)'
lists '.leader_commit = last_index(rf)'

facts_end
