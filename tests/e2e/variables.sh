#!/usr/bin/env bash
# needs: compact.so deps-clang
#
# A failure in the solution's own variables (docs/variables.md): the three views and the
# data of pictures are right, and nothing is shown that must not be, or that another run
# has produced. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
cd "$scratch" || exit 2

# The leader does not count itself, and has members of many kinds. MODE is for builds
# that misbehave while they are recorded, when descriptor 4 is their journal.
sed -e 's|int stored = 1; /\* here \*/|int stored = 0; /* \x1b[31m */|' \
    -e 's|^#include <time.h>|&\n#include <string.h>\n#include <unistd.h>\nstatic int starts;|' \
    -e 's|^    int votes;|& unsigned odd : 3; char *motto; struct raft *self; int *unset, *freed; long spare[500], padded[16];\
    struct link { int id; struct link *next; } *chain, *ring, *endless;|' \
    -e 's|^    restore(rf);|& rf->odd = 5; rf->self = rf; rf->motto = strdup("</script>"); rf->spare[2] = -7;\
    for (int i = 0; i < 7; i++) rf->padded[i] = 100001 + i;\
    rf->unset = malloc(8); rf->unset[1] = 3; rf->freed = malloc(8); free(rf->freed);\
    for (int i = 0; i < 103; i++) { struct link **to = i < 3 ? \&rf->chain : \&rf->endless, *node = malloc(sizeof(*node));\
        *node = (struct link){7 + i, *to}; *to = node; }\
    rf->ring = calloc(1, sizeof(*rf->ring)); rf->ring->next = rf->ring;\
#if MODE == 1\
    if (write(4, "", 0) == 0) usleep(1);\
#elif MODE == 2\
    (void)!write(4, "\\1\\5\\33[31m\\6", 8);\
#endif|' \
    -e 's|^        log_append(rf, rf->saved.current_term, command);|& starts++;\
    struct link *head = rf->chain; if (starts == 2) { rf->chain = head->next; free(head); } /* pops */|' \
    "$root/tests/plugins/compact/raft.c" >bug.c
line_of() { grep -nF -m 1 -- "$1" bug.c | cut -d : -f 1; }
# build <plug-in> <option of raftlab flags> <options of the compiler...>
build() {
    # shellcheck disable=SC2046,SC2086 # the flags are words
    "${CC:-cc}" $("$lab" flags $2) -w "${@:3}" -o "$1" bug.c
}
data_of() { sed -n '/^<script id="data"/,/^<\/script>/p' "$1" | sed '1d; $d' >"$1.json"; }
build plain.so '' && build lines.so --lines || exit 2
failing=(TestFailAgree2B --seed 1)
why=(why "${failing[@]}" --seconds 3600 --verbose --impl ./plain.so)

# ---- The final variables
shows 1 '^  your variables at [0-9.]+ s:$' test TestFailAgree2B TestRejoin2B --impl ./plain.so --verbose
has '^    commit_index +1 +1 +1$'
has '^    saved\.log\[\]\.command +c1( c2)? +c1( c2)? +c1( c2)?$'
has '^    role .*LAB_LEADER'
has '^    peers\[\]\.match_index .* 2'
[ "$(grep -c 'your variables' "$out")" = 1 ] && [ "$(grep -c '^fail ' "$out")" = 2 ] &&
    [ "$(sed -n '/your variables/,/^$/p' "$out" | wc -l)" -le 25 ]
fact "only the first failure has them, in 25 lines at most" $?
shows 0 '^1 passed' test TestInitialElection2A --impl ./plain.so
has_no variables

# ---- The whole table, and what one server did
shows 1 '^your variables at' "${why[@]}" --server 2 --lines-impl ./lines.so
has '^  odd +5 +5 +5$'
has '^  motto +"</script>" '
has '^  unset\[\] +\(unset\) 3 '
has '^  freed +\(freed\) '
has '^  spare\[\] +0 0 -7 +0 0 -7 '
has '^  padded\[\] +100001 100002 100003 [0-9 ]*\.\. '
has '^  chain +\(linked\) '
has '^  chain\[\]\.id .* 9 8 7( |$)'
has '^  ring\[\]\.id +0 +0 +0$'
has '^  endless +\(linked, too long\) '
has '^  starts .*2'
has_no '^  (self|record_unit|config)'
has '^what your code did before the failure:'
has 'server 2, in [a-z_]+\(\), got \{term:1, success:true.* from server . for its AppendEntries'
has_no '^  at .* s server [01],'
shows 1 "^[> .]+$(line_of 'int stored = 0;') \| +int stored = 0;$" "${why[@]}" --lines-impl ./lines.so
has_no $'\033'
shows 1 '^lines are not shown for a compiled plug-in' why "${failing[@]}" --seconds 3600 --impl ./plain.so --server 2
has '^  saved.log_count +1 +2 +2$'

