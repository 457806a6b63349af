#!/usr/bin/env bash
# needs: mutants/raft/01-*.so mutants/raft/05-*.so mutants/raft/06-*.so
# needs: mutants/raft/08-*.so mutants/raft/10-*.so
#
# What guides a new learner: the warm-up, the list of steps, make watch, the stories and
# the texts. handout.sh tries the same in a handout.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
mine=$scratch/mine
student() { make -s -C "$mine" SEEDS=1 "$@"; }
marked() { counted "steps with the mark '$1'" "$(grep -cE "^  $1 +[0-9]+  " "$out")" "$2"; }

# ---- The texts ----

offer='make (-C mine )?lab NAME=0-warmup'
shows 0 "$offer" new "$mine"
holds 'both READMEs offer the warm-up' test -z "$(grep -LE "$offer" README.md "$mine/README.md")"
expect 0 '"make help-all"' student help
has_no '(LIST|VAR|SEEDS|ARGS)='
holds 'the help teaches one loop' test "$(awk '$1 == "make" { print $2 }' "$out" | xargs)" = 'next why grade handin'
expect 0 'NAME=0-warmup' student help-all
fact 'the whole help fits a terminal' $(($(fold -w 80 "$out" | wc -l) > 23))
for text in course/labs/*/README.md; do
    holds "$text estimates its time" grep -qE 'estimate, this lab takes [0-9]+ to [0-9]+ hours' "$text"
    holds "$text links the glossary" grep -qF '](../../../docs/glossary.md)' "$text"
done
expect 0 'got \{term:1, vote_granted:true\}' cat "$mine/DEBUGGING.md"
has_no '<!--'
# A course may hide any test, and its handout has this guide, too.
has_no 'Test[A-Z]'

# ---- The list of steps ----

expect 2 '^  FAIL +8  the leader accepts a command$' student next LIST=1 RAFT=election
marked pass 7
marked 'not run' 17
has '^2B: replicate the log$'
fact 'no row is too wide' $(($(wc -L <"$out") > 80))
tail -n 5 "$out" | grep -q '^Task 8 of 25: '
fact 'the last rows name the next step' $?
LIST=1 expect 2 '^Next, after you have written that task: make next$' student next
has_no 'not run'
tail -n 23 "$out" | grep -q '^Task 1 of 25: '
fact 'the task is on the screen with its failure' $?

expect 0 'cd 0-warmup' student lab NAME=0-warmup
warm_up() { tests/stages/cut.sh 0-warmup "$1" >"$scratch/draft" && mv "$scratch/draft" "$mine/0-warmup/warmup.c"; }
warm_up 0D
expect 0 '^  not run +5  make grade$' student -C 0-warmup next LIST=1
marked pass 4
has_no '^total|finished'

# ---- make watch moves on when a step is done ----

watch_an_edit() (
    set -m
    rm -f "$scratch/watching" && mkfifo "$scratch/watching" || exit
    student -C 0-warmup watch >"$scratch/watching" 2>&1 &
    { sed -u '/^Waiting/q' && warm_up 0C && sed -u '/^Waiting/q'; } <"$scratch/watching"
    kill -- -$!
    wait
)
warm_up 0B
expect 0 '^Task 3 of 5: ' watch_an_edit
has '^Task 4 of 5: '

# ---- The stories need neither a working Raft nor a server ----

echo 'not C yet' >"$mine/raft.c"
stories=0
while read -r story; do
    stories=$((stories + 1))
    expect 0 "^Open build/$story.html " student play STORY="$story"
    sed -n '/^{"runs":/,/^<.script>/{/^<.script>/!p}' "$mine/build/$story.html" >"$scratch/$story.json"
    # shellcheck disable=SC2016 # for jq
    holds "the page opens at $story, and has it with and without its rule" \
        is_true '.opens == $name and (.lectures[].stories[] | select(.name == $name) |
            .recording.result.runs[0].verdict == "pass" and .without.result.runs[0].verdict == "fail")' \
        "$scratch/$story.json" --arg name "$story"
done < <(sed -n 's/^\*\*Story\.\*\* .make play STORY=\([a-z0-9-]*\).*/\1/p' "$mine/README.md")
counted 'stories of the text' $stories 5
rejects "no recording of a story 'figure8'; choose one of: .* figure-8 " play --story figure8
rejects 'takes no scenario, --impl or --port' play --story figure-8 --impl raft.c
rejects 'cannot write' play --story figure-8 -o "$mine/raft.c"
rejects 'only with --story' play -o "$scratch"

# raftcore refuses one of the two tests of this step (right_rafts.sh).
shows 0 '^  in part +17  only an entry ' next --list --impl build/plain/raftcore.so --seeds 1
facts_end
