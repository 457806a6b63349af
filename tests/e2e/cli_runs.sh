#!/usr/bin/env bash
# raftlab test, replay and grade: seeds, logs, traces and reports.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/cli.sh

run "$lab" test TestInitialElection2A --seed 18446744073709551615
[ $status = 0 ] &&
    [ "$(last_line)" = "1 passed, 0 failed" ] &&
    grep -q " 18446744073709551615 " "$out"
fact "the largest seed" $?

run "$lab" test TestInitialElection2A --seed 5
first=$(verdicts)
run "$lab" replay TestInitialElection2A --seed 5 --log all \
    --trace "$scratch/trace"
[ $status = 0 ] &&
    [ -n "$first" ] &&
    [ "$(verdicts)" = "$first" ] &&
    grep -qE "^\[ +[0-9]+\.[0-9]{6}\] S[0-2] " "$out" &&
    [ "$(verdicts)" = "$(last_line | awk "{ print \$1, \$2, \$3, \$NF }")" ]
fact "replay is the same run, with its log" $?
[ -s "$scratch/trace" ] &&
    ! grep -qv "^{.*}$" "$scratch/trace" &&
    grep -qE "^\{\"test\":\"TestInitialElection2A\",\"seed\":5,.*\"hash\":\"${first##* }\"" \
        "$scratch/trace" &&
    grep -qE "\"what\":\"sent\",.*Raft.RequestVote.*\"message\":\{\"term\":1," \
        "$scratch/trace"
fact "a trace is lines of JSON, with messages and the verdict" $?
grep "^{\"t\"" "$scratch/trace" | sed "s/\"message\":.*//; s/\"args\":.*//" |
    grep -qE "(\"[a-z_]+\":).*\1"
[ $? = 1 ]
fact "no event has a key twice" $?

# log <regular expression>...: the log has each of these lines.
log() {
    local wanted
    for wanted in "$@"; do
        grep -qE "^\[ +[0-9]+\.[0-9]{6}\] $wanted" "$out"
        fact "--log all shows '$wanted'" $?
    done
}
run "$lab" replay TestFailAgree2B --seed 1 --log all
log "S0 faults  start life 1$" \
    "S[0-2] faults  disconnect$" \
    "S[0-2] calls   raft_start c1$" \
    "S[0-2] calls   raft_start c1: index 1, term 1$" \
    "S[0-2] state   leader in term 1, commit index 0, last 0$" \
    "S[0-2] net     RequestVote #1 to S[0-2] \{term:1, candidate_id:" \
    "S[0-2] net     RequestVote #1 from S[0-2] \{term:1, candidate_id:" \
    "S[0-2] net     RequestVote #1 reply to S[0-2] \{term:1, vote_granted:true" \
    "S[0-2] net     AppendEntries #.*entries:\[\{term:1, command:c1\}\]" \
    "S[0-2] net     AppendEntries #.*\}, out of reach$" \
    "S[0-2] save    [0-9]+ bytes of state, new from byte [0-9]+ on$" \
    "S[0-2] apply   command at index 1, term 1: c1$" \
    "-- faults  end$"
run "$lab" replay TestFailAgree2B --seed 1 --log state,vote
! grep "^\[" "$out" | grep -qvE "S[0-2] (state|vote) " && grep -q "S0 state" "$out"
fact "--log state,vote shows these topics alone" $?
run "$lab" replay TestOnePartition3A --seed 1 --log calls,faults
log "C0 calls   clerk_put \"1\" \"13\"$" "-- faults  partition side "

run "$lab" test TestInitialElection2A --policy fifo --time-limit 1
[ $status = 1 ] &&
    grep -q "^timeout " "$out" &&
    grep -q -- "--seed 1 --policy fifo --time-limit 1" "$out"
fact "--time-limit, and the replay command repeats options" $?

run "$lab" test TestInitialElection2A TestBasicAgree2B --seeds 5 -j 2 \
    --json "$scratch/five.json"
[ $status = 0 ] &&
    [ "$(last_line)" = "10 passed, 0 failed" ] &&
    grep -qE "^pass +TestBasicAgree2B +5/5 " "$out" &&
    [ ! -s "$err" ] &&
    grep -q "\"version\": 2" "$scratch/five.json"
fact "many seeds" $?

cp "$scratch/five.json" "$scratch/grade.json"
run "$lab" grade 2 --points classic --seeds 1 --report "$scratch/grade.json"
[ $status = 0 ] &&
    [ "$(last_line)" = "28 passed, 0 failed" ] &&
    grep -qE "^total +([0-9]+) of +\1 points" "$out" &&
    grep -q "\"command\": \"grade\"" "$scratch/grade.json"
fact "grade" $?
cli_end
