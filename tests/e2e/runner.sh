#!/usr/bin/env bash
# group: smoke
# covers: tools/stages.sh tools/log_faults.sh tests/support/facts.sh
# covers: tools/changed.sh tools/declared.sh tools/affected.py tools/timed.sh .ci/run
#
# tools/stages.sh hides neither a skip nor a stage that ends badly, and make
# check-changed leaves out nothing that a change needs.
set -u
cd "$(dirname "$0")/../.." || exit 2
lab=tools/stages.sh
. tests/support/facts.sh
export CI='' MAY_SKIP=''
root=$PWD
helpers=(run_stages_with_skips facts script_of_cases stage_with is_gone write_times
    write_stages_mk listed list_tiers lacks_none has_git enter_small_tree selects affects)

before_each_case() { export STAGES=$case_folder/stages; }

# ---- Counts and skips ----

a_stage_fails_unless_it_counts_a_pass_and_exits_with_0() {
    shows 0 '^1 passed, 0 failed$' run --uncounted plain true
    shows 1 '^0 passed, 1 failed$' run --uncounted broken false
    shows 1 '^0 passed, 1 failed$' run silent true
    shows 1 '^0 passed, 1 failed$' run empty echo '0 passed, 0 failed'
    shows 1 '^5 passed, 1 failed$' run died sh -c 'echo 5 passed, 0 failed; exit 3'
    shows 1 '^again: make check-broken$' sum plain broken
}

# Runs the stages "plain", which skips nothing, "some" and "all".
run_stages_with_skips() {
    printf 'ok 2 - cage # %s no sandbox\n' SKIP >"$case_folder/all"
    echo '1 passed, 0 failed, 199 skipped' | cat "$case_folder/all" - >"$case_folder/some"
    shows 0 '^1 passed, 0 failed$' run --uncounted plain true
    shows 0 '^0 passed, 0 failed, 1 skipped$' run --uncounted all cat "$case_folder/all"
    shows 0 '^skipped in some: cage: no sandbox' run some cat "$case_folder/some"
}

the_sum_counts_every_skip() {
    run_stages_with_skips
    shows 0 '^2 passed, 0 failed, 200 skipped$' sum plain some all
}

in_ci_a_skip_is_an_error_unless_it_is_allowed() {
    run_stages_with_skips
    CI=true shows 0 '^1 passed' sum plain
    CI=true shows 1 'a skip is an error' sum plain some
    CI=true MAY_SKIP=sandbox shows 0 '199 skipped$' sum plain some
}

ci_may_skip_outside_data_only_if_none_is_named() {
    run_stages_with_skips
    shows 0 '1 skipped$' run --uncounted data printf 'ok 1 - etcd # %s no test data (RAFTLAB_TESTDATA)\n' SKIP
    CI=true RAFTLAB_TESTDATA='' shows 0 '^skipped in data: etcd' sum plain data
    CI=true RAFTLAB_TESTDATA='' shows 1 'a skip is an error' sum data some
    CI=true RAFTLAB_TESTDATA=absent shows 1 'a skip is an error' sum plain data
}

# ---- The library ----

facts() { bash -c ". tests/support/facts.sh; $1; facts_end"; }

the_library_counts_a_skip_apart() {
    expect 0 '^1 passed, 0 failed, 3 skipped$' facts 'needs sh && holds x true; needs /none y 3'
}

tally_accepts_only_a_run_that_ends_without_a_failure() {
    expect 0 '^7 passed, 0 failed$' facts 'tally echo 7 passed, 0 failed'
    expect 1 '^0 passed, 2 failed$' facts 'tally echo 7 passed, 1 failed; tally true'
    expect 1 '^0 passed, 1 failed$' facts 'tally printf "not ok 1\n7 passed, 0 failed\n"'
}

the_library_accepts_no_empty_run_loop_or_output() {
    expect 1 '^0 passed, 0 failed$' facts true
    expect 1 '^1 passed, 2 failed$' facts 'counted rows 3 3; counted rows 2 3; counted rows 0 0'
    expect 1 '^1 passed, 2 failed$' facts 'has_no a; holds x echo a; has_no a'
}

