#!/usr/bin/env bash
# needs: plain-kit
#
# A course's test can set deadlines and measure traffic, and a failure of gossip is explained.
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD
cd "$scratch" || exit 2

mkdir -p cs/labs && cp -R "$root/tests/data/relay" cs/labs
sed -i 's|"\.\./relay.h"|"labs/relay/relay.h"|' cs/labs/relay/*/*.c
echo '#include "labs/relay/relay.h"' | tee cs/labs/relay/README.md >cs/labs/relay/relay.c
sed 's/"sample"/"right"/g' "$root/course/new-lab/rubric.json" >cs/labs/relay/rubric.json
echo '{"format": "raftlab-course/1", "labs": {"relay": {}}}' >cs/course.json
shows 0 '^100 passed, 0 failed' test right --course cs --seeds 20 --policy mixed --judge --report right.json
has '^ +12.5 eighths$'
json_has right.json '[.tests[].figures | values] == [{eighths: 12.5}]'
shows 0 '^5 passed, 0 failed' test stalled --course cs --seeds 5 --policy stall --judge
for name in Slow WaitsForPeer SlowAfterPause; do
    shows 1 '^  breaks "in time": server 0 has not answered Run within 20 ms' test Test$name --course cs --seeds 5 --no-diagnosis
    has '^0 passed, 5 failed'
done
shows 1 '^deadlock ' test stuck --course cs --no-diagnosis
"$lab" test misused --course cs >"$out" 2>&1
has 'the deadline is 0, but must be from 1 to 100000'
has 'this step belongs in a TEST_WATCH'
has 'records the read of each'
has 'record an update before its call'
has 'call connect_all\(\) before'
has 'this step takes sets'
shows 1 'a sum that lacks the amount 1, which it acknowledged' test TestForgets --course cs --no-diagnosis
shows 0 '^pass ' replay TestArrival --seed 1 --course cs --tape run.tape
shows 0 'the same run as on the tape' replay run.tape --course cs

# A built-in test takes the step, too. No Raft can elect a leader over such links.
echo '{"format": "raftlab-scenario/1", "like": "TestDenseRaft", "then_ms": 5000, "steps": [
    {"do": "latency", "senders": [0, 1, 2], "receivers": [0, 1, 2], "ms": 10000}]}' >slow.json
shows 0 '^1 passed' run slow.json --seeds 1 --report slow.out
json_has slow.out '.tests[0].runs[0] | .leaders == 0 and .terms > 1'
sed -i 's/\[0, 1, 2\]/[]/' slow.json
rejects 'each need a server' run slow.json

# With the race detector, a search of a long log takes virtual time, but is neither late nor a busy wait.
cp -R "$root/course/labs/gossip/solution" repair
patch -s -p5 -d repair <"$root/course/labs/gossip/mutants/right/repair.patch"
shows 0 '^2 passed' test TestGossipBacklog --impl repair --race --seeds 2
has_no warning

# on <number of a mutant> <regular expression> <arguments of raftlab...>
on() {
    if [ ! -d "m$1" ]; then
        cp -R "$root/course/labs/gossip/solution" "m$1"
        patch -s -p5 -d "m$1" <"$(echo "$root/course/labs/gossip/mutants/$1"-*.patch)"
    fi
    shows 1 "${@:2}" --seed 1 --impl "m$1"
}
on 07 'server [0-9]+ sent Push \{all:\(list of 1\)\} with id [0-9]+ to server [0-9]+, and' why TestGossipTwentyFive --seconds 3600
on 07 '^shrunk to [3-5] steps' shrink TestGossipPartition --seconds 3600
has 'there must be convergence'
shows 0 ' passed, 0 failed$' run shrunk.json --impl "$root/course/labs/gossip/solution"
on 10 '^server . restarted at .*; the way of id' why TestGossipRestarts --seconds 3600
on 06 'confirmed = g->log.all_count' why TestGossipConcurrent --seconds 3600
on 18 '\*share = state->of\[i\]' why TestCounterLate --seconds 3600
on 05 'also found in the original run: mutex held over a call' why TestGossipSlowPeers --seconds 3600
on 13 'LIST_COPY\(rumour, news.all, g->log.all, 0, end\)' why TestGossipOnlyNews --seconds 3600

# With pull, a rumour travels in replies, so the late server's own call matters.
cp -R "$root/course/labs/gossip/solution" pull
patch -s -p5 -d pull <"$root/course/labs/gossip/mutants/right/pull.patch"
sed -i 's/ROUND_MS = 80/ROUND_MS = 400/' pull/gossip.c
shows 1 'low latency' why TestGossipBudget --seed 1 --impl pull --seconds 3600
has "server $(sed -n 's/.*server \([0-9]*\) still lacks.*/\1/p' "$out") sent Pull"

# The faults end when the step says so, which is before the first call of the cut-off server.
echo '{"format": "raftlab-scenario/1", "lab": "gossip", "like": "TestGossipLossy", "steps": [
    {"do": "disconnect", "server": 1}, {"do": "pause", "server": 1},
    {"do": "call", "server": 1, "method": "Broadcast"}, {"do": "demand", "what": "convergence", "after_ms": 100}]}' >ends.json
shows 0 '^1 passed' run ends.json --seeds 1 --impl m07

COLUMNS=80 on 20 '^ +servers 0 to 24: up$' test TestCounterTwentyFive
blamed=$(sed -n 's/^  nothing forgotten: \(server [0-9]*\) .*/\1/p' "$out")
has "^ {10}.* $blamed( |$)"
has_no '.{81}'

facts_end
