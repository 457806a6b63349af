#!/usr/bin/env bash
# needs: zoo/*.so
#
# Every design of the zoo (tests/zoo/README.md) passes without a warning, only the known
# directed tests do not apply to it, and a sample of its planted bugs is caught by
# directed tests. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
report=$scratch/report.json
mapfile -t designs < <(sed -n 's/^\([a-z]\+\) .*/\1/p' tests/zoo/designs.txt)
counted designs ${#designs[@]} "$(grep -cvE '^(#|$)' tests/zoo/designs.txt)"
# A leader's no-op commits the entry that these two need uncommitted.
figure_8='TestStrictFigure8 TestStrictFigure8Small'
declare -A inapplicable=([postbox]=$figure_8 [pairs]=$figure_8 [core]=$figure_8)

# passes <design> <seed> <part...>: the parts include strict. The seed also chooses
# the policy.
passes() {
    "$lab" test "${@:3}" --impl "build/plain/zoo/$1.so" --policy mixed --seed "$2" -j 1 \
        --json "$report" >"$out" 2>&1
    status=$?
    [ $status = 0 ] && ! grep -q warning "$out" &&
        is_true '.passed > 40 and all(.tests[].runs[]; (.advice_count // 0) == 0)' "$report"
    fact "$1 passes ${*:3} with seed $2" $? "$(grep -v '^pass' "$out")"
    local found
    found=$(jq -r '[.tests[] | select(.not_applicable > 0).name] | sort | join(" ")' "$report")
    [ "$found" = "${inapplicable[$1]-}" ]
    fact "and the tests that do not apply are: ${inapplicable[$1]-none}" $? "$found"
}

# caught <design:bug...>
caught() {
    tally tests/zoo/matrix.py "$@"
    [ "$(grep -c ': directed ' "$out")" = $# ]
    fact "and directed tests catch all $#" $?
}

passes postbox 1 strict 2A 2B
caught postbox:figure-8

thorough || facts_exit

holds "every patch applies to every design that can have its bug" tests/zoo/plant.py --check
passes sloth 2 strict 2A 2B
caught ballots:old-votes pigeon:old-acks pigeon:figure-8
for i in "${!designs[@]}"; do
    passes "${designs[i]}" $((3 + i)) 2 contract strict swarm
    for ((round = 1; round < EFFORT; round++)); do
        passes "${designs[i]}" $((100 * round + 1 + i)) 2 'TestContract[!L]*' strict swarm
    done
done
# Each bug once, and each design at least once.
caught postbox:commit-too-far loyal:old-votes loyal:refusal-resets-timer \
    sloth:vote-not-saved sloth:old-snapshot drip:previous-term core:log-always-cut \
    pigeon:second-vote pigeon:term-lost pairs:old-leader pairs:entries-not-saved \
    compact:one-copy-short ballots:logs-not-compared drip:old-acks
facts_end
