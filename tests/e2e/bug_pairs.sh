#!/usr/bin/env bash
# A second bug never makes a diagnosis or a list of losses false (docs/diagnosis.md).
# SEED=N draws other pairs.
#
# Law: A second bug that leaves a failure as it was is never its `mistake:`, and a list of losses names each
# failed test.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

tally tests/support/bug_pairs.py "${SEED:-1}" $((4 * EFFORT))
facts_end
