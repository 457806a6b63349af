#!/usr/bin/env bash
# What a learner reads after one mistake in a working solution (tests/data/reports): it fits on
# a screen, leads to the mistake, and says nothing misleading. Last line: "N passed, N failed".
# shellcheck disable=SC2016 # reports quote names in backticks, and gdb has variables
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
data=$PWD/tests/data/reports compact=$PWD/tests/plugins/compact/raft.c
"$lab" new "$scratch/mine" >/dev/null
cd "$scratch/mine" || exit 2

# plant <patch, or - for none> [source] [sed script]
plant() {
    local source=${2:-$data/raft.c.txt}
    if [ "$1" = - ]; then cat "$source"; else patch -s -o - "$source" "$data/$1"*.patch; fi |
        sed -E "${3:-}" >raft.c && rm -f raft.so build/lines.so
}
student() { make -s "$@" 2>&1 | grep -v '^make: \*\*\*\|^cc \|^g++ '; return "${PIPESTATUS[0]}"; }

# ends <next command>: the output ends with one failure of at most 20 lines.
ends() {
    [ "$(sed '1,/^$/d' "$out" | wc -l)" -le 20 ] && [ "$(grep -c '^Test.*, seed ' "$out")" = 1 ] &&
        [ "$(tail -n 1 "$out")" = "Next: $1" ] && ! grep -qE 'your variables|situations|[0-9a-f]{16}$' "$out"
    fact "and ends with one screen and '$1'" $?
}

# why <regular expression> [argument of make...]
why() {
    expect 0 "$1" student why "${@:2}"
    fact 'in at most 23 lines' $(($(wc -l <"$out") > 23))
}

expect 0 '^No failure is remembered' student explain
has '^E101  election safety'

# ---- A pass ----

plant -
expect 0 '^8 passed, 0 failed$' student 2C SEEDS=1
has_no 'mistake|not checked'

# ---- One cause, at the line of the mistake ----

plant a2
expect 2 '^fail +TestManyElections2A .* mutex left locked in on_AppendEntries \(raft.c:95\)' student 2A SEEDS=5
ends 'make why'

thorough || facts_exit

expect 2 'your variables at' student 2A SEEDS=5 ARGS='--verbose --json all.json'
json_has all.json '[.. | .cause? | strings] | unique == ["mutex left locked in on_AppendEntries (raft.c:95) (E807)"]'

plant b8
expect 2 '^fail .* heap overflow of a block from raft_make \(raft.c:305\)' student test TEST=TestBasicAgree2B SEEDS=1
grep -A 1 '^Test.*, seed' "$out" | grep -qE '^  fix this first: at 0.435 s .* in become_leader \(raft.c:210\)'
fact 'the write comes first' $?
expect 1 '^  fix this first: ' "$lab" replay
has_no 'raft_kill|after the test'

plant a4
expect 2 'became visible in .*become_leader \(raft.c:212\)' student 2A SEEDS=2
has_no 'late save'
ends 'make why'

plant b6
expect 2 'became visible in .*try_commit \(raft.c:149\)' student 2B SEEDS=6 ARGS='--json all.json'
has_no 'late save|applier'
ends 'make why'
json_has all.json '[.tests[] | select(.failed > 0)] | length > 1 and all([.. | .step? | strings] | length > 0)'
why '^[> .]+172 \| +uint64_t m = last_idx\(rf\);'
has 'changed match_index\[2\] from 2 to 3'
has_no '^your variables at '
has 'ARGS=--verbose shows more'
expect 0 '^TestBasicAgree2B, seed 6: E106 no commit without a majority' student explain
if needs gdb 'make debug' 3; then
    printf 'backtrace\ncontinue\n' | student debug >"$out"
    has '^The mistake: .* committed index 3, '
    has ' try_commit .* at raft.c:149$'
    has '^The run ends: no commit without a majority'
fi
why '^the last changes of due_ms' TEST=TestBackup2B VAR=due_ms
has '^to see the earlier changes'

# ---- A pass with a forbidden step ----

plant c2
expect 0 '^Test.*2C, seed 1: warning: .* made a mistake \(W107\)' student 2C SEEDS=1
has '^8 passed, 0 failed$'
has '^  mistake: .* before a majority had acknowledged an entry of its own term'
has 'became visible in .*try_commit \(raft.c:148\)'
ends 'make why'
why '^[> .]+147 \| +rf->commit_index = n;'
expect 0 'seed 1: W107 forbidden step' student explain

plant b5
expect 0 '^unsafe +TestRejoin2B' student test TEST=TestRejoin2B SEEDS=3
has '^  mistake: .* removed the entry at index 4, which it had acknowledged'
ends 'make why'

# ---- The moment at which progress stopped ----

plant a7
expect 2 '^  observed: server ., last seen as the leader of term .*, sent no request for [0-9]{3} ms' student 2A SEEDS=1
ends 'make why'
why 'in beater\(\), changed .*hb.on from true to false|^[> .]+275 \| '
expect 0 'the leader stops sending heartbeats' student explain
expect 2 "^  observed: server 2 did get a majority's votes in term 1" student test TEST=TestReElection2A SEEDS=1
has '^  observed: server 2, last seen as the leader of term 1, sent no request for'