thorough || facts_exit

# ---- Types whose values are easy to get wrong
# shown <compiler> <source in tests/data/variables> <options...>: the rows of the struct
# `shown` are those of the source's comments.
read -ra flags < <("$lab" flags)
cc "${flags[@]}" -w -c -Draft_make=inner_make -o inner.o "$root/tests/plugins/compact/raft.c"
cc "${flags[@]}" -c -o start.o "$root/tests/data/variables/start.c"
shown() {
    local source=$root/tests/data/variables/$2 language=()
    [[ $2 == *.c ]] || language=(--c++)
    read -ra flags < <(CXX=$1 "$lab" flags "${language[@]}")
    "$1" "${flags[@]}" -w "${@:3}" -o shown.so "$source" start.o inner.o &&
        "$lab" why TestInitialElection2A --seed 1 --time-limit 1 --verbose --impl ./shown.so >table
    holds "the table is right for $*" diff <(sed -nE 's,.*(/\*|//) => ,,p' "$source" | sed 's, \*/$,,') \
        <(awk -F '  +' '/^  shown\./ { print substr($2, 7) " = " $3 }' table)
}
shown cc types.c
shown c++ types.cpp

shown cc types.c -O2 -gdwarf-4
shown c++ types.cpp -gdwarf-4
if needs clang 'types with clang' 2; then
    shown clang types.c
    shown clang++ types.cpp
fi

# variant <plug-in> <script of sed>: the correct Raft with these changes, and with lines.
variant() {
    # shellcheck disable=SC2046 # the flags are words
    sed "$2" "$root/tests/plugins/compact/raft.c" >"$1.c" &&
        "${CC:-cc}" $("$lab" flags) -w -o "$1.so" "$1.c" &&
        "${CC:-cc}" $("$lab" flags --lines) -w -o "$1-lines.so" "$1.c"
    with=(--seed 1 --seconds 3600 --verbose --impl "./$1.so" --lines-impl "./$1-lines.so")
}
handler='/^void on_AppendEntries/,/^}/'
# The blamed handler lingers, so that the run ends in the applier that it has woken.
variant trusting "s/term_at(rf, prev) == args->prev_log_term/true/
    $handler s/pthread_mutex_unlock(&rf->mu);/& for (int i = 0; i < 999; i++) { pthread_mutex_lock(\&rf->mu); & }/"
shows 1 'state machine safety' why TestRejoin2B "${with[@]}"
has '^  at .* s server ., handling AppendEntries'
variant forgetful '/^struct raft \*raft_make/,/^}/ s/restore(rf);/& rf->saved.log_count = 0;/'
shows 1 'while starting, came back with saved.log_count = 0 \(before the crash: [1-9]' why TestPersist12C "${with[@]}"
# A stall shows the refusal at which progress stopped, and what the leader made of it.
sed 's/refused(rf, peer, &reply);/rf->role = LAB_FOLLOWER; reset_election_timer(rf); report(rf);/' \
    "$root/tests/plugins/compact/raft.c" >refusing.c
shows 1 'changed .*role from LAB_LEADER to LAB_FOLLOWER' why TestFailAgree2B --seed 1 --seconds 3600 --impl refusing.c
# This one is slow once the time of the failure has passed, as in a storm of messages.
variant slow "s/int stored = 1;/int stored = 0;/
    $handler s/pthread_mutex_lock(&rf->mu);/& if (now_ms() > 3603000) for (volatile int i = 0; i < 200000000; i++) {}/"
expect 1 '^picture: ' timeout 600 "$lab" why TestFailAgree2B "${with[@]/3600/60}"

