#!/usr/bin/env bash
# A flaw is priced in its own lab (docs/grading.md): in a lab above, it costs points only by
# that lab's rules, and is otherwise a warning. tools/mutants/prices.py measures every mutant.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
prices=tools/mutants/prices.py report=$scratch/report.json
read -ra flags < <("$lab" flags)

# plants <patch>: builds $impl.
impl=$scratch/mutant.so
plants() { holds "$1 compiles" tools/mutants/mutant_build.sh "$1" "$impl" "${CC:-cc}" "${flags[@]}"; }

# ---- The controller below the shards ----

plants tests/data/stacks/spare-shard.patch
shows 1 'repair that in lab shardctrler .*W114' \
    grade TestCtrlerMinimalAgain TestShardJoinLeave TestShardSnapshot --seeds 1 --impl "$impl" --report "$report"
json_has "$report" '[.tests[] | .failure.code // .verdict] == ["E534", "pass", "pass"]'

plants tests/data/stacks/repeated-query.patch
shows 0 '^8 passed' test TestShardUnreliable{1,2} --seeds 4 --impl "$impl"
has_no W114 # the tester's own queries are never repeated
shows 1 E531 test TestCtrlerUnreliable --seeds 4 --no-diagnosis --impl "$impl"

plants tests/data/stacks/idle-move.patch
shows 0 W114 test TestShardRejection TestShardRetryAfterMove TestShardIdleGroup --impl "$impl"

# With all shards at one group, a test of two groups would show nothing.
plants tests/data/stacks/one-group-has-all.patch
shows 0 'ctrler_move' replay TestShardStatic --seed 1 --log all --impl "$impl"
shows 0 W114 test TestShardRejection TestShardChallenge2Partial --impl "$impl"

# ---- A race below is a warning, and hides none above ----

# races <file> <function>...: each of these functions now counts its calls without a lock.
races() {
    local function
    for function in "${@:2}"; do
        sed -i "/^[a-z].*[ *]$function(.*[^;]\$/,/^{/s/^{/{ static volatile int calls; calls++;/" "$scratch/racy/$1"
    done
}
mkdir "$scratch/racy"
cp tests/plugins/compact/raft.c tests/designs/shardkv/*.c "$scratch/racy"
racy=(test TestShardUnreliable3 --race --no-diagnosis --verbose --impl "$scratch/racy")
races raft.c on_AppendEntries send_append raft_get_state
races shardctrler.c on_Order
shows 0 'data race in lab raft.*W114' "${racy[@]}"
has 'data race in lab shardctrler'
races shardkv.c on_Access
shows 1 'data race: .* in on_Access' "${racy[@]}"

thorough || {
    tally $prices --each 1 --seed 2 raft/shardctrler kvsrv1/lock views/replicas peers/store
    facts_exit_because 'the short form tries one mutant of each pair of labs'
}

shows 1 'data race: .* in on_Order' test TestCtrlerBasic "${racy[@]:2}"
shows 1 'data race: ' test TestFigure8Unreliable2C "${racy[@]:2}"
tally $prices --each 3
expect 2 'neither a patch nor one of' $prices raft/sheep
facts_end