plant b7
expect 2 "^  observed: at [2-5]\.[0-9]+ s server 2 rejected server 1 in term .*\(index 2, term 2\) .* own \(index 5, term 1\)" \
    student test TEST=TestRejoin2B SEEDS=1
ends 'make why'
why '^[> .]+79 \| +bool ok = ' ARGS='--seconds 3600'
expect 0 'voters compare logs wrongly' student explain

plant b2
expect 2 '^  observed: .* delivered index 12, 600 ms after a request had told it' student test TEST=TestCount2B SEED=6 SEEDS=1
expect 0 'wakes its applier late' student explain

plant c3
expect 2 '^  mistake: .* voted for server 0 and then for server 1' student test TEST=TestStrictVoteNotDurable SEEDS=1
why 'server 2, while starting, came back with saved.voted_for = -1 \(before the crash: 0\)'
expect 2 '^ +-[0-9.]+  a server voted for two candidates in one term, in TestStrictVoteNotDurable, TestStrict' student grade PART=2C SEEDS=1
[ "$(sed '1,/ passed, .* failed$/d' "$out" | wc -l)" -le 21 ] && [ "$(grep -c '^  mistake: ' "$out")" = 1 ] &&
    [ "$(tail -n 1 "$out")" = 'Next: make why TEST=TestStrictVoteNotDurable SEED=1' ]
fact 'a grade ends with one failure, too' $?

refusal="^  observed: at 2\.[0-9]+ s server 0 answered server 2's AppendEntries \{.*\} with \{term: 6, success: false, conflict_term: 0, conflict_index: [1-9]"
plant long-run "$compact"
expect 2 "$refusal" student test TEST=TestFailAgree2B SEEDS=1 ARGS='--time-limit 4 --policy random'
plant long-run "$compact" 's/success/taken/g'
expect 2 "^  observed: at 2\.[0-9]+ s server 0 answered server 2's AppendEntries .* taken: false" \
    student test TEST=TestFailAgree2B SEEDS=1 ARGS='--time-limit 4 --policy random'
why 'server 0, handling AppendEntries from server 2' ARGS='--seconds 3600'
has '^  assumed: RAFT_NAMES..taken=success'

# ---- Calls are not elections ----

plant start-is-not-election "$compact"
shows 1 '^  breaks "no leader without a majority": raft_start\(\) claimed that server 1 led in term 4' \
    test TestFailAgree2B --seed 2 --lab-state warn --impl raft.c
has_no 'became leader'

# ---- Other names ----

unsaved='^  mistake: .* server 0 acknowledged index 1 to server 2, but its saved log ended at index 0'
persists() { expect 2 "$1" student test TEST=TestPersist12C SEEDS=1 ARGS='--policy random'; }
plant short-names "$compact"
persists "$unsaved"
if needs gdb 'a step in a handler' 2; then
    printf 'print args->entries_count\n' | student debug >"$out"
    has '^#0 +on_AppendEntries '
    has '\$1 = 1$'
fi
plant short-names "$compact" 's/prev_log_index/m_prevLogIdx/g; s/candidate_id/candId/g; s/current_term/curTerm/g'
persists "$unsaved"

# ---- Services ----

service() {
    patch -s -o - "$data/kvraft.c.txt" "$data/$1"*.patch >../kv.c
    shows 1 "$2" test "$3" --brief --impl ../kv.c
}
service k4 '^  observed: Raft never delivered this earlier write: clerk_put\("1", "15"\)' TestOnePartition3A
has 'but Raft delivered another command there'
service k1 '^  observed: that result repeats the piece from clerk_append' TestUnreliable3A
counted 'requests with different numbers' "$(grep -c '^  observed: its Request .* delivered to the service at index' "$out")" 2
has_no 'that piece is from'
ends 'make why'

# ---- Names that must be declared ----

