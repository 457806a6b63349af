#!/usr/bin/env bash
# needs: zoo
#
# A pass of "raftlab run" means that the bug is not there, or else it says what was not tested.
#
# Law: A correct design gets no failure or warning in drawn steps of the playground, and a pass names each
# check that was off and each fault that did nothing.
set -u
cd "$(dirname "$0")/../.." || exit 2
root=$PWD cases=$PWD/tests/data/incidents
. tests/support/facts.sh
buggy=$root/examples/buggy_raft.c compact=$root/tests/plugins/compact/raft.c
helpers=(write_transfers write_steps with_steps fits_screen hash_of)

before_each_case() { cd "$case_folder" || exit 2; }

# write_steps <file> <keys> <step...>: a scenario with three servers.
write_steps() {
    jq -n --argjson keys "$2" '{format: "raftlab-scenario/1", title: "t", servers: 3, steps: $ARGS.positional} + $keys' \
        --jsonargs "${@:3}" >"$1"
}

# with_steps <options of run> <step...>: saves that run as added.json, with these steps in their places.
with_steps() {
    local options
    read -ra options <<<"$1"
    "$lab" run "${options[@]}" -o saved.json >/dev/null
    jq '.steps = (.steps + $ARGS.positional | sort_by(.at_ns))' saved.json --jsonargs "${@:2}" >added.json
}

hash_of() { "$lab" run "$@" --json hash.json >/dev/null && jq -r '.tests[0].runs[0].hash' hash.json; }

# ---- Every sound check runs ----

a_scenario_from_the_playground_loses_no_committed_entry() {
    shows 1 'no committed command is lost' run "$cases/lost-entry.json" --impl "$buggy"
    sed 's/args->last_log_index >= last_index(rf)/(args->last_log_term == mine \&\& &)/' "$buggy" >repaired.c
    shows 0 '^5 passed' run "$cases/lost-entry.json" --impl repaired.c --seeds 5
    has_no 'not checked'
}

a_grade_keeps_the_checks_that_the_file_asks_for() {
    shows 0 '^not checked: anything that the file does not ask for' \
        run "$cases/lost-entry.json" --impl "$buggy" --require-optional

    jq '.watch_saves = true' "$cases/lost-entry.json" >asked.json
    shows 1 'replay: .* --require-optional' run asked.json --impl "$buggy" --require-optional
}

the_saved_logs_are_watched_below_a_service() {
    thorough || return
    sed 's/args->last_log_index >= last_index(rf)/true/' "$buggy" >raft.c
    shows 1 'breaks "no committed command is lost": a command was applied' run --lab kvraft --servers 3 --snapshots none \
        --partition follower@2s-5s --crash leader@4900ms --seeds 100 --fail-fast --no-diagnosis --impl raft.c --lab-state=warn
}

a_raft_that_saves_nothing_passes_with_a_remark() {
    (cd "$root" && tests/stages/cut.sh raft 2B) >raft.c
    shows 0 '^not checked: that committed commands stay saved, because some were not found' \
        run --partition leader@2s-4s --snapshots none --impl raft.c --no-diagnosis --json report.json
    json_has report.json '.tests[0].not_checked | test("stay saved")'
}

the_timers_are_watched_unless_threads_stall() {
    (cd "$root" && tests/stages/cut.sh raft 2D) >raft.c
    sed -i 's/HEARTBEAT_MS = [0-9]*/HEARTBEAT_MS = 450/' raft.c
    write_steps idle.json '{}' '{"do": "wait", "ms": 3000}' '{"do": "offer", "command": "a"}' \
        '{"do": "wait", "ms": 2000}' '{"do": "offer", "command": "b"}'
    shows 1 'a leader sends heartbeats' run idle.json --impl raft.c --no-diagnosis

    shows 0 "^not checked: Raft's timers" run --crash leader@3s-4s --policy stall --seeds 3
    shows 0 '^not checked: the timers of a server' run --pause leader@3s-4s
    shows 0 '^not checked: the timers of a server' run --slow-disk leader:100ms@3s-4s
}

