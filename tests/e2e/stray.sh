#!/usr/bin/env bash
# needs: mutants/causes/311-applier-increments-after.so
#
# A memory bug of a plug-in never damages raftlab: whatever it writes or frees near
# its blocks, the run is as it would have been, or fails with a memory error.
# Guard pages look for such a bug in the first two tests of each cause.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
cc=${CC:-cc} seeds=$((400 * EFFORT))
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

# This Raft reads log[-1], which fails all four tests for the same reason.
reader=(--impl build/plain/mutants/causes/311-applier-increments-after.so)
tests=(TestBasicAgree2B TestRPCBytes2B TestFollowerFailure2B TestLeaderFailure2B)

# diagnoses <a word for each test> <arguments of raftlab...>
diagnoses() {
    rm -f "$scratch/report.json"
    "$lab" "${@:2}" "${reader[@]}" --json "$scratch/report.json" >"$out" 2>&1
    expect 0 "^$1\$" jq -r '[.tests[] | (.failure // .runs[0]).diagnosis |
        (.also_found[]? | select(test("before the start of a block")) | "found"),
        (.not_checked[]? | select(test("^memory accesses")) | "unguarded"),
        (.not_checked[]? | select(test("^earlier mistakes")) | "skipped")
        ] | join(" ")' "$scratch/report.json"
}

for jobs in 1 4; do
    diagnoses 'found found unguarded unguarded' test "${tests[@]}" -j $jobs
done
shows 1 'also found: .* before the start of a block' replay "${tests[3]}" --seed 1 "${reader[@]}"
diagnoses skipped test "${tests[0]}" --no-diagnosis

# Each part has its own worker. The first test's cause is a secret, and must not count.
jq -n '{title: "t", seeds: 1, parts: [$ARGS.positional[] | {name: .[4:8], tests: [{test: ., points: 1}]}]}
    | .parts[0].feedback = "rule"' --args "${tests[@]}" >"$scratch/rubric.json"
diagnoses 'found found found unguarded' grade --rubric "$scratch/rubric.json"
diagnoses 'skipped skipped skipped skipped' grade --rubric "$scratch/rubric.json" --no-diagnosis

facts_end
