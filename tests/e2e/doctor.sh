#!/usr/bin/env bash
# needs: plugins/*.so
#
# What raftlab says of machines that lack something, and of plug-ins that enter
# the kernel by themselves. Last line "N passed, N failed".
# Usage: tests/e2e/doctor.sh [directory of the program]
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
. tests/support/facts.sh

# lacks <part> <arguments of expect>: the command runs where the part is missing.
lacks() {
    if [ "$has_bubblewrap" = 0 ]; then
        expect "$2" "$3" tests/support/lacking.sh "$1" "${@:4}"
    else
        skip "machines that lack a part of the cage" "no usable bwrap"
    fi
}

# ---- What is missing ----------------------------------------------------------

expect 0 '^ok +seccomp' "$lab" doctor
needs bwrap "machines that lack a part of the cage"
has_bubblewrap=$?
expect 0 ' mmap mprotect ' "$lab" doctor
has '^Nothing is missing: '
expect 2 'takes no names' "$lab" doctor 2A
expect 1 '^missing +compiler +there is no cc' env PATH=/none "$lab" doctor

# shellcheck disable=SC2016 # for bash
expect 1 '^missing +limits .*ulimit -n' \
    bash -c 'ulimit -n 16; exec "$0" doctor' "$lab"
lacks bubblewrap 0 '^lacking +bubblewrap' "$lab" doctor
lacks landlock 0 '^lacking +landlock' "$lab" doctor
lacks namespaces 0 '^lacking +net-namespace' "$lab" doctor
lacks namespaces 0 '^lacking +bubblewrap +bwrap: .*not permitted' \
    "$lab" doctor
lacks seccomp 1 '^missing +seccomp' "$lab" doctor

expect 0 '^lacking +c\+\+' env CXX=false "$lab" doctor
shows 0 'Begin with' new --c++ "$scratch/objects"
expect 2 '^missing +c\+\+' make -s -C "$scratch/objects" doctor CXX=false
expect 0 '^ok +run +it runs' "$lab" doctor
expect 1 '^missing +compile .*pthread.h' env CC='cc -nostdinc' "$lab" doctor
expect 1 '^missing +run .*static TLS' env CC='cc -ftls-model=initial-exec' "$lab" doctor
expect 1 '^missing +compile .*TMPDIR' env TMPDIR=/none "$lab" doctor
lacks chdir 1 '^missing +run .*working directory' "$lab" doctor
lacks stacks 1 '^missing +run .*no memory' "$lab" doctor
lacks landlock,namespaces 0 '^lacking +build .*no cage' "$lab" doctor
lacks close_range 0 '^ok +build' "$lab" doctor

# The verdict covers "make play" and "make handin".
own=("$lab" doctor --cage=weak)
lacks landlock,namespaces 0 '^lacking +build' "${own[@]}"
expect 1 '^missing +build' env CC='cc -O1' "${own[@]}"
lacks listen 1 '^missing +play' "${own[@]}"
mkdir "$scratch/libraries" && : >"$scratch/libraries/libarchive.so.13"
expect 1 '^missing +handin' env LD_LIBRARY_PATH="$scratch/libraries" "${own[@]}"

# Nobody is told to install what is there, or to loosen a container without need.
expect 0 '^lacking +c\+\+' env CXX=false "${own[@]}"
has_no 'apt-get install g\+\+'
lacks namespaces 0 'seccomp=unconfined' "$lab" doctor
has_no 'apt-get install bubblewrap'
lacks namespaces 0 '^lacking +user-namespace' "${own[@]}"
has_no 'seccomp=unconfined'

grade=("$lab" grade TestInitialElection2A --seeds 1 --report "$scratch/report")
lacks seccomp 2 'no filter of system calls .*--cage=weak' "${grade[@]}"
lacks seccomp 0 '^1 passed' "${grade[@]}" --cage=weak
[ $has_bubblewrap != 0 ] || expect 0 '"part": "seccomp"' grep -A 2 '"cage"' "$scratch/report"
expect 2 "^raftlab: --cage 'strong': must be weak" "${grade[@]}" --cage strong

# ---- Restricted and failing kernels -------------------------------------------

one=("$lab" test TestInitialElection2A --seed 1)
hash=$("${one[@]}" | grep -oE '\b[0-9a-f]{8,}\b' | head -n 1)
for fault in close_range seccomp-flags siblings namespaces \
    seccomp,landlock,siblings,close_range; do
    lacks $fault 0 "${hash:?}" "${one[@]}" --judge --verify
