#!/usr/bin/env bash
# group: tools
# level: thorough
# covers: tester/grade/earlier.* tester/grade/standing.* tester/grade/class/batch.*
# covers: tests/support/history.py
#
# A grade depends on the submission, the rubric and the records, but not on what has
# happened to the output folder before (docs/deadlines.md, "Regrading").
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
history=tests/support/history.py

holds 'a killed compiler costs no points' $history killed "$lab" "$scratch/killed"
holds 'after the steps of seed 1, the grades are those of a new folder' $history steps "$lab" "$scratch/1" 1

exhaustive || facts_exit
# SEEDS="$(seq 100)" searches for longer.
for seed in ${SEEDS:-2}; do
    holds "and after those of seed $seed" $history steps "$lab" "$scratch/$seed" "$seed"
done
facts_end