a_failed_check_names_its_line_and_its_callers() {
    printf '%s\n' '. tests/support/facts.sh' 'inner() { holds x false; }' inner >"$case_folder/a.sh"
    expect 1 '^#   at .*/a.sh:2, called from .*/a.sh:3$' bash "$case_folder/a.sh"
}

# ---- Scripts that consist of cases ----

# script_of_cases <line...>: writes cases.sh, which has these lines and then runs its cases.
script_of_cases() {
    # shellcheck disable=SC2016 # the text of a script
    printf '%s\n' 'set -u' "cd '$root'" '. tests/support/facts.sh' "$@" 'run_cases "$@"' >"$case_folder/cases.sh"
    cases=(env -u THOROUGH -u EXHAUSTIVE bash "$case_folder/cases.sh")
}

every_function_but_a_helper_runs_as_a_case_in_its_order() {
    script_of_cases 'helpers=(aid)' 'aid() { holds x false; }' 'c() { holds x true; }' \
        'b () { holds x true; }' 'function a { holds x true; }'
    expect 0 '^3 passed, 0 failed$' "${cases[@]}"
    has '^ok 1 - c: x$'
    has '^ok 3 - a: x$'
    expect 0 '^3 passed, 0 failed$' env -C "$case_folder" bash cases.sh
}

a_case_runs_alone_and_an_unknown_name_lists_the_cases() {
    script_of_cases 'good() { holds x true; }' 'bad() { holds x false; }' 'long() { thorough || return; holds x true; }'
    expect 1 '^1 passed, 1 failed$' "${cases[@]}"
    has '^#   again: .*cases.sh bad$'
    expect 0 '^1 passed, 0 failed$' "${cases[@]}" good
    expect 0 '^1 passed, 0 failed$' "${cases[@]}" long
    expect 2 "has no case 'goo'" "${cases[@]}" good goo
    has '^  bad$'
    has_no '^ok'
}

a_case_inherits_nothing_from_an_earlier_one() {
    # shellcheck disable=SC2016 # the text of a script
    script_of_cases 'first() { left=1; cd "$case_folder" && mkdir a "$XDG_STATE_HOME"; holds x echo said; }' \
        'second() { [[ ! -e $out && ! -e $XDG_STATE_HOME && -z ${left-}$(ls -A "$case_folder") && -d tests ]]; fact x $?; }'
    expect 0 '^2 passed, 0 failed$' "${cases[@]}"
}

a_case_fails_if_it_checks_nothing_or_ends_without_a_reason() {
    while read -r wanted passes failures body; do
        script_of_cases "tried() { $body; }" 'later() { holds x true; }'
        expect "$wanted" "^$passes passed, $failures failed" "${cases[@]}"
    done <<'T'
1 1 1 true
1 1 1 (holds x true)
1 2 1 holds x true; exit 0
1 2 1 holds x true; facts_exit
1 2 1 holds x true; false || return
1 2 1 holds x true; : "$unset_name"
1 1 1 holds x false || return
0 1 0 thorough || return
0 1 0 needs /none || return
T
}

a_case_that_is_defined_twice_or_too_late_fails_the_script() {
    script_of_cases 'twice() { holds x false; }' 'twice() { holds x true; }'
    expect 1 '^not ok .* twice is defined only once' "${cases[@]}"
    script_of_cases 'early() { holds x true; }'
    echo 'late() { holds x true; }' >>"$case_folder/cases.sh"
    shows 1 '^not ok .* late: it reaches its end' run script "${cases[@]}"
}

fail_fast_leaves_out_the_later_cases() {
    script_of_cases 'first() { holds x false; holds x true; }' 'second() { holds x true; }'
    expect 1 '^0 passed, 1 failed$' env FAIL_FAST=1 "${cases[@]}"
}

# ---- The log decides ----

# stage_with <line>: runs a stage that has this line between two checks which pass.
stage_with() {
    printf '%s\n' 'set -u' '. tests/support/facts.sh' 'holds before true' "$1" 'holds after true' facts_end >"$case_folder/a.sh"
    THOROUGH='' "$lab" run script bash "$case_folder/a.sh"
}

