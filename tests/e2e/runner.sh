#!/usr/bin/env bash
# A failed check or an error of the shell fails its stage, wherever in the script it occurs.
# No skip is hidden, and CI names whatever it leaves out.
set -u
cd "$(dirname "$0")/../.." || exit 2
lab=tools/stages.sh
. tests/support/facts.sh
export CI='' MAY_SKIP='' THOROUGH=''
root=$PWD
helpers=(run_stages_with_skips facts script_of_cases stage_with is_gone write_stages_mk listed lacks_none)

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

more_effort_draws_more_combinations_and_never_fewer() {
    # shellcheck disable=SC2016 # the text of a script
    local script='for i in {1..7}; do ! in_turn 3 || printf $i; done; holds x true'
    EFFORT=1 expect 0 '^147ok' facts "$script"
    EFFORT=2 expect 0 '^12457ok' facts "$script"
    EFFORT=9 expect 0 '^1234567ok' facts "$script"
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
    cases=(bash "$case_folder/cases.sh")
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
    "$lab" run script bash "$case_folder/a.sh"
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
0 ok   facts_exit_because 'the rest was not asked for'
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

the_summary_lists_the_ten_most_expensive_cases() {
    script_of_cases 'cheap() { holds x true; }' 'costly() { (ulimit -t 1; while :; do :; done); holds x true; }'
    shows 0 '^2 passed' run script "${cases[@]}"
    for i in {1..11}; do echo "$i 0,00 0.$((i + 19))" | tee "$STAGES/s$i" >"$STAGES/s$i.time"; done

    shows 0 '^ +11 s,   0.30 s of CPU  s11$' longest script s{1..11}
    has ' script/costly$'
    has ' s3$'
    has_no ' (s2|script|script/cheap)$'
}

the_cost_includes_children() {
    # This child ends when it has used one second of CPU time.
    expect 0 ': [12] s of CPU, [1-9][0-9]* s of real time' \
        bash -c "(ulimit -t 1; while :; do :; done); $lab cost \$\$; true"
}

# ---- What make prints ----

write_stages_mk() {
    cat >"$case_folder/stages.mk" <<'M'
made := $(call uncounted,built,,true) $(call uncounted,unbuilt,fails-to-build,true)
fails-to-build: ; @false
M
}

a_stage_whose_prerequisite_fails_is_named_whatever_it_said_last_time() {
    write_stages_mk
    for goal in check check-all; do
        shows 0 '^1 passed' run --uncounted unbuilt true
        expect 2 '^Did not run, because a prerequisite failed: unbuilt$' \
            make -s -f Makefile -f "$case_folder/stages.mk" $goal DEV=1 {QUICK,LIST}='unbuilt built'
        has '^again: make check-unbuilt$'
        has ' s of CPU  built$'
        has '^Cost'
        has '^1 passed, 1 failed$'
    done
}

make_check_all_names_what_it_has_not_run() {
    local make=(make -s -f Makefile -f "$case_folder/stages.mk" check-all LIST=built)
    write_stages_mk

    expect 0 '^Not run, because they wait for make check-release' "${make[@]}"
    has ' arm64 '
    has ' optional_labs( |$)'
    has ' kept_solutions( |$)'
    has '^1 passed, 0 failed$'

    expect 0 ' arm64 ' "${make[@]}" THOROUGH=1
    has_no 'optional_labs|kept_solutions'
}

make_check_release_goes_on_after_a_failure() {
    local rows=$case_folder/rows.mk
    # shellcheck disable=SC2016 # for make
    printf 'check-%s: ; @tools/stages.sh run --uncounted $(@:check-%%=%%) %s\n' bad false good true >"$rows"
    expect 2 '^1 passed, 2 failed$' env MAKEFILES="$rows" make -s check-release ROWS='bad absent good'
    has '^again: make check-bad check-absent$'
}

the_effort_is_a_number_from_the_command_line() {
    # shellcheck disable=SC2016 # for make
    local show=(make -s --eval 'show: ; @echo $$EFFORT' show)
    unset MAKEFLAGS
    EFFORT=high expect 0 '^1$' "${show[@]}"
    expect 0 '^12$' "${show[@]}" EFFORT=12
    for effort in 0 '' 1.5 high; do
        expect 2 'EFFORT must be a whole number' "${show[@]}" EFFORT=$effort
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

ci_says_what_a_failure_has_kept_from_running() {
    # shellcheck disable=SC2016 # the stand-in for make expands them
    mkdir "$case_folder/bin" && printf '#!/bin/sh\n[ "$*" != "$FAILS" ]\n' >"$case_folder/bin/make" && chmod +x "$case_folder/bin/make"
    ln -s make "$case_folder/bin/ccache" # so that nothing is installed
    PATH=$case_folder/bin:$PATH FAILS=check expect 1 '^Did not run, because make check failed: make check-all$' .ci/run
    PATH=$case_folder/bin:$PATH FAILS=check-all expect 1 '^Cost' .ci/run
    PATH=$case_folder/bin:$PATH FAILS='' holds '.ci/run passes if make does' .ci/run
}

# ---- What the list contains ----

listed() { make -s -f Makefile -f <(echo "listed: ; @echo \$($1)") listed THOROUGH=1 | tr ' ' '\n' | sort; }

# lacks_none <variable of make> <stage...>
lacks_none() { [ $# -gt 1 ] && ! printf '%s\n' "${@:2}" | grep -vxFf <(listed "$1"); }

the_thorough_list_has_every_test() {
    local quick scripts units fuzzers
    mapfile -t quick < <(listed QUICK)
    mapfile -t scripts < <(basename -s .sh tests/e2e/*.sh)
    mapfile -t units < <(basename -a tests/unit/*/)
    mapfile -t fuzzers < <(basename -s .c tests/fuzz/*.c)

    holds 'make check has the record, the starts and the libraries' lacks_none QUICK hashes starts plain-{sim,raftcore,traft,lincheck}
    holds 'the list has those and all others' lacks_none LIST "${quick[@]}" "${scripts[@]}" "${units[@]/#/plain-}" "${fuzzers[@]}"
    holds 'no two stages have one name' test -z "$(sort <(listed LIST) <(listed ROWS) | uniq -d)"
}

the_workflow_names_only_rows_that_exist() {
    local rows
    mapfile -t rows < <(grep -oE '"make [^"]*' .github/workflows/ci.yml | tr ' ' '\n' |
        sed -n '/^check-all$/d; s/^check-//p')
    holds 'each is a row' lacks_none ROWS "${rows[@]}"
}

run_cases "$@"
