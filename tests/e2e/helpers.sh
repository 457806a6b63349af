#!/usr/bin/env bash
# A mistake in the use of raftapi/lab_helpers.h is reported at the student's line.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
skeleton=$PWD/course/labs/raft/raft.c
solution=$PWD/tests/plugins/with_helpers/raft.c
cd "$scratch" || exit 2

# blames <sed script> <regular expression> [option...]: the script puts a mistake into
# the skeleton, and marks a line with HERE. In the expression, @ stands for that line.
blames() {
    sed -e "$1" "$skeleton" >raft.c
    shows 1 "${2//@/raft.c:$(sed -n '/HERE/=' raft.c)}" \
        test TestInitialElection2A --time-limit 5 --impl raft.c "${@:3}"
    ! grep lab_helpers "$out"
    fact "and no line of the header" $?
}

blames 's|/\* Your code here (2A): Figure 2, candidates.*|LIST_AT(rf->saved.log, 0).term++; // HERE|' \
    '@: stand_for_election: LIST_AT: position 0 is past the end of rf->saved.log, whose length is 0'
blames 's|/\* Your code here (2A): Figure 2, candidates.*|LIST_PUSH(entry, rf->saved.log, (struct entry *)8); // HERE|' \
    ' in stand_for_election \(@\)'
blames '/^static void ticker/,/^}/{/LAB_LOCKED/d; s|timer_wait.*|& // HERE|}' \
    'server[0-9]/ticker.* in ticker \(@\)'
blames '/^static void ask_for_vote/,/^}/s|LAB_LOCKED.*|pthread_mutex_lock(\&rf->mu); // HERE|' \
    'in ask_for_vote \(@\)'
blames 's|/\* Your code here (2A): Figure 2, candidates.*|LAB_LOCKED(\&rf->mu); // HERE|' \
    'ticker.* in stand_for_election \(@\)'
blames 's|^    struct vote_reply reply = .*|& { LAB_LOCKED(\&rf->mu); pthread_mutex_unlock(\&rf->mu); } // HERE|' \
    'in ask_for_vote \(@\)'
blames '/^void on_RequestVote/,/^}/s|LAB_LOCKED.*|{ LAB_LOCKED(\&rf->mu); }\n rf->last_applied++; // HERE|' \
    'data race: .* in on_RequestVote \(@\)' --race
blames '/^    group_init/d; s|LAB_THREAD_START(rf, ticker.*|& // HERE|' \
    '@: raft_make: LAB_THREAD_START: first call group_init\(\) with rf'
blames 's|^    group_init.*|&  pthread_mutex_lock(\&rf->mu); group_stop(\&rf->threads); // HERE|' \
    'in raft_make \(@\)'
blames 's|^    struct vote_reply reply = .*|& timer_cancel(\&rf->election); // HERE|' \
    'data race: .*/ask_for_vote writes .*in ask_for_vote \(@\)' --race

sed 's|^    struct vote_reply reply = .*|&\n    LAB_LOCKED(\&rf->mu);|' "$skeleton" >raft.c
shows 1 'ask_for_vote locked it here' why TestInitialElection2A --seed 1 --impl raft.c
has "$(($(sed -n '/struct vote_reply reply/=' raft.c) + 1)) \| LAB_LOCKED"
has_no 'lab_helpers|_held'

sed 's/ask_for_vote, call/ask_for_vote, \&call/' "$skeleton" >raft.c
shows 2 'so pass it without &' test 2A --impl raft.c
sed 's/ask_for_vote, call/ask_for_vote, (struct vote_call){call.peer, call.args}/' "$skeleton" >raft.c
shows 1 'no connected server became leader' test TestInitialElection2A --impl raft.c

shows 0 '^[0-9]+ passed, 0 failed$' test 2 TestOrderlyEnd --impl "$solution" -j 1
! grep -i 'warning\|never freed' "$out"
fact "a whole Raft that uses the helpers draws no warning" $?
shows 0 '^total +([0-9]+) of +\1 ' grade --seeds 2 --search 1000 --impl "$solution" -j 1
facts_end
