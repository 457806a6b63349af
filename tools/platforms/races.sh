#!/usr/bin/env bash
# Checks that --race gives the same hashes here and in the arm64 cross build.
# They are not in hashes.txt because they depend on the version of the compiler.
set -euo pipefail
cd "$(dirname "$0")/../.."
cross=build/cross/arm64
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export XDG_STATE_HOME=$scratch

# hashes <compiler> <command that runs raftlab...>
hashes() {
    local flags
    read -ra flags < <("${@:2}" flags --race)
    "$1" "${flags[@]}" -o "$scratch/raft.so" raft/*.c
    "${@:2}" test 2A TestFailAgree2B TestPersist12C TestSnapshotBasic2D --race --seed 1 \
        --impl "$scratch/raft.so" | awk '$1 == "pass" { print $2, $NF }' | grep .
}

hashes gcc ./raftlab >"$scratch/native"
hashes $cross/cc $cross/run $cross/tree/raftlab >"$scratch/arm64"
diff -U0 "$scratch/native" "$scratch/arm64"
echo "$(wc -l <"$scratch/native") passed, 0 failed"