# ---- The history of a variable, with each compiler
for compiler in gcc clang; do
    needs $compiler "lines with $compiler" 3 || continue
    CC=$compiler shows 1 "commit_index: 0 -> 1 +bug.c:$(line_of 'rf->commit_index = n;') in advance_commit_index, called at" \
        why "${failing[@]}" --impl bug.c --std c11 --var commit_index
    has "server./Raft.AppendEntries +commit_index: 0 -> 1 +bug.c:$(line_of 'rf->commit_index = commit;') in "
    [ "$(grep -c 'commit_index: ' "$out")" = 6 ]
    fact "and each server has its first value and one change" $?
done
shows 1 "chain\[0\].id: 9 -> \(gone\) +bug.c:$(line_of '/* pops */') in " "${why[@]}" --lines-impl ./lines.so --var chain
has_no 'id: [78] ->'
shows 1 'saved.log\[0\].term: 1' "${why[@]}" --var 'log[0]' --server 1
has_no 'log\[1\]|server[02]'
shows 0 'saved.current_term: [0-9]+ -> \(gone\) +the server has stopped' \
    why TestPersist12C --seed 1 --impl "$root/build/plain/compact.so" --var current_term
shows 2 "no such variable can be shown; your servers have .*commit_index" "${why[@]}" --var commit
shows 2 'lines-impl gone.so: No such file' "${why[@]}" --lines-impl gone.so
rejects 'lines-impl gone.so: No such file' test TestInitialElection2A --impl ./plain.so --lines-impl gone.so
shows 2 'has the servers 0 to 2' "${why[@]}" --var role --server 3

# ---- Only what is known to be of this run
strip -o bare.so plain.so
shows 1 'the plug-in has no debug information' test "${failing[@]}" --impl ./bare.so
first=$(grep '^fail ' "$out" | awk '{ print $NF }')
build shy.so '' -DMODE=1 && build shy-lines.so --lines -DMODE=1 && build forger.so '' -DMODE=2
shows 1 'the run changed when it was repeated' test "${failing[@]}" --impl ./shy.so
has_no 'commit_index +[0-9]'
shows 1 'did not repeat this run exactly' "${why[@]}" --lines-impl ./shy-lines.so --var commit_index
has 'commit_index: 0 -> 1$'
objcopy --remove-section .debug_line lines.so lineless.so
shows 1 'they could not be found in the build' "${why[@]}" --lines-impl ./lineless.so --var commit_index
shows 1 'their recording is damaged' test "${failing[@]}" --impl ./forger.so
has "^fail .* $first\$"
has_no $'\033'

# ---- Neither references nor grades
shows 2 'only your own servers' why "${failing[@]}" --var role
cp "$root/build/plain/raft.so" copy.so
shows 2 'only your own servers' why "${failing[@]}" --var role --impl ./copy.so
"$root/tests/stages/cut.sh" kvraft "$("$root/tests/stages/cut.sh" kvraft | tail -n 1 | awk '{ print $NF }')" >kv.c
shows 2 'your servers have ' why TestBasic3A --seed 1 --impl kv.c --var @
has_no 'commit_index|voted_for|service\.'
shows 1 'TestFailAgree2B' grade TestFailAgree2B --impl ./plain.so --seeds 1 --no-judge --explain graded
has_no 'your variables'
ls graded/*.html >/dev/null && ! grep -q '^"variables":' graded/*.html
fact "and the pictures of a grade have none" $?

# ---- Pictures
shows 1 'picture: small.html' shrink "${failing[@]}" --seconds 3600 --impl ./plain.so --lines-impl ./lines.so -o small.json
data_of small.html
# The shrunk run waits for minutes, so only the test's own run is recorded whole.
json_has small.html.json '.runs | length == 2 and .[1].variables.since == 0 and
    all(.variables | .note == "" and (.steps | length) > 9)'
# shellcheck disable=SC2016 # variables of jq
json_has small.html.json '.runs[1].variables | .names as $names | .log |
    [$names[.command, .term, .length], .adds] == ["saved.log[].command", "saved.log[].term", "saved.log_count", 0]'
# shellcheck disable=SC2016
json_has small.html.json '.runs[1].variables as $v | any($v.writes[]; $v.names[.[2]] == "commit_index" and
    $v.texts[.[3]] == "1" and .[5] >= 0 and ($v.texts[.[5]] | test("^bug.c:[0-9]+ in advance_commit_index")))'
! grep -q 'int stored' small.html
fact "a saved page has no source text" $?
facts_end
