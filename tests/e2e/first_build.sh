#!/usr/bin/env bash
# group: tools
# level: thorough
# covers: tools/mk/first.mk tools/mk/labs.mk tools/finish_build.sh tester/util/first_build.*
# covers: tester/run/setup/lab_program.*
# needs: kit
#
# The first "make grade" builds only what Raft needs, and raftlab builds the rest on demand.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/checkout.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS CPPFLAGS LDFLAGS PKG_CONFIG_PATH ZYDIS HIREDIS PGO LAB
root=$PWD

# ---- The labs on labapi/ share one file, and each name shows one lab ----

for name in $(tools/manifest.sh labapi); do
    holds "raftlab-$name is a link" test "build/plain/raftlab-$name" -ef build/plain/labs-program
done
expect 0 '^TestPaxos' build/plain/raftlab-paxos list
has_no '^Test(Txn|PB)'
shows 0 '^3 passed, 0 failed' sweep TestPaxosSingle --lab paxos --seeds 3 -o "$scratch/swept"

# ---- What a fresh checkout would build ----

mkdir "$scratch/fresh" && cd "$scratch/fresh" || exit 2
for entry in "$root"/*; do
    [[ $entry == */build || $entry == */raftlab ]] || ln -s "$entry" .
done
unoptimized='-O0 -fno-lto .*-c lincheck/'
commands() { make -n V=1 "$@" | sed -z 's/\\\n//g'; }
expect 0 "$unoptimized" commands grade
has_no 'shardkv\.so|labs-program|cluster-host'
has_no '-O0 .*-c (sim/sched|sim/race/[a-z]*|raft/[a-z]*)\.c'
for more in all install 'grade check' 'grade CFLAGS=-g3' 'grade LAB=paxos'; do
    # shellcheck disable=SC2086 # several arguments
    expect 0 labs-program commands $more
    has_no "$unoptimized"
done

# ---- A checkout after its first build ----

copy=$scratch/checkout
cd "$root" && copy_checkout "$copy" README.md && cp -a --parents -t "$copy" raftlab build/{race-flags,plain/*.so} &&
    cd "$copy" || exit 2
lab=./raftlab
expect 0 labs-program commands grade # a full build is kept
has_no "$unoptimized"

# lacks <file of build/plain...>
lacks() {
    echo first >build/plain/level && touch -r "$root/build/plain/level" build/plain/level &&
        (cd build/plain && touch unfinished && rm -f "$@")
}
building='^raftlab: building the other labs'
lacks kvsrv.so
shows 0 '^1 passed' test TestInitialElection2A
has_no "$building"
CFLAGS=-nonsense shows 0 '^1 passed' test TestBasicKVSrv
has "$building"
shows 0 '^1 passed' test TestBasicKVSrv
has_no "$building"
lacks kvsrv.so
shows 0 "$building" grade --lab kvsrv --seeds 1
lacks raftlab-paxos
shows 0 '^1 passed' test TestPaxosSingle
lacks raftcore.so
shows 0 '^1 passed' test TestInitialElection2A --impl build/plain/raftcore.so
lacks kvsrv.so
mkdir "$scratch/bin" && printf '#!/bin/sh\necho "make $*"; exit 1\n' >"$scratch/bin/make" && chmod +x "$scratch/bin/make"
PATH=$scratch/bin:$PATH shows 2 '^raftlab: the other labs could not be built; run make in' test TestBasicKVSrv

# A handout never gets the unoptimized program.
PATH=$scratch/bin:$PATH shows 2 '^make -s kit$' handout "$scratch/handout" --machines native
expect 0 '-c lincheck/' commands kit
has_no "$unoptimized"
facts_end
