#!/usr/bin/env bash
# tools/stages.sh hides neither a skip nor a stage that ends badly.
set -u
cd "$(dirname "$0")/../.." || exit 2
lab=tools/stages.sh
. tests/support/facts.sh
export STAGES=$scratch/stages CI='' MAY_SKIP=''
printf 'ok 2 - cage # %s no sandbox\n' SKIP >"$scratch/all"
echo '1 passed, 0 failed, 199 skipped' | cat "$scratch/all" - >"$scratch/some"

shows 0 '^1 passed, 0 failed$' run plain true
shows 1 '^0 passed, 1 failed$' run broken false
shows 1 '^0 passed, 1 failed$' run empty echo '0 passed, 0 failed'
shows 1 '^5 passed, 1 failed$' run died sh -c 'echo 5 passed, 0 failed; exit 3'
shows 0 '^0 passed, 0 failed, 1 skipped$' run all cat "$scratch/all"
shows 0 '^skipped in some: cage: no sandbox' run some cat "$scratch/some"
shows 0 '^2 passed, 0 failed, 200 skipped$' sum plain some all
shows 1 '^again: make check-broken$' sum plain broken
CI=true shows 0 '^1 passed' sum plain
CI=true shows 1 'a skip is an error' sum plain some
CI=true MAY_SKIP=sandbox shows 0 '199 skipped$' sum plain some

# The library counts a skip apart, and accepts no empty or unfinished run.
facts() { bash -c ". tests/support/facts.sh; $1; facts_end"; }
expect 0 '^1 passed, 0 failed, 3 skipped$' facts 'needs sh && holds x true; needs /none y 3'
expect 0 '^7 passed, 0 failed$' facts 'tally echo 7 passed, 0 failed'
expect 1 '^0 passed, 2 failed$' facts 'tally echo 7 passed, 1 failed; tally true'
expect 1 '^0 passed, 0 failed$' facts true
facts_end
