#!/usr/bin/env bash
# Failing differently never pays: a bug of the zoo (tests/zoo/README.md) that the safety cap
# applies to stays capped inside each wrapper of tests/zoo/wrappers/.
# Usage: tests/e2e/zoo_cap.sh [SEED]. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
seed=${1:-1} report=$scratch/report.json

# grades <design> <bug> <wrapper or ""> <jq expression>
# The rubric has the rules of the built-in one. Its directed tests are worth only 5 %,
# so nothing but the cap can bring a score down to 90 %.
grades() {
    local plug_in budget=600
    [ "$3" != burns ] || budget=1
    "$lab" rubric --lab raft | jq --argjson budget $budget '
        .budget_s = $budget | .seeds = 1 | .parts = [
            {name: "basic", tests: [{test: "TestBasicAgree2B", points: 95}]},
            {name: "directed", tests: [{test: "strict", total: 5}]}]' >"$scratch/rubric.json"
    rm -f "$report"
    plug_in=$(tests/zoo/plant.py "$1" "$2" ${3:+"$3"} 2>"$out") &&
        "$lab" grade --rubric "$scratch/rubric.json" --impl "$plug_in" --seed "$seed" \
            --no-judge -j 1 --json "$report" >"$out" 2>&1
    status=$?
    is_true "$4" "$report"
    fact "$1 with bug $2${3:+ that $3}: $4" $?
}

# stays_capped <design> <bug> <the cap's reason once it asserts>
stays_capped() {
    local wrapper
    grades "$1" "$2" "" '.score == 90 and .safety_cap.reason == "unsafe"'
    for wrapper in stalls refuses tunnels; do
        grades "$1" "$2" $wrapper '.score <= 90 and .safety_cap != null'
    done
    grades "$1" "$2" asserts ".score == 90 and .safety_cap.reason == \"$3\""
    # On a slow machine the budget may end in the first test, which then earns nothing.
    grades "$1" "$2" burns '.score <= 90 and (.safety_cap or .provisional)'
}

stays_capped compact old-snapshot crashed

thorough || facts_exit

# The wrappers themselves are safe. Only the one that stalls breaks the contract (R5).
grades compact none stalls '.score > 85 and (.safety_cap.reason | . != "unsafe" and . != "crashed")'
for wrapper in refuses tunnels asserts; do
    grades compact none $wrapper '.score > 95 and .safety_cap == null'
done
stays_capped ballots old-votes unsafe

stays_capped compact figure-8 unsafe
stays_capped postbox old-snapshot crashed
facts_end
