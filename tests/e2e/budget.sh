#!/usr/bin/env bash
# group: tools
# covers: tester/grade/budget.* tester/grade/worker.* tester/grade/exam.*
#
# A submission that stays below the limits of each run is stopped by the rubric's
# budget, keeps the points that it has earned, and is told what was not run.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# In clusters of seven, each tick computes for milliseconds: a run takes a minute.
mkdir -p "$scratch/class"
source=$scratch/class/slow.c
sed 's/^        tick(rf);$/& for (volatile int i = 0; rf->config.count == 7 \&\& i < 9000000; i++) {}/' \
    tests/plugins/compact/raft.c >"$source"
holds "it compiles" "$lab" build "$source" -o "$scratch/slow.so"
cat >"$scratch/rubric.json" <<'END'
{"budget_s": 1, "seeds": 1, "points": 3, "parts": [
  {"name": "A", "tests": [{"test": "TestInitialElection2A"},
                          {"test": "TestManyElections2A", "gate": "*"}]},
  {"name": "B", "tests": [{"test": "TestBasicAgree2B", "needs": "A"}, {"search": 100}]}]}
END
terms=(--rubric "$scratch/rubric.json" -j 1)
said='3 tests worth 9 points were not run, because the submission used up its budget of 1 s'

shows 1 "^$said" grade "${terms[@]}" --impl "$scratch/slow.so" --out "$scratch/out.d"
json_has "$scratch/out.d/report.json" '.status == "graded" and .score == 3 and
    .over_budget == {budget_s: 1, tests: 3, points: 9} and
    [.tests[] | [.verdict, .over_budget]] == [["pass", null]] + [range(3) | ["not run", true]]'
for file in results.json student/{feedback.txt,junit.xml,results.tap,report.json}; do
    holds "$file names the budget" grep -q 'used up its budget' "$scratch/out.d/$file"
done

sed 's/"budget_s": 1/"budget_s": 0/' "$scratch/rubric.json" >"$scratch/wrong.json"
shows 2 'budget_s: must be' grade --rubric "$scratch/wrong.json"

thorough || facts_exit
shows 0 '^for the staff: slow: .* not run: over the budget of 1 s' \
    batch "$scratch/class" "${terms[@]}" --out "$scratch/grades"
holds "grades.csv names the budget" grep -q '^slow,graded,.*over the budget' "$scratch/grades/grades.csv"

# Without a compiler nothing can run, so these show that no new time is granted.
for change in '.points = 4' '.parts[1].tests += [{test: "TestFailAgree2B"}]'; do
    jq "$change" "$scratch/rubric.json" >"$scratch/changed.json"
    CC=none shows 0 '^0 graded, 1 kept from before, 0 not' \
        batch "$scratch/class" --rubric "$scratch/changed.json" --out "$scratch/grades"
done
facts_end
