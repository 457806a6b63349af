#!/usr/bin/env bash
# Checks that --race gives the same hashes here and in the arm64 cross build.
# They are not in hashes.txt because they depend on the version of the compiler.
# It must also give the same verdicts on one mistake for each of the compiler's checks.
set -euo pipefail
cd "$(dirname "$0")/../.."
cross=build/cross/arm64
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export XDG_STATE_HOME=$scratch
native=gcc-$($cross/cc -dumpversion)

# hashes <compiler> <command that runs raftlab...>
hashes() {
    local flags
    read -ra flags < <("${@:2}" flags --std c11 --race)
    "$1" "${flags[@]}" -o "$scratch/raft.so" raft/*.c
    "${@:2}" test 2A TestFailAgree2B TestPersist12C TestSnapshotBasic2D --race --seed 1 \
        --impl "$scratch/raft.so" | awk '$1 == "pass" { print $2, $NF }' | grep .
}

hashes "$native" ./raftlab >"$scratch/native"
hashes $cross/cc $cross/run $cross/tree/raftlab >"$scratch/arm64"

# verdicts <compiler> <command that runs raftlab...>
verdicts() {
    local name raftlab=("${@:2}")
    build_table table "$1" 2>"$scratch/messages" || { cat "$scratch/messages" && return 1; }
    for name in large_value_past_end race_on_value race_in_copy member_index local_after_return \
        shared_alloca snprintf_unterminated printf_precision signed_overflow wide_shift; do
        echo "$name $(verdict_of table "$name" || :)"
    done
}

. tests/support/mistakes.sh
verdicts "$native" ./raftlab >>"$scratch/native"
verdicts $cross/cc $cross/run $cross/tree/raftlab >>"$scratch/arm64"
diff -U0 "$scratch/native" "$scratch/arm64"
echo "$(wc -l <"$scratch/native") passed, 0 failed"
