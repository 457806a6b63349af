#!/usr/bin/env bash
# needs: mutants/causes/44-*.so
# needs: compact.so mutants/blind/08-*.so mutants/kv/11-*.so mutants/right/*.so
# needs: mutants/causes/01-*.so mutants/causes/29-*.so mutants/causes/205-*.so
# needs: mutants/causes/283-*.so mutants/causes/604-*.so
#
# A failure's report states the forbidden step or what was seen, why adds its
# place, and shrink tells a directed test in its own steps (docs/diagnosis.md).
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
read -ra flags < <("$lab" flags)

# plant <folder and number of a mutant>: sets $so.
plant() { so=$(echo build/plain/mutants/"$1"-*.so); }

# The first line of each failure's symptom in $out has at most 25 words. A quoted key or
# value counts as one. A diagnosed mistake stands before that line.
is_brief() {
    awk '/^[^ ]/ { first = /^(fail|timeout|crash|deadlock|livelock|misuse|memory|exit)|, seed [0-9]+: / }
        first && /^  [^ ]/ && !/^  mistake: / { first = 0; gsub(/"[^"]*"/, "q"); if (NF > 25) { print; long = 1 } }
        END { exit long }' "$out" >"$scratch/long"
    fact "the first line is brief" $? "$(cat "$scratch/long")"
}

# reports <text> <arguments of raftlab>: $so fails with a brief first line, and its
# report contains the text, in which N stands for any number.
reports() {
    "$lab" "${@:2}" --impl "$so" >"$out" 2>&1
    sed -E 's/\b[0-9]+(\.[0-9]+)?\b/N/g' "$out" | grep -qF -- "$1"
    fact "${so##*/}, $3: $1" $?
    is_brief
}

if thorough; then
    plant causes/604
    shows 1 '^  hint .*: at [0-9.]+ s server . restarted from a snapshot' \
        why TestSnapshotRecover3B --seed 1 --seconds 3600 --impl "$so" -o "$scratch/why.html" --verbose
    plant kv/11
    reports 'got the reply {done: false} to N calls to server N' test TestOnePartition3A
    has '^  observed: since .*, no call from clerks to servers'
fi

# ---- Every command says the same ----
plant causes/44
told=(TestRejoin2B --seed 1 --impl "$so")
{
    "$lab" test "${told[@]}" --json "$scratch/report.json"
    "$lab" test "${told[@]}" --judge
    "$lab" replay "${told[@]}" --log none
    "$lab" why "${told[@]}" --seconds 3600 -o "$scratch/told.html"
    "$lab" grade "${told[@]}" --seeds 1 --json "$scratch/grade.json"
} 2>&1 | sed -n 's/^ *mistake: //p' >"$out"
jq -r '.. | .diagnosis? | .step? | strings' "$scratch/report.json" >>"$out"
[ "$(wc -l <"$out")" -ge 6 ] && [ "$(sort -u "$out" | wc -l)" = 1 ]
fact "test, its judge, replay, why, grade and the JSON name the same step" $?

thorough || facts_exit

# variant <patch> <sed script>: of a patched compact Raft; sets $so.
variant() {
    so=$scratch/variant.so
    patch -s -o - tests/plugins/compact/raft.c tests/mutants/causes/"$1"-*.patch |
        sed -E "$2" >"$scratch/variant.c"
    holds "a variant of $1 compiles" cc "${flags[@]}" -w -O0 -o "$so" "$scratch/variant.c"
}

# ---- Fields that are not recognized are named, and not judged unless a guess fits ----
variant 24 's/success/refused/g'
# shellcheck disable=SC2016 # the report has backquotes
reports 'not checked: replies to AppendEntries, because the record append_reply lacks `success`' test TestFailNoAgree2B
! grep -q '^  mistake: ' "$out"
fact "and no step" $?
variant 24 's/success/refused/g; s/AppendEntries/Push/g; s/leader_commit/lc/g; s/prev_log_/p/g'
reports 'not checked: calls of Push, because only methods named' test TestFailNoAgree2B
for name in lc=leader_commit Push=AppendEntries; do
    variant 24 "s/${name#*=}/${name%=*}/g"
    reports "assumed: RAFT_NAMES(\"$name\")" test TestFailNoAgree2B
    has '^  mistake: at [0-9.]+ s server . committed index'
done
variant 24 's/leader_commit/LeaderCommit/g; s/prev_log_/prev_/g'
reports 'mistake: at N s server N committed index N' test TestFailNoAgree2B

# ---- Steps are found without saves, reports or a log ----
# <stage> <test> <sed script for the stage's Raft> <what the report says>
while IFS='|' read -r stage test script text; do
    tests/stages/cut.sh raft "$stage" -DNO_LAB_STATE | sed -E "$script" >"$scratch/variant.c"
    holds "$script compiles" cc "${flags[@]}" -w -O0 -o "$so" "$scratch/variant.c"
    reports "$text" test "$test" --seeds 5
done <<'T'
2A|TestReElection2A|s/votes <= rf->config.count \/ 2/votes < 1/|acted as the leader of term N with votes from N of the N other servers
2A|TestManyElections2A|s/rf->saved.voted_for = args->candidate_id;//|and then for server N in term N
2B|TestRejoin2B|s/args->last_term < last_term/false/|was more up to date than the request
2B|TestRejoin2B|s/at\(rf, index\)->term != args->prev_term/false/|put index N on its apply channel, but the messages that it had received
2B|TestFailNoAgree2B|s/args->leader_commit < index . args->leader_commit : index/index/|but the messages that it had received allowed at most index N
T

# <test> <sed script for the compact Raft> <what the report says>
while IFS='|' read -r test script text; do
    sed -E "$script" tests/plugins/compact/raft.c >"$scratch/variant.c"
    holds "$script compiles" cc "${flags[@]}" -w -O0 -o "$so" "$scratch/variant.c"
    reports "$text" test "$test"
done <<'T'
TestInitialElection2A|s/(args = ..term = s->current_term)/& + 1/|mistake: at N s server N asked for votes with term N, but had reported that it was a candidate in term N
TestInitialElection2A|s/reply->term = s->current_term/& + 1/|mistake: at N s server N answered server N's RequestVote with term N, but had saved and reported term N
TestInitialElection2A|s/rf->role != LAB_LEADER && now/now/|mistake: at N s server N began an election while it was the leader of term N
TestBasicAgree2B|s/rf->saved.current_term, command/0, command/|mistake: at N s the leader of term N, server N, sent the entry at index N with term N
TestLeaderFailure2B|s/rf->saved.current_term, command/1, command/|mistake: at N s the leader of term N, server N, saved a new command at index N with term N
TestBasicAgree2B|s/is_leader = true/is_leader = false/|observed: server N acts as the leader of term N, but its last N calls of raft_start() said that it is not the leader
TestBasicAgree2B|s/if .rf->role == LAB_LEADER && !rf->dead/log_append(rf, 1, command); save(rf); &/|mistake: at N s raft_start() on server N appended its command to the log, although that server was not the leader
TestFollowerFailure2B|s/result = .struct/while (rf->commit_index < last_index(rf)) pthread_cond_wait(\&rf->changed, \&rf->mu); &/|observed: the call of raft_start() on server N at N s has not returned
TestCount2B|s/return result;/nanosleep(\&(struct timespec){.tv_sec = result.is_leader}, NULL); &/|observed: the call of raft_start() on server N at N s took N ms
TestBasicAgree2B|/\.prev_log_term =/d|mistake: at N s the leader, server N, sent previous index N with previous term N instead of N
TestBasicAgree2B|/\.bytes = bytes_copy/d|mistake: at N s server N delivered no bytes for index N in place of the command that it had saved there
TestSnapshotBasic2D|s/bytes = persister_snapshot/bytes = persister_state/|mistake: at N s server N delivered other bytes for index N in place of the snapshot that it had saved
TestInitialElection2A|s/MIN_MS = 300/MIN_MS = 50/; s/MAX_MS = 600/MAX_MS = 100/|mistake: at N s server N began an election for term N only N ms after a request of its leader, server N
TestSnapshotBasic2D|s/prev_log_index = next - 1/& - rf->saved.base_index/|mistake: at N s the leader, server N, sent previous index N with previous term N instead of N
TestSnapshotBasic2D|s/rf, index, term_at.rf, index./rf, last_index(rf), 1/|mistake: at N s server N trimmed its log up to index N, but raft_snapshot() was called for index N
TestPersist12C|s/rf->role = LAB_LEADER;/& log_cut_after(rf, rf->commit_index);/|mistake: at N s server N cut its log from index N back to index N when it became the leader of term N
TestPersist12C|s/rf->role = LAB_CANDIDATE;/& log_cut_after(rf, rf->commit_index);/|mistake: at N s server N removed the entry at index N, which no leader had told it to overwrite
TestInitialElection2A|s/rf->role = LAB_LEADER;/& log_append(rf, 1, (struct bytes){0}); save(rf);/|mistake: at N s server N delivered an empty entry at index N, which no call of raft_start() had returned
TestSnapshotInstallCrash2D|s/rf->commit_index = (rf->last_applied =)/\1/|mistake: at N s server N delivered index N when its reported commit index was N
TestSnapshotBasic2D|s/base_index/origin/g; s/is_snapshot = true/is_snapshot = false/|mistake: at N s server N delivered its snapshot up to index N as a command, without setting is_snapshot
T

# ---- Why, and the steps of a directed test ----
# tells <status> <regular expression> <command> <test> [option...]
tells() {
    local ending=json
    [ "$3" = shrink ] || ending=html
    shows "$1" "$2" "$3" "$4" --seed 1 --impl "$so" -o "$scratch/told.$ending" "${@:5}"
}
plant causes/01
tells 1 '^  observed: .* rejected server . in term' why TestReElection2A --seconds 3600 --verbose
has '^  no mistake against Figure 2 was found'
plant causes/205
tells 1 '^  also found: .* in send_append \(.*raft.c:376\)' why TestBasicAgree2B --seconds 3600
plant causes/283
tells 0 '^  but .* by a snapshot, but kept the entries after it' why TestStrictSnapshotOverConflict
plant causes/29
tells 1 '^  the mistake became visible in raft_make \(.*make.c:[0-9]+\)' why TestPersist12C --seconds 3600
plant blind/08
for command in why shrink; do
    all=(--verbose)
    [ "$command" = why ] || all=()
    tells 1 "^the test's own steps:" "$command" TestStrictStaleAppendReply --seconds 3600 "${all[@]}"
    has '^  mistake: .* but only 1 of the 4 other servers had acknowledged it in that term'
    has '^ +[0-9]+\. server 0 gets server 1.s delayed reply to its AppendEntries of term 1'
    has '^ +[0-9]+\. server 0 continues as leader, and reaches server 3  <-- the mistake'
done

# ---- Correct Rafts ----
for so in build/plain/{compact,raft,raftcore}.so build/plain/mutants/right/*.so; do
    tells 0 'nothing to explain' why TestSwarmThree --policy stall-long --seconds 3600
    ! grep -q '^  but ' "$out"
    fact "no step is found in ${so##*/}" $?
done
shows 0 'nothing to explain' why TestShardJoinLeave --seed 3 --seconds 3600 -o "$scratch/told.html"
! grep -q '^  but ' "$out"
fact "no step is found where several groups number their servers" $?
facts_end