a_mistake_fails_its_stage_wherever_it_occurs() {
    # Each mistake is tried in each place that can lose a count or a message.
    # shellcheck disable=SC2016 # the text of a script
    mistakes=('holds x false' 'hass x' '! hass x 2>/dev/null' 'counted rows "$(true)" 5' ': "$unset_name"'
        'cd /none' 'fact x $((1 / 0))' 'eval "if"' 'sh -c hass')
    places=('%s' 'echo a | while read -r x; do %s; done' '(%s)' '%s; exit 0' 'for i in 1 2; do %s; done' '{ %s; } & wait')
    for mistake in "${mistakes[@]}"; do
        for place in "${places[@]}"; do
            expect 1 '^FAIL +script' stage_with "${place/\%s/"$mistake"}"
        done
    done
}

a_stage_may_end_early_only_with_a_reason() {
    while read -r wanted word line; do
        expect "$wanted" "^$word +script" stage_with "$line"
    done <<'T'
0 ok   true
0 ok   sleep 600 & kill -KILL $!; wait $!
0 ok   thorough || facts_exit
0 ok   exhaustive || facts_exit
0 ok   facts_exit_because 'this form ends here'
0 skip needs /none || facts_exit
0 skip (skip x y)
1 FAIL exit 0
1 FAIL false || facts_exit
1 FAIL true && facts_exit
1 FAIL needs /none; holds x true; facts_exit
T
    expect 1 'early end needs a reason' stage_with $'! thorough || true\nfalse || facts_exit'
}

fail_fast_ends_a_stage_at_its_first_failure() {
    FAIL_FAST=1 expect 1 '^1 passed, 1 failed$' stage_with 'holds x false'
}

is_gone() { ! grep -sq '^State:.[^Z]' "/proc/$1/status"; }

a_stage_that_hangs_is_stopped_with_all_that_it_has_started() {
    STAGE_LIMIT_S=1 shows 1 '^not ok - the stage hangs' run hangs \
        bash -c "echo 1 passed, 0 failed; (trap '' TERM; echo \$BASHPID >'$case_folder/pid'; while :; do sleep 1; done) & wait"
    [ ! -s "$case_folder/pid" ] || eventually is_gone "$(<"$case_folder/pid")"
    fact 'a child that ignores SIGTERM is gone, too' $?
}

make_gives_every_stage_a_time_limit() {
    # shellcheck disable=SC2016 # for make
    expect 0 '^[1-9][0-9]{3,}$' make -s -f Makefile -f <(echo 'check-new: ; @echo $$STAGE_LIMIT_S') check-new
}

# ---- JSON ----

json_is_true_only_if_it_has_values_and_none_is_false() {
    printf '\n' >"$case_folder/blank.json"
    echo '{"a": [1, 2]}' >"$case_folder/one.json"
    echo '{"a": [2]} {"a": [1]}' >"$case_folder/two.json"
    echo '{"a": [1]} {' >"$case_folder/cut.json"
    while read -r wanted check expression files; do
        # shellcheck disable=SC2086 # a list of files
        (cd "$case_folder" && "$check" "$expression" $files) 2>"$out"
        fact "$check $expression $files is $wanted" $((($? == 0) != wanted))
    done <<'T'
1 is_true         .a[]>0        one.json
0 is_true         .a[]==2       one.json
0 is_true         .b            one.json
0 is_true         empty         one.json
0 is_true         .a==[1]       two.json
0 is_true         .a==[1]       cut.json
0 is_true         true          blank.json
0 is_true         true          /dev/null
0 is_true         true          absent.json
1 is_true_of_list length==3     one.json two.json
0 is_true_of_list .[].a==[1]    two.json
0 is_true_of_list length==1     one.json blank.json
0 is_true_of_list .[0].b==.[1].b one.json absent.json
T
}

