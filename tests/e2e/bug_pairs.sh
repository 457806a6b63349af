#!/usr/bin/env bash
# group: tools
# covers: tester/debug/diagnose tester/grade/losses.c tests/support/bug_pairs.py
#
# A second bug never makes a diagnosis or a list of losses false (docs/diagnosis.md).
# SEED=N draws other pairs.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

pairs=4
! thorough || pairs=24
tally tests/support/bug_pairs.py "${SEED:-1}" $pairs
facts_end
