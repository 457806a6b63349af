#!/usr/bin/env bash
# needs: program-clang program-asan program-tsan race/get-state-without-lock.so
# needs: build/asan/plugins/use_after_free.so build/asan/plugins/segfault.so
#
# raftlab works when clang builds it, and under the sanitizers, whose findings it reports with their places.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/real_runs.sh
. tests/support/facts.sh
helpers=(hashes)

# Killed children leave blocks on purpose, and each server maps its own copy of the same plug-in.
export ASAN_OPTIONS=detect_leaks=0:detect_odr_violation=0

raftcore_passes_its_scenario_files() {
    local program
    for program in build/{clang,asan}/raftlab; do
        tally "$program" datadriven tests/data/scenarios/*/*.txt
        if [ -n "${RAFTLAB_TESTDATA-}" ]; then
            tally "$program" datadriven "$RAFTLAB_TESTDATA"/raftcore/*/*.txt
        else
            skip "etcd's scenario files" 'no test data (RAFTLAB_TESTDATA)' 31
        fi
    done
}

# hashes <variant of the program> <variant of the solution> <solution> <test...>
hashes() {
    "build/$1/raftlab" test "${@:4}" --seeds 2 --impl "build/$2/$3.so" --json "$case_folder/report.json" >"$out" 2>&1 &&
        jq -r '.tests[].runs[].hash' "$case_folder/report.json"
}

each_build_makes_the_same_runs() {
    local row expected pair
    while read -ra row; do
        expected=$(hashes plain plain "${row[@]}")
        for pair in 'plain clang' 'clang plain' 'asan asan'; do
            [[ -n $expected && $(hashes "${pair% *}" "${pair#* }" "${row[@]}") == "$expected" ]]
            fact "${row[0]} has the same hashes with $pair" $?
        done
    done <<'T'
raftcore TestFigure8Unreliable2C TestSnapshotInstallUnCrash2D
kvraft   TestSpeed3A TestUnreliableOneKey3A TestSnapshotRPC3B TestRestartReplayRSM
T
}

what_the_address_sanitizer_finds_has_places() {
    local freed
    freed=$(grep -nF '/* freed */' tests/plugins/bad/use_after_free.c | cut -d: -f1)

    expect 1 '^memory error ' build/asan/raftlab test TestManyElections2A --impl build/asan/plugins/use_after_free.so
    has 'use after free: AddressSanitizer stops server0/raft_make: heap-use-after-free, a write of 8 bytes'
    has "^    freed in misbehave \(bad/use_after_free.c:$freed\)"

    expect 1 '^crash ' build/asan/raftlab test TestManyElections2A --impl build/asan/plugins/segfault.so
    has 'UndefinedBehaviorSanitizer stops server0/raft_make: .* null pointer'
    has 'in misbehave \(bad/segfault.c:[0-9]+\)'
}

correct_code_has_no_race_on_real_threads() {
    holds 'the reference' real_runs build/tsan/raftlab '2A 2B TestPersist12C TestSnapshotAllCrash2D'
    expect 0 '^[1-3] passed, 0 failed' real_runs build/tsan/raftlab \
        'TestBasicAgree2B TestSnapshotBasic2D TestOnePartition3A' --impl build/tsan/raftcore.so
}

the_thread_sanitizer_finds_a_planted_race() {
    # It does not see every race in every run.
    for _ in {1..5}; do
        build/tsan/raftlab test 2A --real -j 4 --impl build/plain/race/get-state-without-lock.so >"$out" 2>&1
        ! grep -q '^data race' "$out" || break
    done
    has '^data race'
    has '#0 .* .*/raft/[a-z]*\.c:[0-9]'
}

the_build_for_the_thread_sanitizer_says_that_it_needs_real_threads() {
    expect 2 'test --real' build/tsan/raftlab test 2A
}

run_cases "$@"
