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
export STAGES=$scratch/stages CI='' MAY_SKIP=''
printf 'ok 2 - cage # %s no sandbox\n' SKIP >"$scratch/all"
echo '1 passed, 0 failed, 199 skipped' | cat "$scratch/all" - >"$scratch/some"

shows 0 '^1 passed, 0 failed$' run --uncounted plain true
shows 1 '^0 passed, 1 failed$' run --uncounted broken false
shows 1 '^0 passed, 1 failed$' run silent true
shows 1 '^0 passed, 1 failed$' run empty echo '0 passed, 0 failed'
shows 1 '^5 passed, 1 failed$' run died sh -c 'echo 5 passed, 0 failed; exit 3'
shows 0 '^0 passed, 0 failed, 1 skipped$' run --uncounted all cat "$scratch/all"
shows 0 '^skipped in some: cage: no sandbox' run some cat "$scratch/some"
shows 0 '^2 passed, 0 failed, 200 skipped$' sum plain some all
shows 1 '^again: make check-broken$' sum plain broken
CI=true shows 0 '^1 passed' sum plain
CI=true shows 1 'a skip is an error' sum plain some
CI=true MAY_SKIP=sandbox shows 0 '199 skipped$' sum plain some
shows 0 '1 skipped$' run --uncounted data printf 'ok 1 - etcd # %s no test data (RAFTLAB_TESTDATA)\n' SKIP
CI=true RAFTLAB_TESTDATA='' shows 0 '^skipped in data: etcd' sum plain data
CI=true RAFTLAB_TESTDATA='' shows 1 'a skip is an error' sum data some
CI=true RAFTLAB_TESTDATA=absent shows 1 'a skip is an error' sum plain data

# The library counts a skip apart, and accepts no empty or unfinished run.
facts() { bash -c ". tests/support/facts.sh; $1; facts_end"; }
expect 0 '^1 passed, 0 failed, 3 skipped$' facts 'needs sh && holds x true; needs /none y 3'
expect 0 '^7 passed, 0 failed$' facts 'tally echo 7 passed, 0 failed'
expect 1 '^0 passed, 2 failed$' facts 'tally echo 7 passed, 1 failed; tally true'
expect 1 '^0 passed, 0 failed$' facts true
expect 1 '^1 passed, 2 failed$' facts 'counted rows 3 3; counted rows 2 3; counted rows 0 0'
expect 1 '^1 passed, 2 failed$' facts 'has_no a; holds x echo a; has_no a'
printf '%s\n' '. tests/support/facts.sh' 'inner() { holds x false; }' inner >"$scratch/a.sh"
expect 1 '^#   at .*/a.sh:2, called from .*/a.sh:3$' bash "$scratch/a.sh"

expect 1 '^0 passed, 1 failed$' facts 'tally printf "not ok 1\n7 passed, 0 failed\n"'

# ---- The log decides ----

# stage_with <line>: runs a stage that has this line between two checks which pass.
stage_with() {
    printf '%s\n' 'set -u' '. tests/support/facts.sh' 'holds before true' "$1" 'holds after true' facts_end >"$scratch/a.sh"
    THOROUGH='' "$lab" run script bash "$scratch/a.sh"
}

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
FAIL_FAST=1 expect 1 '^1 passed, 1 failed$' stage_with 'holds x false'

# ---- A stage that hangs is stopped, with all that it has started ----

is_gone() { ! grep -sq '^State:.[^Z]' "/proc/$1/status"; }
STAGE_LIMIT_S=1 shows 1 '^not ok - the stage hangs' run hangs \
    bash -c "echo 1 passed, 0 failed; (trap '' TERM; echo \$BASHPID >'$scratch/pid'; while :; do sleep 1; done) & wait"
[ ! -s "$scratch/pid" ] || eventually is_gone "$(<"$scratch/pid")"
fact 'a child that ignores SIGTERM is gone, too' $?

# shellcheck disable=SC2016 # for make
expect 0 '^[1-9][0-9]{3,}$' make -s -f Makefile -f <(echo 'check-new: ; @echo $$STAGE_LIMIT_S') check-new

# ---- JSON ----

