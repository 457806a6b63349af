#!/usr/bin/env bash
# Which tests catch the bug of one patch? Runs what `raftlab grade` runs, suite by
# suite, and finds a seed at which each fails by a rule of the class that
# the patch names (docs/kill-matrix.md).
# Usage: tools/mutants/mutant.sh show|json|first PATCH FIRST_SEED SEEDS [COPY]
#   show   in words; exit status 1 if the mutant survives
#   json   as one object
#   first  the same, but stop at the first suite that kills it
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
ulimit -t 6 # a run that takes longer is not judged
labs=$(tools/manifest.sh parts "$(sed -nE 's,^\+\+\+ [^/]*/([a-z0-9]*)/.*,\1,p' "$patch" | head -n 1)")
: "${labs:=2}"
$lab list --json >"$scratch/tests"
: >"$scratch/kills"

# run <suite> <from> <to> [option]: note what fails with these seeds, counted from 1.
run() {
    local tests status
    mapfile -t tests < <(jq -r -L tools/mutants --arg labs "$labs" --arg suite "$1" \
        --argjson to "$3" 'include "mutants"; tests_of($labs; $suite; $to)' \
        "$scratch/tests")
    [ ${#tests[@]} != 0 ] || return 0
    $lab test "${tests[@]}" --impl "$so" --policy mixed "${options[@]}" "${@:4}" \
        --seed $((first + $2 - 1)) --seeds $(($3 - $2 + 1)) \
        --json "$scratch/report" >/dev/null
    status=$?
    [ $status -le 1 ] || exit 2
    jq -c -L tools/mutants --arg harm "$harm" --argjson first "$first" \
        'include "mutants"; kills($harm; $first)' "$scratch/report" >>"$scratch/kills"
    return $status
}

is_killed() { grep -q "\"suite\":\"${1:-.*}\".*\"expected\":true" "$scratch/kills"; }

# The first failure is mostly of the right class.
try() { run "$@" --fail-fast || is_killed "$1" || run "$@"; }

# Beyond the 20 seeds of a graded run, only survivors go on.
from=1
for to in 1 4 20 100 400 "$seeds"; do
    [ "$to" -le "$seeds" ] || to=$seeds
    for suite in standard directed swarm; do
        [ "$from" -le "$to" ] || break
        if [ "$mode" = first ] || [ "$to" -gt 20 ]; then
            is_killed || try $suite "$from" "$to"
        else
            is_killed $suite || try $suite "$from" "$to"
        fi
    done
    from=$((to + 1))
done

jq -sc -L tools/mutants --arg name "$(basename -- "$2" .patch)" --arg harm "$harm" \
    --argjson seeds "$seeds" \
    'include "mutants"; {$name, $harm, $seeds} + result' "$scratch/kills" |
    if [ "$mode" = show ]; then
        jq -r -L tools/mutants 'include "mutants"; sentences'
        is_killed
    else
        cat
    fi
