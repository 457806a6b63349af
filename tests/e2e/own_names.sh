#!/usr/bin/env bash
# needs: plain-kit stored-samples
# needs: deps-clang
#
# A user's names win over ours (docs/courses.md). The names come from this build,
# so each name that a later version adds is tried as well.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
export LC_ALL=C XDG_CACHE_HOME=$scratch/cache
root=$PWD
# Courses have had tests since 0.4.
jq -r '.[].name' build/stored/9fcce2c/reports/list.json >"$scratch/old-tests" || exit 2
cd "$scratch" || exit 2
cp "$root/tests/plugins/compact/raft.c" .

# course <folder> <its "labs">
course() {
    mkdir -p "$1/tests"
    echo "{\"format\": \"raftlab-course/1\", \"secret\": \"5d1c7e90a3b24f68c0de19b7f4a2836e\",
           \"tests\": [\"tests/*.c\"], \"labs\": $2}" >"$1/course.json"
}

# rows <file> <arguments of raftlab rubric...>: writes each test with its part, and its seeds if it sets any.
rows() {
    "$lab" rubric --expand "${@:2}" |
        jq -s '[.[0].parts[] | .name as $part | .tests[] | select(.test) | {$part, test, seeds}]' >"$1" || echo null >"$1"
}

# ---- A course of 0.4 with names that 0.5 took ----

course old '{"raft": {"parts": {"ours": {"points": 5, "tests": [{"test": "workload"}]},
                                "second": {"points": 5, "tests": [{"test": "TestEpisodeTwo"}]}}},
             "kvraft": {"parts": {"workload": {"tests": [{"test": "TestOwnStore", "points": 1}]}}},
             "shardkv1": {"parts": {"workload": {"tests": [{"test": "TestWorkloadShardKV1", "points": 1}]}}}}'
cat >old/tests/own.c <<'C'
LAB_RULE(leaked_threads, "OWN1", "no thread stays", "it is not joined");
SAFETY_RULE(one_leader, "E301", "the course wants a leader", "there is none");
void workload_start(struct cluster *c) { agree(c, 1, 3, RETRY); }
static int cluster_size(void) { return 3; }

LAB_TEST(TestOwn, "", .part = "workload", .servers = 3) { workload_start(c); sleep_ms(cluster_size()); }
LAB_TEST(TestEpisodeTwo, "the course's own", .part = "episodes", .servers = 3) { check_one_leader(c); }
LAB_TEST(TestWorkloadOwnRSM, "", .servers = 1) { REQUIRE(c, false, leaked_threads, "one stays"); }
LAB_TEST(TestOwnLeader, "", .servers = 1) { REQUIRE(c, false, one_leader, "none"); }
LAB_TEST(TestOwnStore, "", .lab = "kvraft", .servers = 1) { client_new(c); }
C
shows 0 '^part ours +5 of +5' grade ours second --course old --lab raft --impl raft.c --seeds 1
has '^part second +5 of +5'
shows 0 "^TestEpisodeTwo .* the course's own" list TestEpisodeTwo --course old --lab raft
shows 0 '^1 passed' test WORKLOAD --course old
shows 0 '^1 passed' test TestInitialElection2A --course old
shows 1 '^  breaks "leaked threads": one stays' test TestWorkloadOwnRSM --course old
has 'explain OWN1'
shows 0 '^OWN1 leaked threads' explain leaked threads --course old
shows 0 '^W110 built-in leaked threads' explain W110 --course old

# Each of two rules with the same name and code is blamed for its own failures.
skeleton=$root/course/labs/raft/raft.c
shows 1 '^  breaks "one leader": none' test TestOwnLeader --course old --tape own.tape
has 'explain E301'
shows 1 '^  breaks "one leader": none' replay own.tape --course old
shows 1 '^  breaks "built-in one leader": ' test TestInitialElection2A --course old --impl "$skeleton" --tape built-in.tape
has 'explain RL-E301'
shows 1 '^  breaks "built-in one leader": ' replay built-in.tape --course old --impl "$skeleton"

