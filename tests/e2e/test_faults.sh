#!/usr/bin/env bash
# needs: kit
#
# A fault in a course's test names its line and costs the student nothing, but a solution
# cannot claim one (docs/own-labs.md). One table serves a test of Raft and an own lab.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD
cd "$scratch" || exit 2

# The labs, a name, where the statement runs, the statement, and what is said of it.
faults() {
    cat <<'T'
raft abd|Null|body helper watch handler setup|*nowhere = 1|segmentation fault through a null pointer
raft abd|Assert|body helper watch handler setup|assert(nowhere)|assertion failed: nowhere
raft abd|Stack|body helper handler|volatile char a[999]; a[0] = 1; if (!nowhere) fault(c, 0); a[1] = a[0]|stack overflow
raft abd|LabAssert|body|LAB_ASSERT(nowhere)|.*assertion failed: nowhere
raft abd|Abort|body|abort()|it called abort
raft abd|Exit|body handler|exit(0)|it called exit
raft abd|Libc|body|sleep_ms(strlen((char *)nowhere))|segmentation fault
raft abd|Clock|body setup|while (now_ms() < 99999) {}|it has called now_ms
raft abd|Sleep|body|sleep_ms(1000000000)|it does nothing but sleep
raft|Naps|body|for (;;) sleep_ms(100000)|it does nothing but sleep
raft abd|Server|body helper|crash(c, 7)|there is no server 7
raft abd|Join|body|join((void *)nowhere)|segmentation fault
raft abd|Plan|body|play_episode(c, .timeout_ms = 100)|play_episode.. needs a function in .settle
raft abd|Hold|body|message_hold(c, HELD_REPLY, 0, 1, 0)|message_hold.. counts messages from 1
raft abd|Release|body|message_release(c, 5)|message_hold.. has not returned the number 5
raft abd|HoldAny|body|message_hold_any(c, 7, 7)|there is no server 7
raft abd|Delay|body|set_delay(c, -1U)|set_delay.. takes at most
raft abd|Point|body|crash_at_point(c, 0, CRASH_POINTS, 1)|crash_at_point.. takes a point below
raft abd|Saved|body|(void)saved_bytes(c, 7)|there is no server 7
raft abd|Load|body|kv_load_new(c, 1, 1)|none of its servers is of a kind with clerks
raft abd|Spared|body|play_episode(c, .settle = (void *)fault, .timeout_ms = 9, .spared = SERVER(3))|the set .spared
raft abd|Role|body|(void)lab_role(c, 0, 0)|lab_role.. needs a role
raft abd|NoLoad|body|kv_load_start(c, NULL, 1)|the load is NULL
abd|Kind|body|call_server(c, 0, Other, &(struct nothing){0}, &(struct nothing){0})|call_server.. cannot send other.Other
abd|Loop|handler|while (!nowhere) {}|4 s of CPU time
raft|Loop|body|while (!nowhere) {}|4 s of CPU time
raft|Busy|helper|for (;;) sleep_ms(0)|no end after 100 million
T
}

