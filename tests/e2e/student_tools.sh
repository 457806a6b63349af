#!/usr/bin/env bash
# What a student meets with an unfinished Raft: the picture, make why, the summary,
# gdb, and the files for an editor.
# shellcheck disable=SC2016 # gdb has variables, too
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
root=$PWD mine="$scratch/my raft"
"$lab" new "$mine" >/dev/null
"$lab" new "$scratch/other" >/dev/null
tests/stages/cut.sh raft 2B -DNO_LAB_STATE >"$scratch/2B.c"
cd "$mine" || exit 2

# plant <sed script> [source]: raft.c is the example with one mistake.
plant() { sed "$1" "${2:-election.c}" >raft.c && rm -f raft.so build/failure.*; }
student() { make -s SEEDS=1 "$@"; }
picture() { student picture ARGS='--seconds 3600' "$@"; }
# typed <commands of gdb...>
typed() { printf '%s\n' "$@" | student debug; }

# ---- The picture shows the test's own failure ----

plant '/Followers rule 2/d'
expect 2 '^  breaks "a stable leader": ' student 2A
has_no 'printed|safety rule was broken'
expect 0 '^not shrunk: .*the whole run' picture
has_no 'agree'

if needs gdb 'make debug' 10; then
    expect 0 '^None of your code was running' typed continue 'print rf->me' variables servers \
        'fiber 3' 'fiber 5' 'print $raft(2)->me' continue
    has '\$1 = 0$'
    has '^server 2: struct raft'
    has '^    role = LAB_'
    has '\$2 = 2$'
    has '^fail, hash '
    has_no 'Python|__lock'

    cp "$root/course/labs/raft/raft.c" .
    expect 2 . student 2A
    expect 0 '^    next_index = \{\[0\] = 0, \[1\] = 0, \[2\] = 0\}$' typed backtrace variables
    has '^\(gdb\) #[0-9]+ +ticker .* at raft\.c:'
fi

# ---- make race covers the lab ----

plant '/^struct raft_start raft_start/,/^}/{/pthread_mutex/d}' ../2B.c
expect 2 '^TestBasicAgree2B, seed 1: data race' student race
# A student who has finished only the elections is told how to check those.
plant ''
expect 2 '^3 passed, 1 failed, [0-9]+ not run' student race
has 'make race PART=2A$'
expect 0 '^3 passed, 0 failed$' student race PART=2A

thorough || facts_exit

plant 's/rf->votes > rf->count \/ 2/rf->votes >= rf->count/'
expect 0 'there must be a leader' picture TEST=TestReElection2A
has '^   1\. .* is cut off'
has_no 'command'

# Only a long log brings this mistake out, but any Raft of part 2B loses entries
# when it restarts.
plant 's/at(rf, index)->term != args->prev_term/last_index(rf) < 30 \&\& &/' ../2B.c
expect 0 '^  state machine safety: ' picture TEST=TestBackup2B
has '^(shrunk to|a search finds the same failure in) [0-9]+ steps'
has_no 'restarts'
plant 's/index > rf->saved.base && at(rf, index)->term != args->prev_term/false/' ../2B.c
expect 0 '^a search finds the same failure' picture TEST=TestRejoin2B
json_has build/failure.json '.no_snapshots'
shows 0 '^5 passed' run build/failure.json --impl ../2B.c --seeds 5

# ---- Each folder remembers its own failure ----

plant '/Followers rule 2/d'
hash=$(student 2A ARGS=--verbose 2>&1 | awk '/^fail +TestInitial/ { print $NF }')
student -C ../other test TEST=TestManyElections2A >/dev/null 2>&1
SERVER=elsewhere expect 0 '^TestInitialElection2A, seed 1: fail' student why ARGS='--seconds 3600'
has '^picture: build/why.html'
shows 1 '^TestInitialElection2A, seed 1: fail' replay
expect 0 " --var 'log\[1\]'" student -n why VAR='log[1]' SERVER=2
has " --server '2'"

# ---- The editor ----

if needs gdb 'the launch configuration' 4; then
    launch() { jq -r ".configurations[0] | $1" .vscode/launch.json | sed "s|\${workspaceFolder}|$PWD|"; }
    mapfile -t task < <(jq -r --arg name "$(launch .preLaunchTask)" \
        '.tasks[] | select(.label == $name) | .command, .args[]' .vscode/tasks.json)
    holds 'the task before the launch works' "${task[@]}"
    # An editor talks to gdb in its machine interface.
    gdb -q -nx --interpreter=mi >"$out" 2>&1 <<END
$(launch '.setupCommands[].text')
-file-exec-and-symbols "$(launch .program)"
-environment-cd "$(launch .cwd)"
-exec-arguments $(launch '.args | join(" ")')
-break-insert -f -t raft_get_state
-exec-run
-exec-continue
variables 1
-exec-continue
END
    has '^\*stopped,reason="breakpoint-hit".*func="raft_get_state"'
    has 'server 1: struct raft'
    has "^fail, hash $hash\$"
fi
shows 2 'needs a compiled plug-in' debug --no-gdb --impl raft.c
! needs clangd-22 || expect 0 'completed, 0 errors' clangd-22 --check=raft.c --check-lines=1

# ---- The summary ----

plant 's/^    rf->votes++;/& printf("a vote for %d\\n", rf->me);/; 1i #include <stdio.h>'
expect 0 '^to see what your code printed, ' student 2A SEEDS=3
expect 0 'server[0-9]: a vote for' sh -c "$(sed -n 's/^to see what[^:]*: //p' "$out")"

# Every candidate reports that it leads.
plant 's/lab_state(rf, rf->term, rf->role,/lab_state(rf, rf->term, rf->role == LAB_CANDIDATE ? LAB_LEADER : rf->role,/'
expect 0 '^60 passed, 0 failed, but a safety rule was broken in [0-9]+ runs' student 2A SEEDS=20
has 'the test passed, but lab_state\(\) revealed a broken rule'
expect 2 '^  (election safety|breaks "no leader without a majority"): ' student replay

# ---- make watch ----

# Its output up to the first wait.
watch_once() (
    set -m
    rm -f "$scratch/watching" && mkfifo "$scratch/watching" || exit
    student watch "$@" >"$scratch/watching" 2>&1 &
    sed '/^Waiting/q' "$scratch/watching"
    kill -- -$!
    wait
)
plant ''
expect 0 '^3 passed, 0 failed' watch_once PART=2A
expect 0 '^fail +TestBasicAgree2B' watch_once TEST=TestBasicAgree2B
facts_end
