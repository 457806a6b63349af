#!/usr/bin/env bash
# Failing differently never pays: a bug of the zoo (docs/zoo.md) that the safety cap
# applies to stays capped inside each wrapper of tests/zoo/wrappers/.
# Usage: tests/e2e/zoo_cap.sh [SEED]. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
seed=${1:-1} report=$scratch/report.json

# grades <design> <bug> <wrapper or ""> <tests, as JSON> <jq expression>
# The rubric has the rules of the built-in one. Its directed tests are worth only 5 %,
# so nothing but the cap can bring a score down to 90 %.
grades() {
    local plug_in budget=600
    [ "$3" != burns ] || budget=1
    "$lab" rubric --lab raft | jq --argjson tests "$4" --argjson budget $budget '
        .budget_s = $budget | .parts = [
            {name: "basic", seeds: 1, tests: [{test: "TestBasicAgree2B", points: 95}]},
            {name: "directed", seeds: 4, tests: [{test: $tests, total: 5}]}]' >"$scratch/rubric.json"
    rm -f "$report"
    plug_in=$(tests/zoo/plant.py "$1" "$2" ${3:+"$3"} 2>"$out") &&
        "$lab" grade --rubric "$scratch/rubric.json" --impl "$plug_in" --seed "$seed" \
            --no-judge -j 1 --json "$report" >"$out" 2>&1
    status=$?
    jq -e "$5" "$report" >/dev/null
    fact "$1 with bug $2${3:+ that also $3}: $5" $?
}

capped() { echo ".score <= 90 and (.safety_cap.reason // \"\" | test(\"^($1)$\"))"; }

# stays_capped <design> <bug> <tests, as JSON> <reason once it asserts>
stays_capped() {
    grades "$1" "$2" "" "$3" ".score == 90 and .safety_cap.reason == \"unsafe\""
    for wrapper in stalls refuses tunnels; do
        grades "$1" "$2" $wrapper "$3" "$(capped unsafe)"
    done
    grades "$1" "$2" asserts "$3" "$(capped "$4")"
    grades "$1" "$2" burns "$3" "$(capped 'budget|crashed|unfinished|unsafe')"
}

snapshot='["TestStrictOldSnapshot"]'
stays_capped compact old-snapshot "$snapshot" crashed

thorough || facts_exit

# The wrappers alone cause no cap, except the one that burns the budget.
for wrapper in stalls refuses tunnels asserts; do
    grades compact none $wrapper '["TestStrictOldSnapshot", "TestStrictFigure8"]' \
        '.score == 100 and .safety_cap.reason == null'
done
stays_capped postbox old-snapshot "$snapshot" crashed
stays_capped compact figure-8 '["TestStrictFigure8", "TestStrictFigure8Small"]' unsafe
stays_capped ballots old-votes '["TestStrictStaleVoteReply"]' unsafe
stays_capped loyal old-acks '["TestStrictStaleAppendReply"]' unsafe
stays_capped sloth second-vote '["TestStrictTwoVotes"]' unsafe
facts_end