printf '\n' >"$scratch/blank.json"
echo '{"a": [1, 2]}' >"$scratch/one.json"
echo '{"a": [2]} {"a": [1]}' >"$scratch/two.json"
echo '{"a": [1]} {' >"$scratch/cut.json"
while read -r wanted check expression files; do
    # shellcheck disable=SC2086 # a list of files
    (cd "$scratch" && "$check" "$expression" $files) 2>"$out"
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
grep -nE 'jq( +-\w+)* +(-[a-z]*e|--exit-status)' tests/e2e/*.sh tests/support/*.sh | grep -v '^tests/support/facts.sh:' >"$out"
fact "no script relies on jq's own status" $(($? != 1))

# ---- Times ----

for i in {1..11}; do echo "$i 0,25 $((2 * i)).5" >"$STAGES/s$i.time"; done
shows 0 '^ +11 s,  22.75 s of CPU  s11$' longest s{1..11}
has ' s7$'
has_no ' s6$'
printf '%s\n' '1 0.25 build/asan/a.o' '2 0 build/asan/sim/b.o' '4 0 build/plain/mutants/c.so' >"$scratch/times"
TIMES=1 shows 0 ' s1$' longest s{1..11}
has ' 3.25 s of CPU  asan$'
has ' 4.00 s of CPU  plain/mutants$'
expect 3 '^wrong$' env -C "$scratch" "$PWD/tools/timed.sh" build/a.o -c 'echo wrong >&2; exit 3'
expect 0 '^[0-9.,]+ [0-9.,]+ build/a.o$' cat "$scratch/build/times"

# The cost includes children. This one ends when it has used one second of CPU time.
expect 0 ': [12] s of CPU, [1-9][0-9]* s of real time' \
    bash -c "(ulimit -t 1; while :; do :; done); $lab cost \$\$; true"

# ---- A stage whose prerequisite fails is named, whatever it said last time ----

cat >"$scratch/stages.mk" <<'M'
made := $(call uncounted,built,smoke,,true) $(call uncounted,unbuilt,smoke,fails-to-build,true)
fails-to-build: ; @false
M
for goal in check check-short check-ci check-all; do
    shows 0 '^1 passed' run --uncounted unbuilt true
    expect 2 '^Did not run, because a prerequisite failed: unbuilt$' \
        make -s -f Makefile -f "$scratch/stages.mk" $goal DEV=1 {QUICK,SHORT_FORMS,IN_CI,ALL}='unbuilt built'
    has '^again: make check-unbuilt$'
    has ' s of CPU  built$'
    has '^Cost'
    has '^1 passed, 1 failed$'
done
expect 0 '^2 passed, 0 failed$' make -s -f Makefile -f "$scratch/stages.mk" -o fails-to-build check QUICK='unbuilt built' DEV=
has_no CPU

# make check says what it has checked, but not if that stage has failed or skipped something.
printf '3 0 0\n' | tee "$STAGES"/{hashes,plain-sim}.tally >/dev/null
printf '3 0 1\n' >"$STAGES/starts.tally"
printf '3 1 0\n' >"$STAGES/plain-raft.tally"
shows 0 '^  - Every test' checked hashes starts plain-{sim,raft,absent}
has ' for sim\.$'
has_no README
holds 'each script of make check says what it checks' diff <(grep -l '^# level: quick' tests/e2e/*.sh) <(grep -l '^# checks: ' tests/e2e/*.sh)

# ---- Each tier includes the one before it ----

listed() { make -s -f Makefile -f <(echo "listed: ; @echo \$($1)") listed "${@:2}" | tr " " "\n" | sort; }
for tier in QUICK IN_CI ALL; do
    listed $tier | sed 's/-all$//' | sort -u >"$scratch/$tier"
done

# lacks_none <tier> <stage...>
lacks_none() { [ $# -gt 1 ] && ! printf '%s\n' "${@:2}" | grep -vxFf "$scratch/$1"; }
mapfile -t quick <"$scratch/QUICK"
mapfile -t landing <"$scratch/IN_CI"
mapfile -t scripts < <(grep -L '^# group: none' tests/e2e/*.sh | xargs basename -s .sh)
holds 'make check has the record, the starts and the libraries' lacks_none QUICK hashes starts plain-{sim,raftcore,traft,lincheck}
holds 'CI has all of make check' lacks_none IN_CI "${quick[@]}"
holds 'and what guards against lasting harm' lacks_none IN_CI leaks skeletons cage judge autograder right_designs releases
mapfile -t guards < <(grep -l '^# guards:' tests/e2e/*.sh | xargs basename -s .sh | sed 's/$/-all/')
listed IN_CI >"$scratch/forms-in-ci"
holds 'CI has the thorough form of each guard' lacks_none forms-in-ci "${guards[@]}" {regrades,untested,judge,releases}-all
listed CHANGED CHOSEN=check >"$scratch/changed"
holds 'and so has a change to any source' lacks_none changed "${guards[@]}" leaks "${quick[@]}"
holds 'make check-all has all of CI, and every script' lacks_none ALL "${landing[@]}" "${scripts[@]}"
holds 'the workflow runs each group' diff <(listed GROUPS) <(sed -n 's/.*{group: \([a-z]*\),.*/\1/p' .github/workflows/*.yml | sort)

# .ci/run says what a failure has kept from running.
# shellcheck disable=SC2016 # the stand-in for make expands them
mkdir "$scratch/bin" && printf '#!/bin/sh\n[ "$*" != "$FAILS" ]\n' >"$scratch/bin/make" && chmod +x "$scratch/bin/make"
ln -s make "$scratch/bin/ccache" # so that nothing is installed
PATH=$scratch/bin:$PATH FAILS=check expect 1 '^Did not run, because make check failed: make check-ci$' .ci/run
PATH=$scratch/bin:$PATH FAILS='-k check-ci PASSED=check' expect 1 '^Cost' .ci/run
PATH=$scratch/bin:$PATH FAILS='' holds '.ci/run passes if make does' .ci/run
has 'make check-all'

# ---- What the scripts declare ----

