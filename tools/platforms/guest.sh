#!/usr/bin/env bash
# The tests that arm64_system.sh runs inside its guest. Some change the kernel's
# settings, so this script refuses to run anywhere else.
# Usage: tools/platforms/guest.sh [PART...]    default: all parts
set -u
grep -qw 'raftlab\.guest' /proc/cmdline || { echo "$0: only for the guest" >&2 && exit 2; }
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# passes <command...>: a suite, whose last line has its counts.
passes() {
    "$@" >"$scratch/all" 2>&1
    status=$?
    grep -v '^ok' "$scratch/all" >"$out"
    fact "$*: $(tail -n 1 "$out") (at $SECONDS s)" $status
}

# Runs raftlab in a control group whose pages are pushed to swap all the time.
swap() {
    local group=/sys/fs/cgroup/squeezed pusher
    [ ! -e /brd.ko ] || busybox insmod /brd.ko rd_size=524288
    mkswap -q /dev/ram0 && swapon /dev/ram0 && mount -t cgroup2 none ${group%/*} &&
        echo +memory >${group%/*}/cgroup.subtree_control && mkdir $group || exit 2
    passes build/plain/test/sim sim_snapshot
    while sleep 2; do
        echo 32M >$group/memory.reclaim
    done 2>/dev/null &
    pusher=$!
    echo $$ >$group/cgroup.procs
    shows 0 "^$(sed -n 's/^search //p' tools/platforms/hashes.txt), [0-9.]+ s$" \
        search --states 300 -j 1
    passes build/plain/test/tester tester_reuse
    kill $pusher
    grep -E '^pswpin [0-9]{4}' /proc/vmstat >"$out"
    fact "thousands of pages came back from swap" $?
    swapoff /dev/ram0
}

overcommit() {
    echo 2 >/proc/sys/vm/overcommit_memory
    shows 1 '^missing +address-space +strict overcommit' doctor
    shows 1 '^internal' test TestManyElections2A
    has 'vm.overcommit_memory=2'
    echo 0 >/proc/sys/vm/overcommit_memory
}

[ $# != 0 ] || set -- hashes units swap overcommit cage judge diagnosis
for part; do
    case $part in
    hashes)
        shows 0 '^ok +bubblewrap' doctor
        ! grep -vE '^lacking +(gdb|c\+\+) ' "$out" | grep -q '^lacking' # the guest has neither
        fact "every part of the cage stands" $?
        passes tools/platforms/hashes.sh "$lab"
        shows 0 '^1 passed' grade TestBasicAgree2B --seeds 1 --report "$scratch/report"
        shows 0 '^1 passed' test TestBasicAgree2B --verify
        ;;
    units)
        passes build/plain/test/sim
        passes build/plain/test/tester tester_{cage,direct_calls,reuse,survey}
        ;;
    swap | overcommit) $part ;;
    *) passes "tests/e2e/$part.sh" ;;
    esac
done
facts_end