done
lacks namespaces 0 '^raftlab: note: the cage lacks namespaces on' "${one[@]}"
lacks seccomp,landlock 0 'lacks seccomp, Landlock on .* you trust' "${one[@]}"
once() { "$@" 2>&1 | grep -c 'cage lacks'; }
if [ "$has_bubblewrap" = 0 ]; then
    climb=("$lab" next --lab 0-warmup --impl course/labs/0-warmup/warmup.c)
    expect 1 '^0$' once tests/support/lacking.sh namespaces "${climb[@]}"
    expect 0 '^1$' once tests/support/lacking.sh seccomp "${climb[@]}"
fi
lacks close_range 0 'compiled in' \
    "$lab" build tests/plugins/compact -o "$scratch/built.so"
sources=(--impl tests/plugins/compact)
lacks landlock,namespaces 0 'compiler has no cage' "${one[@]}" "${sources[@]}"
lacks landlock,namespaces 2 'no cage for the compiler' "${grade[@]}" "${sources[@]}"
has 'need --cage=weak'
lacks landlock,namespaces,seccomp 0 '^1 passed' "${grade[@]}" "${sources[@]}" --cage=weak
# As a worker of grade, after a survey that found every part.
for fault in seccomp landlock namespaces; do
    lacks $fault 2 'cage cannot be set up' env RAFTLAB_CAGE_PARTS=255 "${one[@]}"
done
lacks siblings 0 '^1 passed' "${grade[@]}"
[ $has_bubblewrap != 0 ] ||
    expect 0 '^false' jq '.cage[] | select(.part == "pid-namespace").stands' "$scratch/report"
search=("$lab" search --states 300 -j 1)
counts=$("${search[@]}" | grep -oE '^[0-9]+ steps judged, [0-9]+ different states')
for fault in mincore siblings; do
    lacks $fault 0 "^${counts:?}, [0-9.]+ s$" "${search[@]}"
done
lacks copies 2 'cannot start the processes of a search' "${search[@]}"
lacks copies 1 '^internal' "${one[@]}" --policy surw
expect 0 'no process could be reused: 3 as the plug-in maps' \
    "${one[@]}" --seeds 4 -j 1 --impl "$build/plugins/maps_memory.so"
lacks landlock-rules 2 'cage cannot be set up: loading Landlock' "${one[@]}" --real
lacks chdir 2 'cannot run a process: working directory' "${one[@]}"
lacks stacks 2 'cannot start a run: .*vm.overcommit_memory=2' "${one[@]}"
# shellcheck disable=SC2016 # for bash
expect 2 'ulimit -d' bash -c 'ulimit -d 500000; exec "$@"' bash "${one[@]}"
expect 2 'compiler does not work' \
    env CC=false "$lab" build tests/plugins/compact -o "$scratch/built.so"
if [ $has_bubblewrap = 0 ]; then
    echo 2 >"$scratch/strict"
    expect 1 '^missing +address-space +strict overcommit' bwrap --dev-bind / / \
        --ro-bind "$scratch/strict" /proc/sys/vm/overcommit_memory "$lab" doctor
fi

# ---- Plug-ins that enter the kernel by themselves -----------------------------

if [ "$(uname -m)" = aarch64 ] || grep -q RAFTLAB_ZYDIS build/found/cflags; then
    bait=$build/plugins/enters_kernel.so
    named="(syscall|svc) in by_syscall[^ ]* at 0x[0-9a-f]+"
    expect 0 "^raftlab: warning: $bait: .*$named" \
        "$lab" test TestInitialElection2A --impl "$bait"
    expect 0 '^1 passed' "$lab" test TestInitialElection2A --impl "$bait"
    expect 2 "^raftlab: $bait: .*$named.*not graded" "${grade[@]}" --impl "$bait"
else
    skip "naming system call instructions" "built without Zydis" 3
fi
# An ordinary library, which has the bytes of such instructions inside others.
read -ra flags < <("$lab" flags)
cc "${flags[@]}" -o "$scratch/library.so" tests/plugins/bad/decent.c \
    -Wl,-Bsymbolic -Wl,--whole-archive -l:libprotobuf-c.a \
    -Wl,--no-whole-archive || exit 2
expect 0 'protobuf_c_message_pack' nm "$scratch/library.so"
expect 0 '^1 passed' "${grade[@]}" --impl "$scratch/library.so"
# Ordinary code notices nothing of the cage.
expect 0 '0\.5$' "$lab" replay TestBasicAgree2B --seed 1 \
    --impl "$build/plugins/ordinary_libc.so"
# No name in a plug-in commands the terminal.
LC_ALL=C sed 's/libc\.so\.6/lib\x1b[2J.6/' "$build/raft.so" >"$scratch/named.so"
expect 2 'needs the library lib\?\[2J' "${grade[@]}" --impl "$scratch/named.so"

facts_end