# No built-in row takes a course's test by its name or by a pattern. A part inherits
# settings only if it keeps some of the built-in tests.
rows raft.json --course old --lab raft
json_has raft.json 'map(select(.test == "TestEpisodeTwo").part) == ["second"]'
shows 0 'warning: .*TestEpisodeTwo hides a built-in test' rubric --course old --lab raft
rows kvraft.json --course old --lab kvraft
json_has kvraft.json 'map(select(.test | test("Own|Workload"))) == [{part: "workload", test: "TestOwnStore", seeds: null}]'
rows shardkv1.json --course old --lab shardkv1
json_has shardkv1.json 'map(select(.part == "workload").seeds) == [10]'

# ---- A course that has every new name ----

"$lab" list --json >built-in.json
jq -r '.[].name' built-in.json | grep -vxFf old-tests >new-tests
jq -r --rawfile old old-tests 'group_by(.part)[] | select(all(.name | IN($old | splits("\n")) | not))[0].part' \
    built-in.json >new-parts
"$lab" explain --json | jq -r '.[] | "\(.code) \(.name | gsub(" "; "_"))"' | grep -E '^\w+ \w+$' >rules
cc -E -P -I"$root" "$root/labapi/test.h" | grep -oE '\w+' | sort -u >old-names
tar -xzf "$root/build/plain/kit.tar.gz" ./framework.a ./tests.a
# These include the functions of libraries that our code calls.
nm -Pg --quiet framework.a tests.a | grep -oE '^[a-zA-Z]\w* ' | tr -d ' ' | sort -u | grep -vxFf old-names >symbols

course all "$(jq -Rn --rawfile tests new-tests '[inputs] as $parts | {raft: {parts: (
    ($parts | map({key: ., value: {tests: [{test: .}]}}) | from_entries)
    + {named: {tests: [{test: [$tests | splits("\n") | select(. != "")]}]}})}}' new-parts)"
{
    sed 's/.*/LAB_TEST(&, "", .servers = 1) { check_one_leader(c); }/' new-tests
    awk '{ printf "LAB_TEST(TestPart%d, \"\", .part = \"%s\", .servers = 1) { check_one_leader(c); }\n", NR, $1 }' new-parts
    sed -E 's/(.*) (.*)/LAB_RULE(\2, "\1", "the course says so", "a cause");/' rules
    # Labels avoid clashes with the declarations of libc.
    awk '{ printf "int own%d(void) __asm__(\"%s\");\nint own%d(void) { return %d; }\n", NR, $1, NR, NR }' symbols
} >all/tests/names.c
{
    awk '{ printf "int own%d(void) __asm__(\"%s\");\n", NR, $1 }' symbols
    echo 'LAB_RULE(calls_stay_in_the_course, "OWN1", "a test calls its own functions", "one was replaced");'
    echo 'LAB_TEST(TestCalls, "", .part = "calls", .servers = 3) { agree(c, 1, 3, RETRY); int wrong = 0;'
    awk '{ printf "wrong |= own%d() ^ %d;\n", NR, NR }' symbols
    echo 'REQUIRE(c, !wrong, calls_stay_in_the_course, "another function has answered"); }'
} >all/tests/calls.c
count=$(cat new-tests new-parts | wc -l)
mapfile -t parts <new-parts
shows 0 "^total +$count of +$count\\b" grade named "${parts[@]}" --course all --impl raft.c --seeds 1
shows 0 '^1 passed' test calls --course all --judge
"$lab" explain --json --course all >explained.json || echo null >explained.json
json_has explained.json "map(select(.says == \"the course says so\")) | length == $(wc -l <rules)"
json_has explained.json '[map(.code), map(.name)] | all(length == (unique | length))'
rows ours.json --lab raft
rows theirs.json --course all --lab raft
holds 'the built-in parts lose only the hidden tests' \
    diff <(jq -r '.[].test' ours.json | grep -vxFf new-tests) \
    <(jq -r '.[] | select(.part != "named").test' theirs.json | grep -v '^TestPart[0-9]')

# ---- A folder with the files of two labs ----