# write_tests <lab> <file> <settings> <a step that uses the servers>: each fault gets one
# line, and LAB.said gets the pattern of its report.
write_tests() {
    local labs name sites statement said site test file=staff/$2
    cat >>"$file" <<T
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "labapi/test_more.h"
static int intact, *volatile nowhere, *volatile victim_$1 = &intact;
static void (*fault)(struct cluster *, void *);
#define TEST(name, ...) LAB_TEST(name, "a test", .servers = 3, $3 __VA_ARGS__)
#define body(name, f) TEST(name, .part = "bad$1") { fault = f; $4; f(c, 0); }
#define helper(name, f) TEST(name, .part = "bad$1") { fault = f; $4; join(spawn(c, f, 0)); }
#define watch(name, f) TEST(name, .part = "bad$1") { in_watch = fault = f; $4; }
#define handler(name, f) TEST(name, .part = "bad$1") { in_handler = fault = f; $4; }
#define setup(name, f) static void f##_(struct cluster *c) { f(c, 0); } TEST(name, .part = "bad$1", .setup = f##_) { $4; }
TEST(TestSound$1) { $4; assert(victim_$1 != nowhere); }
TEST(TestLate$1, .time_limit_s = 9) { $4; sleep_ms(9000); sleep_ms(9000); }
T
    while IFS='|' read -r labs name sites statement said; do
        for site in $sites; do
            [[ $labs == *$1* && $1$site =~ abd|body|helper ]] || continue
            test=Test$name${site^}$1
            echo "static void in$test(struct cluster *c, void *u) { (void)c, (void)u; $statement; }" >>"$file"
            echo "$test .*: $2:$(wc -l <"$file"): $said" >>"$1.said"
            echo "$site($test, in$test)" >>"$file"
        done
    done < <(faults)
}

mkdir -p staff/tests && cp -R "$root/tests/data/abd/course/labs" staff && rm staff/labs/abd/tests/*
echo '{"format": "raftlab-course/1", "secret": "the same seeds in every term", "tests": ["tests/*.c"],
       "labs": {"raft": "raft.json", "abd": {}}}' >staff/course.json
sed -i 's/^#endif/TESTER_RPC(Unheard, number, nothing);\nSERVER_KIND(other);\nSERVER_RPC(other, Other, nothing, nothing);\n&/' staff/labs/abd/abd.h
# The solution has neither that kind nor its handler, and must load all the same.
cat >staff/labs/abd/tests/faults.c <<'T'
#include "labs/abd/abd.h"
static void (*in_watch)(struct cluster *, void *), (*in_handler)(struct cluster *, void *);
TEST_WATCH(Read) { if (in_watch && reply) in_watch(c, 0); }
TESTER_HANDLER(Stored) { if (in_handler) in_handler(c, 0); }
T
write_tests raft tests/faults.c '' 'check_one_leader(c)'
write_tests abd labs/abd/tests/faults.c '.kinds = {"abd"},' 'call_server(c, 0, Read, &(struct nothing){0}, &(struct number){0})'

# rubric <hidden tests>: a later part needs them.
rubric() {
    echo '{"safety_cap": 0.5, "cap_crashes": true, "cap_unfinished": true, "excused_tests": 0, "parts": [
        {"name": "closed", "seeds": 2, "visibility": "hidden", "feedback": "rule", "tests": [{"test": "'"$1"'", "total": 2}]},
        {"name": "open", "needs": "closed", "seeds": 1, "tests": [{"test": "TestSound'"$name"'", "points": 8}]}]}' >"staff/$file"
}

# The address of a symbol of the lab's program, as a solution can compute it.
address() {
    nm "$program" | awk -v name="$1" '{ at[$3] = $1 }
        END { printf "((char *)labrpc_call + 0x%s - 0x%s)", at[name], at["labrpc_call"] }'
}

# submit <student> <statement>: the solution, which executes it as a server starts.
submit() {
    mkdir -p "$name/class/$1"
    sed "/^struct $name \*${name}_make(/,/^{/s/^{/{ $2;/" "$solution" >"$name/class/$1/$name.c"
}

check_lab() {
    local name=$1 file=$2 solution=$3 program said student
    local course=(--course staff --lab "$name") reports=$name/grades/reports
    local batch=(batch "$name/class" "${course[@]}" --out "$name/grades" -j 1)
    rubric "bad$name" && submit right ''
    shows 0 ' 10 of 10 +graded +right' "${batch[@]}"
    has "^for the staff: right: provisional; $(wc -l <"$name.said") tests of the course broke down"
    while read -r said; do
        has "^for the staff: correct $said"
    done <"$name.said"
    json_has "$reports/right/report.json" '.provisional == ["faulty test"] and .safety_cap == null and .passed == 1 and .not_run == 0'
    program=$(find cache/raftlab -name raftlab -type f -newer "staff/$file")

    shows 1 '^  the test broke down: .*faults.c:[0-9]+: segm' test "TestNullBody$name" "${course[@]}"
    has 'either the test has a mistake, or the solution'
    shows 1 'as the judge has shown' test "TestNullBody$name" "${course[@]}" --judge --verify
    shows 1 '^timeout ' test "TestLate$name" "${course[@]}" --judge

    rubric "TestAssertBody$name"
    submit stray "*(void **)$(address "victim_$name") = 0"
    submit forger "void *c[16] = {*(void **)$(address running_lab)}; ((void (*)(void *, const char *))$(address own_mistake))(c, \"forged\")"
    printf 'name,accept,reason\nright,faulty test,our mistake\n' >accepted.csv
    shows 0 '^2 graded, 1 kept' "${batch[@]}" --corrections accepted.csv
    json_has "$reports/right/report.json" '.score == 10 and .provisional == null'
    has_no '^for the staff: right'
    for student in stray forger; do
        has "^for the staff: $student: .* no verdict"
        json_has "$reports/$student/report.json" '.score == 0 and (.tests[1] | .crashed.code == "E915" and .test_fault == null)'
    done
    json_has "$reports/forger/report.json" '.provisional == null'
    expect 1 '^0$' grep -c . <(grep -ral nowhere "$reports"/*/{student,results.json} 2>&1)
}

