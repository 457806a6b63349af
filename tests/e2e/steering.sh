#!/usr/bin/env bash
# needs: mutants/right/one-way-*.so
# needs: compact.so mutants/right/hidden-no-op.so mutants/raft/03-*.so mutants/raft/05-*.so
#
# Steering assumes only the contract: directed tests, the search, shrink and the
# playground's stories work on Rafts that look unlike ours, and say so if they do not.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
right=build/plain/mutants/right
report=$scratch/report.json
read -ra flags <<<"$("$lab" flags)"

# variant <name> <source> <sed script>: builds $scratch/NAME.so.
variant() {
    sed -E "$3" "$2" >"$scratch/$1.c"
    ! cmp -s "$2" "$scratch/$1.c" && cc "${flags[@]}" -w "$scratch/$1.c" -o "$scratch/$1.so"
    fact "the variant $1 is built" $?
}

# planted <name>: builds a patch of tests/data/designs as $scratch/NAME.so.
planted() {
    holds "$1 is built" tools/mutants/mutant_build.sh "tests/data/designs/$1.patch" \
        "$scratch/$1.so" cc "${flags[@]}"
}

# ---- Answers in calls of their own ----

for design in one-way-votes one-way-pre-vote; do
    shows 0 '^[0-9]+ passed, 0 failed$' test strict --impl $right/$design.so
done
planted own-vote-lost
shows 1 'election safety' test TestStrictOwnVote --impl "$scratch/own-vote-lost.so"

thorough || facts_exit

# A Raft that never saves its snapshots does not pass a test that relies on one.
shows 3 'server 0 did not save a snapshot within 10 s' test TestStrictOldSnapshot \
    --impl build/plain/mutants/raft/05-snapshot-not-saved.so

recordings=tester/debug/playground/recordings.json
for story in $(jq -r '.[].stories[] | select(.scenario | .clerks or .groups | not) | .name' $recordings); do
    jq --arg name "$story" '.[].stories[] | select(.name == $name) | .scenario' $recordings >"$scratch/story.json"
    shows 0 '^1 passed' run "$scratch/story.json" --impl $right/one-way-pre-vote.so --log state
    case $story in
    election) has 'state +leader in term 1' ;;
    split-vote) has 'S2 +state +leader in term 2' ;;
    esac
done

# ---- Leaders that refuse commands ----

tests/stages/cut.sh raft 2D >"$scratch/stage.c"
refuses() {
    echo "s/^    rf->role = LAB_LEADER;/& rf->ready_at_ms = now_ms() + $1;/
        s/^    int votes;/& uint64_t ready_at_ms;/
        /^struct raft_start raft_start/,/^}/s/rf->role == LAB_LEADER/& \&\& now_ms() >= rf->ready_at_ms/"
}
variant patient "$scratch/stage.c" "$(refuses 3900)"
shows 0 '^[0-9]+ passed, 0 failed$' test 2B strict TestContractNewLeader --impl "$scratch/patient.so"
variant too-late "$scratch/stage.c" "$(refuses 4300)"
shows 1 'server 0 leads term 1 and reaches a majority, but raft_start has refused' \
    test TestContractNewLeader --impl "$scratch/too-late.so"

# This one takes no command until it has committed its empty entry.
variant ready $right/hidden-no-op/tests/plugins/compact/raft.c \
    's/rf->role == LAB_LEADER && !rf->dead/& \&\& term_at(rf, rf->commit_index) == rf->saved.current_term/'
shows 0 '0 failed, 2 not applicable$' test strict --impl "$scratch/ready.so"

variant dodge "$scratch/stage.c" "$(refuses 900)
    s/ok && still\(rf, LAB_LEADER, args.term\)/ok \&\& rf->role == LAB_LEADER/"
shows 1 'no commit without a majority' test TestStrictStaleAppendReply --impl "$scratch/dodge.so"