no_script_relies_on_the_status_of_jq() {
    grep -nE 'jq( +-\w+)* +(-[a-z]*e|--exit-status)' tests/e2e/*.sh tests/support/*.sh | grep -v '^tests/support/facts.sh:' >"$out"
    fact "no script relies on jq's own status" $(($? != 1))
}

# ---- Times ----

write_times() {
    mkdir "$STAGES"
    for i in {1..11}; do echo "$i 0,25 $((2 * i)).5" >"$STAGES/s$i.time"; done
}

the_summary_lists_the_five_longest_stages() {
    write_times
    shows 0 '^ +11 s,  22.75 s of CPU  s11$' longest s{1..11}
    has ' s7$'
    has_no ' s6$'
}

with_times_the_summary_lists_all_stages_and_builds() {
    write_times
    printf '%s\n' '1 0.25 build/asan/a.o' '2 0 build/asan/sim/b.o' '4 0 build/plain/mutants/c.so' >"$case_folder/times"
    TIMES=1 shows 0 ' s1$' longest s{1..11}
    has ' 3.25 s of CPU  asan$'
    has ' 4.00 s of CPU  plain/mutants$'
}

a_timed_command_keeps_its_status_and_its_output() {
    mkdir "$case_folder/build"
    expect 3 '^wrong$' env -C "$case_folder" "$PWD/tools/timed.sh" build/a.o -c 'echo wrong >&2; exit 3'
    expect 0 '^[0-9.,]+ [0-9.,]+ build/a.o$' cat "$case_folder/build/times"
}

the_cost_includes_children() {
    # This child ends when it has used one second of CPU time.
    expect 0 ': [12] s of CPU, [1-9][0-9]* s of real time' \
        bash -c "(ulimit -t 1; while :; do :; done); $lab cost \$\$; true"
}

# ---- What the tiers print ----

write_stages_mk() {
    cat >"$case_folder/stages.mk" <<'M'
made := $(call uncounted,built,smoke,,true) $(call uncounted,unbuilt,smoke,fails-to-build,true)
fails-to-build: ; @false
M
}

a_stage_whose_prerequisite_fails_is_named_whatever_it_said_last_time() {
    write_stages_mk
    for goal in check check-short check-ci check-all; do
        shows 0 '^1 passed' run --uncounted unbuilt true
        expect 2 '^Did not run, because a prerequisite failed: unbuilt$' \
            make -s -f Makefile -f "$case_folder/stages.mk" $goal DEV=1 {QUICK,SHORT_FORMS,IN_CI,ALL}='unbuilt built'
        has '^again: make check-unbuilt$'
        has ' s of CPU  built$'
        has '^Cost'
        has '^1 passed, 1 failed$'
    done
}

make_check_prints_no_times_without_dev() {
    write_stages_mk
    expect 0 '^2 passed, 0 failed$' make -s -f Makefile -f "$case_folder/stages.mk" -o fails-to-build check QUICK='unbuilt built' DEV=
    has_no CPU
}

make_check_claims_nothing_for_a_stage_that_failed_or_skipped() {
    mkdir "$STAGES"
    printf '3 0 0\n' | tee "$STAGES"/{hashes,plain-sim}.tally >/dev/null
    printf '3 0 1\n' >"$STAGES/starts.tally"
    printf '3 1 0\n' >"$STAGES/plain-raft.tally"
    shows 0 '^  - Every test' checked hashes starts plain-{sim,raft,absent}
    has ' for sim\.$'
    has_no README
}

each_script_of_make_check_says_what_it_checks() {
    holds 'each script of make check says what it checks' diff <(grep -l '^# level: quick' tests/e2e/*.sh) <(grep -l '^# checks: ' tests/e2e/*.sh)
}

ci_says_what_a_failure_has_kept_from_running() {
    # shellcheck disable=SC2016 # the stand-in for make expands them
    mkdir "$case_folder/bin" && printf '#!/bin/sh\n[ "$*" != "$FAILS" ]\n' >"$case_folder/bin/make" && chmod +x "$case_folder/bin/make"
    ln -s make "$case_folder/bin/ccache" # so that nothing is installed
    PATH=$case_folder/bin:$PATH FAILS=check expect 1 '^Did not run, because make check failed: make check-ci$' .ci/run
    PATH=$case_folder/bin:$PATH FAILS='-k check-ci PASSED=check' expect 1 '^Cost' .ci/run
    PATH=$case_folder/bin:$PATH FAILS='' holds '.ci/run passes if make does' .ci/run
    has 'make check-all'
}

# ---- What the tiers contain ----

listed() { make -s -f Makefile -f <(echo "listed: ; @echo \$($1)") listed "${@:2}" | tr " " "\n" | sort; }

# Writes the stages of each tier into a file of its name, and puts those of make check into $quick.
list_tiers() {
    for tier in QUICK IN_CI ALL; do
        listed $tier | sed 's/-all$//' | sort -u >"$case_folder/$tier"
    done
    mapfile -t quick <"$case_folder/QUICK"
}

# lacks_none <tier> <stage...>
lacks_none() { [ $# -gt 1 ] && ! printf '%s\n' "${@:2}" | grep -vxFf "$case_folder/$1"; }

each_tier_includes_the_one_before_it() {
    list_tiers
    mapfile -t landing <"$case_folder/IN_CI"
    mapfile -t scripts < <(grep -L '^# group: none' tests/e2e/*.sh | xargs basename -s .sh)
    holds 'make check has the record, the starts and the libraries' lacks_none QUICK hashes starts plain-{sim,raftcore,traft,lincheck}
    holds 'CI has all of make check' lacks_none IN_CI "${quick[@]}"
    holds 'and what guards against lasting harm' lacks_none IN_CI leaks skeletons cage judge autograder right_designs releases
    holds 'make check-all has all of CI, and every script' lacks_none ALL "${landing[@]}" "${scripts[@]}"
}

the_guards_run_in_ci_and_after_any_change() {
    list_tiers
    mapfile -t guards < <(grep -l '^# guards:' tests/e2e/*.sh | xargs basename -s .sh | sed 's/$/-all/')
    listed IN_CI >"$case_folder/forms-in-ci"
    holds 'CI has the thorough form of each guard' lacks_none forms-in-ci "${guards[@]}" {regrades,untested,judge,releases}-all
    listed CHANGED CHOSEN=check >"$case_folder/changed"
    holds 'and so has a change to any source' lacks_none changed "${guards[@]}" leaks "${quick[@]}"
}

the_workflow_runs_each_group() {
    holds 'the workflow runs each group' diff <(listed GROUPS) <(sed -n 's/.*{group: \([a-z]*\),.*/\1/p' .github/workflows/*.yml | sort)
}

