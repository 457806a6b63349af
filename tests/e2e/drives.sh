#!/usr/bin/env bash
# raftlab writes its files on a drive that names another owner, or has no hard links. drives.c imitates it.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(on_drive has_no_leftover grades_a_term)
cc -std=c23 -D_GNU_SOURCE -shared -fPIC -o "$scratch/drives.so" tests/e2e/drives.c || exit 2

before_each_case() { cd "$case_folder" || exit 2; }

# on_drive <traits> <status> <regular expression> <arguments of raftlab...>
on_drive() { expect "$2" "$3" env LD_PRELOAD="$scratch/drives.so" DRIVE="$1" DRIVE_ROOT="$(pwd -P)" "$lab" "${@:4}"; }

has_no_leftover() { holds 'no hidden file is left' test -z "$(find . -name '.*.raftlab?')"; }

a_report_is_written_and_replaced() {
    on_drive owner 0 '' test TestInitialElection2A --seeds 1 --json report.json
    json_has report.json '.tests | length == 1'

    chmod 600 report.json
    on_drive owner,modes 0 '' test TestInitialElection2A TestReElection2A --seeds 1 --json report.json
    json_has report.json '.tests | length == 2'
    expect 0 '^600$' stat -c %a report.json
    has_no_leftover
}

what_killed_commands_have_left_is_removed() {
    touch .report.json.raftlab{0..9}
    on_drive owner 0 '' test TestInitialElection2A --seeds 1 --json report.json
    json_has report.json '.tests | length == 1'
    has_no_leftover
}

# Another account may have made that file, and still have it open.
a_leftover_is_never_written_into() {
    echo theirs >theirs && ln theirs .report.json.raftlab0
    shows 0 '' test TestInitialElection2A --seeds 1 --json report.json
    expect 0 '^theirs$' cat theirs
    has_no_leftover
}

the_file_of_a_running_command_stays() {
    exec 8>.report.json.raftlab0 && flock 8
    on_drive owner 0 '' test TestInitialElection2A --seeds 1 --json report.json
    json_has report.json '.tests | length == 1'
    holds 'the locked file is still there' test .report.json.raftlab0 -ef /dev/fd/8
}

a_learner_gets_a_folder() {
    on_drive owner,links 0 '' new sample
    holds 'it has the skeleton' test -s sample/raft.c
    has_no_leftover
}

a_course_needs_a_closed_folder_if_no_mode_can_change() {
    mkdir -m 755 open && mkdir -m 770 closed
    on_drive owner,modes 2 'cannot close open' new --course open
    on_drive owner,modes 0 'raftlab term closed' new --course closed
}

# grades_a_term <traits>
grades_a_term() {
    on_drive "$1" 0 'raftlab term staff' new --course staff
    jq '.labs = {raft: "raft.json"}' staff/course.json >new.json && mv new.json staff/course.json
    echo '{"seeds": 1, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 10}]}]}' >staff/raft.json
    mkdir staff/uploads/2A && cp "$root/tests/plugins/compact/raft.c" staff/uploads/2A/ada.c
    printf 'name,Lab 2A\nada,\n' >staff/uploads/2A/book.csv
    on_drive "$1" 0 '^import ' term staff -j 1
    expect 0 '^ada,10' cat staff/grades/2A/gradebook.csv

    echo 'ada,2A,,,-2,,,style' >>staff/decisions.csv
    on_drive "$1" 0 '^import ' term staff -j 1
    expect 0 '^ada,8' cat staff/grades/2A/gradebook.csv
    json_has staff/grades/2A/reports/ada/student/report.json '.score == 8'
    has_no_leftover
}

a_term_is_graded_and_corrected() { grades_a_term owner; }

a_term_needs_no_hard_links() {
    grades_a_term owner,links
    holds 'the drive has made none' test -z "$(find staff -type f -links +1)"
}

run_cases "$@"