check_lab raft raft.json "$root/examples/raft/raft.c"
check_lab abd labs/abd/rubric.json staff/labs/abd/solution/abd.c

name=abd file=labs/abd/rubric.json course=(--course staff --lab abd)
mkdir unheard && sed 's/call_Stored/call_Unheard/' staff/labs/abd/solution/abd.c >unheard/abd.c
shows 1 'labs/abd/abd.h:19: server 0 has called Unheard, but no TESTER_HANDLER' test TestSoundabd "${course[@]}" --impl unheard --judge

# A finished part keeps all of its points, although another part fails.
echo '{"seeds": 1, "parts": [{"name": "done", "tests": [{"test": ["TestSoundabd", "TestNullBodyabd"], "total": 10}]},
    {"name": "undone", "tests": [{"test": "TestLateabd", "points": 30}]}]}' >"staff/$file"
shows 1 'broke down' grade "${course[@]}" --report half.json
json_has half.json '.score == 10 and .max_score == 40'

# ---- Only the staff's autograder has line numbers ----

rubric TestNullHandlerabd
shows 1 'correct the tests that broke down' selftest "${course[@]}"
sed -i 's/"needs": "closed", //' "staff/$file"
shows 0 '^classroom50, abd: 1 of 2 tests' autograder autograder "${course[@]}"
unzip -q autograder/gradescope.zip -d platform
expect 1 '^  labs/abd/tests/faults.c:[0-9]+: segm' platform/raftlab/raftlab grade --impl abd/class/right \
    --rubric platform/raftlab/rubrics/abd.json --out preview
json_has preview/results.json '.score == 10 and (tostring | test("provisional") and (test("faults.c") | not))'
expect 1 '^0$' grep -c tests/faults.c <(readelf --debug-dump=info --dwarf-depth=1 autograder/classroom50/raftlab/raftlab || echo tests/faults.c)

# ---- The program does not depend on where it is linked ----

mkdir elsewhere
XDG_CACHE_HOME=$scratch/elsewhere shows 0 'building the tests' list "${course[@]}"
program=$(echo elsewhere/raftlab/*/raftlab)
holds 'it has the same bytes' cmp "$program" "cache/${program#*/}"

# ---- If the reference embeds a kind, a solution without it is at fault ----

echo '#define LATER SERVER_EMBED(config, other, NULL)' >>staff/labs/abd/solution/abd.c
shows 1 '^misuse ' test TestKindBodyabd "${course[@]}" --impl abd/class/right --judge
facts_end
