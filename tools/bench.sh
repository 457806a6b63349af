#!/usr/bin/env bash
# make bench: counts instructions, measures times, and writes build/bench.json; with
# BASE, the bench.json of another build, also runs both builds in turn and compares
# them. See docs/benchmarks.md.
# Usage: tools/bench.sh [PART [BASE]]; an empty PART means all.
set -eu
cd "$(dirname "$0")/.."
part=${1:-} base=${2:-} turns=3
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export LC_ALL=C

count_instructions() {
    if ! command -v valgrind >/dev/null; then
        echo "  no instructions: they need valgrind"
        return
    fi
    BENCH_DUMPS=$scratch/dump valgrind --quiet --tool=callgrind \
        --callgrind-out-file="$scratch/dump" --dump-before=read_instructions \
        build/plain/bench "$scratch/counts.json" ${part:+"$part"}
}

# Keep the build that was measured: it may be the base of a later one.
measure() {
    local files=(build/plain/bench build/plain/*.so) id
    read -r id _ < <(cat "${files[@]}" | cksum)
    BENCH_COUNTS=$scratch/counts.json build/plain/bench "$scratch/new.0" ${part:+"$part"}
    mkdir -p "build/benches/$id"
    cp "${files[@]}" "build/benches/$id"
    jq --sort-keys ".[\"bench.build\"] = $id" "$scratch/new.0" >build/bench.json.new
    mv build/bench.json.new build/bench.json
}

take_turns() {
    local id folder turn
    id=$(jq '.["bench.build"]' "$scratch/base.0")
    for folder in {build,"$(dirname "$base")"}/benches/"$id"; do
        [ -x "$folder/bench" ] || continue
        echo "both builds in turn, $turns times: medians, and the range of the ratios"
        for turn in $(seq $turns); do
            "$folder/bench" "$scratch/base.$turn" ${part:+"$part"} >/dev/null
            build/plain/bench "$scratch/new.$turn" ${part:+"$part"} >/dev/null
        done
        return
    done
    echo "the build of $base is not in build/benches, so its times are of another"
    echo "moment: trust only instructions, allocations and sizes"
}

# Pair 0 was not measured in turn. It counts where no other has the figure.
compare() {
    jq -nr --slurpfile base <(cat "$scratch"/base.*) --slurpfile new <(cat "$scratch"/new.*) '
        def median: sort | .[length / 2 | floor];
        ($new[0] | keys[]) as $key
        | [$base, $new] | transpose | map(map(.[$key]))
        | (if .[1][0] then .[1:] else .[:1] end)
        | select(all(.[0] > 0 and .[1] != null))
        | [$key, (transpose[] | median), (map(.[1] / .[0]) | median, min, max)] | @tsv' |
        awk 'BEGIN { printf "  %-42s %12s %12s %8s\n", "", "base", "new", "new/base" }
            { printf "  %-42s %12.6g %12.6g %8.3f", $1, $2, $3, $4
              print $5 == $6 ? "" : sprintf("  %.2f to %.2f", $5, $6) }'
}

# A copy: BASE may be the file that is about to be replaced.
if [ -n "$base" ] && ! jq -se '.[0] | select(.["bench.calibration_ns"])' "$base" \
    >"$scratch/base.0" 2>/dev/null; then
    echo "BASE=$base: must be a bench.json that make bench has written" >&2
    exit 2
fi
echo "$(date -u +%F), $(nproc) cores of$(sed -n '/^model name/{s/.*://p;q}' /proc/cpuinfo)," \
    "load $(cut -d ' ' -f 1 /proc/loadavg)"
case $part in
grade | rubrics) exec tools/bench_grade.py "$part" "build/bench-$part.json" ;;
waits) exec python3 -B tools/bench_waits.py build/bench-waits.json ;;
play) exec tools/bench_play.py build/bench-play.json ;;
embed) exec tools/bench_embed.py build/bench-embed.json ;;
esac
count_instructions
measure
if [ -n "$base" ]; then
    take_turns
    compare
fi
[ -n "$part" ] || tools/bench_grade.py grade build/bench-grade.json
[ -n "$part" ] || tools/bench_play.py build/bench-play.json
[ -n "$part" ] || tools/bench_embed.py build/bench-embed.json
