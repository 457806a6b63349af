#!/usr/bin/env bash
# group: tools
# covers: tester/debug/diagnose tests/mutants/causes tests/support/causes.sh
#
# The report of a service's failure states what happened to the operation and its
# requests (docs/diagnosis.md). Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
# shellcheck source=tests/support/causes.sh
. tests/support/causes.sh

causes <tests/mutants/causes/services.txt

if thorough; then
    plant causes/604
    shows 1 '^hint .*: at [0-9.]+ s server . restarted from a snapshot' \
        why TestSnapshotRecover3B --seed 1 --seconds 1 --impl "$so" -o "$scratch/why.html"
fi
facts_end
