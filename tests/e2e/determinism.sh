#!/usr/bin/env bash
# needs: build/ucontext/raftlab
#
# Same seed, same execution. Usage: tests/e2e/determinism.sh [SEEDS all]
#
# 1. Four lab tests at 2 seeds for each unit of effort: the run is repeated in
#    a freshly executed process and must have the same hash.
# 2. Program and reference built by gcc and clang, at -O0 and -O2, with the
#    context switch in assembly and by ucontext, with and without sanitizers:
#    the same hashes everywhere. Only the switch varies, at 3 seeds; with "all" each
#    at all seeds (make determinism).
# 3. The same hashes and verdicts when the runs are held up in real time, one
#    after the other and on a busy machine.
# 4. The same hashes with a log of all events (--log all) as without.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
compared=${1:-3}
tests=(TestReElection2A TestFigure8Unreliable2C TestSnapshotInstallUnCrash2D
    TestSnapshotUnreliableRecoverConcurrentPartition3B)
. tests/support/facts.sh
seeds=${1:-$((2 * EFFORT))}
# Killed children leave blocks on purpose; each server maps its own copy of the
# same plug-in.
export ASAN_OPTIONS=detect_leaks=0:detect_odr_violation=0

for test in "${tests[@]}"; do
    for policy in random fifo; do
        tally "$lab" test "$test" --seeds "$seeds" --policy "$policy" --verify
    done
done

# hashes <variant of the program> <variant of the Raft, in tests of the service
# of the service> <test>: one per seed.
hashes() {
    local report=$scratch/report.json solution=raft.so
    [[ $3 != *3B ]] || solution=kvraft.so
    rm -f "$report"
    "build/$1/raftlab" test "$3" --seeds "$compared" -j 2 \
        --impl "build/$2/$solution" --json "$report" >"$scratch/said" 2>&1 ||
        cat "$scratch/said"
    grep -oE '"hash": *"[0-9a-f]*"' "$report"
}

# One line per pair: variant of the program, variant of the Raft.
pairs=('ucontext plain')
if [ "${2:-}" = all ]; then
    pairs=()
    for variant in plain fast clang {gcc-O0,clang-O2}-asm \
        {gcc,clang}-{O0,O2}-ucontext \
        asan {gcc,clang}-{O0,O2}-{asm,ucontext}-san; do
        pairs+=("$variant $variant" "$variant plain")
        # A sanitized Raft needs a sanitized program.
        [[ $variant =~ san$ ]] || pairs+=("plain $variant")
    done
fi

for test in "${tests[@]}"; do
    expected=$(hashes plain plain "$test")
    [ "$(sort -u <<<"$expected" | wc -l)" = "$compared" ]
    fact "$test has a different hash at each seed" $? "$expected"
    for pair in "${pairs[@]}"; do
        read -r program raft <<<"$pair"
        got=$(hashes "$program" "$raft" "$test")
        [ "$got" = "$expected" ]
        fact "$test, program $program, solution $raft: the same hashes" $? "$expected" "$got"
    done
done

# Link-time optimization must not show the program's own accesses to the race detector.
if [ "${2:-}" = all ]; then
    expect 0 '^1 passed' build/fast/raftlab test TestManyElections2A --race --impl build/plain/raft-race.so
fi

# Run the suite once, stopping its children again and again, with other work on
# the processors.
hold_up() {
    local busy suite child held=0
    (while :; do :; done) &
    busy=$!
    build/plain/raftlab test 2A 2B 2D --json "$scratch/held.json" -j 3 \
        >"$scratch/said" 2>&1 &
    suite=$!
    while kill -0 $suite 2>/dev/null; do
        child=$(pgrep -P $suite | head -n 1)
        if [ -n "$child" ] && kill -STOP "$child" 2>/dev/null; then
            held=1
            sleep 0.2
            kill -CONT "$child" 2>/dev/null
        fi
        sleep 0.01
    done
    kill $busy
    wait $busy 2>/dev/null
    [ $held = 1 ]
}

holds "a run was held up" eventually hold_up
build/plain/raftlab test 2A 2B 2D --json "$scratch/free.json" \
    >"$scratch/said" 2>&1
verdicts() {
    grep -oE '"(hash|verdict|virtual_s)": *[^,]*' "$1"
}
[ "$(verdicts "$scratch/held.json" | wc -l)" -ge 40 ] &&
    [ "$(verdicts "$scratch/held.json")" = \
        "$(verdicts "$scratch/free.json")" ]
fact "delays in real time change no hash or verdict" $?

for test in 2 TestUnreliable3A TestOnePartition3A strict; do
    build/plain/raftlab test "$test" --json "$scratch/quiet.json" >"$scratch/said"
    build/plain/raftlab test "$test" --json "$scratch/logged.json" --log all \
        >"$scratch/said"
    [ "$(verdicts "$scratch/quiet.json" | wc -l)" -ge 3 ] &&
        [ "$(verdicts "$scratch/logged.json")" = \
            "$(verdicts "$scratch/quiet.json")" ]
    fact "$test: a log changes no hash or verdict" $?
done

facts_end
