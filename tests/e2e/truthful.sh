#!/usr/bin/env bash
# needs: compact.so
# needs: zoo/*.so mutants/right/*.so
#
# A diagnosis never accuses a server that acts correctly (docs/diagnosis.md), whatever
# its names, and whether or not lab_state() can cost points.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
report=$scratch/report.json
turn=0
accusation='^  mistake: |^  observed: .*(sent no request for|on its apply channel|said that it is not the leader)'

# Every other turn runs as a grade does.
mode() { ((turn % 2)) || echo --lab-state=warn; }

# A follower that restarts with a snapshot, but not its sender's term, accuses no leader.
patch -so "$scratch/late_term.c" tests/plugins/compact/raft.c tests/data/class/term-saved-last.patch
shows 0 '^10 passed' test TestStrictCrashBetweenSnapshotSaves --seeds 10 --impl "$scratch/late_term.c"

# ---- Correct solutions, stopped by the time limit ----

# stop <plug-in> <tests, between blanks or commas>: each round has another seed, policy and moment, and
# takes the next few of the tests.
stop() {
    local moments=(1 2 3 5 4 8 6) stopped=0 round names some
    IFS=', ' read -ra names <<<"${*:2}"
    mapfile -t names < <("$lab" list "${names[@]}" --json | jq -r '.[].name')
    : >"$scratch/steps"
    for ((round = 0; round < 3 * EFFORT; round++)); do
        turn=$((turn + 1))
        [ $round != 2 ] || ((EFFORT > 1)) || continue
        mapfile -t some < <(for i in {0..4}; do
            echo "${names[(turn + i * (${#names[@]} / 5 + 1)) % ${#names[@]}]}"
        done)
        # shellcheck disable=SC2046 # the mode is an option or nothing
        "$lab" test "${some[@]}" --impl "$1" --seed $turn --policy mixed $(mode) \
            --time-limit "${moments[round == 0 ? 0 : turn % 7]}" >"$out" 2>&1
        grep -EA 12 "$accusation" "$out" >>"$scratch/steps"
        stopped=$((stopped + $(grep -c '^timeout ' "$out")))
    done
    cp "$scratch/steps" "$out"
    [ $stopped -gt 0 ] && [ ! -s "$out" ]
    fact "${1##*/} is accused in none of $stopped stopped runs" $?
}

# staged <lab> <stage> <sed script> [-DNAME]: compiles a stage solution; sets $so.
staged() {
    so=$scratch/$1-$2${4:-}${3:+-changed}.so
    tests/stages/cut.sh "$1" "$2" "${@:4}" | sed -E "$3" >"$scratch/stage.c"
    holds "${so##*/} compiles" cc "${flags[@]}" -w -O0 -o "$so" "$scratch/stage.c"
}