shrink_reports_the_failure_that_its_file_shows() {
    thorough || return
    shows 1 . test TestFigure8Unreliable2C --impl "$buggy" --seeds 20 --fail-fast --no-diagnosis
    has_no 'no committed command is lost'

    shows 1 'which the test does not check' shrink --seconds 3600
    shows 1 "^  breaks \"$(jq -r .breaks.rule shrunk.json)\": " run shrunk.json --impl "$buggy" --no-diagnosis
}

# ---- Followers catch up before the last command ----

# Writes chunks.c, which is correct, and offset.c, which cannot resume a snapshot's transfer.
write_transfers() {
    patch -s -o chunks.c "$compact" "$root/tests/mutants/right/snapshots-in-chunks.patch"
    patch -s -o offset.c chunks.c "$cases/offset.patch"
    restarts=(--servers 3 --crash follower@2s-6s --crash follower@6200ms-7s --delay 5-50ms --load 20ms@0s-5s)
}

the_last_command_does_not_repair_a_stuck_follower() {
    write_transfers
    shows 1 'agreement: server 1 had not applied index [0-9]+ after [0-9]+ s without faults or new commands' \
        run "${restarts[@]}" --snapshots 10 --impl offset.c --no-diagnosis
    shows 0 '^10 passed' run "${restarts[@]}" --snapshots 10 --impl chunks.c --seeds 10
    shows 0 '^1 passed' run "${restarts[@]}" --snapshots 10 --impl offset.c --require-optional --no-diagnosis
    shows 0 '^not checked: that the followers catch up' \
        run "${restarts[@]}" --snapshots 10 --impl offset.c --time-limit 200 --no-diagnosis
}

a_file_without_a_demand_fails_if_a_follower_is_stuck() {
    write_transfers
    "$lab" run "${restarts[@]}" --snapshots 10 -o saved.json >/dev/null
    jq '.steps |= map(select(.do != "demand"))' saved.json >open.json

    shows 1 'server 1 had not applied index' run open.json --impl offset.c --no-diagnosis
    shows 0 '^10 passed' run open.json --impl chunks.c --seeds 10
}

nor_does_the_last_call_of_a_clerk() {
    thorough || return
    write_transfers
    shows 1 'server [0-2] had not applied index' run --lab kvraft "${restarts[@]}" --snapshots 250B --impl offset.c \
        --seeds 50 --fail-fast --no-diagnosis
    shows 0 '^20 passed' run --lab kvraft "${restarts[@]}" --snapshots 250B --impl chunks.c --seeds 20
}

a_removed_server_need_not_catch_up() {
    with_steps '--lab fullraft --servers 3' \
        '{"do": "change", "server": "leader", "voters": ["leader", "follower"], "command": "x", "at_ns": 3000000000}'
    shows 0 '^5 passed' run added.json --seeds 5
}

a_user_can_demand_it_without_a_load() {
    local options=(--servers 3 --load 50ms@0s-4s --crash follower@2s-5s)
    shows 0 '^10 passed' run "${options[@]}" --expect follower:caught-up@6s-9s --unreachable fail --seeds 10
    shows 1 'server [0-2] had not applied index [0-9]+ by 4.900 s' run "${options[@]}" --expect follower:caught-up@4s-4900ms
    has E340
    shows 0 '^1 passed' run "${options[@]}" --expect caught-up@4s-4900ms

    shows 0 'had no effect: the leader had applied no command' run --load none --expect caught-up@3s-4s
    shows 3 'no server led' run --drop 100% --expect caught-up@3s-4s
    rejects 'nobody leads at the start' run --expect caught-up
}

# ---- The seed chooses the delay ----

