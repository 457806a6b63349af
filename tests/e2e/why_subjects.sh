#!/usr/bin/env bash
# `why` starts from what a failure names, says nothing false, and contrasts a stuck run
# with passing ones (docs/variables.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/screens.sh
. tests/support/why.sh

# explain_mutant <folder/number> <test>: for a patch of a reference, which has several layers.
explain_mutant() {
    local kind flags
    for kind in '' --lines; do
        read -ra flags < <("$lab" flags $kind)
        holds "$1 compiles $kind" env -C "$root" tools/mutants/mutant_build.sh \
            "$root/tests/mutants/$1"-*.patch "$scratch/bug$kind.so" "${CC:-cc}" "${flags[@]}"
    done

    rm -rf "$draft" && mkdir "$draft" && cp "$root"/kvraft/*.c "$draft"
    find bug -name '*.[ch]' -exec cp -t "$draft" {} +
    impl=bug.so explain "${@:2}" --lines-impl bug--lines.so
}

# contrasts <function> [counts]: it has one of the conditions.
contrasts() { has "in $1\\(\\), [a-z_.]+: ${2:-[0-9]+ of [0-9]+ failing}"; }

# ---- The step that the failure is about

plant_patch why/two-bugs $compact
explain TestContractEvenCluster --seed 1 --lab-state=warn
has 'mistake: [^:]* committed index 1.* also found: [^:]* voted for'
quotes 'if (stored >= (rf->config.count + 1) / 2)'
screen_is why/raft-two-bugs

plant_patch why/always-truncates $compact
explain TestStrictLateAppend --seed 1 --lab-state=warn
has 'changed saved\.log'
quotes 'log_cut_after(rf, args->prev_log_index);'
marks_only 0
screen_is why/raft-always-truncates

# A block that only jumps into a loop has no hook of its own.
sed -i 's/^    bool changed = true;/&\n    if (rf->dead) {\n        while (rf->votes > 99) {\n            rf->votes--;\n        }\n    }/' "$draft/raft.c"
expect 1 'if \(rf->dead\)' "${why[@]}" --verbose
has_no 'votes > 99'

# ---- The contrast plays only tests that students can see

# course_with <visibility of part 2B>: all other parts are hidden.
course_with() {
    mkdir -p course
    "$lab" rubric --lab raft --expand | jq --arg shown "$1" '
        ([.parts[] | {(.name): {visibility: "hidden"}}] | add | .["2B"].visibility = $shown) as $parts |
        {format: "raftlab-course/1", secret: "a secret of this test alone", labs: {raft: {parts: $parts}}}' >course/course.json
}

plant_patch why/two-stalls $compact
sed -i 's/^    rf->votes = 1;/&\n    if (rf->config.count == 1) {\n        rf->votes = 0;\n    }/' "$draft/raft.c"
stuck=(why TestContractOneServer --seed 1 --time-limit 2 --impl "$draft" --course course --seconds 3600 --verbose)
course_with visible # its ten tests get three seeds each, and the failing test no other
shows 1 'in stand_for_election\(\), raft.c: 1 of 1 failing and 0 of 30 passing' "${stuck[@]}"
has "== 1\\)  // branch to line $(grep -n '^        rf->votes = 0;' "$draft/raft.c" | cut -d : -f 1)\$"
course_with after_published
shows 1 '^Next' "${stuck[@]}"
has_no ' passing'

# The new condition goes one way, the loop two, and the test for the server itself one.
shows 1 ' 4 in stand_for_election\(\), raft.c' "${stuck[@]}" --branches
shows 2 'leave out' "${stuck[@]}" --branches --var votes

thorough || facts_exit

# ---- The call, the size or the server that a rule names

plant_patch stacks/spare-shard "$root"/tests/designs/shardkv/*.c
explain TestCtrlerMinimalAgain --seed 1
has 'move": (ctrler_[a-z]+)\(([0-9 ]+)\) moved .* how \1\("\2"\)'
has 'in reconfigure\('
screen_is why/shardctrler-spare-shard

plant_in_design shardkv1 publishes-at-fresh-version
explain TestLateRequests5C --seed 1
has 'in publish\('
has_no 'was waiting'
screen_is why/shardkv1-publishes-at-fresh-version

explain_mutant kv/15 TestSnapshotSize3B --seed 1
has 'made a snapshot .* changed sessions'
has_no 'got its result'
screen_is why/kvraft-snapshot-too-large

rm -rf "$draft" && mkdir "$draft" && cp "$root/$compact" "$draft"
shows 1 E313 run --partition follower@2s --expect follower:commits@3s-5s --impl "$draft" -o behind.json
explain behind.json --seed 1
has '(server [0-9]) applied no entry.* \1 handled a request, but no other'
screen_is why/raft-demand-for-commits

shows 1 E314 run --cut leader-to-others@2s --expect no-new-leader@2s --impl "$draft" -o elected.json
explain elected.json --seed 1
has '(server [0-9]) was elected.* \1 asked for votes'
quotes 'now >= rf->election_at_ms'
screen_is why/raft-demand-for-no-new-leader

# ---- The lab's own files come first

explain_mutant shardctrler/10 TestCtrlerBasic --seed 1
quotes 'bool exists = number > 0'
has_no ' (rsm|replicas)[a-z_]*\.c:'
screen_is why/shardctrler-query-of-zero

# ---- Nothing false

least_quotes=0 explain_mutant field/61 TestStrictLargeSnapshots --seed 1
has 'lines are not shown, because their recording'
screen_is why/raft-recording-too-large

rm -rf "$draft" && mkdir "$draft"
"$root/tests/stages/cut.sh" fullraft "$("$root/tests/stages/cut.sh" fullraft | xargs -n 1 | tail -n 1)" |
    sed 's/PATIENCE_MS = 1000/PATIENCE_MS = 9000/' >"$draft/raft.c"
explain TestPartialStepDown --seed 1 --lab fullraft
has_no '=pre_vote'
has 'server 0 still leads'
has_no ' s server [12], '
screen_is why/fullraft-steps-down-late

# ---- The contrast reaches what no turn shows

explain_mutant shardkv/22 TestShardLeaderLost --seed 1
contrasts hand_over '([0-9]+) of \1 failing and 0 of'
marks_only 0
screen_is why/shardkv-stuck-hand-over

explain_mutant field/23 TestContractSteadyCommands --seed 1
contrasts advance_commit_index
marks_only 0
screen_is why/raft-commits-only-whole-log

if needs "${CXX:-c++}"; then
    rm -rf "$draft" && mkdir "$draft"
    sed 's/match + 1) < next) {/match + 1) > next) {/' "$root/tests/zoo/objects/raft.cpp" >"$draft/raft.cpp"
    shows 1 '^a hint' why TestContractIdleCatchUp --seed 1 --impl "$draft" --seconds 3600 --verbose
    contrasts answered
fi

facts_end