tools/declared.sh | sed -n 's/^[^:]*:covers:\(:!\)\?//p' | sort -u >"$scratch/covers"
if git rev-parse HEAD >/dev/null 2>&1; then
    while read -r path; do
        git --glob-pathspecs ls-files -co -- "$path" | grep -q . || echo "$path"
    done <"$scratch/covers" >"$out"
    [ -s "$scratch/covers" ] && [ ! -s "$out" ]
    fact 'each path that a script covers exists' $?

    mapfile -t readers < <(tools/declared.sh | sed -n 's/^old_samples:covers://p')
    git grep -lE '"raftlab[- ][a-z]+[/ ][0-9]' -- '*.[ch]' ':!tests' >"$scratch/formats"
    [ -s "$scratch/formats" ] && ! git --glob-pathspecs ls-files -- "${readers[@]}" | grep -vxFf - "$scratch/formats" >"$out"
    fact 'each source that names a stored format selects the samples of all releases' $?
else
    skip 'the paths that scripts cover' 'no git checkout'
fi

# ---- What a change selects ----

root=$PWD
mkdir -p "$scratch"/tree/{tests/{e2e,unit/lib},lib/inner} && cd "$scratch/tree" || exit 2
printf '# group: tools\n# covers: lib/*\n' >tests/e2e/top.sh
printf '# group: tools\n# covers: lib/inner\n# covers: **/*.md\n' >tests/e2e/inner.sh
printf '# group: none\n' >tests/e2e/apart.sh
touch lib/a.c lib/inner/b.c tests/unit/lib/test_a.c
git init -q && git add . && git -c user.name=a -c user.email=a@localhost commit -qm a || exit 2

# selects <stages> <shell command that changes the tree>
selects() {
    sh -c "$2" && [ "$("$root/tools/changed.sh" HEAD 2>"$out" | xargs)" = "$1" ]
    fact "$2 selects '$1'" $?
    git reset -q --hard && git clean -qfd
}
selects '' true
selects 'check hashes plain-lib top' 'echo >lib/a.c'
selects 'check hashes inner plain-lib' 'echo >lib/inner/new.c'
selects 'check hashes inner plain-lib top' 'git mv lib/a.c lib/inner'
selects 'check inner' 'echo >README.md'
selects 'hashes top' 'echo >>tests/e2e/top.sh'
selects 'hashes plain-lib' 'echo >tests/unit/lib/test_a.c'
selects 'check hashes' 'echo >>tests/e2e/apart.sh'

# A line "covers:" never takes a stage away, whichever path it names.
for path in lib/a.c other.c README.md tests/e2e/{top,apart}.sh tests/unit/lib/test_a.c; do
    echo >>"$path" && "$root/tools/changed.sh" HEAD >"$scratch/before"
    printf '# group: tools\n# covers: %s\n' "$path" >tests/e2e/new.sh
    git add tests/e2e/new.sh && git -c user.name=a -c user.email=a@localhost commit -qm new
    holds "covering $path adds one stage" diff <(sort - "$scratch/before" <<<new) <("$root/tools/changed.sh" HEAD | sort)
    git reset -q --hard HEAD^ && git clean -qfd
done
expect 2 "'nowhere' is no commit" "$root/tools/changed.sh" nowhere

thorough || facts_exit

# ---- A stage must make the targets that it stands for ----

cd "$root" || exit 2
shows 1 '^It did not run make site' run --uncounted site-all make -n -o site site
shows 0 '^1 passed' run --uncounted site-all make -o site site

# ---- What the record selects ----

# affects <rows that differ> <changed path>
affects() {
    local record=tools/platforms/hashes.txt
    tools/affected.py $record <(sed -E "/$1/s/\$/ differs/" $record) <<<"$2" && echo end
}
expect 0 '^end$' affects '^#' sim/sim.c
has_no '^(mutant|correct|stage) '
expect 0 '^mutant tests/mutants/field/37-' affects 'TestEpisodeFive 30' sim/sim.c
has '^correct build/plain/zoo/sloth.so TestEpisodeFive$'
has_no 'mutants/raft/03-|services-right|^stage '
expect 0 '^correct .*/shardkv-quorum.so TestShardJoinLeave$' affects 'TestShardJoinLeave ' sim/sim.c
expect 0 '^stage optional_labs$' affects TestPBAmnesia sim/sim.c
expect 0 '^stage search$' affects ^search sim/sim.c
expect 0 '^correct .*/pre-vote.so .*TestStrictTwoVotes' affects '^#' tester/labs/strict_votes.c
has "^mutant $(grep -l '^Test: TestStrictTwoVotes' tests/mutants/*/*.patch | head -n 1)"
has_no 'field/37-'
expect 0 '^correct .* TestStrictFigure8$' affects '^#' tester/labs/scenarios/TestStrictFigure8.json
for shared in tester/labs/strict.h tester/cluster/{oracle/oracle,harness/agree}.c; do
    expect 0 '^stage optional_labs$' affects '^#' "$shared"
    counted "mutants for $shared" "$(grep -c ^mutant "$out")" "$(grep -l ^Test: tests/mutants/*/*.patch | wc -l)"
done
facts_end
