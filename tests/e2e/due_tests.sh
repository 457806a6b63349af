#!/usr/bin/env bash
# needs: kit optimized
#
# Each test earns its points at one deadline, in a term, at home and in an autograder (docs/deadlines.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
root=$PWD
helpers=(course_of scored_in due_at)

before_each_case() { cd "$case_folder" || return; }

# course_of <lab> [its settings]
course_of() {
    rm -rf staff && mkdir -p staff/uploads && (umask 077 && seq 32 >staff/seal.key)
    echo "{\"format\": \"raftlab-course/1\", \"secret\": \"known to the staff alone\", \"labs\": {\"$1\": ${2:-{\}}}}" >staff/course.json
}

# scored_in [rubric]: prints the name and the points of each test that is no prerequisite.
scored_in() { jq -r '.parts[].tests[] | select(.prerequisite | not) | "\(.name // .test // .scenario) \(.points)"' "$@" | sort; }

# due_at <deadline>: the same for the course.
due_at() { "$lab" rubric --course staff --deadline "$1" --expand | scored_in; }

each_test_of_each_lab_is_due_once() {
    local description name part labs=0
    for description in "$root"/course/labs/*/lab.json; do
        name=$(basename "${description%/*}") labs=$((labs + 1))
        course_of "$name"
        for part in $(jq -r '.parts[]' "$description"); do
            due_at "$part"
        done | sort >due
        holds "$name: its deadlines have each test once" diff due <("$lab" rubric --course staff --expand | scored_in)
        holds 'there are some' test -s due
    done
    counted labs $labs "$(find "$root/course/labs" -mindepth 1 -maxdepth 1 -type d | wc -l)"
}

a_term_has_the_same_deadlines() {
    thorough || return
    local description name part
    for description in "$root"/course/labs/*/lab.json; do
        name=$(basename "${description%/*}")
        course_of "$name"
        for part in $(jq -r '.parts[]' "$description"); do
            mkdir "staff/uploads/$part" && echo "int broken_in_$part(" >"staff/uploads/$part/ada.c"
        done

        shows 0 '' term staff
        for part in $(jq -r '.parts[]' "$description"); do
            holds "$name: $part has those tests" diff <(due_at "$part") \
                <(scored_in "$(find staff/record -ipath "*/$part/rubrics/*.json")")
        done
    done
}

races_are_checked_with_the_last_part_that_has_one_of_their_tests() {
    local part
    course_of raft
    for part in 2A:30 2B:56 2C:67 2D:85; do
        shows 0 " runs, ${part#*:} points\$" rubric --course staff --deadline "${part%:*}"
    done

    "$lab" rubric --course staff --expand >whole.json
    "$lab" rubric --course staff --deadline 2D --expand >last.json
    holds 'the check still runs all of them' is_true_of_list \
        'map([.parts[].tests[].races // empty]) | .[0] == .[1] and .[0] != []' whole.json last.json
    rejects "the rubric has no part '2E'; its parts are 2A 2B" rubric --course staff --deadline 2E
}

an_earlier_gate_runs_for_no_points_and_no_cap() {
    thorough || return
    course_of raft '{"seeds": 1, "parts": {"swarm": null, "search": null}}'
    mkdir -p staff/uploads/2{A,B}
    "$root/tests/stages/cut.sh" raft 2B | tee staff/uploads/2{A/{ada,bo},B/ada}.c |
        sed 's/^    reply->vote_granted = grant;/    reset_election_timer(rf);\n&/' >staff/uploads/2B/bo.c

    shows 0 '' term staff
    holds 'Bo loses nothing for breaking a test of 2A' is_true_of_list 'all(.score == .max_score and .score > 0)' \
        staff/grades/2{A,B}/reports/bo/report.json

    course_of txn '{"seeds": 1}'
    "$lab" rubric --course staff --deadline "$(jq -r '.parts[1]' "$root/course/labs/txn/lab.json")" --expand >second.json
    json_has second.json '[.parts[].tests[] | select(.prerequisite)] | length > 0 and all(.points == 0)'
}

make_grade_runs_the_tests_of_a_deadline() {
    thorough || return
    course_of raft
    shows 0 '' new mine
    "$root/tests/stages/cut.sh" raft 2B >mine/raft.c
    expect 0 '^total +56 of +56 ' make -s -C mine grade PART=2B SEEDS=1 ARGS='--out result'
    holds 'they are those of the term' diff <(due_at 2B) \
        <(jq -r '.tests[] | select(.points > 0) | "\(.name) \(.points)"' mine/result/report.json | sort)
}

an_autograder_has_the_tests_of_a_deadline() {
    thorough || return
    course_of raft
    shows 0 '^gradescope, raft: .* 56 of ' autograder built --course staff --deadline 2B
    unzip -q built/gradescope.zip -d platform
    holds 'on Gradescope' diff <(due_at 2B) <(platform/raftlab/raftlab rubric --expand platform/raftlab/rubrics/raft.json | scored_in)
    holds 'and on Classroom 50' diff <(due_at 2B) <("$lab" rubric --expand built/classroom50/raftlab/rubrics/raft.json | scored_in)
}

run_cases "$@"
