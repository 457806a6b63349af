#!/usr/bin/env bash
# group: tools
# covers: sim/heap sim/calls/malloc.c sim/fatal.c sim/run.c tests/plugins/stray
#
# A memory bug of a plug-in never damages raftlab: whatever it writes or frees near
# its blocks, the run is as it would have been, or fails with a memory error.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
cc=${CC:-cc} seeds=400
! thorough || seeds=1200
read -ra flags <<<"$("$lab" flags)"
"$cc" "${flags[@]}" -Draft_make=inner_make -c -o "$scratch/inner.o" tests/plugins/compact/raft.c

# runs <name> <options of the compiler...>: writes the runs of all seeds to NAME.json.
runs() {
    "$cc" "${flags[@]}" "${@:2}" -o "$scratch/$1.so" tests/plugins/stray/stray.c "$scratch/inner.o"
    (ulimit -t 60 && exec "$lab" test TestInitialElection2A --seeds $seeds -j 1 \
        --impl "$scratch/$1.so" --json "$scratch/report.json") >"$out" 2>&1
    jq '.tests[0].runs | map({verdict, rule, what, hash})' "$scratch/report.json" >"$scratch/$1.json"
}

runs harmless -DHARMLESS
json_has "$scratch/harmless.json" "length == $seeds and all(.verdict == \"pass\")"
runs stray
jq -s 'transpose | map(.[1] + {same: (.[0].hash == .[1].hash)})' \
    "$scratch"/{harmless,stray}.json >"$scratch/both.json"
jq -c '.[] | select(.verdict != "memory error" and (.verdict != "pass" or (.same | not)))' \
    "$scratch/both.json" >"$out"
[ ! -s "$out" ]
fact 'each run is unaffected, or blames the plug-in' $?
json_has "$scratch/both.json" "length == $seeds and any(.verdict == \"pass\")"
json_has "$scratch/both.json" '["bad free", "double free", "heap overflow", "use after free"] - map(.rule) == []'
for said in 'frees an address that is not its own' 'resizes an address that is not its own' \
    'read before the beginning or beyond the end' 'written before the beginning'; do
    json_has "$scratch/both.json" "any(.what // \"\" | contains(\"$said\"))"
done

facts_end
