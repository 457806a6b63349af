#!/usr/bin/env bash
# needs: deps-browser
#
# If a failure has a diagnosed mistake, each of its views leads with it, and shows what it names.
# SEED=N draws other bugs. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
seed=${SEED:-1}

# ---- A kind's story is the one that removes its rule ----

told=$(COLUMNS=0 "$lab" explain mistakes | tr -s ' \n' ' ' | grep -oE -- '- [a-z-]+: [^:]*story [a-z0-9-]+' |
    sed -E 's/- ([a-z-]+):.*story (.*)/\2/' | sort)
holds 'each story that removes a rule belongs to one kind' \
    diff <(echo "$told") <(grep -l '"mutant"' tester/debug/playground/stories/* | xargs basename -s .json | sort)

# ---- The terminal, a grade and its files ----

if thorough; then
    tally python3 -B tests/support/mistake_views.py "$seed" $((EFFORT == 1 ? 4 : 0)) $((2 * EFFORT))
else
    tally python3 -B tests/support/mistake_views.py "$seed" 1 0
fi

patch -so "$scratch/voter.c" tests/plugins/compact/raft.c tests/mutants/student/14-*.patch
shows 1 '^a server voted for a candidate whose log .*: 2 tests fail' \
    test TestFailAgree2B TestBackup2B --impl "$scratch/voter.c"
has '^  as TestFailAgree2B: a server voted for a candidate'

# ---- The pages ----

if ! thorough; then
    tally python3 -B tests/support/class_pages.py "$lab"
elif needs chromedriver 'the pages' && needs npm 'the pages'; then
    holds 'axe-core is installed' tests/support/npm_install.sh "$scratch/axe"
    tally /usr/bin/python3 -B tests/support/class_pages.py "$lab" "$scratch/axe/node_modules/axe-core/axe.min.js"
    tally /usr/bin/python3 -B tests/support/captions_in_sight.py "$lab" "$seed" $((5 * EFFORT))
fi
facts_end
