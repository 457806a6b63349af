#!/usr/bin/env bash
# group: labs
# covers: tests/mutants course/labs
#
# Each mistake that a lab text names, and each clause of the contract, has a line in
# tests/mutants/named.txt. Its mutant loses points in that lab's grade, and the report
# has the words that the lab text promises. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
report=$scratch/report.json

lines() { grep -v '^#' tests/mutants/named.txt | sed 's/ *| */|/g'; }
mistakes() { sed -n '/^## Common mistakes/,/^## [^C]/p' "course/labs/$1/README.md" | grep '^| ' | tail -n +2; }

# unlisted <lab>: prints the mistakes of its table that have no line.
unlisted() {
    mistakes "$1" | grep -vFf <(lines | awk -F '|' -v lab="$1" '$1 == lab { print "| " $2 }')
}
for name in course/labs/*; do
    unlisted "${name##*/}" >"$out"
    fact "each mistake of ${name##*/} has a mutant" "$(wc -l <"$out")"
done
sed -nE 's/^\| ([A-Z][0-9]+) \|.*/\1/p' docs/raft-contract.md | grep -vxFf <(lines | cut -d '|' -f 2) >"$out"
fact "each clause has a mutant" "$(wc -l <"$out")"

# loses <lab> <test> <plug-in> [option...]
loses() {
    rm -f "$report"
    "$lab" grade "$2" --lab "$1" --impl "$3" --report "$report" -j 1 "${@:4}" >"$out" 2>&1
    jq -e '.score < .max_score and any(.tests[]; .failure)' "$report" >/dev/null 2>&1
}

# is_as_promised <lab> <mistake>: one of the quotations in its row is in the report.
is_as_promised() {
    # shellcheck disable=SC2016 # backquotes of Markdown
    mistakes "$1" | grep -F "| $2" | awk -F '|' '{ print $(NF - 1) }' | grep -o '`[^`]*`' |
        tr -d '`' >"$scratch/promised"
    [ ! -s "$scratch/promised" ] || grep -qFf "$scratch/promised" "$out"
}

while IFS='|' read -r name what mutant test; do
    patch=$(echo tests/mutants/"$mutant"-*.patch)
    so=$scratch/${mutant/\//-}.so
    thorough || [[ $name == 0-warmup || $test != Test* ]] || continue
    [[ $what =~ ^[A-Z][0-9]+$ ]] || grep -qF -- "$what" "course/labs/$name/README.md" ||
        fact "the text of $name has '$what'" 1
    [ -e "$so" ] || tools/mutants/mutant_build.sh "$patch" "$so" cc "${flags[@]}"
    case $test in
    refused) shows 2 'cannot be simulated' grade --lab "$name" --impl "$so" --report "$report" ;;
    warns:*) shows 1 '^0 passed, 1 failed' test "${test#*:}" --impl "$so" ;;
    *)
        { loses "$name" "$test" "$so" --seeds 1 && is_as_promised "$name" "$what"; } ||
            { loses "$name" "$test" "$so" && is_as_promised "$name" "$what"; }
        fact "$name, $what: $mutant loses points in $test" $?
        ;;
    esac
done < <(lines)
facts_end
