#!/usr/bin/env bash
# What a terminal of 80 by 24 shows, mostly to a learner after one mistake in a working solution.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
solution=$PWD/tests/plugins/learner
"$lab" new "$scratch/mine" >/dev/null && make -s -C "$scratch/mine" lab >/dev/null
cd "$scratch/mine" || exit 2

# plant <edit of the Raft for sed> [edit of the service]
plant() {
    sed "$1" "$solution/raft.c" >raft.c && sed "${2-}" "$solution/kvraft.c" >kvraft/kvraft.c
    rm -f ./*.so {.,kvraft}/build/*.so
}
terminal() { TERM=dumb script -qec "stty cols 80 rows 24; $1" /dev/null </dev/null | tr -d '\r'; }

# screen <regular expression> <command>: the prompt takes the last row.
screen() {
    terminal "$2" >"$scratch/all"
    tail -n 23 "$scratch/all" >"$out"
    fact "$2 fits 80 columns" $(($(grep -vF "$lab" "$scratch/all" | wc -L) > 80))
    has "$1"
}

# why_agrees: a plain "make why" is about the run that is on the screen.
why_agrees() {
    expect 0 "^(\./)?$(sed -n 's/^\([^ ]*, seed [0-9]*\): .*/\1/p' "$out"):" make -s why ARGS='--seconds 3600'
}

# ---- Width and pager ----

screen '^  make next ' 'make help'
screen '^  make next ' 'make help-all'
screen '^[0-9]+$' "RAFTLAB_PAGER='wc -l' $lab help"
screen '^Usual causes' "RAFTLAB_PAGER='wc -l' $lab explain E103"
screen '^Unless a command' "RAFTLAB_PAGER=no-such-pager $lab help"
screen '^pass +TestSnapshotUnreliableRecover3B' "$lab test TestSnapshotUnreliableRecover3B TestContractRestart"

COLUMNS=40 shows 1 ' \\$' test TestInitialElection2A --impl raft.c
sed -n '/^  replay:/,/--log/p' "$out" | sed '1s/ *replay://' >"$scratch/pasted"
expect 1 '^TestInitialElection2A, seed 1: fail' sh "$scratch/pasted"

# ---- An instructor's commands ----

"$lab" new --course ../staff >/dev/null && mkdir ../class && cp election.c ../class/ada.c
screen '^points by part: ' "$lab rubric --course ../staff"
holds 'a rubric as JSON is not wrapped' \
    diff <(COLUMNS=20 "$lab" rubric --course ../staff --expand) <("$lab" rubric --course ../staff --expand)
screen '^1 graded, ' "$lab batch ../class TestInitialElection2A --seeds 1 --course ../staff --out ../grades"

# ---- The task and the headline stay in sight ----

screen '^README.md:[0-9]+ describes this task' 'make next RAFT=election SEEDS=1'

plant 's/while (rf->last_applied < rf->commit_index)/if (rf->last_applied < rf->commit_index)/'
screen '^Task 13 of 25: ' 'make next SEEDS=1'
has '^  RPC count: commands were applied late'
has '^Next: make why$'
has_no 'README|contract|connected,'

plant '' '/^ *applyOne(kv, &msg);/{h;d}; /^ *maybeSnapshot(kv, msg.index);/G'
if thorough; then
    screen '^Task [0-9]+ of 13: ' 'make -C kvraft -s next SEEDS=1'
    has '^Test.*3B, seed 1: fail'
    has_no README
fi

# ---- A warning appears once, and is counted ----

plant '' 's/if (ts.tv_nsec >= 1000000000L)/if (0)/'
for target in 'test TEST' 'grade PART'; do
    screen '^There are 2 warnings' "make -s -C kvraft $target='TestConcurrent3A TestUnreliable3A' SEEDS=2"
    counted 'warnings about the time' "$(grep -c 'invalid time' "$scratch/all")" 1
done

thorough || facts_exit

# ---- The failure on the screen is the last failure ----

plant 's/^  *dirty = 1;/dirty |= idx > before;/; s/int dirty = 0;/& uint64_t before = lastIdx(rf);/'
screen '^Next: make why' "make grade PART='TestEpisodeFour TestUnreliableChurn2C'" && why_agrees
screen '^Next: make why' 'make test TEST=TestEpisodeFour SEEDS=5' && why_agrees

plant '/^struct raft_start raft_start/,/^}/ s/pthread_mutex_[a-z]*lock(&rf->mu);//'
screen '^Test.*2B, seed 1: data race' 'make race' && why_agrees

# A scenario that has become the last failure survives "make play SCENARIO=last".
plant 's/^  *dirty = 1;//'
screen '^Next: make why' 'make test TEST=TestStrictSavedBeforeReply SEEDS=1'
holds 'the failure is drawn' make -s picture
screen '^build/failure.json, seed' 'make run SCENARIO=build/failure.json SEEDS=1' && why_agrees
expect 0 '^usage: raftlab play' make -s play SCENARIO=last ARGS=--help

facts_end
