#!/usr/bin/env bash
# group: smoke
# covers: tools/resume.sh tools/stages.sh tools/check_release.sh tools/mk/checks.mk
#
# make check-all and make check-release repeat exactly those stages that have not passed on
# the same input. They run here in a small checkout with stages of its own.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL STAGES STAGE_GOALS CI EXHAUSTIVE
export RAFTLAB_TESTDATA=$scratch/data PATH=$scratch/bin:$PATH scratch

mkdir -p "$scratch"/{bin,data,tree/{lib,tests/{e2e,support}}} &&
    cp --parents -t "$scratch/tree" tools/{mk/checks.mk,kit/is_current.sh,{stages,log_faults,resume,declared,check_release}.sh} &&
    grep '^quoted =' Makefile >"$scratch/tree/Makefile" && cd "$scratch/tree" || exit 2
touch lib/a.c tests/targets.txt "$scratch/data/history"
cat >>Makefile <<'M'
JOBS := 0
override ALL := one two all-seeing
include tools/mk/checks.mk
check-all: stages-of-check-all
deps-check raftlab: ;
row-%: ; @$(addprefix tests/e2e/,$*.sh)
M

echo 'gcc 12 installed' >"$scratch/packages"
printf '#!/bin/sh\ncat "%s"\n' "$scratch/packages" >"$scratch/bin/dpkg-query"
chmod +x "$scratch/bin/dpkg-query"

# write_stage <name> <group>: it notes that it ran, and then does what $scratch/NAME says.
write_stage() {
    printf '%s\n' '#!/bin/sh' "# group: $2" "echo $1 >>\"\$scratch/ran\"" ". \"\$scratch/$1\" && echo 1 passed, 0 failed" >"tests/e2e/$1.sh"
    chmod +x "tests/e2e/$1.sh" && echo true >"$scratch/$1"
}
write_stage one tools
write_stage two tools
write_stage all-seeing smoke
all='all-seeing one two'

# runs <stages> <when> [arguments of make...]: exactly these stages run.
command=(make -s check-all)
runs() {
    : >"$scratch/ran"
    setsid -w "${command[@]}" "${@:3}" >"$out" 2>&1
    status=$?
    [ "$(sort "$scratch/ran" | xargs)" = "$1" ]
    fact "$2, it runs '$1'" $? "it ran: $(xargs <"$scratch/ran")"
} 2>/dev/null

# ---- What is kept ----

echo 'kill -KILL 0' >"$scratch/two"
runs 'one two' 'until it is killed'
has '^All 3 stages'

echo false >"$scratch/two"
runs 'all-seeing two' 'after that'
has '^Remaining: two all-seeing$'
has '^Remaining for the next run: two$'
has '^2 passed, 1 failed$'

printf 'echo "ok 1 - cage # %s no sandbox"\n' SKIP >"$scratch/two"
runs two 'after a failure'
has '^Remaining for the next run: two$'

echo true >"$scratch/two"
runs two 'after a skip'

echo 'a log' >check.log && touch lib/a.c .draft && echo 'zip 3 installed' >>"$scratch/packages"
runs '' 'with a log, a new date and another package'
fact 'and succeeds' $status
has '^3 passed, 0 failed$'

echo false >"$scratch/one"
expect 2 '^0 passed, 1 failed$' make -s check-one
echo true >"$scratch/one"
runs one 'after a stage has failed by itself'

# ---- What counts as input ----

echo '# repaired' >>tests/e2e/two.sh
runs 'all-seeing two' 'after an edit of one script'

for change in 'echo >>lib/a.c' 'chmod +x lib/a.c' 'touch lib/b.c' 'rm lib/b.c' 'echo >../data/history' \
    'sed -i s/12/13/ ../packages' 'echo ": tests/e2e/two.sh" >>tests/e2e/one.sh' 'echo >>tests/e2e/two.sh'; do
    sh -c "$change"
    runs "$all" "after $change"
done

TEST_SEEDS=1 runs "$all" 'with fewer seeds'
runs "$all" 'with the usual seeds again'
runs "$all" 'with another compiler' CC=clang

cp lib/a.c "$scratch/a.c" && echo 'echo >>lib/a.c' >"$scratch/two"
runs "$all" 'while a source is edited'
cp "$scratch/a.c" lib/a.c && echo true >"$scratch/two"
runs 'all-seeing two' 'after that edit is undone'

# ---- make check-release ----

command=(tools/check_release.sh)
printf 'release %s\n' 'row-one V=1' row-two >tests/targets.txt

echo false >"$scratch/two"
runs 'one two' 'for a release'
has '^Remaining for the next run: row-two$'

echo true >"$scratch/two"
runs two 'after a row has failed'
has '^2 passed, 0 failed$'

echo >>tests/e2e/all-seeing.sh
runs 'one two' 'after an edit of any script'
facts_end
