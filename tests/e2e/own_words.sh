#!/usr/bin/env bash
# needs: plain-kit
#
# A message names what the solution did, and not how the tester imitates it.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags <<<"$("$lab" flags)"

# ---- An Exit is no crash ----

cp -r course/labs/mapreduce/solution "$scratch/mapreduce"
holds 'the bug is planted' patch -s -d "$scratch/mapreduce" -p5 -i "$PWD/course/labs/mapreduce/mutants/08-no-rename.patch"
shows 1 '^ +servers? [0-9, ]+: exited' test TestMRStragglers --lab mapreduce --impl "$scratch/mapreduce"
has_no crash
shows 0 'faults +exit' test TestMROneWorker --lab mapreduce --log faults
has_no crash

# ---- A call is no sleep ----

cat >"$scratch/holds.c" <<'END'
#define raft_make inner_make
#include "tests/plugins/compact/raft.c"
#undef raft_make

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static void *call_when_down(void *end)
{
    nanosleep(&(struct timespec){.tv_sec = 2}, NULL);
    pthread_mutex_lock(&mutex);
    (void)call_RequestVote(end, &(struct vote_args){0}, &(struct vote_reply){0});
    pthread_mutex_unlock(&mutex);
    return NULL;
}

struct raft *raft_make(const struct raft_config *config)
{
    for (int i = 0; i < 2; i++) {
        pthread_t thread;
        pthread_create(&thread, NULL, call_when_down, config->peers[0]);
        pthread_detach(thread);
    }
    return inner_make(config);
}
END
holds 'it compiles' "${CC:-cc}" "${flags[@]}" -w -iquote . -o "$scratch/holds.so" "$scratch/holds.c"
shows 0 'waited for a call to an unreachable server to fail' run --servers 3 --crash 0@1s-3s --duration 6s --impl "$scratch/holds.so"
has_no 'over a call: .* a sleep'

# ---- A clerk is no server, however it ends the run ----

for ending in 'exit(1)' 'abort()' 'assert(!"so")' 'LAB_ASSERT(!"so")' 'fopen("file", "w")'; do
    { printf '#include <%s.h>\n' assert stdio stdlib && echo '#include "base/assert.h"' &&
        sed "s/^\( *\)ck->id = config->id;/&\n\1$ending;/" course/labs/kvsrv/solution/clerk.c; } >"$scratch/clerk.c"
    holds "a clerk with $ending compiles" "${CC:-cc}" "${flags[@]}" -w -iquote . -o "$scratch/clerk.so" \
        "$scratch/clerk.c" course/labs/kvsrv/solution/server.c kvraft/store.c kvraft/clock.c
    shows 1 'a clerk' test TestBasicKVSrv --impl "$scratch/clerk.so"
    has_no 'server 1'
done
facts_end
