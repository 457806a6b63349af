#!/usr/bin/env bash
# needs: zoo/*.so mutants/right/polling-*.so
#
# A learner's path: raftlab new, make next and make lab.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
mine=$scratch/mine

in_lab() { make -s -C "$mine/$1" "${@:2}"; }

# stops_at <lab's folder> <name of the step>
stops_at() { expect 2 "^Task [0-9]+ of [0-9]+: $2\.$" in_lab "$1" next SEEDS=1; }

# raft <stage> [edit for sed] [-DNAME], and kvraft likewise: the learner's code.
raft() { tests/stages/cut.sh raft "$1" "${@:3}" | sed "${2-}" >"$mine/raft.c"; }
kvraft() { tests/stages/cut.sh kvraft "$1" | sed "${2-}" >"$mine/kvraft/kvraft.c"; }

# ---- Tests that are only steps. ladders.sh compares the steps with the texts. ----

shows 0 '^TestStepCandidate +2A +3 +0 ' list TestStepCandidate
shows 0 ' tests, ' list 'Test*' 2A
has_no TestStep
echo '{"parts": [{"name": "a", "tests": [{"test": "TestStepLeader", "points": 1}]}]}' >"$scratch/rubric.json"
rejects "'TestStepLeader' is not a test" rubric "$scratch/rubric.json"
rejects "there is no lab 'rafts'; labs: 0-warmup raft kvraft " next --lab rafts
rejects 'next takes no names' next 2A

# ---- The first help of a checkout ----

expect 0 '^  make help-all +list all targets$' make -s help
fact 'it has eleven targets' $(($(grep -c '^  make [a-z-]* *[a-z]' "$out") != 11))
has_no '^.{81}'

# ---- Raft ----

# dead_links <document...>
dead_links() {
    local document target
    for document; do
        grep -oE '\]\([^)#]+' "$document" | grep -v :// | while read -r target; do
            [ -e "${document%/*}/${target:2}" ] || echo "$document: $target"
        done
    done
}

shows 0 '^Begin with: cd .*/mine && make next$' new "$mine"
expect 0 '^## When a test fails' cat "$mine/DEBUGGING.md"
stops_at . 'a candidate asks for votes'
has "^README.md:$(grep -n 'Give the fields' "$mine/README.md" | cut -d: -f1) describes this task, under \"2A: elect a leader\""
has 'still returns term 0'
expect 2 '^TestStepCandidate, seed 1: fail' in_lab . replay

# An edit takes the work of one step out of a solution.
raft 2A 's/rand() % TIMEOUT_SPREAD_MS/0/' && stops_at . 'election timeouts are random'
raft 2A 's/if (term > rf->saved.current_term)/if (0)/' && COLUMNS=80 stops_at . 'a server adopts a higher term'
has 'more lines, which ARGS=--verbose shows$'
raft 2A && stops_at . 'the leader accepts a command'
has '^7 tasks pass\.$'
expect 0 '^These were the basic tests. Next: make grade PART=2A$' in_lab . 2A SEEDS=1
if thorough; then
    raft 2B && stops_at . 'a server restarts from its saved state'

    # The tests of 2A pass although this reports a commit index beyond the log.
    raft 2A 's/rf->role, 0, 0)/rf->role, 1, 0)/' && stops_at . 'a candidate asks for votes'
    has 'commit within the log'
    expect 0 'a safety rule was broken' in_lab . 2A SEEDS=1
    has_no 'make grade'

    raft 2C "" -DSAVE_TAIL && stops_at . 'a snapshot trims the log'
fi

# ---- The next lab ----

expect 2 '^Part 3A belongs to the lab kvraft. Add it with: make lab$' in_lab . 3A
expect 2 'Add it with: make lab NAME=shardkv1$' in_lab . 5B
expect 0 '^Begin with: cd kvraft && make next$' in_lab . lab
expect 2 'kvraft is not empty' in_lab . lab NAME=kvraft
expect 2 "'nothing' is not among the labs that can be added: .* lock " in_lab . lab NAME=nothing
rejects 'is not empty' new --lab kvraft "$scratch"

thorough || facts_exit

stops_at kvraft 'a single server answers a get'
has '\.\./raft\.c'
has '^This task assumes that you have finished: raft\.$'
has 'seed 1: timeout \(E907\)$'
expect 2 '^total +0 of +110 ' in_lab kvraft grade SEEDS=1
has_no RSM
kvraft 3A 's/ck->leader = (ck->leader + 1).*//' && stops_at kvraft 'the clerk finds the leader'
kvraft 3A 's/first_time(&kv->clerks, request.clerk, request.seq)/true/' &&
    stops_at kvraft 'a repeated request is executed once'