# ---- What the scripts declare ----

has_git() {
    git rev-parse HEAD >/dev/null 2>&1 && return
    skip 'the paths that scripts cover' 'no git checkout'
    return 1
}

each_path_that_a_script_covers_exists() {
    has_git || return
    tools/declared.sh | sed -n 's/^[^:]*:covers:\(:!\)\?//p' | sort -u >"$case_folder/covers"
    while read -r path; do
        git --glob-pathspecs ls-files -co -- "$path" | grep -q . || echo "$path"
    done <"$case_folder/covers" >"$out"
    [ -s "$case_folder/covers" ] && [ ! -s "$out" ]
    fact 'each path that a script covers exists' $?
}

a_source_that_names_a_stored_format_selects_the_samples_of_all_releases() {
    has_git || return
    mapfile -t readers < <(tools/declared.sh | sed -n 's/^old_samples:covers://p')
    git grep -lE '"raftlab[- ][a-z]+[/ ][0-9]' -- '*.[ch]' ':!tests' >"$case_folder/formats"
    [ -s "$case_folder/formats" ] && ! git --glob-pathspecs ls-files -- "${readers[@]}" | grep -vxFf - "$case_folder/formats" >"$out"
    fact 'each source that names a stored format selects the samples of all releases' $?
}

# ---- What a change selects ----

enter_small_tree() {
    mkdir -p "$case_folder"/tree/{tests/{e2e,unit/part},part/inner} && cd "$case_folder/tree" || exit 2
    printf '# group: tools\n# covers: part/*\n' >tests/e2e/top.sh
    printf '# group: tools\n# covers: part/inner\n# covers: **/*.md\n' >tests/e2e/inner.sh
    printf '# group: none\n' >tests/e2e/apart.sh
    touch part/a.c part/inner/b.c tests/unit/part/test_a.c
    git init -q && git add . && git -c user.name=a -c user.email=a@localhost commit -qm a || exit 2
}

