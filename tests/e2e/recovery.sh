#!/usr/bin/env bash
# needs: plain-kit
#
# The limit on failures holds in rounds, scenarios and shrinking, and a hunt says what it has tried.
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CXX CFLAGS CXXFLAGS CPPFLAGS SEEDS
export XDG_CACHE_HOME=$scratch/cache
where=(--impl build/servers.so --course build --lab protocol)

"$lab" new --protocol "$scratch/nodes" >"$out"
rm "$scratch"/nodes/election.*
cp -R tests/data/recovery/. "$scratch/nodes"
cd "$scratch/nodes" || exit 2

# scenario <steps>
scenario() {
    echo "{\"format\": \"raftlab-scenario/1\", \"lab\": \"protocol\", \"like\": \"TestKeptDisks\", \"steps\": [$1]}" >s.json
}

# ---- Shrinking keeps the limit, although two quick restarts would break the same rule ----

holds 'the bug builds' make BUG=1
# About one run in eleven erases a disk and then restarts another server.
shows 1 '^finding 1: .*\(ONE\)$' hunt TestEmptyDisks --seeds 200 --shrink-seconds 3600 -o found "${where[@]}"
json_has found/1-ONE.json 'any(.steps[]; .do == "erase_disk") and (.steps | length) <= 4'
shows 1 '^0 passed, 20 failed' run found/1-ONE.json "${where[@]}"
holds 'the repair builds' make
shows 0 '^20 passed' run found/1-ONE.json "${where[@]}"

# ---- Rounds and steps ----

shows 1 'one failure' test TestUnlimited --seeds 20 --json runs.json "${where[@]}"
json_has runs.json '.tests[0].runs | all(.steps | tonumber > 0) and any(.last_steps | type == "string")'
shows 0 '^300 passed, 0 failed$' test TestKeptDisks TestEmptyDisks TestSteps --seeds 100 --policy mixed --judge "${where[@]}"
for test in TestSteps TestEmptyDisks; do
    shows 0 '^pass ' replay $test --seed 1 --tape run.tape "${where[@]}"
    shows 0 'the same run as on the tape' replay run.tape "${where[@]}"
done
"$lab" test TestLateLimit "${where[@]}" >"$out" 2>&1
has 'call limit_failures\(\) in the test.s .setup'

# Only a round by kind has so large a number for its faults. An option, a test or a scenario asks for one.
by_kind='disturb_messages .* faults [0-9]{5}'
shows 0 'disturb_messages' replay TestKeptDisks --seed 1 --log all "${where[@]}"
has_no "$by_kind"
shows 0 "$by_kind" replay TestKeptDisks --seed 1 --by-kind --log all "${where[@]}"
shows 0 "$by_kind" replay TestByKind --seed 1 --log all "${where[@]}"
scenario '{"do": "test", "by_kind": true}'
shows 0 "$by_kind" run s.json --seed 1 --log all "${where[@]}"

# ---- Steps without effect ----

restart='{"do": "restart", "server": 0, "after_ms": 100}'
scenario "$restart"', {"do": "restart", "server": 1, "after_ms": 100}'
shows 0 '^step 2 .* had no effect: this crash would exceed the limit' run s.json "${where[@]}"

check_rules() {
    scenario '{"do": "lose", "next": "Unsent"}, {"do": "crash", "server": 0}'
    shows 0 '^step 1 .* had no effect: no such message was sent' run s.json --judge "${where[@]}"
    scenario '{"do": "lose", "next": "Unsent"}, {"do": "heal"}'
    shows 3 'no other fault took effect' run s.json "${where[@]}"
    scenario '{"do": "lose", "next": "Unknown"}, '"$restart"
    shows 3 'no server has this method' run s.json --judge "${where[@]}"
}
check_rules

# ---- What a hunt has tried ----

shows 0 '^  TestSeldom applied in only [0-9]{1,2} of 100 runs' hunt TestSeldom TestKeptDisks --seeds 100 "${where[@]}"
has 'a crash of server 1 would exceed the limit'
has_no 'TestKeptDisks applied'
has '\(SET\): no run has evaluated it'
has_no '\(ONE\)'
has 'empty_disk, reached in 0 runs'
has 'two_restarts, reached in [1-9][0-9]? runs'

sed -i -E '/^NODE_TEST\(Test(Unlimited|LateLimit)/,/^}/d' tests/faults.c
expect 0 'empty_disk, reached in [1-9][0-9]* runs' make hunt HUNT='--seeds 20'
has_no 'no run has'

echo 'LAB_GOAL(miracle, "nothing reaches this");' >>tests/faults.c
holds 'another goal builds' make
shows 1 'no run has reached the goal miracle' hunt --seeds 20 --junit junit.xml "${where[@]}"
expect 0 '^1$' grep -c '<failure' junit.xml

# ---- C++ ----

if needs c++ 'servers in C++' 5; then
    mv node.c node.cpp
    holds 'the servers build as C++' make
    shows 0 '^40 passed, 0 failed$' test TestEmptyDisks TestSteps --seeds 20 "${where[@]}"
    check_rules
fi
facts_end
