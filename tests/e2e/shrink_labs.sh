#!/usr/bin/env bash
# needs: mutants/raft/01-*.so mutants/kv/01-*.so mutants/kv/12-*.so
# needs: mutants/shardkv/01-*.so mutants/shardkv/05-*.so mutants/shardkv/12-*.so
# needs: mutants/shardkv/08-*.so mutants/shardkv/33-*.so mutants/shardkv/34-*.so mutants/services/27-*.so
#
# Failures of every kind of lab shrink, and their steps say what happened (docs/finding-bugs.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
export XDG_CACHE_HOME=$scratch/cache
trace=$scratch/trace.json

# The steps must name the messages that matter, which the random faults of
# tester/cluster/scenario/format/like_steps.def do not.
no_random_faults='any(.steps[].do; IN("network", "reordering", "stalls", "late", "disturb")) | not'

# plant <lab> <mutant>: sets $wrong and $right, the options for the mutant and the reference.
plant() {
    if [ -d "course/labs/$1/mutants" ]; then
        rm -rf "$scratch/wrong" && cp -R "course/labs/$1/solution" "$scratch/wrong"
        patch -s -p5 -d "$scratch/wrong" <"$(echo "course/labs/$1/mutants/$2"-*.patch)"
        right=(--lab "$1") wrong=(--lab "$1" --impl "$scratch/wrong")
    else
        right=() wrong=(--impl "$(echo "build/plain/mutants/$1/$2"-*.so)")
    fi
}

# The lab, its mutant, the test, the seed and the number of steps; then what the steps must
# say, separated by " ; ".
rows=0
while read -r name mutant test seed steps says; do
    rows=$((rows + 1))
    plant "$name" "$mutant"
    rm -f "$scratch"/s.*

    shows 1 "^shrunk to $steps steps? " shrink "$test" --seed "$seed" "${wrong[@]}" \
        -o "$scratch/s.json" --seconds 3600
    while read -r sentence; do has "$sentence"; done <<<"${says// ; /$'\n'}"
    has_no 'maybe not minimal'
    counted "numbered steps" "$(grep -cE '^ +[0-9]+\. ' "$out")" "$steps"
    json_has "$scratch/s.json" ".steps | length == $steps"
    json_has "$scratch/s.json" "$no_random_faults"

    shows 1 ' [1-9][0-9]* failed' run "$scratch/s.json" "${wrong[@]}"
    "$lab" run "$scratch/s.json" >"$out" 2>&1
    has ' 0 failed'

    is_true .like "$scratch/s.json" || continue
    # Clerks are numbered by their first mention, as in the run.
    json_has "$scratch/s.json" '(.steps[0].do | IN("test", "episode")) or
        ([.steps[] | .clerk // (.from | strings | ltrimstr("clerk ") | tonumber)] | unique | . == [range(length)])'
    shows 1 'the same run as on the tape' replay "$scratch/s.tape" "${wrong[@]}"
    # A tape cannot repeat a check in another run, so the reference may end as not applicable.
    shows 3 '^(pass|not applicable) ' replay "$scratch/s.tape" "${right[@]}" --trace "$trace"
done <<'T'
raft 01 TestFigure8Unreliable2C 1 3 1\. server . is elected leader
kv 01 TestUnreliable3A 1 4 ^ +clerk . retries its append, which has already reached server
kv 12 TestLossUnordered 1 3 \. .*clerk . appends ; ^ +clerk . retries its append
shardkv 01 TestShardJoinLeave 1 6 calls Join\(.*\) ; configuration .: shard . moves from group . to group
shardkv 05 TestShardRetryAfterMove 1 8 retries its append ; calls Move\(3, 1\) ; shard 3 moves from group 3 to group 1
pb 01 TestViewWaitsForAck 1 2 calls Ping \{server: ., number: .\} on server 0 ; ^ +it replies \{number: 2,
pb 12 TestPBLateTransfer 1 1 1\. the test's own code runs$ ; ^ +server 2 starts$ ; has not returned
pb 19 TestPBEpisodeTwo 30 7 Transfer from server . to server . fails, but arrives after ; server . restarts
pb 24 TestPBLateAnswer 1 10 the reply to .* Forward from server . to server . is delayed for
paxos 01 TestPaxosManyUnreliable 1 3 calls Start \{.*value: ".*"\} on server .$
paxos 12 TestPaxosStorms 1 9 Step from server . to server . is lost ; the reply to .* is delayed for
paxos 15 TestPaxosEpisodeTwo 1 6 1\. the test's own code runs up to its random faults ; the test demands progress ; then: paxos_min
mapreduce 07 TestMREpisodeOne 42 2 the reply to every Report is lost ; then: Done returned true, but there is no file
mapreduce 14 TestMREpisodeOne 2 3 GetTask from server . to server 0 is lost ; which replies \{done: false\} ; after 250 s
txn 07 TestTxnUnreliable 1 4 Decide from server . to server . is lost ; then: client . has waited
txn 12 TestTxnLocksRecovered 2 4 ^shrunk to .*20 of 20 ; every Prepare .* is delayed ; server . restarts$ ; then: T[0-9]+ read "." without
txn 15 TestTxnLulls 1 5 server . (crashes|restarts)$
txn 21 TestTxnAbsences 6 4 up to [0-9]+ s pass
T
counted rows $rows "$(grep -cE '^[a-z]+ [0-9]{2} Test' "$0")"

# ---- Long runs of the sharded labs ----

# searched <lab> <mutant> <test> <what the steps must say>...: at the first seed that fails.
searched() {
    local test=$3 seed sentence
    plant "$1" "$2"
    shift 3
    shows 1 "^$test, seed [0-9]+: fail" test "$test" --seed 1 --seeds 200 --fail-fast -j 1 --no-diagnosis "${wrong[@]}"
    seed=$(sed -n "s/^$test, seed \([0-9]*\): fail.*/\1/p" "$out" | head -n 1)

    shows 1 '^a search finds the same failure in [0-9]+ steps' shrink "$test" --seed "$seed" "${wrong[@]}" \
        -o "$scratch/s.json" --seconds 3600
    for sentence; do has "$sentence"; done
    json_has "$scratch/s.json" '.first_groups and (.steps | length <= 15)'

    shows 1 ' [1-9][0-9]* failed' run "$scratch/s.json" --seeds 1 "${wrong[@]}"
    shows 1 'the same run as on the tape' replay "$scratch/s.tape" "${wrong[@]}"
    shows 0 ' 0 failed' run "$scratch/s.json" --seeds 20
}

searched shardkv 12 TestShardBacklog ' in 3 steps ' 'all faults end, and there must be an answer for each key' \
    'then: shardkv_get of .* has not returned'
searched shardkv 33 TestRoundsShardTriples 'are answered late' 'the leader is paused' 'then: key'
searched shardkv 34 TestRoundsShardTriples 'stores [0-9]+ keys|with a put after each change' 'then: key'
searched shardkv 08 TestRoundsShardTriples 'then: shardkv_[a-z]+ of clerk . has not returned.* 60 s'
searched services 27 TestRoundsRivalsTriples '\. .*controller [1-9] (moves|shares)'
facts_end
