#!/usr/bin/env bash
# Which policy finds which mistake of tests/mutants/schedule, and at what price: the
# table of sim/README.md. A seed finds one if one of the tests fails at it.
# Usage: tools/mutants/policies.sh [SEEDS], after make has built the mutants (make check-policies).
set -u
cd "$(dirname "$0")/../.." || exit 2
seeds=${1:-20}
policies=(random pct pos surw stall stall-long)
tests=(2A 2B 2D TestUnreliableChurn2C)
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
TIMEFORMAT='%U %S'

# finds <mutant> <policy>: how many seeds find it. (Keys of a report are sorted.)
finds() {
    ./raftlab test "${tests[@]}" --impl "build/plain/mutants/schedule/$1.so" --policy "$2" \
        --seeds "$seeds" -j 1 --json "$scratch/report.json" >/dev/null 2>&1
    [ $? -le 1 ] || return 1
    grep -oE '"(seed|verdict)": *[^,}]*' "$scratch/report.json" |
        awk '/^"seed/ { seed = $0 } /^"verdict/ && !/"pass"|"not / { print seed }' |
        sort -u | wc -l
}

# row <title> <expression of awk>: a figure for each policy, over all mutants.
row() {
    printf '| %s |' "$1"
    for policy in "${policies[@]}"; do
        awk -v seeds="$seeds" "NF == 1 { mutants++; found += \$1 } NF == 2 { cpu += \$1 + \$2 }
            END { printf \" %.2f |\", $2 }" "$scratch/$policy"
    done
    echo
}

echo "| seeds of $seeds that find |$(printf ' %s |' "${policies[@]}")"
echo "|---|$(printf -- '---|%.0s' "${policies[@]}")"
for patch in tests/mutants/schedule/*.patch; do
    name=$(basename "$patch" .patch)
    printf '| %s |' "$name"
    for policy in "${policies[@]}"; do
        if ! found=$({ time finds "$name" "$policy"; } 2>>"$scratch/$policy"); then
            echo " $name cannot be run: try make check-policies" >&2
            exit 2
        fi
        echo "$found" >>"$scratch/$policy"
        printf ' %d |' "$found"
    done
    echo
done
row 'CPU seconds for a seed' 'cpu / mutants / seeds'
row 'finds per CPU second' 'found / cpu'
