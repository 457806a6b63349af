#!/usr/bin/env bash
# group: tools
# level: thorough
# covers: tester/debug/follow tester/debug/variables tester/cli/cmd_why.c
#
# `why` explains a failure in the solution's own lines
# (docs/variables.md). Each case plants one mistake. Its explanation must fit the screen,
# quote only lines that the source has, and lead to that mistake.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
export XDG_CACHE_HOME=$scratch/cache
draft=draft
cd "$scratch" || exit 2
# The length of the last command decides how many rows the code gets.
ln -s "$lab" raftlab && lab=./raftlab

# write_draft <lab> <edit for sed, or a patch in the lab's mutants/ or in tests/data/learner/>
# With $design, it starts from that correct mutant, or from the learner's solution.
write_draft() {
    local before name
    rm -rf "$draft" && mkdir "$draft" || return
    if [ "${design:-}" = learner ]; then
        cp "$root/tests/plugins/learner/$1.c" "$draft"
    elif [ "$1" = raft ]; then
        cp "$root/tests/plugins/compact/raft.c" "$draft"
    elif [ -d "$root/course/labs/$1/solution" ]; then
        cp "$root/course/labs/$1"/solution/* "$draft"
        [ -z "${design:-}" ] || patch -s -p5 -d "$draft" -i "$root/course/labs/$1/mutants/right/$design.patch"
    else
        for name in ${1/shardkv/shardctrler shardkv} ${raft:-}; do
            sed -e '1i #define STAGE 9' -e 's|"tests/stages/|"|' "$root/tests/stages/$name/$name.c" >"$draft/$name.c"
        done
        cp "$root"/tests/stages/*.h "$draft"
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

# Each quoted statement begins with what its line has, and follows its predecessor unless a gap is marked.
quotes_are_true() {
    local file line text count=0
    while IFS=$'\t' read -r file line text; do
        count=$((count + 1))
        sed -n "${line}p" "$draft/$file" | grep -qF -- "${text:0:8}" || { echo "$file:$line is not '$text'" && return 1; }
    done < <(awk '/^      in [A-Za-z_0-9]+\(\), [a-z_.]+:$/ { file = substr($3, 1, length($3) - 1) }
        /^[> ] +(\.\.)?[0-9]+ \| / { text = $0; sub(/^[^|]*\| +/, "", text); sub(/^[> .]+/, ""); print file "\t" $1 "\t" text }' "$1")
    [ $count -gt 0 ]
}

# explains <what> <lab> <edit> <test and options> <regular expression...>
# The screen is joined into one line for the expressions.
explains() {
    local expression
    holds "$1 is planted" write_draft "$2" "$3"
    # shellcheck disable=SC2086 # the options are words
    COLUMNS=80 shows 1 '^Next, after a fix: ' why $4 --impl "$draft" --seconds 3600
    sed -n '/^Test[A-Za-z0-9]*, seed/,$p' "$out" >why.txt
    [ -z "${SHOW:-}" ] || cat why.txt
    holds 'in 23 rows of 80 columns' test "$(wc -l <why.txt)" -le 23 -a "$(wc -L <why.txt)" -le 80
    holds 'which quote the source' quotes_are_true why.txt
    sed 's/^ *| //' why.txt | tr -s ' \n' ' ' >"$out"
    for expression in "${@:5}"; do
        has "$expression"
    done
    has_no 'changed ([^ ]+ from [0-9]+ to [0-9]+), \1'
    last=$4
}

# verbose_has <regular expression...>: what the last case has no room for in 23 rows.
verbose_has() {
    local expression
    # shellcheck disable=SC2086 # the options are words
    shows 1 '^your variables at' why $last --impl "$draft" --seconds 3600 --verbose
    sed 's/^ *| //' "$out" | tr -s ' \n' ' ' >why.txt && cp why.txt "$out"
    for expression; do
        has "$expression"
    done
}

# ---- A Raft
design=learner explains 'a request without the last entry' raft '/last_log_index = lastIdx/d; s/\.last_log_term = termAt(rf, lastIdx(rf))//' \
    'TestLeaderFailure2B --seed 1' 'sent RequestVote \{' 'in stand_for_election\(\), raft.c: .* > \.*[0-9]+ \| +struct vote_call call'
has_no 'changed no|shorter run'
explains 'a vote that is not saved' raft 'student/07-*.patch' 'TestStrictVoteInKnownTerm --seed 1' \
    'handling RequestVote from server 1' '\| s->voted_for = args->candidate_id; // saved.voted_for becomes 1 [0-9]+ \| if \(is_new_term\)'
has_no 'mutex|your variables'
explains 'an entry of an older term that is committed' raft 'student/12-*.patch' 'TestStrictFigure8 --seed 1' \
    'in advance_commit_index\(\), raft.c: [0-9]+ \| for \(' 'commit_index becomes 2'
has_no 'in (term_at|last_index)\('
explains 'an election that needs all votes' raft 'causes/03-*.patch' 'TestReElection2A --seed 1' \
    'so does this shorter run' ' 1\. server . is cut off' '\| if \(rf->votes >= rf->config.count\) // votes is 2'
explains 'a double free' raft 'student/22-*.patch' 'TestFailAgree2B --seed 1' \
    '> \.*257 \| free\(call\);' 'freed here: .*> \.*254 \| free\(call\);' 'allocated here: in stand_for_election'
design=learner explains 'a null pointer' raft '/rf->match_index = lab_xcalloc/d' 'TestInitialElection2A --seed 1' \
    'the run ended here: in becomeLeader\(\), raft.c: .*> \.*[0-9]+ \| +rf->match_index\['
has_no 'not shown'
explains 'a call with the mutex' raft 'student/01-*.patch' 'TestManyElections2A --seed 1' \
    'locked it here: .*> \.*246 \| pthread_mutex_lock'

# ---- A learner's service
design=learner explains 'a snapshot before its entry' kvraft '/^ *applyOne(kv, &msg);/{h;d}; /maybeSnapshot(kv, msg.index);/G' \
    'TestSnapshotRecover3B --seed 1' 'made the snapshot for index 1 before it executed that entry' '> \.*[0-9]+ \| raft_snapshot\(' \
    '[0-9]\. all servers crash'
has_no 'did not change'
design=learner explains 'a first number that is not recorded' kvraft 's/seen c = {op->who, op->seq}/seen c = {.who = op->who}/' \
    'TestPersistPartitionUnreliableLinearizable3A --seed 1' 'a second time' 'if \(op->seq <= c->seq\) // db.clients\[0\].seq is 0'
design=learner explains 'a put that runs again' kvraft 's/op.kind != GET && isNew(kv, &op)/op.kind == PUT || (op.kind == APPEND \&\& isNew(kv, \&op))/' \
    'TestPersistPartitionUnreliableLinearizable3A --seed 1' 'executed (Request \{[^}]*\}).*executed \1 a second time' '\| if \(op.kind == PUT'
design=learner explains 'a waiter that ignores the term' kvraft '/if (w->term != msg->term) {/,/}/d' 'TestOnePartition3A --seed 1' \
    'found another command there than the one for which its handler was waiting' '\| if \(w->idx != msg->index\)'

# ---- The way of a write
explains 'a retry that runs again' kvraft 's/} else if (first_time(.*/} else {/' 'TestUnreliable3A --seed 1' \
    'so does this shorter run: .*what happened to append\(.*which the get shows twice: 1\. ' \
    'entry [0-9]+, stored the value in values\.rows\[[0-9]\]\.value' 'entry [0-9]+, stored the value a second time in' \
    '\| table_write\(&kv->values'
has_no 'before entry'

again='s/} else if (first_time(.*/} else {/'
explains 'the same with a table at file scope' kvraft \
    "$again; s/table values, clerks/table clerks/; s/kv->values/values/g; s/^struct kv_server {/static struct table values;\n&/" \
    'TestUnreliable3A --seed 1' 'stored the value a second time in values\.rows\[[0-9]\]\.value'

# Each key has a node, and the newest is the first.
linked='s/^struct kv_server {/struct node { struct bytes key; struct table own; struct node *next; };\
static struct table *table_of(struct node **head, struct bytes key) {\
struct node *at = *head;\
while (at \&\& !bytes_equal(at->key, key)) at = at->next;\
if (!at) { at = lab_xmalloc(sizeof(*at)); *at = (struct node){bytes_copy(key), .next = *head}; *head = at; }\
return \&at->own; }\
& struct node *head;/; s/&kv->values, request.key/table_of(\&kv->head, request.key), request.key/'
explains 'the same with a linked list' kvraft "$again; $linked" 'TestUnreliable3A --seed 1' \
    'stored the value a second time in head\[[0-9]\]\.own\.rows\[0\]\.value'
has_no 'moved the|before entry'

raft=raft explains 'one number for all clerks, above an own Raft' kvraft 's/request.clerk, request.seq/0, request.seq/' \
    'TestBasic3A --seed 1' 'which the get lacks:' \
    'executed the write, and changed no visible variable' 'first_time\(&kv->clerks, 0, request.seq\)' \
    'if \(seq <= row->number\) return false; // clerks.rows\[0\].number is [0-9]+'
has_no ' raft\.c:'

explains 'a new number for each try' kvraft 's/struct answer answer = {0};/&\n request.seq = ++ck->seq;/' \
    'TestUnreliable3A --seed 1' 'its clerk first sent \{.*seq:[0-9]+\}, but retried with' '\| request.seq = \+\+ck->seq;'

explains 'a first number that looks old' kvraft 's/request.seq = ++ck->seq/request.seq = ck->seq++/' 'TestStepPut --seed 1' \
    'entry 1, executed the write' 'return false; // clerks.rows\[0\].number is 0'
has_no 'another command'

holds 'any entry at its index satisfies a waiter' write_draft kvraft ''
sed -i 's/ && w->start.term == msg->term//; /me.decided |= /d' "$draft/waiters.h"
shows 1 '^what happened to put\("1", "15"\)' why TestOnePartition3A --seed 1 --impl "$draft" --seconds 3600
has 'found another command there'
has '\| if \(w->start.index == msg->index\)'

explains 'a shard that is served early' shardkv 's/return mine && !kv->state.shards.*/return mine;/' 'TestShardRejection --seed 1' \
    'of group 2, applying entry [0-9]+, stored the value in state\.shards' 'of group 2, applying entry [0-9]+, removed the value from' \
    '\| FREE\(shard, shard\);'
has_no 'FREE\(parcel|--state->outbox_count'
verbose_has '\| return mine;'

explains 'an empty transfer' pb 05-empty-transfer.patch 'TestPBFailover --seed 1' \
    'what happened to put\("a", ' 'sent Transfer \{view:2\} to server' 'PACK\(store, &\(struct store\)\{0\}\)' \
    'did not have the value'
design=batches explains 'a transfer that merges' pb pb-transfer-merges.patch 'TestPBEpisodeTwo --seed 7 --policy mixed' \
    'handling Transfer from server 1' '\| +\*session_of\(&pb->store' 'store.sessions\[1\].number is 10'
explains 'a forward from any view' pb 11-accepts-any-forward.patch 'TestPBDeposedPrimary --seed 1' \
    'Forward from server [0-9], answered .* with \{ok:true\}' '\| answer->ok = pb->held >= request->view;'
explains 'a store without a duplicate table' paxos 09-no-duplicate-table.patch 'TestPaxosKVUnreliable --seed 1' \
    'stored the value a second time in store\.rows'

sed 's/number > last\[/number >= last[/' "$root/tests/plugins/cxx/kv.cpp" >kv.cpp
if needs c++; then
    shows 1 'got the last copy of the write' why TestUnreliable3A --seed 1 --impl kv.cpp --seconds 3600
    has '\| if \(args.number >= last\['
fi

# ---- Replicas at equal indexes
explains 'an ignored snapshot' kvraft '/^            restore(kv, msg.bytes);/d' 'TestSnapshotUnreliableRecover3B --seed 1' \
    'the replicas differ before entry [0-9]+: values\.rows' \
    'given snapshot [0-9]+, .*changed no visible variable' '\| if \(msg.is_snapshot\)'

no_outbox='s/struct bytes snapshot = PACK(state, &kv->state);/struct state kept = kv->state;\nkept.outbox_count = 0;\nstruct bytes snapshot = PACK(state, \&kept);/'
explains 'a snapshot without the outbox' shardkv "$no_outbox" 'TestShardInterruptedMove --seed 1' \
    'before entry [0-9]+: state\.outbox_count was [1-9] on server [0-9].*, but 0 on' 'made a snapshot for index' \
    '\| kept.outbox_count = 0;'
verbose_has 'UNPACK\(state'

# The references have hash tables, capacities and counters that differ between replicas.
for name in kvraft shardkv; do
    rm -rf "$draft" && mkdir "$draft" && cp "$root/$name"/*.c "$draft"
    [ $name = kvraft ] || for file in "$root"/shardctrler/*.c "$root"/kvraft/{rsm,clock,store,sessions,replicas}*.c; do
        cp "$file" "$draft/$(basename "${file%/*}")_${file##*/}"
    done
    for file in "$root"/{kvraft,shardctrler,shardkv}/*.h; do
        folder=$(basename "${file%/*}")
        [ "${file##*/}" = "$folder.h" ] || cp "$file" "$draft/${folder}_${file##*/}"
    done
    sed -i -E '/"(kvraft\/kvraft|shardkv\/shardkv|shardctrler\/shardctrler)\.h"/!s,"(kvraft|shardkv|shardctrler)/,"\1_,' "$draft"/*
    test=(TestSnapshotUnreliableRecover3B --time-limit 12)
    [ $name = kvraft ] || test=(TestShardInterruptedMove --time-limit 8)
    shows 1 '^your variables at' why "${test[@]}" --verbose --seconds 3600 --seed 1 --impl "$draft"
    has_no 'before entry'
done
shows 1 '^ +group 1 \(server [0-9]\) +group 2 \(server [0-9]\)' test "${test[@]}" --seed 1 --impl "$draft"

# ---- Stalls
early='s/\(step->number <= state->current->number\) && !awaited/\1/'
explains 'a shard that is discarded early' shardkv "$early" 'TestShardJoinLeave --seed 1 --time-limit 8' \
    'what happened while get\(' \
    'with \{done:false\}; that request was sent [0-9]+ times' '\| outcome->done = step->number <= state->current->number;'
verbose_has '\| if \(!serves\(kv, shard\)\) return;'
# on_terminal <arguments of raftlab>: the pager only counts what it gets.
on_terminal() { RAFTLAB_PAGER='wc -l' script -qec "stty cols 80 rows 24; $(printf '%q ' "$lab" "$@")" /dev/null </dev/null | tr -d '\r'; }
stall=(why TestShardJoinLeave --seed 1 --time-limit 8 --impl "$draft" --seconds 3600)
expect 0 '^Next, after a fix' on_terminal "${stall[@]}"
expect 0 '[0-9]$' on_terminal "${stall[@]}" --verbose
has_no '^Next'
expect 0 'looking for a shorter run: [0-9]+ tried' on_terminal why TestShardConcurrent1 --seed 1 --impl "$draft" --seconds 3600
has '^what happened while get\("d"\)'

explains 'a clerk that asks one server' kvraft 's/ck->leader = (ck->leader + 1) %.*//' 'TestOnePartition3A --seed 1 --time-limit 10' \
    'kept sending its request only to server [0-9]' 'in perform.*call_Request'
explains 'tasks that are never assigned again' mapreduce 06-no-timeout.patch 'TestMRCrashes --seed 1' \
    'GetTask from server [0-9], answered .* was sent [0-9]+ times' '\| if .*assigned_until\[i\] == 0'
explains 'views that do not wait' pb 01-no-wait-for-ack.patch 'TestViewWaitsForAck --seed 1' \
    'what led to the last reply that the test got:'
verbose_has 'in reconsider\('

# ---- The subject of a rule
explains 'a proposer that ignores accepted values' paxos 01-ignores-accepted.patch 'TestPaxosDeaf --seed 1' \
    'what happened to seq 0:' 'sent Step \{kind:0, seq:0, .*and got \{ok:true, promised:[0-9]+, accepted:[1-9]'
verbose_has 'in cast_vote\('
# A solution has its own name for the instance.
sed -i -E '/^RECORD\(message/,/;/s/INT\(seq\)/INT(at)/; s/(message|proposal)->seq/\1->at/; s/\.seq( = seq, \.value)/.at\1/' "$draft/paxos.c"
shows 1 'sent Step \{kind:1, at:0' why TestPaxosDeaf --seed 1 --impl "$draft"
explains 'a reduce that begins early' mapreduce 01-early-reduce.patch 'TestMRParallel --seed 1' \
    'what happened to "out-0"' 'called Read \{name:"mr-[0-9]-0"\} and got \{found:false\}'
verbose_has 'called Rename .*to:"mr-[0-9]-0"' '\| if \(number < 0 && kind == MAP\)'
explains 'a promise that falls' paxos paxos-promise-falls.patch 'TestPaxosStorms --seed 1 --policy mixed' \
    'promised from 6 to 5' '> \.*[0-9]+ \| +own->promised = vote.promised;'

# ---- An operation of a history
design=locks-by-age explains 'a second Prepare that skips the wait' txn txn-second-prepare-skips-wait.patch \
    'TestTxnEpisodeOne --seed 2 --policy mixed' 'what happened to id 3 and id 7' \
    'while the handler of an earlier copy was still waiting' '\| rehearse\(pt, share, vote\)'
design=locks-by-age explains 'a restart after which nobody asks' txn txn-no-asking-after-restart.patch \
    'TestTxnRestarts --seed 4 --policy mixed' 'while starting, restored claims\[0\].share.id to 2000000014'
has_no 'before the crash'
explains 'a decision that is sent once' txn 07-decides-once.patch 'TestTxnUnreliable --seed 1' \
    'what happened to id [0-9]+, which is still in disk\.prepared\[0\]\.id of server' \
    'in announce\(\), got no reply from server . to its last Decide' '\| if \(!call_Decide'
explains 'a Prepare after its decision' txn 08-late-prepare.patch 'TestTxnUnreliable --seed 2 --policy stall' \
    'got another copy of \{id:[0-9]+, .*changed disk\.prepared'
verbose_has '\| return share->id < '
explains 'a decision that is not saved' txn 15-decision-unsaved.patch 'TestTxnParticipantCrash --seed 1' \
    'while starting, came back with disk\..*\(before the crash: ' 'in on_Decide\('
explains 'a participant that gives up' txn 16-times-out.patch 'TestTxnCoordinatorCrash --seed 1 --policy mixed' \
    'give_up\(\), changed disk\.prepared\[0\]\.id from [0-9]+ to nothing'
explains 'readers without locks' txn 04-no-read-locks.patch 'TestTxnConcurrent --seed 1' \
    "T[0-9]+ read \"b\" without T[0-9]+'s write, but " 'in must_wait\('
shows 1 '^  disk\.prepared' why TestTxnConcurrent --seed 1 --impl "$draft" --verbose
has_no '^  config\.'

facts_end
