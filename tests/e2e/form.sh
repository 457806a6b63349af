#!/usr/bin/env bash
# needs: plain-kit
#
# A flaw of form costs only the tests that are about it, and hides no harm in the others
# (docs/grading.md). tools/mutants/form.py measures every mutant.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC
export XDG_CACHE_HOME=$scratch/cache
form=tools/mutants/form.py report=$scratch/report.json impl=$scratch/impl
failures='[.tests[] | select(.points_earned < .points) | .name, .failure.code]'

# plants <lab> <mutant>...: $impl is the reference with these bugs.
plants() {
    local mutant
    rm -rf "$impl" && cp -R "course/labs/$1/solution" "$impl"
    for mutant in "${@:2}"; do
        holds "$mutant applies" patch -s -p5 -d "$impl" -i "$PWD/course/labs/$1/mutants/$mutant.patch"
    done
}

# ---- A needless view ----

plants pb 77-empty-view
shows 1 'view 2 changes nothing; that costs no points.*W115' \
    grade views TestPBAlone TestPBFailover --lab pb --impl "$impl" --seeds 2 --verbose --report "$report"
json_has "$report" "$failures == [\"TestViewFailures\", \"PB7\"]"
shows 0 'This rule of form' explain PB7 --lab pb

# ---- A lagging maximum hides no disagreement ----

episodes=(test TestPaxosEpisodeThree --lab paxos --impl "$impl" --seeds 10 --no-diagnosis --report "$report")
plants paxos 83-late-max
shows 0 'although that peer has started instance.*W115' "${episodes[@]}"
plants paxos 83-late-max 01-ignores-accepted
shows 1 'one decision' "${episodes[@]}"
json_has "$report" '[.tests[].runs[].code | values] | unique == ["PX1"]'

# ---- A check for races is about no rule of form, and its judge agrees ----

plants mapreduce 03-one-at-a-time
shows 1 'parallel tasks' grade jobs races --lab mapreduce --impl "$impl" --seeds 1 --report "$report"
json_has "$report" "$failures == [\"TestMRParallel\", \"MR4\"]"

# ---- A course's own rules ----

course=$scratch/course tests=$scratch/course/labs/sample/tests
holds 'a course is made' "$lab" new --course "$course"
holds 'a lab is made' "$lab" new --lab sample "$course"
cat >"$tests/cost.c" <<'T'
#include "labapi/test_more.h"
#include "labs/sample/sample.h"
LAB_FORM_RULE(low_cost, "S8", "it is cheap", "it polls");
LAB_RULE(an_answer, "S9", "it answers", "it sleeps");
#define TEST(name, ...) LAB_TEST(name, "", .servers = 1, .kinds = {"sample"}, __VA_ARGS__)
static void overspend(struct cluster *c) { REQUIRE(c, false, low_cost, "it costs %d", 7); }
TEST(TestCost) { overspend(c); }
LAB_TEST_ABOUT(TestCost, "low cost");
TEST(TestOther) { overspend(c); }
TEST(TestHarm) { overspend(c); REQUIRE(c, false, an_answer, "it is silent"); }
TEST(TestLater) { sleep_ms(1); }
T
cat >"$course/labs/sample/rubric.json" <<'T'
{"seeds": 1, "parts": [
  {"name": "form", "tests": [{"test": "TestCost", "gate": "TestCost"}]},
  {"name": "harm", "tests": [{"test": "TestHarm", "gate": "TestHarm"}]},
  {"name": "rest", "tests": [{"test": "TestOther", "needs": "form"}, {"test": "TestLater", "needs": "harm"}]}]}
T
own=(--course "$course" --lab sample --impl "$course/labs/sample/solution")
shows 1 'it costs 7; that costs no points' grade "${own[@]}" --verbose --report "$report"
json_has "$report" '[.tests[] | .failure.code // .blocked_by // .verdict] == ["S8", "S9", "pass", "TestHarm"]'
for name in 'low_cost' 'an answer'; do
    sed -i "s/ABOUT(TestCost, [^)]*)/ABOUT(TestCost, \"$name\")/" "$tests/cost.c"
    shows 2 "cost.c:7: TestCost: it is about \"$name\", which is no rule of form" test TestCost "${own[@]}"
done
sed -i 's/ABOUT(TestCost, /ABOUT(TestCots, /' "$tests/cost.c"
shows 2 'cost.c:8: TestCots: LAB_TEST_ABOUT\(\) must name a test of the same file' test TestCost "${own[@]}"

# ---- Drawn mutants ----

thorough || {
    tally $form --each 1 shardctrler
    facts_exit_because 'the short form tries one mutant'
}
tally $form --each 1
expect 1 'by PX1, which is no rule of form' $form course/labs/paxos/mutants/01-ignores-accepted.patch
expect 2 'neither a patch nor a lab' $form sheep
facts_end
