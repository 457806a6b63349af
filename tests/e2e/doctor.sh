#!/usr/bin/env bash
# What raftlab says of machines that lack something, and of plug-ins that enter
# the kernel by themselves. Last line "N passed, N failed".
# Usage: tests/e2e/doctor.sh [directory of the program]
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
passed=0 failed=0

# says <status> <pattern> <command...>
says() {
    local status=$1 pattern=$2 got
    shift 2
    "$@" >"$scratch/said" 2>&1 </dev/null
    got=$?
    if [ $got = "$status" ] && grep -qE -- "$pattern" "$scratch/said"; then
        passed=$((passed + 1))
        return
    fi
    failed=$((failed + 1))
    echo "not ok - $*: status $got, expected $status and '$pattern'"
    tail -n 15 "$scratch/said"
}

# lacks <part> <arguments of says>: the command runs where the part is missing.
lacks() {
    local part=$1
    shift
    if [ $has_bubblewrap = 0 ]; then
        says "$1" "$2" tests/e2e/lacking.sh "$part" "${@:3}"
    fi
}

# ---- What is missing ----------------------------------------------------------

says 0 '^ok +seccomp' "$lab" doctor
grep -q '^ok *bubblewrap' "$scratch/said"
has_bubblewrap=$?
[ $has_bubblewrap = 0 ] || echo "no bubblewrap: missing parts are not tested"
says 0 ' mmap mprotect ' "$lab" doctor
says 2 'takes no names' "$lab" doctor 2A
says 1 '^missing +compiler +there is no cc' env PATH=/none "$lab" doctor
# shellcheck disable=SC2016 # for bash
says 1 '^missing +limits .*ulimit -n' \
    bash -c 'ulimit -n 16; exec "$0" doctor' "$lab"
lacks bubblewrap 0 '^lacking +bubblewrap' "$lab" doctor
lacks landlock 0 '^lacking +landlock' "$lab" doctor
lacks namespaces 0 '^lacking +net-namespace' "$lab" doctor
lacks namespaces 0 '^lacking +bubblewrap +bwrap: .*not permitted' \
    "$lab" doctor
lacks seccomp 1 '^missing +seccomp' "$lab" doctor

says 0 '^ok +run +it runs' "$lab" doctor
says 1 '^missing +compile .*pthread.h' env CC='cc -nostdinc' "$lab" doctor
says 1 '^missing +run .*static TLS' env CC='cc -ftls-model=initial-exec' "$lab" doctor
says 1 '^missing +compile .*TMPDIR' env TMPDIR=/none "$lab" doctor
lacks chdir 1 '^missing +run .*working directory' "$lab" doctor
lacks stacks 1 '^missing +run .*no memory' "$lab" doctor
lacks landlock,namespaces 0 '^lacking +build .*no cage' "$lab" doctor
lacks close_range 0 '^ok +build' "$lab" doctor

grade=("$lab" grade TestInitialElection2A --seeds 1 --report "$scratch/report")
lacks seccomp 2 'no filter of system calls .*--cage=weak' "${grade[@]}"
lacks seccomp 0 '^1 passed' "${grade[@]}" --cage=weak
says 0 '"part": "seccomp"' grep -A 2 '"cage"' "$scratch/report"
says 2 "^raftlab: --cage 'strong': must be weak" "${grade[@]}" --cage strong

# ---- Restricted and failing kernels -------------------------------------------

one=("$lab" test TestInitialElection2A --seed 1)
hash=$("${one[@]}" | grep -oE '\b[0-9a-f]{8,}\b' | head -n 1)
for fault in close_range seccomp-flags siblings namespaces \
    seccomp,landlock,siblings,close_range; do
    lacks $fault 0 "${hash:?}" "${one[@]}" --judge --verify
done
lacks namespaces 0 '^raftlab: note: the cage lacks namespaces on' "${one[@]}"
lacks seccomp,landlock 0 'lacks seccomp, Landlock on .* you trust' "${one[@]}"
lacks close_range 0 'compiled in' \
    "$lab" build tests/plugins/compact -o "$scratch/built.so"
