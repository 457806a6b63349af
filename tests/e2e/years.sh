#!/usr/bin/env bash
# The last table of docs/labs.md is what the program does: each name of each year
# selects the test beside it, and no year has a test that the table lacks.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# documented <year>: lines "name there, name here".
documented() {
    sed -n '/^### Every test /,$p' docs/labs.md | tr -d '`' | awk -F ' *[|] *' -v year="$1" '$3 ~ /^Test/ {
        for (i = split($3, names, ", "); i > 0; i--) {
            n = split(names[i], word, /[ ()-]+/)
            if (year < word[2] || year > word[n - 1]) continue
            for (k = split($2, stems, ", "); k > 0; k--) {
                pair = word[1] " " $4
                gsub(/[*]/, stems[k], pair)
                print pair
            }
        }
    }'
}

selected() { "$lab" list "$@" | grep -o '^Test[^ ]*' | sort; }

for year in 2016 2018 {2020..2026}; do
    documented "$year" >"$scratch/$year"
    diff <(cut -d ' ' -f 2 "$scratch/$year" | sort) <(selected "$year:") >"$out" &&
        mapfile -t names < <(cut -d ' ' -f 1 "$scratch/$year") &&
        diff <(selected "${names[@]/#/$year:}") <(selected "$year:") >"$out" &&
        "$lab" list "${names[@]}" >"$out"
    fact "$year: the documented tests, by their names with and without the year" $?
done

# Each pair once, in the first year that has it.
(cd "$scratch" && awk '!seen[$0]++ { print FILENAME ":" $0 }' 20??) |
    while read -r name here; do
        [[ $("$lab" list "$name") == *$'\n'"$here "* ]] || echo "$name is not $here"
    done >"$out"
[ ! -s "$out" ]
fact "each name selects its own test" $?

shows 0 '^TestBasic3A' list TestBasic4A
shows 0 '^TestSnapshotBasic2D' list TestSnapshot
shows 0 '^10 tests' list 2025:4C
shows 0 '^12 tests' list kvsrv
shows 0 '^pass +TestBasicRSM' replay 2025:TestBasic4A --seed 1
shows 2 "no test or part '2D' of 2020" test 2020:2D
shows 2 'of 2019 is known.* 2018 2020' test 2019:2A
facts_end
