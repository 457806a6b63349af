#!/usr/bin/env bash
# Law: The machine's load changes nothing that `why` and `shrink` print by default. A limit that cuts their work
# is named, and more effort takes no fact from the page. unit/tester/run/test_interrupt.c tests the clock.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
compact=$PWD/tests/plugins/compact/raft.c
stuck=(TestStrictSnapshotBelowLaterTerm --seed 1 --impl raft.c)
helpers=(plant_wrong_match has_child_named assembles_or_ended exists_or_ended)

before_each_case() { cd "$case_folder" || exit 2; }

plant_wrong_match() {
    sed 's/peer, call->args.last_included_index)/peer, last_index(rf))/' "$compact" >raft.c
}

# has_child_named <process> <name>: also a child of its children.
has_child_named() {
    local child
    for child in $(pgrep -P "$1"); do
        [ "$(ps -o comm= -p "$child")" != "$2" ] || return 0
        ! has_child_named "$child" "$2" || return 0
    done
    return 1
}

assembles_or_ended() { has_child_named "$1" as || ! kill -0 "$1" 2>/dev/null; }

exists_or_ended() { [ -e "$1" ] || ! kill -0 "$2" 2>/dev/null; }

# A stopped process stands for a busy machine. It stays stopped for longer than its limit.
a_stopped_why_prints_the_same_screen() {
    thorough || return
    plant_wrong_match
    "$lab" why "${stuck[@]}" --verbose >stopped &
    eventually exists_or_ended why.html $!
    kill -STOP $! && sleep 31 && kill -CONT $!
    wait $!
    shows 1 '^a hint' why "${stuck[@]}" --seconds 3600 --verbose
    cp "$out" unstopped
    holds 'the screens are equal' cmp stopped unstopped
}

# The build with lines never ends, and the signal stands for the limit. A grade starts `why` as this task.
a_picture_of_a_grade_says_that_it_was_cut() {
    local flags
    read -ra flags < <("$lab" flags)
    sed 's/.leader_commit = rf->commit_index/.leader_commit = last_index(rf)/' "$compact" >raft.c
    printf '#ifdef RAFTLAB_RACE\n%s\n#endif\n' '__asm__(".rept 2000000\n.rept 2000000\n.endr\n.endr");' >>raft.c
    cc "${flags[@]}" -w -O0 -o raft.so raft.c

    "$lab" grade-task why 0 TestFailNoAgree2B --seed 1 --impl ./raft.so --lines-impl raft.c >"$out" &
    eventually assembles_or_ended $!
    kill -ALRM $!
    wait $!
    has '^time ran out'
    holds 'the picture says so too' grep -q 'time ran out' why.html
}

# The first picture is drawn before the comparison with other runs, which adds hints.
hints_take_no_fact_from_the_page() {
    thorough || return
    plant_wrong_match
    shows 1 '^picture: ' why "${stuck[@]}" --seconds 3600
    holds 'the page has the hints' grep -qF 'a hint from other seeds' why.html
    holds 'the page keeps the write' grep -qF 'match_index from 0 to 4' why.html
}

# No short scenario reaches this crash, so the search goes on until the budget ends it.
shrink_ends_when_its_steps_are_used_up() {
    thorough || return
    sed 's|^    reply->term = rf->saved.current_term;|& if (reply->term == 82 \&\& now_ms() == 3628996) abort();|' \
        "$compact" >raft.c
    shows 1 'effort ran out' shrink TestFigure8Unreliable2C --seed 1 --impl raft.c
    has_no 'time ran out'
}

run_cases "$@"
