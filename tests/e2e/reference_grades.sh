#!/usr/bin/env bash
# Each lab's reference earns all points of a default grade. Other scripts grade with fewer seeds.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

each_reference_earns_all_points() {
    local rubric name report=$case_folder/report.json
    for rubric in course/labs/*/rubric.json; do
        name=$(basename "${rubric%/*}")

        # make grade does this, and mistake_table.sh gives another Raft a default grade.
        [ "$name" != raft ] || continue

        shows 0 '^total +([1-9][0-9]*) of +\1 ' grade --lab "$name" --report "$report"
        json_has "$report" '.status == "graded" and .score == .max_score and .provisional == null'
    done
}

run_cases "$@"