rafts=(build/plain/compact.so)
! thorough || rafts=(build/plain/{raft,compact,fullraft}.so build/plain/zoo/*.so build/plain/mutants/right/*.so)
for so in "${rafts[@]}"; do
    stop "$so" 2 swarm strict contract
done

# Unfinished Rafts, and field names that say the opposite or nothing. The last
# script makes a Raft save its log only when its term changes, which 2B allows.
while read -r level stage option parts script; do
    [ "$level" = quick ] || thorough || continue
    [ "$option" != - ] || option=
    staged raft "$stage" "$script" ${option:+"$option"}
    stop "$so" "$parts"
done <<'T'
all 2A - 2A
quick 2B - 2A,2B
all 2A -DNO_LAB_STATE 2A
all 2B -DNO_LAB_STATE 2A,2B
all 2C - 2A,2B,2C
all 2D -DSAVE_TAIL 2
all 2D -DNO_LAB_STATE 2
all 2D - 2 s/prev_index/pi/g; s/last_term/lt/g; s/voted_for/vf/g
all 2D - 2 s/\bbase\b/origin/g; s/leader_commit/lc/g
all 2D - 2 s/prev_index/pi/g; s/voted_for/vf/g; s/^RPCS/RAFT_NAMES("pi=prev_log_index vf=voted_for"); &/
T

# Names that must be guessed. Two of the orders mislead the guess.
other='s/(prev_log|last_log|last_included|base)_(index|term)/x\1\2/g; s/leader_commit/lc/g
    s/vote_granted/agreed/g; s/success/taken/g; s/voted_for/vf/g; s/current_term/era/g'
while read -r order; do
    sed -E "$order; $other; s/RequestVote/Ask/g; s/AppendEntries/Push/g" tests/plugins/compact/raft.c >"$scratch/names.c"
    holds 'other names compile' cc "${flags[@]}" -w -O0 -o "$scratch/names.so" "$scratch/names.c"
    stop "$scratch/names.so" 2B 2C 2D swarm
done <<'T'
s/^//
s/(U64.(prev|last)_log_index.) (U64.(prev|last)_log_term.)/\3 \1/
s/(U64.current_term.) (INT.voted_for.)/\2 \1/
T

if thorough; then
    stop build/plain/fullraft.so partial members joint transfer reads
    # The references, and other Rafts below them.
    for so in build/plain/{kvraft,zoo/loyal}.so; do
        stop "$so" TestUnreliable3A TestPersistPartition3A 3B
    done
    while read -r name parts; do
        for stage in $(tests/stages/cut.sh "$name"); do
            # This one fails within the first second, before any limit can stop it.
            [ "$stage" != unbalanced ] || continue
            staged "$name" "$stage" ''
            stop "$so" "$parts"
        done
    done <<'T'
kvsrv TestConcurrentKVSrv,TestUnreliableKVSrv
kvsrv1 kvsrv1
rsm RSM
kvraft TestUnreliable3A,TestPersistPartition3A,TestSnapshotRecover3B
shardctrler shardctrler
T
    stop build/plain/kvsrv1.so lock
    stop build/plain/kvraft1.so 'TestPersist*KVRaft1'
    stop build/plain/shardkv.so 'TestShard[J-S]*'
    stop build/plain/shardkv1.so 'Test[JP]*5[AC]'
fi

# ---- One faulty server among correct ones ----

entries=(on_{RequestVote,AppendEntries,InstallSnapshot} raft_{make,start,get_state,snapshot,kill})
renames=(-Draft_rpcs=good_rpcs)
for name in "${entries[@]}"; do renames+=("-D$name=good_$name"); done
scripts=('' "$other")
for i in 0 1; do
    sed -E "${scripts[i]}" tests/plugins/compact/raft.c >"$scratch/good.c"
    holds "the correct Raft compiles" cc -c -fPIC -w -I. "${renames[@]}" -o "$scratch/good$i.o" "$scratch/good.c"
done
turn=0 accused=0 seeds=$EFFORT
for patch in tests/mutants/causes/*.patch; do
    test=$(sed -n 's/^Test: \([^ ]*\).*/\1/p' "$patch" | head -n 1)
    # The short form needs one step at least, which its few mutants take only at some seeds.
    thorough || in_turn 15 || { [ $accused = 0 ] && grep -q '^Says: mistake' "$patch"; } || continue
    grep -q '^Says: ' "$patch" || continue
    grep -q '^+++ .*compact/raft.c' "$patch" || continue
    ! grep -q '^Base:\|^[-+].*RECORD' "$patch" || continue
    turn=$((turn + 1))
    patch -s -o - tests/plugins/compact/raft.c "$patch" |
        sed -E "s/^([a-z].*[ *])($(IFS='|' && echo "${entries[*]}"))\(/\1bad_\2(/" |
        cat - tests/plugins/causes/one_faulty.h | sed -E "${scripts[turn / 2 % 2]}" >"$scratch/one.c"
    rm -f "$report"
    # shellcheck disable=SC2046 # the mode is an option or nothing
    cc "${flags[@]}" -w -O0 -DFAULTY=$((turn % 3)) -include tools/mutants/no_assertions.h \
        -o "$scratch/one.so" "$scratch/one.c" "$scratch/good$((turn / 2 % 2)).o" &&
        "$lab" test "$test" TestRejoin2B TestSwarmThree $(mode) \
            --seeds "$seeds" --impl "$scratch/one.so" --report "$report" >"$out" 2>&1
    servers=$(jq -c '[.. | .diagnosis? | .server? | numbers] | unique' "$report")
    [ "$servers" = '[]' ] || [ "$servers" = "[$((turn % 3))]" ]
    fact "${patch##*/} on server $((turn % 3)): the steps name $servers" $? "$(grep -B 3 '^  mistake: ' "$out")"
    [ "$servers" = '[]' ] || accused=$((accused + 1))
done
[ $accused -gt 0 ]
fact "$accused of these mutants got a step" $?
facts_end
