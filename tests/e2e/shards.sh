#!/usr/bin/env bash
# needs: mutants/shardkv/01-*.so
# needs: mutants/shardkv/17-*.so mutants/raft/03-*.so pulling.so
#
# The labs of docs/labs.md: two right services pass, and groups work in logs,
# tapes and scenarios. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

example=examples/move-a-shard.json
shows 0 'shard 7 is given to group 2' run $example
shows 1 'linearizability: key "k"' run $example \
    --impl build/plain/mutants/shardkv/01-shard-arrives-empty.so

shows 0 '^32 passed' test shardctrler shardkv -j 1
! grep -qi 'warning\|orderly end' "$out"
fact "the reference leaves no thread and no memory" $?
shows 0 '^1 passed' test TestShardUnreliable3 --race
shows 0 '^1 passed' test TestShardRejection --judge
shows 1 '^22 passed, 3 failed' test shardkv -j 1 --impl build/plain/pulling.so
[ "$(grep -c '^fail  *TestShardChallenge' "$out")" = 3 ]
fact "a design without the challenges fails only these" $?

# Twelve servers do not fit in a failure, but the leader of each group does.
shows 1 '^fail  *TestShardIdleGroup' test TestShardIdleGroup \
    --impl build/plain/mutants/shardkv/17-no-entry-in-a-new-term.so
for group in 1 2 3; do
    has "^    group $group: server [0-9]+ led in term"
done

# The oracle of each group watches its Rafts.
shows 1 'breaks "no commit without a majority": server ([3-9]|1[01]) ' \
    test TestShardJoinLeave --seeds 5 --verbose \
    --impl build/plain/mutants/raft/03-commits-one-replica-short.so

shows 0 '^1 passed' test TestShardRejection --tape "$scratch/run.tape"
shows 0 'the same run as on the tape' replay "$scratch/run.tape" --log faults,shard
has 'configuration number 2 owners( [12]){10}$'
has 'S[678]/G2 shard +installs shard'

# refused <sed script> <message>
refused() {
    sed "$1" $example >"$scratch/wrong.json"
    shows 2 "$2" run "$scratch/wrong.json"
}
refused '/"groups"/d' 'this step needs groups'
refused 's/"groups": 2/"groups": 10/' 'groups: must be .* from 1 to 9'
refused 's/"shard": 7/"shard": 10/' 'shard: must be .* from 0 to 9'
refused 's/"join", "group": 2/"join", "group": 1/' 'has joined already'
refused 's/"join", "group": 2/"leave", "group": 1/' 'the last group cannot leave'
refused '/"join", "group": 2/d' 'let it join first'
refused '/"join"/d' 'begin with a join'
refused 's/"heal"/"snapshot", "server": 8/' 'with "groups" the steps are'
facts_end
