#!/usr/bin/env bash
# needs: compact.so
#
# From a rough report to the bug: the end of a scenario, the hunt around a story, and the steps that reports need.
#
# Law: No command of the tester repairs a follower, and a timed scenario passes only if every server could take over.
# Law: A correct design has no finding in any variation of a story, and `run` repeats each finding from its file.
set -u
cd "$(dirname "$0")/../.." || exit 2
root=$PWD cases=$PWD/tests/data/incidents
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
helpers=(story)

code=$scratch/code
mkdir "$code" "$code/beats" || exit 2
tests/stages/cut.sh fullraft reads >"$code/full.c"
patch -s -o "$code/stray.c" "$code/full.c" "$cases/stray.patch"
patch -s -o "$code/inactive.c" "$code/full.c" "$cases/inactive.patch"
patch -s -o "$code/halfinstall.c" tests/plugins/learner/kvraft.c "$cases/halfinstall.patch"

before_each_case() { cd "$case_folder" || return; }

# story <file> <other keys> <step...>: a scenario for three servers.
story() {
    printf '%s\n' "${@:3}" | jq -s "{format: \"raftlab-scenario/1\", title: \"t\", servers: 3, steps: .} + $2" >"$1"
}

load='{"do": "load", "ms": 100, "at_ns": 1}'
demand='{"do": "demand", "what": "progress", "at_ns": 4000000000}'

# ---- The end of a scenario ---------------------------------------------------

the_last_command_repairs_no_follower() {
    shows 1 '^0 passed, 3 failed' run "$cases/stray.json" --impl "$code/stray.c" --seeds 3 --no-diagnosis
    has 'server 1'
    shows 0 '^3 passed' run "$cases/stray.json" --impl "$code/full.c" --seeds 3

    # A grade keeps its checks.
    shows 0 '^3 passed' run "$cases/stray.json" --impl "$code/stray.c" --seeds 3 --require-optional
}

a_service_ends_with_one_put() {
    sed 's/^    commit(rf, args->leader_commit < end/    if (args->entries_count > 0) &/' "$root/tests/designs/raft.c" \
        >"$code/beats/raft.c"
    cp "$root/tests/plugins/learner/kvraft.c" "$code/beats"
    story put.json '{service: "kvraft"}' '{"do": "elect", "server": 0, "with": [1, 2]}' '{"do": "demand", "what": "progress"}'

    shows 1 'had not applied index 2 .* without faults or new commands' run put.json --impl "$code/beats" --no-diagnosis
    shows 0 '^1 passed' run put.json --impl "$code/beats" --require-optional
    shows 0 '^3 passed' run put.json --seeds 3
}

followers_catch_up_without_a_demand() {
    shows 1 '^0 passed, 3 failed' run "$cases/no-demand.json" --impl "$code/inactive.c" --seeds 3 --no-diagnosis
    shows 0 'the followers have caught up' run "$cases/no-demand.json" --impl "$code/full.c"
    has_no 'not checked: that'
}

every_server_takes_over() {
    local incident=(run --servers 3 --crash follower@2s-6s --snapshots 1000B --seeds 20)
    shows 1 'it is the turn of server [0-2] to lead' "${incident[@]}" --impl "$code/halfinstall.c" --fail-fast --no-diagnosis
    has E501
    shows 0 '^20 passed' "${incident[@]}" --impl "$root/tests/plugins/learner/kvraft.c"
    has_no 'not checked: that'

    shows 0 'each voter has taken over' run --drop 5% -o lossy.json
    "$lab" replay lossy.json --seed 1 --log all >"$out"
    counted leaders "$(sed -nE 's/^\[ 2[3-9].*(S[0-4]) state +leader .*/\1/p' "$out" | sort -u | wc -l)" 5
}

a_turn_that_was_not_checked_is_named() {
    story short.json '{}' "$load" "$demand"
    shows 0 'not checked: that every server can take over, because the time limit' run short.json --time-limit 200
    has_no 'has taken over'

    # Raft's safety does not ask that a server ever stands for election.
    sed '/^static void ticker/,/^}/s/rf->role == LAB_LEADER/& || rf->config.me == 2/' "$root/tests/designs/raft.c" >witness.c
    shows 0 'not checked: that every server can take over, because one could not' run short.json --impl witness.c
    has_no 'has taken over'
}

# 0.10 ended these runs at that time, and with so many entries.
a_stored_run_only_gets_longer() {
    shows 0 '^ 23.020 s +144  every server has applied' run "$root/tests/data/timed/0.7-mixed.json"
    shows 0 '^ 23.120 s +59  every server has applied' run "$root/tests/data/timed/0.7-leader.json" \
        --impl "$root/build/plain/compact.so"
}

# ---- The hunt ----------------------------------------------------------------

the_printed_hunt_finds_what_the_story_lacks() {
    local next variation
    shows 0 '^5 passed' run --lab fullraft --servers 3 --cut follower-to-leader@2s-4s --seeds 5 --impl "$code/stray.c"
    read -ra next < <(sed -n 's/^Next, to search around this story: //p' "$out")

    shows 1 '^  unlike in the story: .*takes a snapshot' "${next[@]:1}" --seed 1 --seeds 40 --shrink-seconds 0 -o found
    variation=$(echo found/variation-*.json)
    shows 1 '^0 passed, 1 failed' run "$variation" --impl "$code/stray.c" --no-diagnosis
    has_no 'search around'
    shows 0 '^5 passed' run "$variation" --impl "$code/full.c" --seeds 5
}