# selects <stages> <shell command that changes the tree>
selects() {
    sh -c "$2" && [ "$("$root/tools/changed.sh" HEAD 2>"$out" | xargs)" = "$1" ]
    fact "$2 selects '$1'" $?
    git reset -q --hard && git clean -qfd
}

a_change_selects_the_stages_that_cover_it() {
    enter_small_tree
    selects '' true
    selects 'check hashes plain-part top' 'echo >part/a.c'
    selects 'check hashes inner plain-part' 'echo >part/inner/new.c'
    selects 'check hashes inner plain-part top' 'git mv part/a.c part/inner'
    selects 'check inner' 'echo >README.md'
    selects 'hashes top' 'echo >>tests/e2e/top.sh'
    selects 'hashes plain-part' 'echo >tests/unit/part/test_a.c'
    selects 'check hashes' 'echo >>tests/e2e/apart.sh'
}

a_line_covers_never_takes_a_stage_away() {
    enter_small_tree
    for path in part/a.c other.c README.md tests/e2e/{top,apart}.sh tests/unit/part/test_a.c; do
        echo >>"$path" && "$root/tools/changed.sh" HEAD >"$case_folder/before"
        printf '# group: tools\n# covers: %s\n' "$path" >tests/e2e/new.sh
        git add tests/e2e/new.sh && git -c user.name=a -c user.email=a@localhost commit -qm new
        holds "covering $path adds one stage" diff <(sort - "$case_folder/before" <<<new) <("$root/tools/changed.sh" HEAD | sort)
        git reset -q --hard HEAD^ && git clean -qfd
    done
}

a_base_that_is_no_commit_is_refused() {
    enter_small_tree
    expect 2 "'nowhere' is no commit" "$root/tools/changed.sh" nowhere
}

a_stage_must_make_the_targets_that_it_stands_for() {
    thorough || return
    shows 1 '^It did not run make site' run --uncounted site-all make -n -o site site
    shows 0 '^1 passed' run --uncounted site-all make -o site site
}

# ---- What the record selects ----

# affects <rows that differ> <changed path>
affects() {
    local record=tools/platforms/hashes.txt
    tools/affected.py $record <(sed -E "/$1/s/\$/ differs/" $record) <<<"$2" && echo end
}

an_unchanged_record_selects_nothing() {
    thorough || return
    expect 0 '^end$' affects '^#' sim/sim.c
    has_no '^(mutant|correct|stage) '
}

a_changed_hash_selects_what_depends_on_that_test() {
    thorough || return
    expect 0 '^mutant tests/mutants/field/37-' affects 'TestEpisodeFive 30' sim/sim.c
    has '^correct build/plain/zoo/sloth.so TestEpisodeFive$'
    has_no 'mutants/raft/03-|services-right|^stage '
    expect 0 '^correct .*/shardkv-quorum.so TestShardJoinLeave$' affects 'TestShardJoinLeave ' sim/sim.c
    expect 0 '^stage optional_labs$' affects TestPBAmnesia sim/sim.c
    expect 0 '^stage search$' affects ^search sim/sim.c
}

a_changed_file_of_tests_selects_their_mutants_and_correct_variants() {
    thorough || return
    expect 0 '^correct .*/pre-vote.so .*TestStrictTwoVotes' affects '^#' tester/labs/strict_votes.c
    has "^mutant $(grep -l '^Test: TestStrictTwoVotes' tests/mutants/*/*.patch | head -n 1)"
    has_no 'field/37-'
    expect 0 '^correct .* TestStrictFigure8$' affects '^#' tester/labs/scenarios/TestStrictFigure8.json
}

a_change_to_the_oracles_or_the_harness_selects_every_mutant() {
    thorough || return
    for shared in tester/labs/strict.h tester/cluster/{oracle/oracle,harness/agree}.c; do
        expect 0 '^stage optional_labs$' affects '^#' "$shared"
        counted "mutants for $shared" "$(grep -c ^mutant "$out")" "$(grep -l ^Test: tests/mutants/*/*.patch | wc -l)"
    done
}

run_cases "$@"
