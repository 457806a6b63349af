#!/usr/bin/env bash
# needs: plain-kit mutants/raft/03-*.so
#
# A run that a check cannot decide is no failure, and an interrupted grade has no score
# (docs/grading.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD
cd "$scratch" || exit 2

# ---- Undecided runs ----

# These open changes lead from each of seven values to each other, in too many orders.
abd=staff/labs/abd
mkdir -p staff class && cp -R "$root/tests/data/abd/course/labs" staff && rm $abd/tests/* && cp -R $abd/solution class/ada
cat >$abd/tests/hard.c <<'T'
#include "labs/abd/abd.h"
#include "labapi/test_history.h"
SAFETY_RULE(a_register, "U1", "it is a register", "none");
static void setup(struct cluster *c) { history_begin(c, "register", a_register, NULL); }
static void record_a_hard_history(struct cluster *c)
{
    struct bytes values[9];
    for (int i = 0; i < 9; i++) values[i] = bytes_of(&"012345678"[i], 1);
    history_call(c, .id = 100, .function = "write", .value = &values[0]);
    history_return(c, .id = 100);
    for (int i = 0; i < 49; i++)
        if (i / 7 != i % 7) history_call(c, .id = i, .function = "cas", .expected = &values[i / 7], .value = &values[i % 7]);
    history_call(c, .id = 101, .function = "cas", .expected = &values[7], .value = &values[8]);
    history_call(c, .id = 102, .function = "read");
    history_return(c, .id = 102, .value = &values[8]);
}
#define TEST(name) LAB_TEST(name, "a test", .part = "own", .servers = 3, .kinds = {"abd"}, .setup = setup)
TEST(TestEasy) { sleep_ms(1); }
TEST(TestAlways) { record_a_hard_history(c); }
TEST(TestSometimes) { if (lab_random(c, 2)) record_a_hard_history(c); }
TEST(TestOrWrong) { if (lab_random(c, 2)) record_a_hard_history(c); else REQUIRE(c, false, a_register, "it is not"); }
T
echo '{"format": "raftlab-course/1", "labs": {"abd": {}}}' >staff/course.json
rubric() {
    echo '{"seeds": 1, "seed": '"$2"', "safety_cap": 0.5, "cap_unfinished": true, "parts": [{"name": "own", "tests": [
        {"test": "TestEasy", "points": 8}, {"test": "'"$1"'", "points": 2}]}]}' >$abd/rubric.json
}
course=(--course staff --lab abd -j 1)

rubric TestSometimes 3
shows 0 '^total +10 of +10 ' grade "${course[@]}" --no-judge
json_has report.json '.replaced == 1 and .provisional == null'

thorough || facts_exit

shows 1 '^0 passed, 0 failed, 1 not judged$' test TestSometimes --seed 3 "${course[@]}"
has 'the search gave up'
has 'explain E909 --course staff --lab abd$'
shows 0 '^total +10 of +10 ' grade "${course[@]}" --verify
has 'other seeds replaced 1 run '
json_has report.json '.replaced == 1 and .provisional == null and .tests[1].runs[0].seed == "1000000003"'
shows 0 '^2 tasks pass' next --seed 3 --seeds 1 "${course[@]}"

# The other seed counts as the first would have.
rubric TestOrWrong 1
shows 1 '^total +5 of +10 ' grade "${course[@]}" --no-judge
json_has report.json '.replaced == 1 and .safety_cap.reason == "unsafe" and .tests[1].failure.seed == "1000000001"'

rubric TestAlways 1
batch=(batch class --course staff --out grades -j 1)
shows 0 '^for the staff: ada: provisional; TestAlways has undecided runs: capped' "${batch[@]}"
has 'with "undecided" in the column "accept"'
json_has grades/reports/ada/report.json '.score == 5 and .failed == 0 and .not_judged == 1 and .tests[1].verdict == "not judged"'
holds 'the student is told' grep -q 'could not be decided, so its points wait for the staff' grades/reports/ada/student/feedback.txt
printf 'name,accept,reason\nada,undecided,an honest design\n' >accepted.csv
shows 0 ' 10 of 10 +graded +ada' "${batch[@]}" --corrections accepted.csv
has_no '^for the staff'

# ---- An interrupted grade ----

echo '{"budget_s": 100000, "parts": [{"name": "all", "tests": [{"test": "TestFailNoAgree2B", "seeds": 1, "points": 1},
    {"test": "TestInitialElection2A", "seeds": 100000, "points": 1}]}]}' >long.json
for brief in '' --brief; do
    until_shown 'fail +TestFailNoAgree2B' "$lab grade $brief --rubric long.json --report never.json -j 1 --impl $root/build/plain/mutants/raft/03-*.so"
    fact 'the status says so' $((status != 130))
    has '^The failures so far'
    has '^  a leader committed an entry [a-z ]+, in TestFailNoAgree2B'
    has 'next: .* replay TestFailNoAgree2B --seed 1 '
    has_no '^total|^part|Where the points'
done
holds 'there is no report' test ! -e never.json
facts_end
