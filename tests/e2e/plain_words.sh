#!/usr/bin/env bash
# group: tools
# level: thorough
# covers: tester/debug/diagnose course/DEBUGGING.md course/labs/raft course/labs/kvraft/lab.json
#
# A failure says only what is true and helpful, in words that a learner knows.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache

# ---- Repeated requests ----

# executes <condition>: a service that executes a repeated write if this holds.
executes() {
    tests/stages/cut.sh kvraft 3A | sed "s/first_time(&kv->clerks/$1 || &/" >"$scratch/kv.c"
    rm -f "$scratch/kv.so"
}

# The service may skip any copy of a request, so all are named, and none as applied.
executes 'request.kind == APPEND'
shows 1 'delivered to the service at index [0-9]+, index [0-9]+ and index [0-9]+$' \
    test TestUnreliableOneKey3A --seed 1 --brief --impl "$scratch/kv.c"
has_no 'was applied at'

executes 'request.kind == PUT'
shows 1 ' of [0-9]+: a repeated request is executed once' next --lab kvraft --impl "$scratch/kv.c"

# ---- Advice that cannot help is not given ----

patch -s -o "$scratch/opaque.c" tests/plugins/compact/raft.c tests/data/learner/raft-opaque-votes.patch
shows 1 'a message that is packed into bytes cannot be checked' \
    test TestStrictTwoVotes --seed 1 --impl "$scratch/opaque.c"
has_no RAFT_NAMES

facts_end