a_finding_is_shrunk_and_then_known() {
    local hunt=(hunt --servers 3 --partition leader@2s-5s --impl "$root/examples/buggy_raft.c" --seeds 2)
    shows 1 'shrunk to' "${hunt[@]}" --shrink-seconds 600 -o first
    has '^  unlike in the story: '
    holds 'the finding has a picture' ls first/1-*.html
    shows 0 'known' "${hunt[@]}" --shrink-seconds 0 --known first/findings.json -o second
}

demands_count_only_as_told() {
    shows 1 'the story fails as it was told' hunt --servers 3 --cut leader-follower@2s --expect no-new-leader@2s \
        --seeds 1 --shrink-seconds 0 -o failed
    has E314

    shows 0 'in 22 runs, of which 2[0-2] passed' hunt --servers 3 --slow follower:1ms@3s-4s --expect no-new-leader@3s \
        --seeds 2 -o passed
    has 'your own demands in the variations'
}

what_is_not_applicable_is_untested() {
    shows 3 '1 of 1 runs of the story, which were not applicable' hunt --drop 100% --remove 0@2s --seeds 1 -o none
    has '10 of 10 variations, which were not applicable'
}

only_one_timed_story_is_hunted() {
    story timed.json '{}' "$load" "$demand"
    rejects 'one timed scenario' hunt "$cases/stray.json" -o no
    rejects 'one timed scenario' hunt timed.json timed.json -o no
    rejects 'leave out either' hunt timed.json --drop 5% -o no
    rejects 'missing.json' hunt missing.json -o no
    holds 'and no folder was made' test ! -e no

    shows 0 '^1 passed' run "$root/examples/what-if.json"
    has_no 'search around'
}

correct_designs_have_no_finding() {
    tally "$root/tests/support/drawn_steps.py" "$lab" hunted 1 $((2 * EFFORT)) raft fullraft kvraft kvraft1 \
        "raft:$root/build/plain/compact.so"
}

# ---- What reports say --------------------------------------------------------

one_server_takes_a_snapshot() {
    story alone.json '{no_snapshots: true, snapshot_every: 1000000}' "$load" \
        '{"do": "snapshot", "server": 1, "at_ns": 3000000000}' "$demand"
    "$lab" replay alone.json --seed 1 --log all >"$out"
    counted snapshots "$(grep -c 'raft_snapshot returns' "$out")" 1
    has 'S1 calls +raft_snapshot'

    story down.json '{}' "$load" '{"do": "crash", "server": 1, "at_ns": 2000000000}' \
        '{"do": "snapshot", "server": 1, "at_ns": 3000000000}' "$demand"
    shows 0 'step 3 .* had no effect' run down.json

    story service.json '{service: "kvraft"}' "$load" '{"do": "snapshot", "server": 1, "at_ns": 3000000000}' "$demand"
    rejects 'snapshot' run service.json
}

options_add_and_remove_members() {
    shows 0 '^5 passed' run --servers 4 --add 3@2s --remove leader@4s --add old-leader@7s --seeds 5 -o members.json
    json_has members.json '.voters == [0, 1, 2] and [.steps[].do] == ["load", "add", "remove", "add", "demand"]'

    # Two of three are down, so only a cluster that has really shrunk commits.
    shows 0 '^5 passed' run --servers 3 --remove 1,2@2s --crash 1,2@6s --expect commits@7s-9s --seeds 5
    shows 1 E313 run --lab fullraft --servers 3 --crash 1,2@6s --expect commits@7s-9s --no-diagnosis
    shows 1 E313 run --servers 2 --add 1@3s --crash 1@6s --expect commits@7s-9s --no-diagnosis

    shows 3 'no voter would have been left' run --servers 2 --remove 0,1@2s
    rejects 'name new servers by number' run --add follower@2s
    rejects 'name new servers by number' run --servers 2 --add 0,1@2s
    rejects 'a change has one time' run --remove 1@2s-3s
    rejects 'never change' run --lab kvraft --remove 1@2s
}

# ---- One seed has one verdict ------------------------------------------------

both_forms_of_replay_stop_at_the_broken_rule() {
    local hash
    "$lab" new mine >/dev/null || exit 2
    sed 's/rf->role, rf->commit_index, last_index/rf->role, rf->commit_index + (rf->commit_index > 0), last_index/' \
        "$root/tests/designs/raft.c" >mine/raft.c
    expect 0 'the test passed, but lab_state' make -s -C mine test TEST=TestBasicAgree2B SEEDS=1

    expect 2 '^fail ' make -s -C mine replay
    hash=$(awk '/^fail / { print $NF }' "$out")
    expect 2 "^fail .* $hash\$" make -s -C mine replay TEST=TestBasicAgree2B SEED=1
    expect 0 'report' make -s -C mine why TEST=TestBasicAgree2B SEED=1

    cp "$root/tests/designs/raft.c" mine
    expect 0 '^pass ' make -s -C mine replay TEST=TestBasicAgree2B SEED=1
}

run_cases "$@"
