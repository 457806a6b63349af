#!/usr/bin/env bash
# `why` tells the same story, and quotes the same lines, whether a Raft locks by hand and calls
# GROUP_START, or uses LAB_LOCKED and LAB_THREAD_START.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
learner=$PWD/tests/plugins/learner/raft.c
export XDG_CACHE_HOME=$scratch/cache
helpers=(with_new_helpers is_explained_alike)

# Rewrites the Raft on standard input, and keeps the number of each line.
with_new_helpers() {
    sed -E 's/^( {4}| {8})pthread_mutex_lock\(/\1LAB_LOCKED(/
        s/^( {4}| {8})pthread_mutex_unlock.*//
        s/GROUP_START\(&rf->threads, (\w+), 0\)/LAB_THREAD_START(rf, \1)/
        s/GROUP_START\(&rf->threads,/LAB_THREAD_START(rf,/
        s/^    (\(void\)unused|struct raft \*rf = owner);$//
        s/\(void \*owner, void \*unused\)/(struct raft *rf)/' |
        sed -zE 's/\(void \*owner, void \*argument\)(\n\{\n\n)    (struct \w+ \*\w+) = argument;/(struct raft *rf, \2)\1/g'
}

# is_explained_alike <edit for sed, which plants a bug> <test> [code that is quoted]
is_explained_alike() {
    local rewrite
    cd "$case_folder" || return
    for rewrite in cat with_new_helpers; do
        sed -E "$1" "$learner" | $rewrite >raft.c
        expect 1 "[0-9] \\| +${3-}" "$lab" why "$2" --seed 1 --impl raft.c --seconds 3600
        sed -E '/ = owner;$/d; s/\.\.([0-9]+ \|)/  \1/; s/pthread_mutex_lock/LAB_LOCKED/
            s/GROUP_START\(&rf->threads,/LAB_THREAD_START(rf,/' "$out" >$rewrite.txt
    done
    holds 'the screens are alike' diff cat.txt with_new_helpers.txt
    holds 'and the Raft was rewritten' grep -qzE 'LAB_LOCKED.*LAB_THREAD_START' raft.c
}

a_broken_rule_is_explained_alike() {
    is_explained_alike 's/^        rf->saved.voted_for = args->candidate_id;//' TestStrictSimultaneousVotes \
        'if \(args->term == rf->saved.current_term'
    thorough || return
    is_explained_alike 's/ && job->args.term == rf->saved.current_term\) \{/) {/' \
        TestStrictStaleAppendReply 'rf->match_index\[p\] = m;'
    is_explained_alike 's/if \(args->leader_commit > [a-zA-Z_>-]*/if (false/' TestBasicAgree2B
    is_explained_alike 's/rf->config.count == 1/false/' TestContractOneServer
    is_explained_alike 's/^        persist\(rf\);//' TestPersist12C
    is_explained_alike 's/rf->nVotes\+\+;//' TestInitialElection2A
}

a_deadlock_is_explained_alike() {
    thorough || return
    is_explained_alike '/^static void aeThread/,/^}/{/mutex_lock/d; s/^    if \(!call_/    pthread_mutex_lock(\&rf->mu);\n&/}' \
        TestStepHeartbeats 'while \(timer_wait'
}

a_crash_is_explained_alike() {
    thorough || return
    is_explained_alike 's/^    checkTerm\(rf, reply.term\);/    LIST_AT(rf->saved.log, 7).term++;/' \
        TestInitialElection2A 'LIST_AT'
}

run_cases "$@"
