#!/usr/bin/env bash
# needs: mutants/raft/03-*.so
#
# Tapes: recorded runs, played without the code of their tests, and damaged
# files. One line for each fact; last line "N passed, N failed".
# Usage: tests/e2e/tapes.sh [directory of the program] [seeds] [tests...]
# More seeds and tests: tests/e2e/tapes.sh build/plain 20 2 3 rsm strict
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
seeds=${2:-1}
tests=("${@:3}")
. tests/support/facts.sh
tape=$scratch/run.tape

run() {
    "$lab" "$@" >"$out" 2>&1 </dev/null
    status=$?
}

# refuses <regular expression> <arguments...>: one line, exit status 2.
refuses() { rejects "^raftlab: $1" "${@:2}"; }

# repeats <test> <seed> <plug-in> [option...]: the tape gives the equal hash,
# also in a freshly executed process.
repeats() {
    run test "$1" --seed "$2" --impl "$build/$3" --tape "$tape" "${@:4}"
    local first=$status
    run replay "$tape" --impl "$build/$3" --verify
    [ $status = "$first" ] &&
        [ "$(tail -n 1 "$out")" = "the same run as on the tape, event for event" ]
    fact "$1, seed $2, $3${4:+, ${*:4}}: the tape is the same run" $?
}

# ---- The same run ------------------------------------------------------------

if [ ${#tests[@]} -gt 0 ]; then
    holds "the tests exist" "$lab" list "${tests[@]}"
    for name in $("$lab" list "${tests[@]}" | awk '/^Test/ { print $1 }'); do
        for seed in $(seq "$seeds"); do
            repeats "$name" "$seed" raft.so
            [[ $name != *2? ]] || repeats "$name" "$seed" raftcore.so
        done
    done
else
    repeats TestBackup2B 1 raft.so
    repeats TestFigure8Unreliable2C 1 raftcore.so --policy pct
    repeats TestUnreliableChurn2C 1 raft.so
    repeats TestSnapshotInstallUnCrash2D 1 raftcore.so
    repeats TestPersistPartitionUnreliable3A 1 kvraft.so
    repeats TestRestartSubmitRSM 1 kvraft.so
    repeats TestStrictOldSnapshot 1 raft.so
    repeats TestStrictMinorityGet 1 kvraft.so
    repeats examples/what-if.json 1 raft.so
    repeats TestStrictSnapshotOverCrash 1 raft.so
    repeats TestFailNoAgree2B 1 mutants/raft/03-commits-one-replica-short.so
fi

cat >"$scratch/timed.json" <<T
{"format": "raftlab-scenario/1", "title": "t", "servers": 2, "policy": "stall",
 "network": {"latency_us": [100, 900]}, "steps": [
$(for ms in $(seq 1000 6 1100); do
    for message in request reply; do
        echo "{\"do\": \"drop\", \"message\": \"$message\", \"from\": 0,
            \"to\": 1, \"at_ns\": ${ms}000000},"
    done
done)
 {"do": "stall", "server": 0, "at_ns": 2000000000},
 {"do": "submit", "server": 0, "command": "a", "at_ns": 2100000000},
 {"do": "resume", "server": 0, "at_ns": 3000000000}]}
T
repeats "$scratch/timed.json" 1 raft.so --policy stall
run view "$tape" --format json
grep -q '"why":"dropped"' "$out" && grep -q '"kind":"stall"' "$out"
fact "lost messages and stalls are on the tape" $?

echo '{"format": "raftlab-scenario/1", "title": "t", "servers": 3,
 "steps": [{"do": "get", "server": 0}]}' >"$scratch/unanswered.json"
repeats "$scratch/unanswered.json" 1 kvraft.so

# Leaders that are cut off send long lists of entries again and again.
run test TestReliableChurn2C --seed 7 --tape "$tape"
[ $status = 0 ] && [ "$(wc -c <"$tape")" -lt 5000000 ]
fact "the tape of a test of Raft has less than 5 MB" $?

# ---- Other runs --------------------------------------------------------------

run test TestBasicAgree2B --tape "$tape"
run replay "$tape" --impl "$build/raftcore.so"
[ $status = 0 ] && grep -q "^a different run .*: raft.so ran there, a different plug-in$" "$out"
fact "a tape can be played with another Raft" $?
has '^a pass proves nothing'
echo '{"command": "test"}' >"$scratch/beside.json"
cp "$tape" "$scratch/beside.tape"
shows 0 '^a pass proves nothing' replay "$scratch/beside.tape" --impl "$build/raftcore.so"
has_no 'try the scenario'
cp examples/what-if.json "$scratch/beside.json"
shows 0 "^try the scenario: .* run $scratch/beside.json --impl .*raftcore.so --seeds 20$" \
    replay "$scratch/beside.tape" --impl "$build/raftcore.so"
shows 0 '^the same run' replay "$scratch/beside.tape"
has_no 'proves nothing|try the scenario'

# The limit of a tape is no fault of other code, and no later replay inherits it.
shows 1 '^timeout ' test TestBackup2B --time-limit 2 --tape "$scratch/beside.tape"
shows 1 '^TestBackup2B, seed 1: timeout' replay "$scratch/beside.tape"
rm "$XDG_STATE_HOME/raftlab/last-failure.json"
shows 1 "^the tape's time limit has ended this run" replay "$scratch/beside.tape" --impl "$build/raftcore.so"
has_no 'timeout|E907|--time-limit'
has '^not judged '
has '^try the scenario'
rejects 'no failure is remembered' replay
cp "$tape" "$scratch/copy"
run replay "$scratch/copy"
[ $status = 0 ]
fact "a tape may have any name" $?
run view "$tape" --format json
[ $status = 0 ] && [ "$(sed -n 's/^{"test":"\([^"]*\)".*/\1/p' "$out")" = \
    TestBasicAgree2B ] && ! grep -qv '^{.*}$' "$out"
fact "a tape can be read without its plug-in" $?

# ---- Files that are no tapes, or damaged -------------------------------------

refuses "a tape has its own seed, policy and limits" replay "$tape" --seed 2
refuses "view takes one tape" view
refuses "/no/such.tape: No such file" view /no/such.tape
refuses "/no/such.tape: No such file" replay /no/such.tape
refuses "README.md is no tape" view README.md
size=$(wc -c <"$tape")
head -c $((size / 2)) "$tape" >"$scratch/half.tape"
refuses "$scratch/half.tape is cut off" view "$scratch/half.tape"
refuses "$scratch/half.tape is cut off" replay "$scratch/half.tape"
wrong=0
for at in $(seq 20 $((size / 25)) "$size"); do
    { head -c "$at" "$tape" && printf '\377' && tail -c +$((at + 2)) "$tape"; } \
        >"$scratch/byte.tape"
    run view "$scratch/byte.tape"
    [ $status = 0 ] || { [ $status = 2 ] && tail -n 1 "$out" |
        grep -q "^raftlab: $scratch/byte.tape is "; } || wrong=$((wrong + 1))
done
[ $wrong = 0 ]
fact "one wrong byte is a tape, or one message" $?

facts_end
