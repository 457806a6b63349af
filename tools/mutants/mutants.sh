#!/usr/bin/env bash
# make mutants: judges every planted bug on all processors, and writes
# build/mutants.json and the tables of docs/kill-matrix.md and
# tests/mutants/RESULTS.md. A result is kept as
# long as patch, program and solutions stay the same, so an interrupted run goes on
# where it was.
# Usage: tools/mutants/mutants.sh [FOLDER...]    of tests/mutants/, or "mechanical";
#                                        with folders it writes no tables
set -u
cd "$(dirname "$0")/../.." || exit 2
# The tests were developed with seeds from 1.
export seed=${SEED:-500001} most=${SEEDS:-400}
results=build/mutants/results/$seed-$most-$(cat build/plain/raftlab tools/mutants/mutant.sh \
    {raft,kv*,shard*,tests/plugins/compact}/*.[ch] | sha256sum | cut -c-16)
export results
mkdir -p "$results" || exit 2

# judge <patch>: print its result as a line of JSON.
judge() {
    local name=${1#*/mutants/} corpus=catalogue mode=json seeds=$most result
    case $name in
    raft/0* | raft/1[0-4]*) corpus=labs ;;
    blind/*) corpus=blind ;;
    mechanical/*) corpus=mechanical mode=first seeds=3 ;;
    esac
    ! grep -qx 'Harm: none' "$1" || seeds=$((most < 20 ? most : 20))
    result=$results/$(grep -v '^Why: ' "$1" | sha256sum | cut -c-16)
    if [ ! -e "$result" ]; then
        tools/mutants/mutant.sh $mode "$1" "$seed" "$seeds" >"$result.$$" || return 1
        mv "$result.$$" "$result"
        echo "$name: $(jq -r '.killed_at // "survives"' "$result")" >&2
    fi
    jq -c --arg name "${name%.patch}" --arg corpus $corpus \
        --arg why "$(sed -n 's/^Why: //p' "$1")" '. + {$name, $corpus, $why}' "$result"
}
export -f judge

patches() {
    local folder
    for folder; do
        if [ "$folder" = mechanical ]; then
            tools/mutants/mutate.sh build/mutants/mechanical
        else
            printf '%s\n' "tests/mutants/$folder"/*.patch
        fi
    done
}

folders=("$@")
[ $# != 0 ] || folders=(raft blind catalogue student kv race mechanical)
# shellcheck disable=SC2016 # $0 is that of the inner shell
patches "${folders[@]}" | xargs -n 1 -P "$(nproc)" bash -c 'judge "$0"' |
    jq -s -L tools/mutants 'include "mutants"; sort_by(.name) | summary' >"$results/all"
[ "${PIPESTATUS[*]}" = '0 0 0' ] || exit 2
mv "$results/all" build/mutants.json
jq -r '.corpora | to_entries[] | "\(.key): \(.value | tojson)"' build/mutants.json
[ $# = 0 ] || exit 0

# write_tables <document> <function of mutants.jq>
write_tables() {
    {
        sed '/^<!-- make mutants/q' "$1"
        jq -r -L tools/mutants "include \"mutants\"; $2" build/mutants.json
    } >"$results/matrix" && mv "$results/matrix" "$1"
}
write_tables docs/kill-matrix.md totals_table &&
    write_tables tests/mutants/RESULTS.md mutant_tables
