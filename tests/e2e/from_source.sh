#!/usr/bin/env bash
# A student's commands make the grader's runs: every command with --impl takes
# sources, and the Makefile of "raftlab new" uses the grader's flags and policies.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
mine="$scratch/my raft"
"$lab" new "$mine" >/dev/null
tests/stages/cut.sh raft 2B >"$scratch/correct.c"
tar -czf "$scratch/example.tgz" examples/raft
export TMPDIR=$scratch/tmp
mkdir "$TMPDIR"

shows 0 '^total +30 of +30' grade 2A --impl examples/raft/raft.c --report "$scratch/graded.json"
cd "$mine" || exit 2
lab='make' shows 0 '^60 passed' 2A RAFT=election ARGS='--json home.json'
runs='[.tests[:3][].runs[] | .seed, .policy, .hash]'
[ "$(jq "$runs" home.json)" = "$(jq "$runs" ../graded.json)" ]
fact "make 2A and the grade make the same runs" $?
shows 0 '^3 passed' test 2A --impl ../example.tgz --verify
shows 0 '^3 passed' test 2A --impl election.c --race

# This one votes for every candidate.
sed 's/rf->saved.voted_for == NOBODY/true/' ../correct.c >raft.c
lab='make' shows 2 'election safety' 2A

lab='make' shows 0 'failure.html' picture
! needs gdb || lab='make' shows 0 '^The mistake: .* voted for' debug
lab='make' shows 0 'election safety' explain CODE=E101
shows 1 'election safety' search --impl raft.c --states 500
shows 1 'election safety' run found.json --impl .
shows 1 'election safety' shrink
shows 1 'election safety' why --seconds 3600
! needs gdb || shows 0 '^The (mistake|run ends): ' debug
shows 1 'election safety' test 2A --seeds 20 --impl raft.c
cp ../correct.c raft.c
shows 0 '^pass ' replay

echo 'not C' >raft.c
shows 2 '^raft.c:1:.*error' test 2A --impl raft.c
shows 2 'missing.c: No such file' test 2A --impl missing.c
rmdir "$TMPDIR" 2>"$out"
fact "no compiled plug-in is left over" $?
facts_end
