#!/usr/bin/env bash
# A grade depends on the submission, the rubric and the records, but not on what has
# happened to the output folder before (docs/deadlines.md, "Regrading").
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
history=tests/support/history.py

holds 'a killed compiler costs no points' $history killed "$lab" "$scratch/killed"
for ((seed = 1; seed <= EFFORT; seed++)); do
    holds "after the steps of seed $seed, the grades are those of a new folder" $history steps "$lab" "$scratch/$seed" $seed
done
facts_end
