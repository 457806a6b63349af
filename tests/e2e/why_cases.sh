#!/usr/bin/env bash
# `why` marks only what it can prove, and spends its rows in a fixed order
# (docs/variables.md). The bugs of tests/data/why/ are no textbook mistakes, and most of
# them leave nothing to mark. follow.sh has a case for each kind of explanation.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/screens.sh
. tests/support/why.sh

# picture_opens_at <regular expression>
picture_opens_at() { holds "its picture opens at '$1'" grep -qE "\"mark\":\"$1" why.html; }

# ---- A crash has its callers

plant_patch why/crash-in-helper $compact
sed -i '1s/.*/#define __FILE__ "raft.c" \/*/' "$draft/raft.c"
explain TestBasicAgree2B --seed 1
quotes 'LAB_ASSERT(index > rf->saved.base_index);'
has 'in entry_at\(\), raft.c: // index is 0'
marks_only 0
has 'in entries_from\(\).*entry_at\(rf, next - 1\)->term'
screen_is why/raft-crash-in-helper

# ---- A stall has its last repetition, or its sleeping thread

plant_patch why/heartbeat-replies-ignored $compact
explain TestContractIdleCatchUp --seed 1
quotes 'if (ok && call->args.entries_count > 0'
marks_only 0
picture_opens_at 'server 2, handling AppendEntries'
screen_is why/raft-heartbeat-replies-ignored

plant_in_design gossip back-off-overflows
explain TestGossipLongPartition --seed 1 --policy mixed --lab gossip
has 'server 0, in poll_peer\(\), went to sleep for 1074 s'
quotes 'int pause = PAUSE_MS << failures;'
marks_only 0
screen_is why/gossip-back-off-overflows

# ---- A loss has the save or the message that lacked the value

plant_in_design gossip save-overwrites-log
explain TestGossipRestarts --seed 1 --policy mixed --lab gossip
quotes 'persister_save_end('
has 'saved_bytes is 0'
marks_only 0
screen_is why/gossip-save-overwrites-log

thorough || facts_exit

plant_in_design shardkv ready-too-early tests/designs/raft.c
explain TestShardBacklog --seed 1 --policy mixed
quotes 'page->ready = newest(kv) >= move->number;'
has 'pairs:\(list of 0\).* without the value'
marks_only 0
screen_is why/shardkv-ready-too-early

plant_in_design shardkv shares-older-barrier tests/designs/raft.c
explain TestPhasesReadShard --seed 1 --policy mixed
has 'server 3 had been deposed'
has 'in read_barrier\('
has_no 'stale or lost'
marks_only 0
screen_is why/shardkv-shares-older-barrier

plant_in_design shardkv1 publishes-again tests/designs/raft.c
explain TestConcurrentReliable5C --seed 1 --policy mixed
has '(controller\) sent Access \{put:true).*\1'
quotes 'while (write_plan('
marks_only 0
screen_is why/shardkv1-publishes-again

# ---- A repeated write has the two requests that were executed

plant_patch why/new-number-after-refusal tests/plugins/shards/pulling.c
sources=("$draft/pulling.c" "$root"/{$compact,course/labs/shardkv/solution/shard.c} "$root"/course/labs/shardctrler/solution/*.c)
for file in "$root"/kvraft/*.c; do
    [[ $file == */server.c || $file == */clerk.c ]] || sources+=("$file")
done
cp "$root/kvraft/store.c" "$root/kvraft/sessions.c" "$draft"
for kind in '' --lines; do
    read -ra flags < <("$lab" flags $kind)
    holds "it compiles $kind" "${CC:-cc}" "${flags[@]}" -w -o "shards$kind.so" "${sources[@]}"
done
impl=shards.so explain TestShardConcurrent1 --seed 1 --lines-impl shards--lines.so
quotes 'op.seq = ++ck->seq;'
has 'seq:37.*seq:43.*both were executed'
screen_is why/shardkv-new-number-after-refusal

# ---- Crashes, continued

plant_patch verdicts/crash-after-delay $compact
sed -i '1s/.*/#define __FILE__ "raft.c" \/*/' "$draft/raft.c"
explain TestStrictGapsInAcknowledgements --seed 1
quotes 'LAB_ASSERT(index <= last_index(rf));'
marks_only 0
quotes 'pthread_mutex_unlock(&rf->mu);'
screen_is why/raft-crash-after-delay

if needs "${CXX:-c++}"; then
    plant_patch why/lambda-keeps-local tests/zoo/objects/raft.cpp
    explain TestManyElections2A --seed 1
    has 'whose function has returned'
    marks 'if (++votes > config.count / 2)'
    marks_only 1
    screen_is why/raft-lambda-keeps-local "${CXX:-c++}"
fi

# ---- Stalls, continued

plant_patch why/commits-only-new-entries $compact
explain TestEpisodeWholeLogs --seed 1
quotes 'uint64_t last_new = rf->last_new;'
marks_only 0
screen_is why/raft-commits-only-new-entries

plant_patch why/acknowledges-newer-snapshot $compact
explain TestStrictSnapshotWhileSending --seed 1
has 'in send_snapshot\(\), changed peers\[2\].match_index from 15 to 17'
quotes 'if (next <= peer->match_index)'
marks_only 0
screen_is why/raft-acknowledges-newer-snapshot

plant_patch verdicts/leaders-keep-falling $compact
cp "$root/tests/data/verdicts/lag.json" .
explain lag.json --seed 1
has 'no leader stayed'
quotes 'reply->conflict_index = last_index(rf) > 0'
marks_only 0
screen_is why/raft-leaders-keep-falling

plant_in_design shardkv drops-every-parcel tests/designs/raft.c
explain TestPhasesShuttle --seed 1 --policy mixed
has 'parcels_count from 2 to 0 in apply_drop\('
marks_only 0
screen_is why/shardkv-drops-every-parcel

plant_in_design shardkv1 stale-delete tests/designs/raft.c
explain TestPhasesChange --seed 1 --policy mixed
has 'shardkv1_get of clerk .* while get\('
quotes 'if (sh->status == FROZEN && number <= sh->number)'
marks_only 0
screen_is why/shardkv1-stale-delete

# ---- Traffic has its counts, and a large message

plant_patch why/gossip-without-acknowledgements "$root"/course/labs/gossip/solution/*.c
explain TestGossipOnlyNews --seed 1 --lab gossip
has 'Push: [0-9]+ calls, [0-9]{9} bytes in requests'
has 'to server [0-9], in [0-9]{6} bytes'
has 'has cannot be read'
quotes 'pthread_mutex_unlock(&g->mu);'
marks_only 0
screen_is why/gossip-without-acknowledgements

# ---- When the time ends, it prints what it has

# The compiler of the build with lines never ends, on a machine of any speed.
plant_patch why/heartbeat-replies-ignored $compact
printf '#ifdef RAFTLAB_RACE\n%s\n#endif\n' \
    '__asm__(".rept 2000000\n.rept 2000000\n.endr\n.endr");' >>"$draft/raft.c"
shows 1 'time ran out' why TestContractIdleCatchUp --seed 1 --impl "$draft" --seconds 8
if grep -q 'before the run ended' "$out"; then
    skip 'the result so far' 'not even one run has ended in time' 2
else
    has '^  agreement: '
    has '^Next, after a fix: '
fi

facts_end
