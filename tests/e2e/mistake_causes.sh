#!/usr/bin/env bash
# needs: mutants/student/12-*.so mutants/causes/141-*.so
#
# Law: A `mistake:` concerns the entry or the term that the failure names, and is never a message that did not
# arrive. A run that was not applicable is examined for mistakes too.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
mutants=$PWD/build/plain/mutants compact=$PWD/tests/plugins/compact/raft.c
helpers=(plant_refusal_without_term)

before_each_case() { cd "$case_folder" || exit 2; }

plant_refusal_without_term() {
    sed 's/^    reply->term = \(rf->saved.current_term\);/    reply->term = args->term < \1 ? 0 : \1;/' "$compact" >raft.c
}

# This run commits many entries too early, but loses only a late one.
the_mistake_is_about_the_entry_that_was_lost() {
    shows 1 'was applied at index 30, but' why TestSwarmThree --seed 1 --lab-state=warn --impl "$mutants"/student/12-*.so
    has '^  mistake: .* committed index 30 '
    has 'became visible in .*advance_commit_index'
}

the_mistake_is_about_the_term_that_had_a_false_leader() {
    shows 1 'became leader in term 4 with' test TestReElection2A --lab-state=warn --impl "$mutants"/causes/141-*.so
    has '^  mistake: .* the leader of term 4 '
}

# The leader announces each new entry as committed, but only its second announcement reaches anybody.
a_message_that_never_arrived_is_not_the_mistake() {
    sed 's/.leader_commit = rf->commit_index/.leader_commit = last_index(rf)/' "$compact" >raft.c
    cat >lost.json <<'END'
{"format": "raftlab-scenario/1", "title": "t", "servers": 5, "steps": [
    {"do": "elect", "server": 0, "with": [1, 2, 3, 4]},
    {"do": "submit", "server": 0, "command": "a", "reach": []},
    {"do": "submit", "server": 0, "command": "b", "reach": [1]}]}
END
    shows 1 '^  mistake: .* server 0, committed index 2,' run lost.json --seed 1 --lab-state=warn --impl raft.c
}

a_run_that_is_not_applicable_shows_its_mistake() {
    plant_refusal_without_term
    shows 3 'warning: not applicable, .*W107' test TestStrictFigure8Small --brief --impl raft.c
    has '^  mistake: .* with term 0 '
    has '^Next: .* why '
    shows 0 '^  but at .* with term 0 ' why
}

next_shows_the_mistake_of_such_a_run() {
    plant_refusal_without_term
    "$lab" new --course course >/dev/null
    mkdir -p course/labs/raft
    echo '{"steps": [{"name": "Figure 8", "tests": ["TestStrictFigure8Small"]}]}' >course/labs/raft/lab.json
    shows 0 '^  mistake: .* with term 0 ' next --course course --seeds 1 --impl raft.c
    has 'make grade$'
}

run_cases "$@"
