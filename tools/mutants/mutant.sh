#!/usr/bin/env bash
# Which tests catch the bug of one patch? Runs what `raftlab grade` runs, suite by
# suite, and finds a seed at which each fails by a rule of the class that
# the patch names (docs/kill-matrix.md).
# Usage: tools/mutants/mutant.sh show|json|first|grade PATCH FIRST_SEED SEEDS [COPY]
#   show   in words; exit status 1 if the mutant survives
#   json   as one object
#   first  the same, but stop at the first suite that kills it
#   grade  the same, but with no more seeds than the lab's default grade has for
#          each test, and beginning with the first test that the patch names
# COPY is read in place of PATCH: `raftlab mutants` passes the decoded text.
set -u
mode=$1 patch=${5:-$(realpath -m -- "$2")} first=$3 seeds=$4
refuse() {
    echo "raftlab: $*" >&2
    exit 2
}
[[ -f $patch && -r $patch ]] || refuse "cannot read the patch $2"
command -v jq >/dev/null || refuse "mutants needs jq: apt-get install jq"
[ ${#first} -le 15 ] || refuse "--seed $first: must have 15 digits at most"
cd "$(dirname "$0")/../.." || exit 2
lab=build/plain/raftlab
harm=$(sed -n 's/^Harm:[[:blank:]]*//p' "$patch")
[[ ${harm:=any} =~ ^(safety|progress|cost|memory|race|warning|none|any)$ ]] ||
    refuse "$2: 'Harm: $harm' must be safety, progress, cost, memory, race," \
        "warning, none or any"
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
export XDG_STATE_HOME=$scratch
so=$scratch/mutant.so
options=()
[ "$harm" != race ] || options=(--race)
read -ra flags < <($lab flags "${options[@]}")
tools/mutants/mutant_build.sh "$patch" "$so" "${CC:-cc}" "${flags[@]}" 2>"$scratch/said" ||
    refuse "$2 cannot be built: $(head -n 5 "$scratch/said")"
[ "$mode" = show ] || options+=(-j 1)
folder=$(sed -nE 's,^\+\+\+ [^/]*/(tests/stages/)?([a-z0-9]*)/.*,\2,p' "$patch" | head -n 1)
case $folder in
    rsm) labs=RSM ;;
    lock) labs=lock ;;
    *) labs=$(tools/manifest.sh parts "$folder") ;;
esac
[ -n "$labs" ] || folder=raft labs=2
$lab list --json >"$scratch/tests"
: >"$scratch/kills"

# run <from> <to> <test or option>...: note what fails with these seeds, counted from 1.
run() {
    local status
    $lab test "${@:3}" --impl "$so" --policy mixed "${options[@]}" \
        --seed $((first + $1 - 1)) --seeds $(($2 - $1 + 1)) \
        --json "$scratch/report" >/dev/null
    status=$?
    [ $status -le 1 ] || exit 2
    jq -c -L tools/mutants --arg harm "$harm" --argjson first "$first" \
        'include "mutants"; kills($harm; $first)' "$scratch/report" >>"$scratch/kills"
    return $status
}

# is_killed <suite, or nothing for any>
is_killed() { grep -q "\"suite\":\"${1:-.*}\".*\"expected\":true" "$scratch/kills"; }

# try <suite, or nothing> <from> <to> <test>...: the first failure is mostly of the
# right class.
try() {
    [ $# -le 3 ] || run "${@:2}" --fail-fast || is_killed "$1" || run "${@:2}"
}

query() { jq -r -L tools/mutants --arg labs "$labs" "include \"mutants\"; $1" "$scratch/tests"; }

# Beyond the 20 seeds of a graded run, only survivors go on. The totals of the kill
# matrix are cumulative, so there a suite stops at 4 seeds if an earlier one kills.
by_suites() {
    local from=1 to suite tests
    for to in 1 4 20 100 400 "$seeds"; do
        [ "$to" -le "$seeds" ] || to=$seeds
        for suite in standard directed swarm; do
            [ "$from" -le "$to" ] || break
            [[ $mode != first && $to -le 20 ]] || ! is_killed '' || return
            if [[ $mode == json && $to -gt 4 ]] && is_killed standard; then return; fi
            if [[ $mode == json && $to -gt 4 && $suite == swarm ]] && is_killed directed; then break; fi
            mapfile -t tests < <(query "tests_of(\$labs; \"$suite\"; $to)")
            is_killed $suite || try $suite "$from" "$to" "${tests[@]}"
        done
        from=$((to + 1))
    done
}

as_graded() {
    local from=1 to named tests
    $lab rubric --lab "$folder" --expand |
        jq -r --argjson most "$seeds" '.seeds as $usual | .parts[].tests[] | select(.test) |
            "\([.seeds // $usual // $most, $most] | min) \(.test)"' >"$scratch/plan"
    [ -s "$scratch/plan" ] || refuse "lab $folder has no rubric"
    named=$(sed -n 's/^Test: \([^ ]*\).*/\1/p' "$patch" | head -n 1)
    while read -r to named; do
        try '' 1 "$to" "$named"
    done < <(grep -wF "${named:-no test}" "$scratch/plan")
    for to in $({ echo 1 && cut -d ' ' -f 1 "$scratch/plan"; } | sort -nu); do
        mapfile -t tests < <(awk -v to="$to" '$1 >= to { print $2 }' "$scratch/plan")
        is_killed '' || try '' "$from" "$to" "${tests[@]}"
        from=$((to + 1))
    done
}

name=$(basename -- "$2" .patch)
if [ "$mode" = grade ]; then as_graded; else by_suites; fi

jq -sc -L tools/mutants --arg name "$name" --arg harm "$harm" --argjson seeds "$seeds" \
    --argjson suites "$(query "suites_of(\$labs) | tojson")" \
    'include "mutants"; {$name, $harm, $seeds, $suites} + result' "$scratch/kills" |
    if [ "$mode" = show ]; then
        jq -r -L tools/mutants 'include "mutants"; sentences'
        is_killed ''
    else
        cat
    fi