some_seeds_delay_the_messages() {
    local seed
    for seed in {1..12}; do
        "$lab" run --servers 3 --load none --seed "$seed" | grep -o 'messages .* delayed.*'
    done | sort -u >choices
    counted 'choices of the seeds' "$(wc -l <choices)" 3

    shows 0 '^1 passed' run --delay none -o fast.json
    has_no delayed
    json_has fast.json '.draw_delay_ms == null and all(.steps[]; .do != "delay")'
    shows 0 '^saved' run --drop 1% -o drawn.json
    holds 'the file repeats the run' [ "$(hash_of drawn.json)" = "$(hash_of --drop 1%)" ]
    holds 'which has a delay' [ "$(hash_of drawn.json)" != "$(hash_of --drop 1% --delay none)" ]
}

a_bug_that_needs_a_delay_fails_and_shrinks() {
    thorough || return
    (cd "$root" && tests/stages/cut.sh fullraft reads) >full.c
    patch -s -o again.c full.c "$cases/again.patch"
    local story=(--lab fullraft --servers 3 --partition leader@3s-4s --partition leader@6s-7s --partition leader@9s-10s)

    shows 0 '^100 passed' run "${story[@]}" --seeds 100 --impl full.c --no-diagnosis
    shows 1 'no stale read' run "${story[@]}" --seeds 100 --impl again.c --no-diagnosis --fail-fast
    shows 1 '^again: ' shrink --seconds 3600
    json_has shrunk.json '.draw_delay_ms == null'
    shows 1 'no stale read' run shrunk.json --impl again.c --no-diagnosis
}

# ---- Faults without an effect ----

a_fault_that_never_strikes_is_named() {
    shows 0 '^step 2 \(.* will crash before send .*\) had no effect in any pass: the server did not come' \
        run "$cases/crash-that-never-comes.json" --seeds 5 --json report.json
    has_no warning
    json_has report.json '.tests[0].steps_without_effect == [2]'

    sed 's/before send/before reply/' "$cases/crash-that-never-comes.json" >comes.json
    shows 0 '^5 passed' run comes.json --seeds 5
    has_no 'no effect'
}

each_kind_of_fault_is_named_only_if_it_does_nothing() {
    local idle busy reason
    while IFS='|' read -r reason idle busy; do
        read -ra idle <<<"$idle"
        read -ra busy <<<"$busy"
        shows 0 "had no effect in any pass: $reason" run "${idle[@]}" --seeds 2
        shows 0 '^2 passed' run "${busy[@]}" --seeds 2
        has_no 'no effect'
    done <<'CASES'
no message was sent|--cut follower-follower2@3s-4s|--cut follower-leader@3s-4s
no message was sent|--crash 0,1@3s --partition 0@4s-5s --servers 2|--partition 0@4s-5s --servers 2
no such message was lost|--crash all@2s --drop 50%@3s-4s|--drop 50%@3s-4s
the server saved nothing|--slow-disk follower:1s@3s-4s --load none|--slow-disk follower:1s@3s-4s
the server applied nothing|--slow-apply follower:1s@3s-4s --load none|--slow-apply follower:1s@3s-4s
the server was down already|--crash 0@2s-5s --pause 0@3s-4s|--pause 0@3s-4s
the server was down anyway|--crash 0@2s-5s --crash 0@3s-4s|--crash 0@2s-5s --crash 0@3s-6s
CASES
}

a_step_counts_if_it_has_an_effect_at_one_seed() {
    with_steps '--servers 3' '{"do": "submit", "server": 0, "command": "x", "at_ns": 3000000000}'
    local seed
    for seed in {1..10}; do "$lab" run added.json --seed "$seed" | grep -c 'did not take the command'; done >counts
    holds 'server 0 leads at some seeds only' [ "$(sort -u counts | wc -l)" = 2 ]

    shows 0 '^10 passed' run added.json --seeds 10
    has_no 'no effect'
}

