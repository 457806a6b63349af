#!/usr/bin/env bash
# The first line of a failure names its cause, why names its place, and shrink
# tells a directed test in its own steps (docs/diagnosis.md). No cause is found
# in correct Rafts. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
# shellcheck source=tests/support/causes.sh
. tests/support/causes.sh

# ---- Causes: level, patch, test, what the first line says ----
causes <<'T'
all 26 TestBasicAgree2B server . knows that index 1 is committed, but has delivered nothing
quick 15 TestBasicAgree2B refused server .'s AppendEntries [0-9]+ times .* although its log matches
all 30 TestPersist12C server . was in term 0 after a restart, but it had saved term 1
quick 38 TestSnapshotBasic2D removed the entry at index 10, .* when it trimmed its log
all 01 TestReElection2A although it had voted for nobody else in that term
all 03 TestReElection2A received the votes of a majority, .* but did not become leader
all 05 TestInitialElection2A the votes keep splitting
all 08 TestFailAgree2B asked for votes with last index . and last term ., but its log ended
all 10 TestReElection2A acted as the leader of term . without having asked for votes
all 13 TestFailAgree2B yet its reply sends the leader to index
all 14 TestLeaderFailure2B sent previous index 1 with previous term 2, but that entry has term 1
all 16 TestBasicAgree2B has never sent server . the entry at index 1
all 18 TestFailNoAgree2B acknowledged entries .* but its saved log kept an entry of term 1
all 21 TestBasicAgree2B the commit index of the leader, server ., stays at 0, although a majority
all 22 TestBasicAgree2B its last request to server . had commit index 0
all 23 TestBasicAgree2B although it has accepted a request that commits index 1
all 24 TestFailNoAgree2B took index 1 for committed .* that request had commit index 0
all 28 TestPersist12C counted itself to commit index 1, although its saved log ended at index 0
all 29 TestPersist12C restarted with last index 0, but it had saved a log up to index 1
all 31 TestStrictVoteNotDurable server 2 voted twice .* although it had saved the first vote
all 35 TestSnapshotBasic2D on its apply channel after index [0-9]+, without its snapshot
all 36 TestSnapshotBasic2D saved a log that starts after index [0-9]+ beside a snapshot
all 44 TestRejoin2B although its own log was more up to date
all 48 TestManyElections2A in which only servers . and . of 7 had voted for it
all 54 TestRPCBytes2B entries that it had already acknowledged
all 55 TestBasicAgree2B sent entries after index 1 whose terms or commands are not
all 57 TestFailAgree2B but stored only those up to index
all 65 TestBasicAgree2B committed index 1 when no server had acknowledged it
all 71 TestPersist12C asked for votes in term 1 without having saved that term
all 77 TestSnapshotInstall2D sent a snapshot for index [0-9]+ whose bytes end at index
all 85 TestReElection2A none has asked for votes in a new term since
all 95 TestFailAgree2B the leader of term [0-9]+, server ., sent an AppendEntries with term 1
all 112 TestPersist12C lowered its saved term from 1 to 0
all 113 TestStrictVoteNotDurable server 2 granted .* without having saved the vote
all 117 TestSnapshotInstall2D a snapshot [0-9]+ times, and never the entries after
all 123 TestManyElections2A the candidate did not ask every connected server; [^:]*$
all 129 TestInitialElection2A refused server .'s AppendEntries of its own term, 1, although its log matched
all 132 TestFollowerFailure2B crashed in log_copy_from .*log.c:[0-9]+., from send_append_request .*; its last message, .* reply to its AppendEntries
all 134 TestBasicAgree2B at index 1, where the leader had stored it, but raft_start.* returned index 2
all 137 TestSnapshotInstallCrash2D restarted with last index ., .* starts after its snapshot at index 9
all 140 TestSnapshotInstall2D has left out server .* needs its snapshot up to index
all 141 TestReElection2A as soon as it was a candidate, when it had only its own vote of 3
all 143 TestUnreliableAgree2C for votes with candidate id 0, which is not its own
all 144 TestInitialElection2A asked for votes with term 0, but it had become a candidate in term 1
all 148 TestContractTermInReply refused .* and remained a candidate
all 150 TestFigure8Unreliable2C its match_index 34, although that server has acknowledged only index 0 in this term
all 154 TestFailAgree2B stepped down as the leader .* right after server .'s refusal
all 155 TestBasicAgree2B sent entries after index 0 .* the first has an empty command
all 159 TestSnapshotBasic2D crashed in next_message .* last delivered a snapshot up to index
all 160 TestSnapshotBasic2D sent an InstallSnapshot with term 0; in the end, .* has not accepted the leader's snapshot
all 161 TestReElection2A raft_get_state.* said that server . was the leader .* it was a candidate
all 166 TestManyElections2A one server at a time, and went no further than server ., which it cannot reach
quick 168 TestInitialElection2A the handler of the RequestVote .* has not returned
all 178 TestFigure82C its reply names conflict term [0-9]+, which none of its entries
all 180 TestCount2B carried a single entry each
all 188 TestBackup2B server . delivers too slowly
all 192 TestPersist22C had voted for it, directly after a restart
all 194 TestSnapshotBasic2D raft_snapshot.* has returned .* still starts at index 1
quick 195 TestSnapshotBasic2D as a command, without setting is_snapshot
all 204 TestManyElections2A it had asked server . more than once, and got the same vote again
all 206 TestFollowerFailure2B put index . on its apply channel before it could know that it was committed
all 211 TestInitialElection2A waits for a mutex in become_leader .raft.c:[0-9]+., from count_vote
all 218 TestSnapshotBasic2D thread server./Raft.InstallSnapshot delivered a snapshot .* before its server had raised
all 221 TestInitialElection2A had granted its vote in a reply with term [0-9]+ instead of term
all 231 TestBasicAgree2B server./applier was in applier
all 236 TestSnapshotInstall2D trimmed its log up to index 10 in raft_snapshot.. for index 9
all 238 TestStrictCrashBetweenSaves its saved vote named that server before it asked
all 257 TestFailNoAgree2B conflicting entry at index 2 the term of server .'s entry, but kept the old command
all 259 TestConcurrentStarts2B two calls of raft_start.. on server . returned the same index
all 266 TestRejoin2B crashed in .* which makes it truncate its log at a conflict
all 272 TestSnapshotBasic2D crashed in next_message .* had not yet delivered that snapshot
all 274 TestStrictGapsInSnapshots raft_snapshot.. was running for index [0-9]+, which that snapshot already covers
all 320 TestBasicAgree2B the block was allocated in log_append
quick 205 TestBasicAgree2B accessed a block of 72 bytes that was freed, in send_append .*; the block was freed in send_append
all 311 TestBasicAgree2B accessed memory before the start of a block of 24 bytes, in next_message
all 423 TestBasicAgree2B accessed memory beyond the end of a block of 64 bytes, in log_append .* allocated in make_room
all 407 TestSnapshotBasic2D its match_index shows that majority
quick 435 TestBasicAgree2B has not recorded the acknowledgement: its match_index for server . is still 0
all 438 TestBasicAgree2B its match_index showed no majority either
all 422 TestSnapshotBasic2D at index 10 was among those that it kept when it trimmed its log
all 428 TestRejoin2B the loop is at set_conflict
all 512 TestSnapshotBasic2D it had just trimmed its log
all 534 TestInitialElection2A argument of its thread points to a local variable of server./ticker
all 536 TestRejoin2B server 0 sent no request, even as a candidate
all 546 TestPersist12C passed 0 bytes to the persister
all 554 TestInitialElection2A has never called server 2
all 570 TestInitialElection2A its next_index for server . was 0, before the first index
all 576 TestFigure8Unreliable2C up to date too slowly: .* carried only 1 entry
all 583 TestCount2B server . delivers too late
all 588 TestBasicAgree2B returned index 1 and term 2, although its log ended at index 2 and it was in term 1
all 721 TestInitialElection2A began term 6 only [0-9]+ ms after a request of its leader
all 729 TestFigure8Unreliable2C is still 96, and has only 8 bits
all 734 TestBasicAgree2B it was cut at its first zero byte
all 735 TestSnapshotBasic2D but kept its length, so it now ends at index 26 instead of 17
all 741 TestPersist32C uses memory that it has not initialized
all 749 TestInitialElection2A had become a follower in term [0-9]+ without hearing from a leader
all 903 TestSnapshotBasic2D no longer a valid saved record, when it trimmed its log
all 919 TestRejoin2B kept its conflicting entry of term 1 at index 2 before them
all 962 TestInitialElection2A and only about every 10 s$
all 1005 TestPersist12C had saved another command at index 2 than the one that raft_start
all 337 TestPersist12C as the last index of its snapshot without saving a new snapshot or trimming
T
! grep -q 'perhaps because' "$out"
fact "a cause replaces the guess that a command was not copied" $?
if thorough; then
    for patch in tests/mutants/causes/*.patch; do
        patch -s -f --dry-run -p1 <"$patch" || echo "$patch"
    done >"$out" 2>&1
    [ ! -s "$out" ]
    fact "every patch applies" $?
    plant causes/160
    first_line 'with term 0' test TestSnapshotBasic2D
    ! grep -q 'went back by one entry' "$out"
    fact "a cause replaces the guess that a leader backs up slowly" $?
    plant causes/426
    first_line 'with previous term 1, but that entry has term 0' test TestBasicAgree2B
    ! grep -q 'its log matches\|snapshot$' "$out"
    fact "neither the follower nor a snapshot is blamed for the leader's wrong term" $?
    plant causes/1026
    shows 1 'has sent nothing to server . for 324 ms, [^;]*$' test TestContractSteadyCommands --impl "$so"
    plant causes/708
    shows 1 '^  busy wait: .* the deadlines of its timed waits had already passed' test TestReElection2A --impl "$so"
    plant causes/724
    shows 1 '^  call of Raft.RequestVote: the end is no valid pointer' test TestReElection2A --impl "$so"
    plant causes/281
    first_line 'raft_start.. on server . appended an entry of term [0-9]+ .* had led only until' \
        test TestStrictGapsInReplication
    plant causes/282
    first_line 'acted on server ..s InstallSnapshot of term ., but stayed in term' test TestSnapshotInstall2D
    plant causes/132
    first_line 'crashed in' test TestFollowerFailure2B
    has 'a length of -[0-9]+, which is negative or garbage'
    so=build/plain/mutants/kv/11-clerk-sticks-to-one-server.so
    first_line 'client 0 keeps calling only server ., .* not the leader' test TestOnePartition3A
fi

# ---- The same line from every command, and without reports or known names ----
plant causes/15
for command in test 'test --judge' 'replay --log none'; do
    # shellcheck disable=SC2086 # several words
    "$lab" $command TestBasicAgree2B --seed 1 --impl "$so" | grep '^  agreement: '
done >"$out"
[ "$(grep -c 'cause: ' "$out")" = 3 ] && [ "$(sort -u "$out" | wc -l)" = 1 ]
fact "test, its judge and replay print the same line" $?

# variant <patch> <sed script>: of a patched compact Raft; sets $so.
variant() {
    so=$scratch/variant.so
    patch -s -o - tests/plugins/compact/raft.c tests/mutants/causes/"$1"-*.patch |
        sed -E "$2" >"$scratch/variant.c"
    holds "a variant of $1 compiles" cc "${flags[@]}" -w -O0 -o "$so" "$scratch/variant.c"
}
variant 15 's/prev_log_/p_/g'
first_line 'stays at applied index 0, and answered the last [0-9]+ calls' test TestBasicAgree2B
if thorough; then
    variant 26 '/^#include "raftapi/a #define lab_state(...) ((void)0)\n#define persister_save_state(...) ((void)0)'
    first_line 'has been told that index 1 is committed' test TestBasicAgree2B
    # The variables in other spellings, shapes and types, and without their names.
    variant 150 's/match_index/matchIndex/g; s/next_index/nextIdx/g; s/uint64_t nextIdx/int nextIdx/
        s/struct peer peers\[\]/struct peer peers[9]/'
    first_line "the leader's nextIdx for server . is [0-9]+ and its matchIndex 34" test TestFigure8Unreliable2C
    holds "150 compiles without debug information" cc "${flags[@]}" -w -g0 -o "$so" "$scratch/variant.c"
    first_line 'any further .is matchIndex left over from an earlier term..$' test TestFigure8Unreliable2C
    # <test> <sed script for the compact Raft> <what the first line says>
    while IFS='|' read -r test script cause; do
        sed -E "$script" tests/plugins/compact/raft.c >"$scratch/variant.c"
        holds "$script compiles" cc "${flags[@]}" -w -O0 -o "$so" "$scratch/variant.c"
        first_line "$cause" test "$test"
    done <<'T'
TestInitialElection2A|s/(args = ..term = s->current_term)/& + 1/|asked for votes with term 2, but it had become a candidate in term 1
TestInitialElection2A|s/reply->term = s->current_term/& + 1/|RequestVote with term 2, although it was in term 1
TestInitialElection2A|s/rf->role != LAB_LEADER && now/now/|began an election while it was the leader
TestBasicAgree2B|s/rf->saved.current_term, command/0, command/|sent the entry at index 1 with term 0
TestLeaderFailure2B|s/rf->saved.current_term, command/1, command/|stored a new command at index 2 with term 1
TestBasicAgree2B|s/entry = (entry_at.rf, index.);/entry = index == 3 ? NULL : \1;/|crashed in next_message .*; its last message
TestBasicAgree2B|s/is_leader = true/is_leader = false/|calls of raft_start.* said that it is not the leader
TestBasicAgree2B|s/if .rf->role == LAB_LEADER && !rf->dead/log_append(rf, 1, command); save(rf); &/|appended its command to the log, although
TestFollowerFailure2B|s/result = .struct/while (rf->commit_index < last_index(rf)) pthread_cond_wait(\&rf->changed, \&rf->mu); &/|call of raft_start.* has not returned
TestCount2B|s/return result;/nanosleep(\&(struct timespec){.tv_sec = result.is_leader}, NULL); &/|call of raft_start.* took 1000 ms
TestBasicAgree2B|/\.prev_log_term =/d|with previous term 0, .* its entry there has term 1$
TestBasicAgree2B|/\.bytes = bytes_copy/d|delivered no bytes instead of the command
TestSnapshotBasic2D|s/bytes = persister_snapshot/bytes = persister_state/|other bytes instead of the snapshot
TestInitialElection2A|s/MIN_MS = 300/MIN_MS = 50/; s/MAX_MS = 600/MAX_MS = 100/|only [0-9]+ ms after a request of its leader
TestSnapshotBasic2D|s/prev_log_index = next - 1/& - rf->saved.base_index/|the leader, server ., sent previous index 0 .* trimmed up to index 9
TestBasicAgree2B|/^ +take_entries/d|it had acknowledged index 1, but has stored nothing after index 0
TestSnapshotBasic2D|s/rf, index, term_at.rf, index./rf, last_index(rf), 1/|trimmed its log up to index [0-9]+ in raft_snapshot
TestPersist12C|s/rf->role = LAB_LEADER;/& log_cut_after(rf, rf->commit_index);/|cut its log .* when it became the leader
TestPersist12C|s/rf->role = LAB_CANDIDATE;/& log_cut_after(rf, rf->commit_index);/|no leader had told it to overwrite, when it began an election
TestInitialElection2A|s/rf->role = LAB_LEADER;/& log_append(rf, 1, (struct bytes){0}); save(rf);/|which no call of raft_start.. had added
TestSnapshotInstallCrash2D|s/rf->commit_index = (rf->last_applied =)/\1/|after a restart, with a commit index that was still below its saved snapshot
TestInitialElection2A|s/if .i != rf->config.me. /if (1) /|right after receiving its own AppendEntries
TestSnapshotBasic2D|s/base_index/origin/g; s/is_snapshot = true/is_snapshot = false/|without setting is_snapshot
TestSnapshotBasic2D|s/gone = index < last_index.rf./gone = true/|InstallSnapshot .* which ends beyond its log
TestSnapshotBasic2D|s/next_index > rf->saved.base_index/next_index >= rf->saved.base_index/|crashed in .* had refused its entries
TestStrictGapsInSnapshots|s/^ +install.rf, args.;/pthread_mutex_unlock(\&rf->mu); pthread_mutex_lock(\&rf->mu); &/|arrived while another handler was running
T
fi

# ---- Why, and the steps of a directed test ----
# tells <status> <regular expression> <command> <test> [option...]
tells() {
    local ending=json
    [ "$3" = shrink ] || ending=html
    shows "$1" "$2" "$3" "$4" --seed 1 --impl "$so" -o "$scratch/told.$ending" "${@:5}"
}
if thorough; then
    plant causes/26
    tells 1 '^  in report .*, from on_AppendEntries \(.*raft.c:[0-9]+\)' why TestBasicAgree2B --seconds 1
    plant causes/11
    tells 1 '^no cause was found before the failure itself' why TestInitialElection2A --seconds 1
    plant causes/205
    tells 1 '^  in send_append \(.*raft.c:376\)' why TestBasicAgree2B --seconds 1
    plant causes/283
    tells 0 '^  but .* by a snapshot, but kept the entries after it' why TestStrictSnapshotOverConflict
    plant causes/29
    tells 1 '^  in raft_make \(.*make.c:[0-9]+\)' why TestPersist12C --seconds 1
fi
plant blind/08
command=why
! thorough || command=shrink
tells 1 "^the test's own steps:" $command TestStrictStaleAppendReply --seconds 1
has '^  .*in a reply that arrived in the new term'
has '^ +[0-9]+\. server 0 gets the held reply of server 1 to its AppendEntries of term 1'
has '^ +[0-9]+\. server 0 continues as leader, and reaches server 3  <-- the cause'

# ---- Correct Rafts ----
rafts=(build/plain/compact.so)
! thorough || rafts+=(build/plain/{raft,raftcore}.so build/plain/mutants/right/*.so)
for so in "${rafts[@]}"; do
    tells 0 'nothing to explain' why TestSwarmThree --policy stall-long
    ! grep -q '^  but ' "$out"
    fact "no cause is found in ${so##*/}" $?
done
if thorough; then
    shows 0 'nothing to explain' why TestShardJoinLeave --seed 3 -o "$scratch/told.html"
    ! grep -q '^  but ' "$out"
    fact "no cause is found where several groups number their servers" $?
fi
facts_end