holds 'a course is made' "$lab" new --course two
holds 'with a lab of its own' "$lab" new --lab sample two
mkdir both && cp raft.c two/labs/sample/solution/sample.c "$root/course/labs/paxos/solution/paxos.c" both
shows 0 '^1 passed' test TestInitialElection2A --course two --impl both
shows 0 'states' search --course two --impl both --states 20
holds 'which did not build that lab' test "$(find cache -name sample.so)" = ''

thorough || facts_exit

shows 0 'runs' hunt --course two --impl both --seeds 1 --out hunted
shows 0 '^part 2A +([0-9]+) of +\1' grade 2A --course two --lab raft --impl both --seeds 1
if needs c++ 'a solution in C++'; then
    printf '#include "raftapi/raftapi.h"\nint lab, abi;\n' >names.cpp
    read -ra flags < <("$lab" flags --c++)
    holds 'raftapi.h takes no namespace' c++ "${flags[@]}" -fsyntax-only names.cpp
fi

# ---- Our own symbols ----

course inside '{"raft": {}}'
echo 'void workload_start(void); LAB_TEST(TestInside, "", .servers = 1) { (void)c; workload_start(); }' >inside/tests/inside.c
shows 2 'no test file defines workload_start' list --course inside
tar -xzf "$root/build/plain/kit.tar.gz" ./internal
grep -ohE '\btest_\w+\(struct cluster' "$root"/labapi/*.h | cut -d '(' -f 1 >offered
holds 'the functions of the headers are known' grep -x test_play_episode offered
expect 1 '^0$' grep -cxFf offered internal

# ---- A course's own lab with our names, and its handout ----

# The lab calls a function of the course's tests/, which is also one of ours.
cp -R old/tests two
sed -i 's/TestOwnLeader/TestEpisodeFour/' two/tests/own.c
echo 'int runs_of(void) { return 1; }' >two/tests/shared.c
sed -i 's/TestSampleRestarts/TestEpisodeOne/; s/\.servers = 1,/& .part = "2A",/; s/\.crashes = 1/.crashes = runs_of()/
        s/^static uint64_t highest;/&\nint runs_of(void);/' two/labs/sample/tests/tickets.c
sed -i 's/TestSampleRestarts/TestEpisodeOne/' two/labs/sample/lab.json
sed -i 's/"test": "[A-Za-z]*"/"test": "2A"/' two/labs/sample/rubric.json
jq '.tests = ["tests/*.c"] | .labs.raft.parts.ours = {tests: [{test: ["workload", "TestEpisodeTwo"]}]}' \
    two/course.json >edited && mv edited two/course.json
shows 0 '^TestEpisodeOne .* tickets keep rising' list TestEpisodeOne --course two
shows 0 '^1 passed' test 2A --course two
shows 0 '^TestInitialElection2A' list 2A --course two --lab raft
shows 0 '^sample: 1 of 1 tests' handout given --course two --labs 'raft sample' --machines native
json_has given/raftlab/rubrics/raft.json '.parts[0].tests | map(.test) | length == 3 and all(endswith("2A"))'
expect 0 '^3 passed' given/raftlab/raftlab test TestInitialElection2A TestOwn TestEpisodeTwo --impl raft.c
expect 2 'no test or part' given/raftlab/raftlab test TestEpisodeFour --impl raft.c

# Making the symbols local must not keep a helper that only a withheld test uses.
mkdir units && echo units.c >units/units
cat >units/units.c <<'C'
const char *shown_helper(void) { return "a text for students"; }
const char *other_helper(void) { return "a text for the staff"; }
LAB_TEST(TestShown, "", .servers = 1) { test_at(c, shown_helper(), 1); }
LAB_TEST(TestWithheld, "", .servers = 1) { test_at(c, other_helper(), 1); }
C
for cc in cc clang; do
    mkdir $cc
    CC=$cc holds "$cc compiles for a handout" "$root/tools/kit/own_units.sh" "$PWD" "$PWD/units" "$root" "$PWD/$cc" \
        -flto -fPIC -DRAFTLAB_HANDOUT -DUSE_TestShown=used -DUSE_TestWithheld=unused
    expect 0 'for students' strings $cc/own.o
    has_no 'for the staff'
done
facts_end