# ---- Figure 8 with a leader that does not count itself ----

variant figure-8 "$scratch/stage.c" 's/at\(rf, n\)->term == rf->saved.current_term/true/'
shows 1 'state machine safety' test TestStrictFigure8 --impl "$scratch/figure-8.so"

# ---- What cannot be played is never a pass ----

variant asleep "$scratch/stage.c" 's/TIMEOUT_MIN_MS = [0-9]+/TIMEOUT_MIN_MS = 5000/'
shows 1 'server 0 has heard from nobody for 4 s in term 0, but has started no election' \
    test TestStrictOldLeader --impl "$scratch/asleep.so"

variant never-elected "$scratch/stage.c" 's/reply->vote_granted = grant;//'
shows 3 '^not searched: .*server 0 was not elected' \
    search --impl "$scratch/never-elected.so" -o "$scratch/found.json"
has '^[0-9]+ steps could not be played \(elect [0-9]+'
# What the trial finds is a finding, although the search had no time for it.
shows 1 '^fail, breaks "no commit without a majority"' search --states 1 -o "$scratch/found.json" \
    --impl build/plain/mutants/raft/03-commits-one-replica-short.so
variant never-commits "$scratch/stage.c" 's/copies > rf->config.count \/ 2/false/'
shows 3 '^not searched: .*no server applied its command' \
    search --depth 2 --impl "$scratch/never-commits.so" -o "$scratch/found.json"
shows 0 '^nothing found' search --depth 2 --only elect --impl "$scratch/never-commits.so" \
    -o "$scratch/found.json"
echo '{"excused_tests": 2, "parts": [{"name": "2A", "seeds": 1, "tests": [
    {"test": "TestInitialElection2A", "points": 5}, {"search": 100, "points": 10}]}]}' \
    >"$scratch/rubric.json"
"$lab" grade --rubric "$scratch/rubric.json" --impl "$scratch/never-commits.so" \
    --report "$report" >"$out" 2>&1
json_has "$report" '.score == 5 and .max_score == 15'

# ---- The search and shrink ----

# depth <plug-in>: how far a search with the budget of a grade gets.
depth() {
    "$lab" search --states 20000 --impl "$1" -o "$scratch/found.json" |
        sed -nE 's/.*the schedules of up to ([0-9]+) steps.*/\1/p' | xargs
}
read -ra ours <<<"$(depth build/plain/compact.so)"
read -ra theirs <<<"$(depth $right/one-way-pre-vote.so)"
for pass in 0 1 2 3; do
    ((ours[pass] >= 4 && theirs[pass] >= ours[pass]))
    fact "pass $pass goes as deep with pre-votes in calls of their own" $? "${ours[*]}" "${theirs[*]}"
done

# A server that can only ask the dead for pre-votes is not silent.
jq -n '{format: "raftlab-scenario/1", title: "alone", servers: 3, steps: [{do: "crash", server: 0},
    {do: "crash", server: 1}, {do: "elect", server: 2, with: [1]}]}' >"$scratch/alone.json"
shows 3 'server 2 was not elected' run "$scratch/alone.json" --impl build/plain/raftcore.so

planted loyal-followers
shows 1 '^found: 5 steps' search --members --impl "$scratch/loyal-followers.so" -o "$scratch/found.json"

variant any-vote $right/one-way-pre-vote/tests/plugins/compact/raft.c 's/is_up_to_date\(rf, args\)/true/'
shows 1 '^shrunk to [0-9] steps .*20 of 20 seeds' shrink TestFigure8Unreliable2C --seed 1 \
    --impl "$scratch/any-vote.so" --seconds 600 -o "$scratch/shrunk.json"

"$lab" grade --impl "$scratch/dodge.c" --no-judge --seeds 1 --search 100 --report "$report" >"$out" 2>&1
json_has "$report" '.score <= 214.2 and .safety_cap.reason == "unsafe" and .provisional == null'
facts_end
