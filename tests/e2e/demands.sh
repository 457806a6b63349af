#!/usr/bin/env bash
# needs: raftcore-queued.so
# needs: plain-kit mutants/catalogue/S09-*.so
#
# A correct solution passes any faults that are followed by a demand (docs/scenarios.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
export XDG_CACHE_HOME=$scratch/cache
cases=tests/data/scenarios/demands file=$scratch/s.json
compile=("${CC:-cc}" -std=gnu11 -D_GNU_SOURCE)

for name in cut-then-demand latency-then-demand flow-then-settle healed; do
    shows 0 '^5 passed, 0 failed$' run $cases/$name.json --seeds 5
done

# ---- A fault without an end does not compile ----

# with_row <traits> <the column "end" and its comma>: compiles faults.c with one more step.
with_row() {
    local table=tester/cluster/harness/steps.def
    mkdir -p "$scratch/${table%/*}"
    { cat $table && echo "STEP(NEW, \"new\", $1, MUTE, DOES(), $2 NONE)"; } >"$scratch/$table"
    "${compile[@]}" -I"$scratch" -Ibuild/include -fsyntax-only tester/cluster/harness/faults.c
}
holds 'a fault with an end compiles' with_row SLOWS 'FAULT(SLOWNESS, ONE, a[0] > 0, 0, set_disk(c, 0, 0)),'
expect 1 'END_NONE' with_row 0 ''
expect 1 'error' with_row SLOWS 'FAULT(SLOWNESS, ONE, a[0] > 0, 0),'
expect 1 'needs an end' with_row SLOWS 'NO_FAULT,'

# ---- Each fault, and mixtures, before each demand ----

holds 'the printer of the tables builds' "${compile[@]}" -Ibuild/include -ffunction-sections -Wl,--gc-sections -o "$scratch/step_table" \
    tests/e2e/step_table.c tester/cluster/scenario/format/table.c
"$scratch/step_table" >"$scratch/table"
counted rows "$(wc -l <"$scratch/table")" "$(cat tester/cluster/scenario/format/{,like_}steps.def | grep -c '^STEP')"

tally python3 -B tests/support/fair_demands.py "$lab" "$scratch/table" "$scratch" --thirds "$EFFORT" --mixtures $((3 * EFFORT))
thorough || facts_exit

# ---- A fair scenario shrinks to a fair one ----

wrong=$(echo build/plain/mutants/catalogue/S09-*.so)
shows 1 '^shrunk to [0-9]+ steps with 3 servers' shrink $cases/healed.json --seed 1 --impl "$wrong" -o "$file" --seconds 3600
shows 1 '^0 passed, 1 failed' run "$file" --seeds 1 --impl "$wrong" --no-diagnosis
shows 0 '^20 passed, 0 failed$' run "$file" --seeds 20

# "agree" ends neither of these faults, so a shorter scenario might lack the step that does.
for fault in '"links", "from": [0], "to": [1, 2], "state": "cut"' '"slow", "server": 0, "part": "service", "ms": 2000'; do
    jq -n "{format: \"raftlab-scenario/1\", title: \"t\", servers: 3, steps: [{do: \"wait\", ms: 10}, {do: $fault},
        {do: \"agree\", with: [0, 1], command: \"a\"}]}" >"$file"
    shows 1 '^kept all 3 steps' shrink "$file" --seed 1 -o "$scratch/kept.json" --seconds 3600
done

# ---- What a test has chosen for itself outlasts a round ----

course=$scratch/course
"$lab" new --course "$course" >"$out" && "$lab" new --lab sample "$course" >"$out"
cp tests/data/episodes/settings.c "$course/labs/sample/tests/tickets.c"
# This server passes a gap between two locks while it is being made.
sed '/pthread_mutex_init/a for (int i = 0; i < 2; i++) { pthread_mutex_lock(\&server->mu); pthread_mutex_unlock(\&server->mu); }' \
    tests/data/episodes/probe.c >"$course/labs/sample/solution/sample.c"

# settles <steps>: leaves the run's steps in $scratch/steps.
settles() {
    jq -n "{format: \"raftlab-scenario/1\", lab: \"sample\", like: \"TestSettings\",
        steps: [{do: \"episode\"}, $1, {do: \"settle\", after_ms: 10}]}" >"$file"
    shows 0 '^1 passed' run "$file" --course "$course" --seeds 1 --trace "$scratch/trace"
    jq -s 'map(select(.kind == "step") | . + (.args | from_entries)) | group_by(.name) | map({(.[0].name): .}) | add' \
        "$scratch/trace" >"$scratch/steps"
    fact 'its steps are readable' $?
}
settles '{do: "latency", senders: [0, 1], receivers: [1], ms: 9000}, {do: "late", requests: 900, replies: 0, copies: 0},
    {do: "drift", server: 0, per_1000: -1000}, {do: "drift", server: 1, per_1000: -1000}'
json_has "$scratch/steps" '.link_latency[-2:] | map([.senders, .receivers, .ms]) == [[3, 3, 30], [1, 2, 70]]'
json_has "$scratch/steps" '.set_clock | group_by(.server) | map(last | .numerator / .denominator) == [1.05, 1]'
json_has "$scratch/steps" '(.set_late | last.requests == 10) and (.set_reliable | length == 1)'

# The scenario waits for a restart, and so could never end a stall within it.
settles '{do: "stall_at", server: 0, nth: 1}, {do: "restart", server: 0}'
facts_end
