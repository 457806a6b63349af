#!/usr/bin/env bash
# `why` keeps what the failure has said, and explains a false belief instead of its last
# use (docs/variables.md). SEED=N draws other mutants for the laws.
#
# Law: `why` keeps the finding, the holder and the observations of a failure, and quotes the statement behind
# each change that it names.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

drawn=$((3 * EFFORT))
tally env PROGRAM="$lab" python3 -B tests/support/why_keeps.py "${SEED:-1}" $drawn

. tests/support/screens.sh
. tests/support/why.sh

# plant_in_learner <edit for sed> [file]: that Raft shares no names with the others.
plant_in_learner() {
    local name=${2:-raft.c}
    rm -rf "$draft" && mkdir "$draft"
    sed -E "$1" "$root/tests/plugins/learner/$name" >"$draft/$name"
    cmp -s "$root/tests/plugins/learner/$name" "$draft/$name"
    fact 'the bug is planted' $(($? != 1))
}

# explain_planted <folder/number> <test>: for a mutant of the Raft in tests/mutants/.
explain_planted() {
    local kind flags
    rm -rf bug bug--lines
    for kind in '' --lines; do
        read -ra flags < <("$lab" flags $kind)
        holds "$1 compiles $kind" env -C "$root" tools/mutants/mutant_build.sh \
            "$root/tests/mutants/$1"*.patch "$scratch/bug$kind.so" "${CC:-cc}" "${flags[@]}"
    done

    rm -rf "$draft" && mkdir "$draft"
    find bug -name '*.[ch]' -exec cp -t "$draft" {} +
    impl=bug.so explain "$2" --seed 1 --lines-impl bug--lines.so
}

# ---- A commit without a majority begins with the record that was false

ignores_term='s/ && job->args.term == rf->saved.current_term//'

# shows_late_reply <name of the record>
shows_late_reply() {
    explain TestStrictStaleAppendReply --seed 1
    has "changed $1\\[1\\] from 0 to 5 after it got \\{term:1, "
    quotes 'if (rf->role == LAB_LEADER)'
    quotes "rf->$1[p] = m;"
}

plant_in_learner "$ignores_term"
shows_late_reply match_index
screen_is why/raft-counts-late-reply

shows 1 'mistake: ' test TestStrictStaleAppendReply --seed 1 --impl "$draft" --json report.json
json_has report.json '[.. | .kind? // empty] | index("old-reply-counted")'

# ---- A stale read has its index, its condition and what has confirmed it

explain_planted fullraft/17- TestReadsLateReply
quotes 'peer->read_round = rf->read_round;'
quotes '*index = '
quotes 'while (still_leads(rf, term)'
screen_is why/fullraft-any-reply-confirms

# ---- A wait for a mutex names its holder

plant_in_learner '/^static void aeThread/,/^}/{/pthread_mutex_lock/d; s/^    if \(!call_/    pthread_mutex_lock(\&rf->mu);\n&/}'
explain TestStepHeartbeats --seed 1
has 'also found: mutex held over a call: server0/aeThread'
has 'ticker waits for a mutex held by server0/aeThread'
screen_is why/raft-holds-mutex-over-call
thorough || facts_exit

# ---- The record is found without its name, without reports, and behind a copy

plant_in_learner "$ignores_term; s/match_index/known/g; s/^    lab_state\\(/    if (0) lab_state(/"
shows_late_reply known

# The diagnosis cannot read these messages, so only the oracle knows who has acknowledged.
plant_in_learner "$ignores_term; s/BOOL\\(success/INT(success/; s/success/zork/g"
shows_late_reply match_index
has_no 'mistake:'

copy='((uint64_t *)memcpy((uint64_t[9]){0}, rf->match_index, 8 * (size_t)rf->config.count))'
plant_in_learner "$ignores_term; s/rf->match_index(\\[i\\] >= n)/$copy\\1/; 4i #include <string.h>"
shows_late_reply match_index

explain_planted catalogue/R13-old-replies-used-check TestStrictStaleAppendReply
has 'changed peers\[1\].match_index from 0 to 5 after it got \{term:1, '

# Its indexes count entries that the service never sees.
explain_planted catalogue/R10-match-index-kept-no-op TestStrictLeaderAgain
has 'changed peers\[1\].match_index from 1 to 6 '

# Here every record is true, and no reply was late.
explain_planted catalogue/C03-leader-counted-twice TestContractCommands
has_no 'had not acknowledged index'
shows 1 'mistake: ' test TestContractCommands --seed 1 --impl bug.so --json report.json
json_has report.json '[.. | .kind? // empty] | index("minority-committed")'

# ---- The other stale reads

explain_planted fullraft/16- TestReadsBeforeFirstCommit
quotes 'while (still_leads(rf, term) && !is_confirmed(rf, round))'

explain_planted fullraft/28- TestReadsOlderReplies
quotes 'rf->peers[i].heard_at_ms > round'
has "a server's clock begins at one hour"
screen_is why/fullraft-read-confirmed-by-time

explain_planted fullraft/29- TestReadsOlderReplies
quotes 'rf->peers[call->peer].read_round = call->read_round;'
has_no 'begins at one hour'

explain_planted fullraft/31- TestReadsSlowApplier
quotes 'settled ? rf->last_applied'

"$root/tests/stages/cut.sh" fullraft reads >raft.c
plant_patch why/reads-when-elected-again "$scratch/raft.c"
shows 1 'no stale read' run --lab fullraft --servers 3 --partition leader@3s-4s --partition leader@6s-7s \
    --partition leader@9s-10s --delay 5-50ms --seeds 50 --fail-fast --no-diagnosis --impl "$draft" -o again.json
explain again.json --lab fullraft --seed "$(sed -n 's/.*failing seeds: \([0-9]*\).*/\1/p' "$out")"
quotes 'rf->is_established;'

# ---- The observations about the named server come first

rm -rf "$draft" && mkdir "$draft"
sed 's|int stored = 1; /\* here \*/|int stored = 0;|' "$root/$compact" >"$draft/raft.c"
explain TestFailAgree2B --seed 1
has 'server 0 had not applied .* observed: [^:]*calls from server 0 to server 2: AppendEntries \{\.\.\.\}; [0-9]+ replies'

patch -so raft.c "$root/$compact" "$root/tests/mutants/right/snapshots-in-chunks.patch"
plant_patch why/chunk-is-repeated "$scratch/raft.c"
COLUMNS=0 shows 1 'server 1 had not applied' test TestEpisodeThree --seed 21 --impl "$draft"
has 'observed: since [0-9.]+ s, [0-9]+ calls from server 2 to server 1'
has 'to server 0: .*no reply; the test has closed that link'

# ---- Each sentence is true

plant_in_learner 's/rf->config.count == 1/false/'
explain TestContractOneServer --seed 1
has 'the cluster has only one server'
has_no 'clerk|has called'

plant_in_learner 's/\+\+ck->seq/ck->seq++/; /LIST_PUSH\(seen/{n; s/1/op->seq > 0/}' kvraft.c
explain TestBasic3A --seed 1 --lab kvraft
has 'reached the write'
has_no 'executed'

# A task that is not written yet fails at every seed, and no branch is to blame.
plant_in_learner 's/if \(args->leader_commit > [a-zA-Z_>-]*/if (false/'
explain TestBasicAgree2B --seed 1
has_no 'a hint from other seeds'

facts_end
