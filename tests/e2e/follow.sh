#!/usr/bin/env bash
# `why` explains a failure in the solution's own lines
# (docs/variables.md). Each case plants one mistake. Its explanation must fit the screen,
# quote only lines that the source has, and lead to that mistake. The wording is in the
# stored screens (tests/screens/README.md).
#
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/screens.sh
. tests/support/why.sh
misses=0

# write_draft <lab> <edit for sed, or a patch in the lab's mutants/ or in tests/data/learner/>
# With $design, it starts from that correct mutant, or from the learner's solution.
write_draft() {
    local before name
    rm -rf "$draft" && mkdir "$draft" || return
    if [ "${design:-}" = learner ]; then
        cp "$root/tests/plugins/learner/$1.c" "$draft"
    elif [ "$1" = raft ]; then
        # Like most students' leaders, this one repeats its entries until they are acknowledged.
        sed -E '/^static void send_to\(/,/^}/s/peer->next_index = .*//' "$root/$compact" >"$draft/raft.c"
    elif [ -d "$root/course/labs/$1/tests" ]; then
        cp "$root/course/labs/$1"/solution/* "$draft"
        [ -z "${design:-}" ] || patch -s -p5 -d "$draft" -i "$root/course/labs/$1/mutants/right/$design.patch"
    else
        for name in ${1/shardkv/shardctrler shardkv} ${raft:-}; do
            sed -e '1i #define STAGE 9' -e 's|"course/stages/|"|' "$root/course/labs/$name/stages/$name.c" >"$draft/$name.c"
        done
        cp "$root"/course/stages/*.h "$draft"
    fi
    before=$(cat "$draft"/*)
    if [[ $2 == *.patch && $1 == raft ]]; then
        patch -s "$draft/raft.c" "$(compgen -G "$root/tests/mutants/$2")"
    elif [[ $2 == "$1"-*.patch ]]; then
        patch -s -p5 -d "$draft" -i "$root/tests/data/learner/$2"
    elif [[ $2 == *.patch ]]; then
        patch -s -p5 -d "$draft" -i "$root/course/labs/$1/mutants/$2"
    else
        sed -i -e "$2" "$draft/$1".c
    fi
    [ -z "$2" ] || [ "$before" != "$(cat "$draft"/*)" ]
}

# plant <what> <lab> <edit>
plant() { holds "$1 is planted" write_draft "$2" "$3"; }

# known_miss <name> <regular expression> [compiler]: the screen should show this, but does
# not. That is neither a pass nor a skip. It fails once `why` is repaired, but only with
# the compiler of the stored screens, since other compilers have other misses.
known_miss() {
    joined "$screen" | grep -qE -- "$2"
    if [ $? = 1 ]; then
        misses=$((misses + 1))
        echo "# known miss $misses: the screen lacks $1"
    elif is_usual_compiler "${3:-${CC:-cc}}"; then
        out=$screen fact "$1 is still a known miss" 1 "If the screen shows '$2' now, assert that instead."
    fi
}

# known_miss_unless_verbose <name> <regular expression>: the same, but --verbose must show it.
known_miss_unless_verbose() {
    known_miss "$1" "$2"

    "${why[@]}" --verbose >verbose.txt 2>&1 </dev/null
    status=$?
    [ $status = 1 ] && joined verbose.txt | grep -qE -- "$2"
    out=verbose.txt fact "--verbose shows '$2'" $?
}

# ---- A Raft

design=learner plant 'a request without the last entry' raft \
    '/last_log_index = lastIdx/d; s/\.last_log_term = termAt(rf, lastIdx(rf))//'
explain TestLeaderFailure2B --seed 1
quotes 'struct vote_call call'
marks_only 0
has_no 'changed no|shorter run'
screen_is why/raft-request-without-last-entry

plant 'an entry of an older term that is committed' raft 'student/12-*.patch'
# The failed assertion would show the scratch folder, whose length decides how it wraps.
sed -i '1i #define __FILE__ "raft.c"' "$draft/raft.c"
explain TestStrictFigure8 --seed 1
quotes 'rf->commit_index = n;'
has_no 'in (term_at|last_index)\('
screen_is why/raft-commits-older-term

plant 'an election that needs all votes' raft 'causes/03-*.patch'
explain TestReElection2A --seed 1
quotes 'if (rf->votes >= rf->config.count)'
screen_is why/raft-needs-all-votes

plant 'a double free' raft 'student/22-*.patch'
explain TestFailAgree2B --seed 1
marks '254 | free(call);'
marks '257 | free(call);'
marks_only 2
screen_is why/raft-double-free

design=learner plant 'a null pointer' raft '/rf->match_index = lab_xcalloc/d'
explain TestInitialElection2A --seed 1
marks 'rf->match_index[i] = 0;'
has_no 'not shown'
screen_is why/raft-null-pointer

plant 'a call with the mutex' raft 'student/01-*.patch'
explain TestManyElections2A --seed 1
marks '247 | bool ok = call_RequestVote('
has '246 \| pthread_mutex_lock'
marks_only 1
screen_is why/raft-call-with-mutex

# ---- A learner's service

design=learner plant 'a snapshot before its entry' kvraft \
    '/^ *applyOne(kv, &msg);/{h;d}; /maybeSnapshot(kv, msg.index);/G'
explain TestSnapshotRecover3B --seed 1
quotes 'raft_snapshot('
has_no 'did not change'
screen_is why/kvraft-snapshot-before-entry

design=learner plant 'a waiter that ignores the term' kvraft '/if (w->term != msg->term) {/,/}/d'
explain TestOnePartition3A --seed 1
quotes 'if (w->idx != msg->index)'
screen_is why/kvraft-waiter-ignores-term

# ---- The way of a write

again='s/} else if (first_time(.*/} else {/'
second_store='a second time'

plant 'a retry that runs again' kvraft "$again"
explain TestUnreliable3A --seed 1
quotes 'table_write(&kv->values'
has "$second_store"
has_no 'before entry'
screen_is why/kvraft-retry-runs-again

if needs "${CXX:-c++}"; then
    rm -rf "$draft" && mkdir "$draft"
    sed 's/number > last\[/number >= last[/' "$root/tests/plugins/cxx/kv.cpp" >"$draft/kv.cpp"
    explain TestUnreliable3A --seed 1
    quotes 'if (args.number >= last['
    has "$second_store"
    marks 'value = args.kind == PUT'
    screen_is why/kvraft-retry-in-cxx "${CXX:-c++}"
fi

plant 'a first number that looks old' kvraft 's/request.seq = ++ck->seq/request.seq = ck->seq++/'
explain TestStepPut --seed 1
quotes 'if (seq <= row->number) return false;'
has_no 'another command'
screen_is why/kvraft-first-number-looks-old

plant 'a waiter that accepts any entry at its index' kvraft ''
sed -i 's/ && w->start.term == msg->term//; /me.decided |= /d' "$draft/waiters.h"
explain TestOnePartition3A --seed 1
quotes 'if (w->start.index == msg->index)'
screen_is why/kvraft-waiter-accepts-any-entry

plant 'a shard that is served early' shardkv 's/return mine && !kv->state.shards.*/return mine;/'
explain TestShardRejection --seed 1
quotes 'FREE(shard, shard);'
has_no 'FREE\(parcel|--state->outbox_count'
known_miss_unless_verbose 'the line that serves a shard early' '\| return mine;'
screen_is why/shardkv-served-early

plant 'an empty transfer' pb 05-empty-transfer.patch
explain TestPBFailover --seed 1
has 'PACK\(store, &\(struct store\)\{0\}\)'
screen_is why/pb-empty-transfer

design=batches plant 'a transfer that merges' pb pb-transfer-merges.patch
explain TestPBEpisodeTwo --seed 964 --policy mixed
quotes '*session_of(&pb->store'
screen_is why/pb-transfer-merges

plant 'a forward from any view' pb 11-accepts-any-forward.patch
explain TestPBDeposedPrimary --seed 1
quotes 'answer->ok = pb->held >= request->view;'
screen_is why/pb-forward-from-any-view

# ---- Replicas at equal indexes

plant 'an ignored snapshot' kvraft '/^            restore(kv, msg.bytes);/d'
explain TestSnapshotUnreliableRecover3B --seed 1
quotes 'if (msg.is_snapshot)'
has 'values\.rows_count'
screen_is why/kvraft-ignored-snapshot

# ---- Stalls

plant 'a clerk that asks one server' kvraft 's/ck->leader = (ck->leader + 1) %.*//'
explain TestOnePartition3A --seed 1 --time-limit 10
quotes 'call_Request(ck->config.servers[ck->leader]'
screen_is why/kvraft-clerk-asks-one-server

plant 'a view service that does not wait' pb 01-no-wait-for-ack.patch
explain TestViewWaitsForAck --seed 1
quotes 'vs->view = (struct view){vs->view.number + 1'
has 'in reconsider\('
screen_is why/pb-views-do-not-wait

# ---- The subject of a rule

plant 'a proposer that ignores accepted values' paxos 01-ignores-accepted.patch
explain TestPaxosDeaf --seed 1
has '\{kind:0, seq:0, .*\{ok:true, promised:[0-9]+, accepted:[1-9]'
known_miss_unless_verbose 'the function that gets the accepted value' 'in cast_vote\('
screen_is why/paxos-ignores-accepted

# A solution has its own name for the instance.
sed -i -E '/^RECORD\(message/,/;/s/INT\(seq\)/INT(at)/; s/(message|proposal)->seq/\1->at/; s/\.seq( = seq, \.value)/.at\1/' "$draft/paxos.c"
explain TestPaxosDeaf --seed 1
has 'Step \{kind:1, at:0'
screen_is why/paxos-own-name-for-instance

plant 'a reduce that begins early' mapreduce 01-early-reduce.patch
explain TestMRParallel --seed 1
has 'Read \{name:"mr-[0-9]-0"\}[^{]*\{found:false\}'
known_miss_unless_verbose 'the late output of the map task' 'Rename .*to:"mr-[0-9]-0"'
known_miss_unless_verbose 'the line that assigns a reduce early' '\| if \(number < 0 && kind == MAP\)'
screen_is why/mapreduce-early-reduce

# ---- An operation of a history

plant 'a decision that is sent once' txn 07-decides-once.patch
explain TestTxnUnreliable --seed 1
quotes 'if (!call_Decide'
screen_is why/txn-decision-sent-once

plant 'a decision that is not saved' txn 15-decision-unsaved.patch
explain TestTxnParticipantCrash --seed 1
has 'in on_Decide\('
screen_is why/txn-unsaved-decision

plant 'a reader without locks' txn 04-no-read-locks.patch
explain TestTxnConcurrent --seed 1
has 'in must_wait\('
screen_is why/txn-readers-without-locks

expect 1 '^  disk\.prepared' "${why[@]}" --verbose
has_no '^  config\.'

thorough || facts_exit

# ---- A Raft, continued

# This case is cheap, but with clang the screen lacks the faulty line.
plant 'a vote that is not saved' raft 'student/07-*.patch'
explain TestStrictVoteInKnownTerm --seed 1
quotes 'if (is_new_term)'
has_no 'mutex|your variables'
screen_is why/raft-unsaved-vote

# ---- A learner's service, continued

design=learner plant 'a first number that is not recorded' kvraft \
    's/seen c = {op->who, op->seq}/seen c = {.who = op->who}/'
explain TestPersistPartitionUnreliableLinearizable3A --seed 1
quotes 'if (op->seq <= c->seq)'
screen_is why/kvraft-first-number-not-recorded

design=learner plant 'a put that runs again' kvraft \
    's/op.kind != GET && isNew(kv, &op)/op.kind == PUT || (op.kind == APPEND \&\& isNew(kv, \&op))/'
explain TestPersistPartitionUnreliableLinearizable3A --seed 1
quotes 'if (op.kind == PUT'
screen_is why/kvraft-put-runs-again

# ---- The way of a write, continued

plant 'a retry that runs again on a table at file scope' kvraft \
    "$again; s/table values, clerks/table clerks/; s/kv->values/values/g; s/^struct kv_server {/static struct table values;\n&/"
explain TestUnreliable3A --seed 1
has '( values\.rows\[[0-9]\]\.value).*\1'
screen_is why/kvraft-retry-with-file-scope

# Each key has a node, and the newest is the first.
linked='s/^struct kv_server {/struct node { struct bytes key; struct table own; struct node *next; };\
static struct table *table_of(struct node **head, struct bytes key) {\
struct node *at = *head;\
while (at \&\& !bytes_equal(at->key, key)) at = at->next;\
if (!at) { at = lab_xmalloc(sizeof(*at)); *at = (struct node){bytes_copy(key), .next = *head}; *head = at; }\
return \&at->own; }\
& struct node *head;/; s/&kv->values, request.key/table_of(\&kv->head, request.key), request.key/'
plant 'a retry that runs again on a linked list' kvraft "$again; $linked"
explain TestUnreliable3A --seed 1
has '(head\[[0-9]\]\.own\.rows\[0\]\.value).*\1'
has_no 'moved the|before entry'
screen_is why/kvraft-retry-with-linked-list

raft=raft plant 'one number for all clerks, above an own Raft' kvraft 's/request.clerk, request.seq/0, request.seq/'
explain TestBasic3A --seed 1
quotes 'first_time(&kv->clerks, 0, request.seq)'
has_no ' raft\.c:'
screen_is why/kvraft-one-number-for-all-clerks

plant 'a new number for each try' kvraft 's/struct answer answer = {0};/&\n request.seq = ++ck->seq;/'
explain TestUnreliable3A --seed 1
quotes 'request.seq = ++ck->seq;'
screen_is why/kvraft-new-number-for-each-try

plant 'a store without a duplicate table' paxos 09-no-duplicate-table.patch
explain TestPaxosKVUnreliable --seed 1
has '(store\.rows\[[0-9]\]\.value).*\1'
screen_is why/paxos-no-duplicate-table

# ---- Replicas at equal indexes, continued

no_outbox='s/struct bytes snapshot = PACK(state, &kv->state);/struct state kept = kv->state;\nkept.outbox_count = 0;\nstruct bytes snapshot = PACK(state, \&kept);/'
plant 'a snapshot without the outbox' shardkv "$no_outbox"
explain TestShardInterruptedMove --seed 1
quotes 'kept.outbox_count = 0;'
quotes 'UNPACK(state'
screen_is why/shardkv-snapshot-without-outbox

# ---- Stalls, continued

plant 'a task that is never assigned again' mapreduce 06-no-timeout.patch
explain TestMRCrashes --seed 1
quotes 'phase->assigned_until[i] == 0'
screen_is why/mapreduce-no-timeout

early='s/\(step->number <= state->current->number\) && !awaited/\1/'
plant 'a shard that is discarded early' shardkv "$early"
explain TestShardJoinLeave --seed 1 --time-limit 8
quotes 'outcome->done = step->number <= state->current->number;'
known_miss_unless_verbose 'the line that refuses the waiting get' '\| if \(!serves\(kv, shard\)\) return;'
screen_is why/shardkv-discarded-early

# ---- The subject of a rule, continued

plant 'a promise that falls' paxos paxos-promise-falls.patch
explain TestPaxosStorms --seed 1 --policy mixed
quotes 'own->promised = vote.promised;'
screen_is why/paxos-promise-falls

# ---- An operation of a history, continued

design=locks-by-age plant 'a second Prepare that skips the wait' txn txn-second-prepare-skips-wait.patch
# Its twelve long steps come first, and leave room for only one sentence.
least_quotes=0 explain TestTxnEpisodeOne --seed 2 --policy mixed
has 'the handler of an earlier copy was still waiting'
known_miss_unless_verbose 'the line that skips the wait' 'rehearse\(pt, share, vote\)'
screen_is why/txn-second-prepare-skips-wait

design=locks-by-age plant 'a restart after which nobody asks' txn txn-no-asking-after-restart.patch
explain TestTxnRestarts --seed 4 --policy mixed
quotes 'add_claim(pt, &pt->disk.prepared[i]);'
has_no 'before the crash'
screen_is why/txn-no-asking-after-restart

plant 'a Prepare after its decision' txn 08-late-prepare.patch
explain TestTxnUnreliable --seed 2 --policy stall
quotes 'return share->id < '
screen_is why/txn-late-prepare

plant 'a participant that gives up' txn 16-times-out.patch
explain TestTxnCoordinatorCrash --seed 1 --policy mixed
has 'give_up\(\)'
screen_is why/txn-participant-gives-up

# ---- Correct replicas do not differ

# The references have hash tables, capacities and counters that differ between replicas.
declare -A reference=([kvraft]=kvraft [shardctrler]=course/labs/shardctrler/solution [shardkv]=course/labs/shardkv/solution)
for name in kvraft shardkv; do
    rm -rf "$draft" && mkdir "$draft" && cp "$root/${reference[$name]}"/*.c "$draft"
    [ $name = kvraft ] || for file in "$root/${reference[shardctrler]}"/*.c; do
        cp "$file" "$draft/shardctrler_${file##*/}"
    done
    [ $name = kvraft ] || for file in "$root"/kvraft/{rsm,clock,store,sessions,replicas}*.c; do
        cp "$file" "$draft/kvraft_${file##*/}"
    done
    for folder in kvraft shardctrler shardkv; do
        for file in "$root/${reference[$folder]}"/*.h; do
            [ "${file##*/}" = kvraft.h ] || cp "$file" "$draft/${folder}_${file##*/}"
        done
    done
    sed -i -E -e '/"kvraft.kvraft\.h"/!s,"kvraft/,"kvraft_,' -e 's,"course/labs/([a-z]+)/solution/,"\1_,' "$draft"/*
    test=(TestSnapshotUnreliableRecover3B --time-limit 12)
    [ $name = kvraft ] || test=(TestShardInterruptedMove --time-limit 8)
    shows 1 '^your variables at' why "${test[@]}" --verbose --seconds 3600 --seed 1 --impl "$draft"
    has_no 'before entry'
done
shows 1 '^ +group 1 \(server [0-9]\) +group 2 \(server [0-9]\)' test "${test[@]}" --seed 1 --impl "$draft"

# ---- The pager and the progress on a terminal

# on_terminal <arguments of raftlab>: the pager only counts what it gets.
on_terminal() { RAFTLAB_PAGER='wc -l' script -qec "stty cols 80 rows 24; $(printf '%q ' "$lab" "$@")" /dev/null </dev/null | tr -d '\r'; }

plant 'a shard that is discarded early' shardkv "$early"
stall=(why TestShardJoinLeave --seed 1 --time-limit 8 --impl "$draft" --seconds 3600)
expect 0 '^Next, after a fix' on_terminal "${stall[@]}"
expect 0 '[0-9]$' on_terminal "${stall[@]}" --verbose
has_no '^Next'
expect 0 'looking for a shorter run: [0-9]+ tried' on_terminal why TestShardConcurrent1 --seed 1 --impl "$draft" --seconds 3600
has 'get\("d"\)'

facts_end