# A guess that fits restores the step, as does the line, and the run stays the same.
own='s/(\.|->|BOOL\()ok\b/\1rejected/g; s/if \(reply.rejected/if (!reply.rejected/
    s/reply->rejected = true/reply->rejected = false/; /^void on_AppendEntries/,/^}/ s/^\{/{ reply->rejected = true;/
    s/AppendEntries/Push/g; s/leader_commit/lc/g; s/prev_log_index/pi/g; s/voted_for/vf/g'
plant short-names "$compact" "$own"
persists '^  assumed: RAFT_NAMES\("Push=AppendEntries pi=prev_log_index lc=leader_commit rejected=!success vf=voted_for"\)'
has "$unsaved"
has_no 'not checked'
grep -o 'RAFT_NAMES(.*)' "$out" | sed 's/$/;/' >line
hash_of() { "$lab" test TestPersist12C --impl raft.c | awk '/^fail / { print $NF }'; }
before=$(hash_of)
cat line >>raft.c && rm raft.so
persists "$unsaved"
has_no 'assumed'
holds 'names change no run' test -n "$before" -a "$before" = "$(hash_of)"
plant short-names "$compact" "$own"
echo 'RAFT_NAMES("Push=AppendEntries, lc=leader_comit");' >>raft.c
shows 1 '^  not checked: `lc=leader_comit` in RAFT_NAMES, because a pair is' test TestPersist12C --impl raft.c
has 'replace your line: RAFT_NAMES\("Push=AppendEntries pi='

# The run refutes a flag that says the opposite of the guess.
plant short-names "$compact" "$own; s/rejected/late/g"
persists '^  not checked: .*check this guess'
has_no '^  (mistake|assumed): '

# It also refutes a wrong order. A former leader that stands again is never called silent.
while read -r label script; do
    plant false-silent-leader "$compact" "$script"
    shows 1 "^  $label" test TestFigure8Unreliable2C --lab-state warn --impl raft.c
    has_no 'sent no request'
done <<'T'
assumed s/prev_log_/p/g
not.checked s/(U64.prev_log_index.) (U64.prev_log_term.)/\2 \1/; s/prev_log_/p/g
T

# With a second flag, `ok` might mean anything.
plant short-names "$compact" 's/BOOL\(ok\)/& BOOL(behind)/'
persists '^  not checked: replies to AppendEntries'
has_no '^  mistake: '

plant - "$compact" 's/leader_commit/lc/g'
expect 0 '^Some mistakes would go unnoticed' student test TEST=TestBasicAgree2B SEEDS=1
has 'RAFT_NAMES\("lc=leader_commit"\);$'

plant extra-reply-field "$compact" '/^void on_InstallSnapshot/,/^}/ s/^\{/{ reply->last_index = 9;/'
shows 1 'the record snapshot_reply has the unknown `last_index`$' test TestSnapshotInstall2D --lab-state warn --impl raft.c
has_no 'success|Figure 13'

# ---- A thread that is given the address of a local variable ----

# lend <the end of the function that starts the thread>
lend() {
    plant - '' 's/^static void beater/#include "lend.h"\n&/; s/== LAB_LEADER\) bcast\(rf\)/&, lend(rf)/'
    cat >lend.h <<END
struct loan { volatile int *to; };
static void peek(void *owner, void *loan) { (void)owner, usleep(10), (void)*((struct loan *)loan)->to; }
static __attribute__((noinline)) void lend(struct raft *rf)
{
    volatile int local[999];
    GROUP_START(&rf->threads, peek, (struct loan){local});
    local[0] = 1;
    $1
}
END
    sed -i '1i #include <unistd.h>' lend.h
}
lend ''
expect 2 '^  use after return: server./peek reads 4 bytes of a local variable of server./beater whose function has returned' \
    student race TEST=TestInitialElection2A SEEDS=1
lend 'usleep(100);'
expect 2 'that is a local variable of server./beater: give the other thread a copy' \
    student race TEST=TestInitialElection2A SEEDS=1
has_no 'hold the same mutex'

# ---- Long runs, and C++ ----

plant long-run "$compact"
shows 1 "$refusal" test TestFailAgree2B --lab-state warn --impl raft.c
has '^  message storm: '
has '^  observed: since .* [0-9]{6} calls from server 2 to server 0: AppendEntries'
# With fewer threads it stays below the limit on messages, and each call takes more steps.
plant long-run "$compact" 's/threads < 40\) \{/threads < 22) { static pthread_mutex_t m = PTHREAD_MUTEX_INITIALIZER;\
    for (int k = 0; k < 6; k++) pthread_mutex_lock(\&m), pthread_mutex_unlock(\&m);/'
shows 1 "$refusal" test TestFailAgree2B --lab-state warn --impl raft.c
has '^  observed: since .* [0-9]{5,} calls from server 2 to server 0: AppendEntries'
has 'the run is too long to record' # so it has more than 10 million steps
# No machine repeats a million calls twice in a second.
shows 1 'time ran out' why --seconds 1

# A run that depends on fresh memory leads to the race detector.
patch -s -o raft.c "$compact" "$data"/../../mutants/causes/741-*.patch
expect 2 'has not initialized' student test TEST=TestPersist32C SEEDS=1
ends 'make race TEST=TestPersist32C SEED=1'

if needs g++ 'a lambda that captures by reference' 8; then
    "$lab" new --c++ ../cxx >/dev/null && cd ../cxx || exit 2
    patch -s -o raft.cpp "$data/raft.cpp.txt" "$data"/x1*.patch
    expect 2 '^fail ' student test TEST=TestBasicAgree2B SEEDS=1
    # Whether the run is erratic depends on what the compiler has left on the stack.
    has '^Next: make (why|race TEST=TestBasicAgree2B SEED=1)$'
    why 'uses a local variable'
    expect 2 'a local variable of server.*(give the other thread a copy|whose function has returned)' \
        student race TEST=TestBasicAgree2B SEEDS=1
    has_no 'hold the same mutex'
    sed 's/leader_commit/lc/g; $a RAFT_NAMES("lc=leader_commit");' "$data/raft.cpp.txt" >raft.cpp
    expect 0 '^1 passed' student test TEST=TestBasicAgree2B SEEDS=1
    has_no 'not checked'
fi
facts_end
