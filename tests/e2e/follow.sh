#!/usr/bin/env bash
# group: tools
# level: thorough
# covers: tester/debug/follow tester/debug/variables tester/cli/cmd_why.c
#
# `why` explains the failure of a service or of any protocol in the solution's own lines
# (docs/variables.md). Each case plants one mistake. Its explanation must fit the screen,
# quote only lines that the source has, and lead to that mistake.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
export XDG_CACHE_HOME=$scratch/cache
draft=$scratch/draft
cd "$scratch" || exit 2

# write_draft <lab> <edit for sed, or a patch in the lab's mutants/>
write_draft() {
    local before name
    rm -rf "$draft" && mkdir "$draft" || return
    if [ -d "$root/course/labs/$1/solution" ]; then
        cp "$root/course/labs/$1"/solution/* "$draft"
    else
        for name in ${1/shardkv/shardctrler shardkv} ${raft:-}; do
            sed -e '1i #define STAGE 9' -e 's|"tests/stages/|"|' "$root/tests/stages/$name/$name.c" >"$draft/$name.c"
        done
        cp "$root"/tests/stages/*.h "$draft"
    fi
    before=$(cat "$draft"/*)
    if [[ $2 == *.patch ]]; then
        patch -s -p5 -d "$draft" -i "$root/course/labs/$1/mutants/$2"
    else
        sed -i -e "$2" "$draft/$1".c
    fi
    [ -z "$2" ] || [ "$before" != "$(cat "$draft"/*)" ]
}

# Each quoted statement begins with what its line has.
quotes_are_true() {
    local file line text count=0
    while IFS=$'\t' read -r file line text; do
        count=$((count + 1))
        sed -n "${line}p" "$draft/$file" | grep -qF -- "${text:0:12}" || { echo "$file:$line is not '$text'" && return 1; }
    done < <(sed -nE 's/^      ([a-z_]+\.[ch]):([0-9]+) [A-Za-z_0-9]+: (.*)/\1\t\2\t\3/p' "$1")
    [ $count -gt 0 ]
}

# explains <what> <lab> <edit> <test and options> <regular expression...>
# Rows that were wrapped are joined for the expressions.
explains() {
    local expression
    holds "$1 is planted" write_draft "$2" "$3"
    # shellcheck disable=SC2086 # the options are words
    shows 1 '^picture: ' why $4 --impl "$draft"
    cp "$out" why.txt
    holds 'in 45 lines' test "$(wc -l <why.txt)" -le 45
    holds 'which quote the source' quotes_are_true why.txt
    awk '/^    / && !/^      [a-z_]+\.[ch]:/ { sub(/^ +/, " "); printf "%s", $0; next }
         { printf "\n%s", $0 }' why.txt >"$out"
    for expression in "${@:5}"; do
        has "$expression"
    done
    has_no 'changed ([^ ]+ from [0-9]+ to [0-9]+), \1'
}

# ---- The way of a write
explains 'a retry that runs again' kvraft 's/} else if (first_time(.*/} else {/' 'TestUnreliable3A --seed 1' \
    '^the way of append\(.*which the get at .* shows twice:' \
    'entry [0-9]+: stored it in values\.rows\[[0-9]\]\.value' 'entry [0-9]+: stored it a second time in' \
    'execute: table_write\(&kv->values'
has_no 'before entry'

again='s/} else if (first_time(.*/} else {/'
explains 'the same with a table at file scope' kvraft \
    "$again; s/table values, clerks/table clerks/; s/kv->values/values/g; s/^struct kv_server {/static struct table values;\n&/" \
    'TestUnreliable3A --seed 1' 'stored it a second time in values\.rows\[3\]\.value'

# Each key has a node, and the newest is the first.
linked='s/^struct kv_server {/struct node { struct bytes key; struct table own; struct node *next; };\
static struct table *table_of(struct node **head, struct bytes key) {\
struct node *at = *head;\
while (at \&\& !bytes_equal(at->key, key)) at = at->next;\
if (!at) { at = lab_xmalloc(sizeof(*at)); *at = (struct node){bytes_copy(key), .next = *head}; *head = at; }\
return \&at->own; }\
& struct node *head;/; s/&kv->values, request.key/table_of(\&kv->head, request.key), request.key/'
explains 'the same with a linked list' kvraft "$again; $linked" 'TestUnreliable3A --seed 1' \
    'stored it a second time in head\[3\]\.own\.rows\[0\]\.value'
has_no 'moved it|before entry'

raft=raft explains 'one number for all clerks, above an own Raft' kvraft 's/request.clerk, request.seq/0, request.seq/' \
    'TestBasic3A --seed 1' '^the way of put\("0", ""\), which the get .* lacks:' \
    'executed the write, and changed no visible variable' 'first_time\(&kv->clerks, 0, request.seq\)' \
    'if \(seq <= row->number\) return false;  // clerks.rows\[0\].number is [0-9]+'
has_no ' raft\.c:|table_write'

explains 'a new number for each try' kvraft 's/struct answer answer = {0};/&\n request.seq = ++ck->seq;/' \
    'TestUnreliable3A --seed 1' 'its clerk: had sent \{.*seq:[0-9]+\}, and now sent' 'perform: request.seq = \+\+ck->seq;'

explains 'a first number that looks old' kvraft 's/request.seq = ++ck->seq/request.seq = ck->seq++/' 'TestStepPut --seed 1' \
    'entry 1: executed the write' 'return false;  // clerks.rows\[0\].number is 0'
has_no 'was not its entry'

holds 'any entry at its index satisfies a waiter' write_draft kvraft ''
sed -i 's/ && w->start.term == msg->term//; /me.decided |= /d' "$draft/waiters.h"
shows 1 '^the way of put\("1", "15"\)' why TestOnePartition3A --seed 1 --impl "$draft"
has 'had the index that the handler had got'
has 'waiters_deliver: if \(w->start.index == msg->index\)'

explains 'a shard that is served early' shardkv 's/return mine && !kv->state.shards.*/return mine;/' 'TestShardRejection --seed 1' \
    'of group 2, entry [0-9]+: stored it in state\.shards' 'of group 2, entry [0-9]+: removed it from' \
    'continue_move: FREE\(shard, shard\);' 'serves: return mine;' 'Access from server [0-9]: answered'
has_no 'FREE\(parcel|--state->outbox_count'

explains 'an empty transfer' pb 05-empty-transfer.patch 'TestPBFailover --seed 1' \
    '^the way of put\("a", "1"\)' 'sent Transfer \{view:2\} to server' 'PACK\(store, &\(struct store\)\{0\}\)' \
    'this server did not have the value'
explains 'a forward from any view' pb 11-accepts-any-forward.patch 'TestPBDeposedPrimary --seed 1' \
    'Forward from server [0-9]: answered .* with \{ok:true\}' 'on_Forward: answer->ok = pb->held >= request->view;'
explains 'a store without a duplicate table' paxos 09-no-duplicate-table.patch 'TestPaxosKVUnreliable --seed 1' \
    'stored it a second time in store\.rows'

sed 's/number > last\[/number >= last[/' "$root/tests/plugins/cxx/kv.cpp" >kv.cpp
if needs c++; then
    shows 1 'stored it a second time in its memory' why TestUnreliable3A --seed 1 --impl kv.cpp
    has 'execute: if \(args.number >= last\['
fi

# ---- Replicas at equal indexes
explains 'an ignored snapshot' kvraft '/^            restore(kv, msg.bytes);/d' 'TestSnapshotUnreliableRecover3B --seed 1' \
    '^hint \(this need not be a mistake\): before entry [0-9]+, values\.rows' \
    'snapshot [0-9]+: got that snapshot, and changed no visible variable' 'snapshot [0-9]+: took the place of entry' 'execute_log: if \(msg.is_snapshot\)'

no_outbox='s/struct bytes snapshot = PACK(state, &kv->state);/struct state kept = kv->state;\nkept.outbox_count = 0;\nstruct bytes snapshot = PACK(state, \&kept);/'
explains 'a snapshot without the outbox' shardkv "$no_outbox" 'TestShardInterruptedMove --seed 1' \
    'before entry [0-9]+, state\.outbox_count was [1-9] on server [0-9].*, but 0 on' 'made a snapshot for index' \
    'execute_log: kept.outbox_count = 0;' 'restore: .*UNPACK\(state'
# The number of the configuration is restored, though later than the Raft.
raft=raft write_draft shardkv "$no_outbox"
shows 1 "^what differs after server [0-9]+'s restart" why TestPhasesMove --seed 1 --impl "$draft" --verbose --seconds 1
has_no 'current\[0\]\.number: [0-9]+ -> -'
has_no '^  (.*; )?(role|commit_index|election_at_ms): .* -> '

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
    shows 1 '^your variables at' why "${test[@]}" --seed 1 --impl "$draft"
    has_no 'before entry'
done
has '^ +group 1 \(server [0-9]\) +group 2 \(server [0-9]\)'

# ---- Stalls
early='s/\(step->number <= state->current->number\) && !awaited/\1/'
explains 'a shard that is discarded early' shardkv "$early" 'TestShardJoinLeave --seed 1 --time-limit 8' \
    '^steps before and during the wait of get\(' 'serve: if \(!serves\(kv, shard\)\) return;' \
    'with \{done:false\}; that request was sent [0-9]+ times' 'continue_move: outcome->done = step->number <= state->current->number;'
on_terminal() { script -qec "stty cols 80; $(printf '%q ' "$lab" "$@")" /dev/null </dev/null | tr -d '\r' >terminal.txt; }
on_terminal why TestShardJoinLeave --seed 1 --time-limit 8 --impl "$draft"
expect 0 '^steps before and during' sed -n '/^steps before and during/,/^to see all/p' terminal.txt
has_no '^[^t].{80}'
expect 0 '^the failure was: shardkv_get of client' tail -n 2 terminal.txt
# Many clerks wait, and the failure names one of them.
shows 1 'every shard answers: a get of key "d0"' why TestShardConcurrent1 --seed 1 --impl "$draft"
has '^steps before and during the wait of get\("d0"\)'

explains 'a clerk that asks one server' kvraft 's/ck->leader = (ck->leader + 1) %.*//' 'TestOnePartition3A --seed 1 --time-limit 10' \
    'lately sent that request only to server [0-9]' 'perform: .*call_Request'
explains 'tasks that are never assigned again' mapreduce 06-no-timeout.patch 'TestMRCrashes --seed 1' \
    'GetTask from server [0-9]: answered .* was sent [0-9]+ times' 'assign: if .*assigned_until\[i\] == 0'
explains 'views that do not wait' pb 01-no-wait-for-ack.patch 'TestViewWaitsForAck --seed 1' \
    '^what led to the last reply that the test got:' 'reconsider: '

# ---- The subject of a rule
explains 'a proposer that ignores accepted values' paxos 01-ignores-accepted.patch 'TestPaxosDeaf --seed 1' \
    '^calls about seq 0:' 'sent Step \{kind:0, seq:0, .*; got \{ok:true, promised:[0-9]+, accepted:[1-9]' 'cast_vote: if '
# A solution has its own name for the instance.
sed -i -E '/^RECORD\(message/,/;/s/INT\(seq\)/INT(at)/; s/(message|proposal)->seq/\1->at/; s/\.seq( = seq, \.value)/.at\1/' "$draft/paxos.c"
shows 1 'sent Step \{kind:1, at:0' why TestPaxosDeaf --seed 1 --impl "$draft"
explains 'a reduce that begins early' mapreduce 01-early-reduce.patch 'TestMRParallel --seed 1' \
    '^calls about "out-0"' 'called Read \{name:"mr-[0-9]-0"\} and got \{found:false\}' 'called Rename .*to:"mr-[0-9]-0"' \
    'on_GetTask: if \(number < 0 && kind == MAP\)'

# ---- An operation of a history
explains 'a decision that is sent once' txn 07-decides-once.patch 'TestTxnUnreliable --seed 1' \
    '^calls about id [0-9]+, which is still in disk\.prepared\[0\]\.id of server' \
    'announce: got no reply from server . to its last Decide' 'announce: if \(!call_Decide'
explains 'a Prepare after its decision' txn 08-late-prepare.patch 'TestTxnUnreliable --seed 2 --policy stall' \
    'got another copy of \{id:[0-9]+, .*changed disk\.prepared' 'is_finished: return share->id < '
explains 'a decision that is not saved' txn 15-decision-unsaved.patch 'TestTxnParticipantCrash --seed 1' \
    'its start: left disk\..*; before the crash it was ' 'on_Decide: '
explains 'a participant that gives up' txn 16-times-out.patch 'TestTxnCoordinatorCrash --seed 5 --policy mixed' \
    'give_up: changed disk\.prepared\[0\]\.id from [0-9]+ to nothing'
explains 'readers without locks' txn 04-no-read-locks.patch 'TestTxnConcurrent --seed 1' \
    "T[0-9]+ read \"b\" without T[0-9]+'s write, but " 'must_wait: '
shows 1 '^  disk\.prepared' why TestTxnConcurrent --seed 1 --impl "$draft" --verbose
has_no '^  config\.'

facts_end
