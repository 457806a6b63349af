#!/usr/bin/env bash
# needs: plain-kit mutants/right/ticker-catches-up.so
#
# Rounds of every kind keep their limits, tapes repeat them, and they are fair to a ticker
# that catches up.
#
# Law: A spared server stalls only if its test asks for that, and never beyond the stated limit.
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD catches_up=$PWD/build/plain/mutants/right/ticker-catches-up.so
cd "$scratch" || exit 2

mkdir -p cs/tests && cp "$root/tests/data/episodes/rounds.c" cs/tests
echo '{"format": "raftlab-course/1", "tests": ["tests/*.c"], "labs": {"raft": {}}}' >cs/course.json
shows 0 '^14 passed, 0 failed' test limits --course cs --seeds 2 --policy mixed --judge
shows 0 'pause.*after save' replay TestCrashesOnce --seed 1 --course cs --log all
"$lab" test TestTooLong --course cs >"$out" 2>&1
has '.outage_s is 3601, but must be from 0 to 3600'
"$lab" test TestNoCrashes --course cs >"$out" 2>&1
has 'needs .crashes for .crashes_again'
"$lab" test TestNoClocks --course cs >"$out" 2>&1
has 'changes no clock in long rounds'
"$lab" test TestNoLength --course cs >"$out" 2>&1
has 'use_long_rounds\(\) needs .outage_s or .operations'

# Slow saves and stalls strike only victims, end before .settle, and stop a deadline's clock.
"$lab" new --course probes >"$out" && "$lab" new --lab sample probes >"$out"
cp "$root/tests/data/episodes/stalls.c" probes/labs/sample/tests/tickets.c
cp "$root/tests/data/episodes/probe.c" probes/labs/sample/solution/sample.c
shows 0 '^6 passed, 0 failed' test TestDelays TestNoDelays --course probes --seeds 3 --policy mixed --judge
shows 0 '^pass ' replay TestDelays --course probes --seed 1 --tape delays.tape
holds 'its tape has both faults' awk '/set_disk/ { disk = 1 } /hold_at/ { stall = 1 } END { exit !(disk && stall) }' delays.tape
shows 0 'the same run as on the tape' replay delays.tape --course probes

# A spared server stalls only on request, and within its own limit.
shows 0 '^3 passed, 0 failed' test TestSparedStalls --course probes --seeds 3 --policy mixed --judge
shows 0 '^pass ' replay TestSparedStalls --course probes --seed 1 --tape spared.tape
shows 0 'the same run as on the tape' replay spared.tape --course probes

# Any three consecutive seeds give a role to each of three numbers.
for first in 1 8 4294967295; do
    shows 1 '^2 passed, 1 failed' test TestRoles --course probes --seed $first --seeds 3
    has 'role 2 falls to 0'
done

# A stall lasts until end_stall, or until the round ends. The test's watch allows 800 ms.
probe_with() { echo "{\"format\": \"raftlab-scenario/1\", \"lab\": \"sample\", \"like\": \"TestEpisode\", \"steps\": [$1]}" >stall.json; }
stall='{"do": "stall_at", "server": 0, "nth": 1}' take='{"do": "call", "server": 0, "method": "Take", "args": {}}'
probe_with "$stall, $take"', {"do": "end_stall", "server": 0, "after_ms": 2000}'
shows 1 'a stall of server 0 took (19[89]|20[01])0 ms' run stall.json --course probes --seeds 1
probe_with "$stall, $take"', {"do": "end_stall", "server": 0, "after_ms": 500}'
shows 0 '^1 passed' run stall.json --course probes --seeds 1
probe_with '{"do": "episode"}, '"$stall"', {"do": "work"}, {"do": "settle", "after_ms": 500}'
shows 0 '^1 passed' run stall.json --course probes --seeds 1

for test in TestDenseRaft TestAbsencesRaft TestDenseService TestAbsencesService \
    TestTxnDense TestTxnAbsences TestPBAbsences TestPaxosKVDense \
    TestTxnRounds TestGossipRounds TestPBRounds TestPaxosKVRounds TestMRRounds; do
    shows 0 '^pass ' replay $test --seed 2 --tape run.tape
    shows 0 'the same run as on the tape' replay run.tape
done

# Of the crashes and the messages that wait for events, the few that matter remain.
cp -R "$root/course/labs/txn/solution" wrong
cat "$root"/course/labs/txn/mutants/{right/locks-by-age,22-*}.patch | patch -s -p5 -d wrong
shows 1 '^shrunk to [5-9] steps' shrink TestTxnDense --seed 161 --policy mixed --impl wrong --seconds 3600
has 'the reply to .* Ask (from .* )?is delayed'
has 'server . restarts'

# The command that checks a fix of such a rare failure must not pass without one.
shows 1 '^Next, after a fix: ' why TestTxnDense --seed 161 --policy mixed --impl wrong
read -ra next < <(sed -n 's/^Next, after a fix: .* test /test /p' "$out")
shows 1 'strict serializability' "${next[@]}" --fail-fast

# scenario <steps>
scenario() { echo "{\"format\": \"raftlab-scenario/1\", \"title\": \"t\", \"like\": \"TestDenseRaft\", \"steps\": [$1]}" >s.json; }
demand='{"do": "demand", "what": "progress", "after_ms": 3000}'

scenario '{"do": "pass_time", "s": 3600}, '"$demand"
COLUMNS=80 shows 0 's.json +36[0-9][0-9]s ' run s.json --seeds 1 --report hour.json
json_has hour.json '.tests[0].runs[0] | .virtual_s > 3600 and .rpcs < 5000 and .short_outages == null'
shows 0 '^10 passed' run s.json --seeds 10 --impl "$catches_up" --judge --report bursts.json
has_no warning
# At this seed the ticker is suspected of polling, and its skipped steps once confused the judge.
shows 0 '^1 passed' test TestAbsencesRaft --seed 50 --policy pos --judge --impl "$catches_up"
json_has bursts.json 'all(.tests[0].runs[]; (.steps | tonumber) < 500000 and .virtual_s > 100)'
scenario '{"do": "disconnect", "server": 2}, {"do": "pass_time", "s": 3600, "awake": [0, 1]}'
shows 0 'outage cut short' run s.json --seeds 1 --judge --report short.json
json_has short.json '.tests[0].runs[0] | .short_outages.planned_s == 3600 and .virtual_s < 3600 and
    (.virtual_s - .short_outages.played_s | . >= 0 and . < 60)'

# A restart calls a planned pause off, and a pause that never comes is reported.
scenario '{"do": "pause_at", "server": 0, "point": "after save", "nth": 1}, '"$demand"
shows 0 '^1 passed' run s.json --seeds 1
scenario '{"do": "pause_at", "server": 0, "point": "after save", "nth": 1}, {"do": "restart", "server": 0}, '"$demand"
"$lab" run s.json --seeds 1 >"$out" 2>&1
has 'the server has not come to that point'
facts_end
