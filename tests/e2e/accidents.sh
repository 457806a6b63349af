#!/usr/bin/env bash
# needs: plain-kit
#
# A test injects only the faults that it names: no call of a server fails before the
# test's first fault, not even the first call after a start. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags <<<"$("$lab" flags)"

# ---- A Raft that calls every server as soon as it can ----

cat >"$scratch/eager.c" <<'END'
#define raft_make inner_make
#include "tests/plugins/compact/raft.c"
#undef raft_make
#include <assert.h>

static void *greet(void *end)
{
    bool has_replied = call_RequestVote(end, &(struct vote_args){.candidate_id = -1},
                                        &(struct vote_reply){0});
    assert(has_replied || MAY_FAIL);
    return NULL;
}

struct raft *raft_make(const struct raft_config *config)
{
    for (int i = 0; i < config->count; i++) {
        pthread_t thread;
        pthread_create(&thread, NULL, greet, config->peers[i]);
        pthread_detach(thread);
        if (i < config->me || MAY_FAIL) {
            greet(config->peers[i]);
        }
    }
    return inner_make(config);
}
END
for may_fail in 0 1; do
    holds 'it compiles' "${CC:-cc}" "${flags[@]}" -w -iquote . -DMAY_FAIL=$may_fail -o "$scratch/eager$may_fail.so" "$scratch/eager.c"
done
shows 0 '^20 passed' test TestInitialElection2A --seeds 20 --policy stall --impl "$scratch/eager0.so"
shows 0 '^5 passed' run --servers 3 --crash 1@1s-2s --duration 4s --seeds 5 --impl "$scratch/eager0.so"
shows 0 '^3 passed' test TestJoinBasic5A --seeds 3 --impl "$scratch/eager0.so" # groups that start later

# Servers are made one after another, so a call from within raft_make() to a later one cannot
# succeed. It must fail, and not keep that server from being made.
shows 0 '^5 passed' test TestInitialElection2A --seeds 5 --impl "$scratch/eager1.so"

# ---- A MapReduce worker that takes a failed call for the end of the job ----

cp -r course/labs/mapreduce/solution "$scratch/hasty"
holds 'its patch applies' patch -s -d "$scratch/hasty" -p5 -i "$PWD"/course/labs/mapreduce/mutants/*-exits-at-failed-call.patch
shows 0 ' 0 failed$' test jobs --lab mapreduce --seeds 5 --impl "$scratch/hasty"

# ---- The tests of every lab, on its reference ----

# first_accident <title>: reads a run's log up to its first fault, and prints a call that has failed
# before it. A server that was never started is down, and an unreliable network must be in the title.
first_accident() {
    awk -v lossy="$(grep -ciE 'unreliable|los[set]' <<<"$1")" '
        { sub(/^\[[ 0-9.]+\] +/, ""); sub(/\/G[0-9]+/, "", $1) }
        $2 == "faults" && $3 == "start" && $5 == 1 { has_started[$1] = 1; begun = 1; next }
        $2 == "faults" && $3 !~ /^(connect|group|configuration|voters|control_.*|set_latency|set_snapshots)$/ { exit }
        $2 != "net" || $7 != "fails:" { next }
        /dropped by the test/ || (/ lost$/ && lossy) { exit }
        / lost$/ || ($1 ~ /^S/ && has_started[$6]) { print; exit }
        END { if (!begun) print "no server has started" }'
}

# log_of <test> <reader...>: the run is stopped as soon as its reader has seen enough.
log_of() {
    "${@:2}" < <(exec "$lab" test "$1" "${of_lab[@]}" --log net,faults 2>&1)
    kill $! 2>/dev/null
}

# sweep: draws from the tests of the lab in $of_lab, or from the built-in ones.
sweep() {
    local name title count=0 accidents=
    while IFS=$'\t' read -r name title; do
        in_turn 3 || continue
        accidents+=$(log_of "$name" first_accident "$title" | sed "s/^/$name: /")
        count=$((count + 1))
    done < <("$lab" list "${of_lab[@]}" --json | jq -r '.[] | [.name, .title] | @tsv')
    [[ $count -gt 0 && -z $accidents ]]
    fact "no call fails before the first fault: $count tests of ${of_lab[1]:-the built-in labs}" $? "$accidents"
}

for folder in course/labs/*/tests; do
    of_lab=(--lab "$(basename "$(dirname "$folder")")")
    sweep
done
of_lab=()
sweep
facts_end
