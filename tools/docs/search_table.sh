#!/usr/bin/env bash
# Measures the table of tester/debug/README.md again: a minute. To add a row, write its
# first two columns and its last one. Part of "make docs SLOW=1".
set -u
cd "$(dirname "$0")/../.." || exit 2
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
export NO_COLOR=1 LC_ALL=C XDG_STATE_HOME=$scratch/state
TIMEFORMAT='%U %S'

# measure <patch> [option...]: print the four columns of figures.
measure() {
    local impl=build/plain/mutants/$1.so found=$scratch/found.json
    { time ./raftlab search "${@:2}" -j 1 --impl "$impl" -o "$found"; } \
        >"$scratch/said" 2>"$scratch/cpu"
    if ! grep -q '^found: ' "$scratch/said"; then
        echo "$0: nothing found in $*" >&2
        exit 1
    fi
    ./raftlab run "$found" --impl "$impl" --trace "$scratch/trace" >/dev/null
    printf ' %s |' "$(awk '/^found: / { print $2 }' "$scratch/said")" \
        "$(grep -cE '"what":"(sent|answered)"' "$scratch/trace")" \
        "$(awk '/ steps judged/ { print $1 }' "$scratch/said")" \
        "$(awk 'END { printf "%.1f", $1 + $2 }' "$scratch/cpu")"
}

while IFS= read -r line <&3; do
    if [[ $line =~ ^\|\ .(raft|kv|student)/[0-9] ]]; then
        IFS='|' read -r _ patch options _ _ _ _ otherwise _ <<<"$line"
        # shellcheck disable=SC2086 # several words
        figures=$(measure ${patch//\`/} ${options//\`/}) || exit 1
        line="|$patch|$options|$figures$otherwise|"
    fi
    printf '%s\n' "$line"
done 3<tester/debug/README.md >"$scratch/search.md"
sed "s/measured with raftlab [0-9.]*[0-9]/measured with $(./raftlab --version)/" "$scratch/search.md" \
    >tester/debug/README.md
