#!/usr/bin/env bash
# needs: plain-kit
#
# What a learner reads after one mistake in a service. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD mine=$scratch/mine

"$lab" new "$mine" >/dev/null
for name in kvraft shardctrler shardkv pb paxos; do "$lab" new --lab $name "$mine" >/dev/null; done
# staged <lab> <folder> [patch of tests/data/learner]
staged() {
    patch -s -o - "course/labs/$1/stages/$1.c" "${3:-/dev/null}" | grep . >"$scratch/source" ||
        cp "course/labs/$1/stages/$1.c" "$scratch/source"
    sed -e '1i #define STAGE 9' -e 's|"course/stages/|"|' "$scratch/source" >"$mine/$2/$1.c"
    [ "$2" = . ] || cp course/stages/*.h "$mine/$2"
    rm -rf "${mine:?}/$2/build"
}
cp "$mine"/{raft.c,shardctrler/shardctrler.c} "$scratch"
skeleton() { cp "$scratch/$1.c" "$mine/$2"; }
staged raft .
staged shardctrler shardctrler
plant() { staged "$1" "$1" "tests/data/learner/$2.patch"; }

# changed <lab> <sed script>: the reference of a lab on labapi/.
changed() {
    cp "$root/course/labs/$1/solution/"* "$mine/$1" && sed -i -E "$2" "$mine/$1/"*.c
}
student() { make -s -C "$mine/$1" "${@:2}" 2>&1; }

# ---- A stall names the clerk, the owner, and what keeps repeating ----

# The ladder reaches a test that allows 10 s before one that would run for 300 s.
for patch in shard-outbox-not-saved shard-discarded-early; do
    plant shardkv $patch
    expect 2 '^  breaks "every shard answers": a get of key' student shardkv next
    has '^    group 2 owns its shard, ., in configuration'
    has '^  observed: clerk . got the reply \{done: false.* to [0-9]{2} calls to server . of group 2; .* Access \{kind: 0'
    has 'calls from server . of group 2 to group 1: Access \{kind: 7'
    has '^  the test .*restarted group 1 at|^  the test crashed group 1 at'
    has '^    group 2: server . led in term'
    has_no 'Order \{|\?\?|on average|keeps the configuration'
done
expect 2 '^  observed: clerk .* has waited for shardkv_.* since .*; group . owns its shard' \
    student shardkv test TEST=TestShardConcurrent1 SEEDS=1 ARGS='--time-limit 8'

changed pb 's/^ +answer.ok\) \{/answer.ok \&\& request.kind != APPEND) {/'
expect 2 '^  breaks "service recovers": ' student pb test TEST=TestPBConcurrent SEEDS=5
has '^  observed: clerk . has waited for pbserver_'
has '^  observed: clerk . got .*reply.* to [0-9]+ calls to server [1-9]; .* Perform \{'
changed paxos 's/ck->server = \(ck->server \+ 1\).*/usleep(100000);/'
expect 2 '^  breaks "clerks get answers": ' student paxos test TEST=TestPaxosKVEpisodeThree SEEDS=10
has '^  observed: clerk . got no reply to [0-9]+ calls to server .; .* Perform \{.* out of reach$'

# ---- The evidence is about what the headline names ----

plant kvraft kv-retry-runs-again
expect 2 '^  breaks "every append once and in order": ' student kvraft test TEST=TestUnreliableOneKey3A SEEDS=1
has '^  observed: that result repeats the piece from clerk_append..k., "x . . y"'
has "^  observed: its .* $(grep -m 1 -oP 'piece from .*\K"x . . y"' "$out").* delivered to the service at index .* and index "
plant shardkv shard-served-early
expect 2 '^  observed: .* server . of group 2 answered its Access' student shardkv next
has_no 'Order \{'

changed pb 's/^ +pb->held = transfer->view;/pb->store.sessions_count = 0; &/'
expect 2 "^  observed: its Perform .* reached server [1-9] at " student pb test TEST=TestPBAtMostOnce SEEDS=5
has_no 'your code printed'
has_no 'snapshot|§'
expect 0 ': E501 linearizability' student pb explain
has_no 'snapshot|leader|§'
changed pb ''
expect 0 'finished this lab. ' student pb -n next
has_no 'adds the lab'

# ---- At 80 x 24, the headline stays on the screen ----

# on_screen <folder> <heading> <command>: the prompt takes the last row.
on_screen() {
    (cd "$mine/$1" && TERM=dumb script -qec "stty cols 80 rows 24; $3" /dev/null </dev/null) |
        tr -d '\r' | fold -w 80 | tail -n 23 >"$out"
    grep -EA 1 "$2" "$out" | grep -q '^  [a-z]'
    fact "$1: ${3##*/raftlab} leaves its headline on the screen" $?
}
# A lab without a mistake fails by its skeleton.
labs=0
while read -r name mistake; do
    labs=$((labs + 1)) folder=$name
    [ "$name" != raft ] || folder=.
    [ -d "$mine/$folder" ] || "$lab" new --lab "$name" "$mine" >/dev/null
    $mistake
    on_screen "$folder" '^Test.*, seed [0-9]+: ' 'make next'
    test=$(sed -n 's/^\(Test[^,]*\), seed \([0-9]*\).*/\1 --seed \2/p' "$out")
    plugin=build/lab.so
    [ "$name" != raft ] || plugin=./raft.so
    on_screen "$folder" '^the first failure' "$lab test $test --lab $name --policy mixed --impl $plugin"
done <<'T'
kvraft plant kvraft kv-retry-runs-again
shardkv plant shardkv shard-outbox-not-saved
pb changed pb s/pb->held.=.transfer->view;/pb->store.sessions_count=0;&/
paxos changed paxos s/\+\+ck->operations/1/
mapreduce
txn
gossip
kvsrv
kvsrv1
lock
rsm
kvraft1
shardkv1
fullraft
0-warmup
shardctrler skeleton shardctrler shardctrler
raft skeleton raft .
T
counted labs $labs "$(find course/labs -name lab.json | wc -l)"

facts_end
