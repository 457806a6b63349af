#!/usr/bin/env bash
# needs: raftcore-queued.so
#
# The references pass every step of both scenario languages (docs/scenario-reference.md). A fault has a case of its
# own where it can, because a second fault may hide from the oracles that the first does not count as one.
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
cases=tests/data/scenarios/every_step.txt

# A case leaves out the format and the title.
grep '^{' $cases | jq -c '{format: "raftlab-scenario/1", title: ([.steps[].do] | join(", "))} + .' >"$scratch/all"

# covered <table> <jq condition>: the cases that meet the condition have each step of the table.
covered() {
    sed -n 's/^STEP([A-Z_]*, "\([a-z_]*\)".*/\1/p' "tester/cluster/scenario/format/$1" | sort >"$scratch/words"
    counted "rows of $1" "$(wc -l <"$scratch/words")" "$(grep -c '^STEP' "tester/cluster/scenario/format/$1")"
    jq -r "select($2) | .steps[].do" "$scratch/all" | sort -u >"$scratch/played"
    holds "each step of $1 has a case in $cases" diff "$scratch/words" "$scratch/played"
}
covered steps.def '.like == null'
covered like_steps.def '.like != null'

# play <seeds> [options...]: every run must pass, so none may be "not applicable".
play() {
    local scenario impl played=0
    while read -r scenario; do
        played=$((played + 1)) impl=()
        [[ $scenario != *'"do":"disk"'* ]] || impl=(--impl build/plain/raftcore-queued.so)
        echo "$scenario" >"$scratch/$played.json"
        "$lab" run "$scratch/$played.json" --seeds "$@" -j 1 --no-diagnosis "${impl[@]}" >"$out" 2>&1 </dev/null
        status=$?
        [[ $status == 0 && $(<"$out") == *$'\n'"$1 passed, 0 failed" ]]
        fact "$1 seeds of ${scenario#*\"title\":}" $?
    done <"$scratch/all"
    counted cases $played "$(grep -cv '^#\|^$' $cases)"
}

play 3

play 40 --seed 100 --policy mixed
facts_end