kvraft 3A
expect 0 '^Hand in kvraft/handin/kvraft.zip$' in_lab kvraft handin
has '^compiled: kvraft/kvraft.c, raft/raft.c$'

# A small lab goes on to its grade, and names the lab that follows.
expect 0 'cd \.\./lock' in_lab kvraft lab NAME=lock
expect 2 '^This lab runs on your kvsrv1. Add that first: make lab NAME=kvsrv1$' in_lab lock next
expect 0 'cd kvsrv1' in_lab . lab NAME=kvsrv1
tests/stages/cut.sh kvsrv1 kvsrv1 >"$mine/kvsrv1/kvsrv1.c"
expect 0 '^You have finished this lab' in_lab kvsrv1 next
tests/stages/cut.sh lock reliable >"$mine/lock/lock.c"
stops_at lock 'a client finds out that its uncertain put took the lock'
tests/stages/cut.sh lock lock >"$mine/lock/lock.c"
expect 0 '^Task 4 of 4: make grade$' in_lab lock next
has '^You have finished this lab. Next: "make lab" adds the lab shardctrler\.$'
expect 0 'Next: make grade PART=lock$' in_lab . lock SEEDS=1
expect 0 '^pass +TestManyClientsReliableLock' in_lab lock test SEEDS=1
has_no KVSrv1

while in_lab . lab >"$out" 2>&1; do :; done
has '^This folder has all labs but the warm-up\. Add it with: make lab NAME=0-warmup$'
expect 0 'cd 0-warmup' in_lab . lab NAME=0-warmup
expect 2 '^This folder has all labs\.$' in_lab . lab
counted labs "$(find "$mine" -name .raftlab -prune -o -name README.md -print | wc -l)" "$("$lab" labs | wc -l)"
holds 'no link is dead' test -z "$(dead_links "$mine"/*.md "$mine"/*/README.md)"
jq -r '.parts[]' course/labs/*/lab.json | grep -v '^2' | while read -r part; do
    in_lab . -n "$part" 2>&1 | grep -q "is tested in the folder" || echo "$part"
done >"$scratch/unknown"
holds 'the first folder knows the parts of all later labs' test ! -s "$scratch/unknown"

# ---- Each of the other steps of Raft notices when its work is missing ----

raft 2A 's/if (term > rf->saved.current_term)/if (false)/' && stops_at . 'a server adopts a higher term'
raft 2A 's/reply->vote_granted = grant;//' && stops_at . 'a candidate with a majority becomes leader'
raft 2A 's/^ *update_peers(rf);//' && stops_at . 'the leader sends heartbeats'
raft 2A 's/still(rf, LAB_CANDIDATE, call->args.term)/rf->role == LAB_CANDIDATE/' &&
    stops_at . 'a candidate with a majority becomes leader'
has '^6 tasks pass'
raft 2B 's/args.entries_count = .*/args.entries_count = 0;/' && stops_at . 'the leader sends a command to its followers'
raft 2B 's/^ *commit(rf, n);//' && stops_at . 'the leader commits and applies a command'
raft 2B 's/^ *commit(rf, args->leader_commit.*//' && stops_at . 'the followers apply it too'
raft 2B 's/at(rf, n)->term == rf->saved.current_term/true/; s/copies += /&i == rf->config.me || /' &&
    stops_at . "only an entry of the leader's own term commits by counting"

# ---- Finished solutions climb to the grade ----

raft 2C "" -DSAVE_TAIL
stops_at kvraft 'snapshots keep the log short'
raft 2D "" -DSAVE_TAIL && kvraft 3B
holds 'the solutions compile' in_lab kvraft build/lab.so
shows 0 '^12 tasks pass' next --lab kvraft --impl "$mine/kvraft/build/lab.so" --seeds 1
for plugin in build/plain/{raft,zoo/*,mutants/right/polling-*}.so; do
    shows 0 '^24 tasks pass' next --impl "$plugin" --seeds 1
done

if needs c++; then
    mine=$scratch/cxx
    shows 0 '^You write raft.cpp' new --c++ "$mine"
    cp tests/zoo/objects/raft.cpp "$mine"
    expect 0 'cd kvraft' in_lab . lab
    stops_at kvraft 'a single server answers a get'
    has 'kvraft\.cpp'
    has_no 'warning:'
    holds 'no link is dead' test -z "$(dead_links "$mine"/*.md "$mine"/*/README.md)"
fi
facts_end
