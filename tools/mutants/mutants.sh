#!/usr/bin/env bash
# make mutants: judges every planted bug on all processors, and writes
# build/mutants.json and the tables of docs/kill-matrix.md and
# tests/mutants/RESULTS.md. A result is kept as
# long as patch, program and solutions stay the same, so an interrupted run goes on
# where it was.
# Usage: tools/mutants/mutants.sh [NAME...]
# A name is a corpus, or a folder of tests/mutants/. Only the rows of corpora that
# were judged completely change, and none if SEED or SEEDS is set. JOBS limits the
# number of processors.
set -u
cd "$(dirname "$0")/../.." || exit 2
# The tests were developed with seeds from 1.
export seed=${SEED:-500001} most=${SEEDS:-400}
results=build/mutants/results/$seed-$most-$(cat build/plain/raftlab tools/mutants/mutant.sh tools/mutants/mutants.jq \
    {raft,fullraft,kv*,shard*,tests/plugins/compact,tests/stages/*}/*.[ch] | sha256sum | cut -c-16)
export results
mkdir -p "$results" || exit 2

query() { jq -L tools/mutants "${@:2}" "include \"mutants\"; $1"; }

# judge <patch> <name> <corpus> <mode>: print its result as a line of JSON.
judge() {
    local seeds=$most result
    [ "$4" != first ] || seeds=3
    [[ $3 != references && $3 != seconds ]] || seeds=1
    # A rubric gives each test its own number of seeds; episodes have hundreds.
    [ "$4" != grade ] || [ "$seeds" = 1 ] || seeds=${SEEDS:-1000000}
    if grep -qx 'Harm: none' "$1"; then
        seeds=$((seeds < 20 ? seeds : 20))
    fi
    result=$results/$4-$(grep -v '^Why: ' "$1" | sha256sum | cut -c-16)
    if [ ! -e "$result" ]; then
        # Some mechanical mutants send without end, for minutes of CPU time.
        (
            [ "$seeds" != 1 ] || ulimit -t 20
            tools/mutants/mutant.sh "$4" "$1" "$seed" "$seeds" >"$result.$$"
        ) || return 1
        mv "$result.$$" "$result"
        echo "$2: $(jq -r '.killed_at // "survives"' "$result")" >&2
    fi
    jq -c --arg name "$2" --arg corpus "$3" --arg why "$(sed -n 's/^Why: //p' "$1")" \
        '. + {$name, $corpus, $why}' "$result"
}
export -f judge

for name; do
    [[ $name =~ ^(labs|mechanical|references|seconds)$ || ($name =~ ^[a-z0-9]+$ && ! $name =~ ^(right|causes|named)$ &&
        -d tests/mutants/$name) ]] || {
        echo "mutants: there is no corpus '$name'; docs/kill-matrix.md lists them" >&2
        exit 2
    }
done

{
    printf '%s\n' tests/mutants/*/*.patch | grep -vE '(right|/causes|/named)/'
    for name in mechanical references seconds; do
        [[ $# != 0 && " $* " != *" $name "* ]] || tools/mutants/mutate.sh build/mutants/$name
    done
} | query "[inputs] | chosen(\$names | split(\" \"))" -Rn --arg names "$*" >"$results/chosen" || exit 2

# shellcheck disable=SC2016 # $@ is that of the inner shell
query '.patches[] | .path, .name, .corpus, (.corpus | mode)' -r <"$results/chosen" |
    xargs -r -n 4 -P "${JOBS:-$(nproc)}" bash -c 'judge "$@"' judge |
    query 'sort_by(.name) | summary' -s >"$results/all"
[ "${PIPESTATUS[*]}" = '0 0 0' ] || exit 2
mv "$results/all" build/mutants.json
jq -r '.corpora | to_entries[] | "\(.key): \(.value | tojson)"' build/mutants.json
[ -z "${SEED-}${SEEDS-}" ] || exit 0

# write_tables <document> <function of mutants.jq>
write_tables() {
    {
        sed '/^<!-- make mutants/q' "$1"
        query "tables($2; \$old; \$chosen[0].complete)" -r --slurpfile chosen "$results/chosen" \
            --rawfile old <(sed '1,/^<!-- make mutants/d' "$1") <build/mutants.json
    } >"$results/matrix" && mv "$results/matrix" "$1"
}
write_tables docs/kill-matrix.md totals && write_tables tests/mutants/RESULTS.md details &&
    jq -r '"tables updated for: \(.complete | if . == [] then "no corpus" else join(", ") end)"' \
        "$results/chosen"