a_skipped_step_is_named() {
    write_steps skips.json '{}' '{"do": "elect", "server": 0, "with": [1, 2]}' \
        '{"do": "submit", "server": 1, "command": "x", "may_refuse": true}'
    shows 0 '^step 2 \(server 1, as leader, takes command x\) had no effect: ' run skips.json
    has_no warning
}

# ---- Correct code is never blamed ----

a_raft_without_changes_is_not_asked_who_votes() {
    shows 3 'does not define raft_change' run "$cases/not-yet-a-member.json" --impl "$compact"
    shows 0 '^3 passed' run "$cases/not-yet-a-member.json" --seeds 3
}

a_disk_that_stays_slow_causes_no_warning() {
    shows 0 '^10 passed' run "$cases/slow-disk-without-end.json" --seeds 10
    has_no W103
}

a_wait_ends_although_a_slow_disk_falls_behind() {
    thorough || return
    patch -s -o hasty.c "$compact" "$root/tests/mutants/right/short-timeouts.patch"
    write_steps slow.json '{"servers": 5}' '{"do": "slow", "server": 0, "part": "disk", "ms": 600}' \
        '{"do": "crash", "server": 2}' '{"do": "partition", "with": [3, 4]}' '{"do": "wait", "ms": 5000}'
    shows 0 '^4 passed' run slow.json --impl hasty.c --seeds 4 --no-diagnosis
}

correct_designs_pass_drawn_clicks() {
    tally "$root/tests/support/drawn_steps.py" "$lab" clicked 1 2 raft fullraft kvraft kvraft1
    thorough || return

    local designs=("$root"/build/plain/zoo/*.so)
    tally "$root/tests/support/drawn_steps.py" "$lab" clicked 3 $((2 * EFFORT)) \
        "${designs[@]/#/raft:}"
}

# ---- The screen ----

# fits_screen <arguments of raftlab...>: it fails within 24 rows of 80 columns, and ends with the next command.
fits_screen() {
    TERM=dumb script -qec "stty cols 80 rows 24; $(printf '%q ' "$lab" "$@")" /dev/null </dev/null |
        sed 's/\r$//; s/.*\r//' >"$out"
    [ "${PIPESTATUS[0]}" = 1 ] && awk 'length > 80 { wide = 1 } END { exit wide || NR > 24 }' "$out"
    fact "$* fits the screen" $?
    has '^  mistake: '
    sed -n '/^Next: /,$p' "$out" | awk '!/\\$/ { ends++ } END { exit ends != 1 }'
    fact 'the next command comes last' $?
}

a_failure_fits_the_screen() {
    cp "$buggy" "$cases/lost-entry.json" .
    local faults=(--servers 3 --partition leader@2s-5s --crash leader@4s --impl buggy_raft.c)
    fits_screen run lost-entry.json --impl buggy_raft.c
    has '^  16\. 1000 ms pass$'
    fits_screen run "${faults[@]}" --seeds 20
    fits_screen run "${faults[@]}" --slow-disk all:1ms --pause all@10ms-20ms -o a-long-name-for-the-saved-incident.json
    has 'messages .* delayed'
}

# ---- Refusals that name their cause ----

an_erased_disk_is_refused_with_the_reason() {
    with_steps '--servers 3' '{"do": "erase_disk", "server": 0, "at_ns": 3000000000}'
    rejects 'Raft does not promise to survive an erased disk' run added.json
    with_steps '--servers 3' '{"do": "pause_at", "server": 0, "at_ns": 3000000000}'
    rejects 'only a scenario with "like" has this step' run added.json
}

names_are_offered_only_where_they_help() {
    thorough || return
    (cd "$root" && tests/stages/cut.sh fullraft reads) >full.c
    shows 0 'the saved state, because the record saved has more than one LIST' \
        run --lab fullraft --crash leader@3s-4s --servers 3 --impl full.c
    has_no RAFT_NAMES
}

run_cases "$@"