sources=(--impl tests/plugins/compact)
lacks landlock,namespaces 0 'compiler has no cage' "${one[@]}" "${sources[@]}"
lacks landlock,namespaces 2 'no cage .*--cage=weak' "${grade[@]}" "${sources[@]}"
lacks landlock,namespaces,seccomp 0 '^1 passed' "${grade[@]}" "${sources[@]}" --cage=weak
# As a worker of grade, after a survey that found every part.
for fault in seccomp landlock namespaces; do
    lacks $fault 2 'cage cannot be set up' env RAFTLAB_CAGE_PARTS=255 "${one[@]}"
done
lacks siblings 0 '^1 passed' "${grade[@]}"
says 0 '^false' jq '.cage[] | select(.part == "pid-namespace").stands' "$scratch/report"
search=("$lab" search --states 300 -j 1)
counts=$("${search[@]}" | grep -oE '^[0-9]+ steps judged, [0-9]+ different states')
for fault in mincore siblings; do
    lacks $fault 0 "^${counts:?}, [0-9.]+ s$" "${search[@]}"
done
lacks copies 2 'cannot start the processes of a search' "${search[@]}"
lacks copies 1 '^internal' "${one[@]}" --policy surw
says 0 'no process could be reused: 3 as the plug-in maps' \
    "${one[@]}" --seeds 4 -j 1 --impl "$build/plugins/maps_memory.so"
lacks landlock-rules 2 'cage cannot be set up: loading Landlock' "${one[@]}" --real
lacks chdir 2 'cannot run a process: working directory' "${one[@]}"
lacks stacks 2 'cannot start a run: .*vm.overcommit_memory=2' "${one[@]}"
# shellcheck disable=SC2016 # for bash
says 2 'ulimit -d' bash -c 'ulimit -d 500000; exec "$@"' bash "${one[@]}"
says 2 'compiler does not work' \
    env CC=false "$lab" build tests/plugins/compact -o "$scratch/built.so"
if [ $has_bubblewrap = 0 ]; then
    echo 2 >"$scratch/strict"
    says 1 '^missing +address-space +strict overcommit' bwrap --dev-bind / / \
        --ro-bind "$scratch/strict" /proc/sys/vm/overcommit_memory "$lab" doctor
fi

# ---- Plug-ins that enter the kernel by themselves -----------------------------

if [ "$(uname -m)" = aarch64 ] || grep -q RAFTLAB_ZYDIS build/found/cflags; then
    bait=$build/plugins/enters_kernel.so
    named="(syscall|svc) in by_syscall[^ ]* at 0x[0-9a-f]+"
    says 0 "^raftlab: warning: $bait: .*$named" \
        "$lab" test TestInitialElection2A --impl "$bait"
    says 0 '^1 passed' "$lab" test TestInitialElection2A --impl "$bait"
    says 2 "^raftlab: $bait: .*$named.*not graded" "${grade[@]}" --impl "$bait"
fi
# An ordinary library, which has the bytes of such instructions inside others.
read -ra flags < <("$lab" flags)
cc "${flags[@]}" -o "$scratch/library.so" tests/plugins/bad/decent.c \
    -Wl,-Bsymbolic -Wl,--whole-archive -l:libprotobuf-c.a \
    -Wl,--no-whole-archive || exit 2
says 0 'protobuf_c_message_pack' nm "$scratch/library.so"
says 0 '^1 passed' "${grade[@]}" --impl "$scratch/library.so"
# Ordinary code notices nothing of the cage.
says 0 '0\.5$' "$lab" replay TestBasicAgree2B --seed 1 \
    --impl "$build/plugins/ordinary_libc.so"
# No name in a plug-in commands the terminal.
LC_ALL=C sed 's/libc\.so\.6/lib\x1b[2J.6/' "$build/raft.so" >"$scratch/named.so"
says 2 'needs the library lib\?\[2J' "${grade[@]}" --impl "$scratch/named.so"

echo "$passed passed, $failed failed"
[ $failed = 0 ]
