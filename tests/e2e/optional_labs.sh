#!/usr/bin/env bash
# needs: plain-kit stored-samples
#
# The labs that use only labapi/. The skeleton earns no points, and other correct designs earn all.
# Each patch in mutants/ breaks the rule that its row of "Common mistakes" or its line Rule: promises.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC
export XDG_CACHE_HOME=$scratch/cache
course=$scratch/course
mkdir "$course"
echo '{"format": "raftlab-course/1", "secret": "a secret of this test",
       "labs": {"mapreduce": {"safety_cap": 0.5}}}' >"$course/course.json"

# Under the policy "mixed", ten seeds in a row cover all of its schedulers.
seeds=(--seeds $((10 * EFFORT)))
cases=0
for name in $(tools/manifest.sh labapi); do
    folder=course/labs/$name
    mkdir "$scratch/$name" && cp "$folder"/*.[ch] "$scratch/$name" && rm "$scratch/$name/$name.h"
    shows 1 . grade --lab "$name" --impl "$scratch/$name" --seeds 1 --report "$scratch/$name.json"
    json_has "$scratch/$name.json" '.score == 0 and .intake.unchanged'
    # A grade stops early, so run each test. None may break down on servers that do nothing.
    shows 1 . test --lab "$name" --impl "$scratch/$name" --no-diagnosis --report "$scratch/$name.json"
    json_has "$scratch/$name.json" 'all(.tests[].runs[]; .verdict != "internal")'
    holds "the mutants of $name break the promised rules" tools/mutants/judge.py "$folder"/mutants/*.patch
    cases=$((cases + $(grep -c '^case ok ' "$out")))
done
counted 'cases of mutants' $cases "$(cat course/labs/*/mutants/*.patch | grep -c '^Test:')"

# Other correct designs keep all points.
for patch in course/labs/*/mutants/right/*.patch; do
    name=$(cut -d/ -f3 <<<"$patch")
    rm -rf "$scratch/variant" && cp -R "course/labs/$name/solution" "$scratch/variant"
    holds "$patch applies" patch -s -p5 -d "$scratch/variant" -i "$PWD/$patch"
    shows 0 '^total +100 of 100' grade --lab "$name" --impl "$scratch/variant" --no-judge "${seeds[@]}" --report "$scratch/variant.json"
done

# The first reference of pb misses two restarts. Each costs its test at every seed, and the lost store caps the grade.
shows 1 '^total +90 of 100' grade --lab pb --impl build/stored/9fcce2c/solutions/pb "${seeds[@]}" --report "$scratch/old.json"
json_has "$scratch/old.json" '.safety_cap.test == "TestPBAlone"'
json_has "$scratch/old.json" '[.tests[] | select(.failed > 0) | [.name, .passed, .failure.rule]] | sort ==
    [["TestPBAlone", 0, "linearizability"], ["TestPBBackupFails", 0, "service recovers"]]'

# Only a course may try out a demand with a warning.
holds 'every demand of a shipped lab counts' test -z "$(grep -rl only_warn course/labs tester/labs)"

patch=course/labs/paxos/mutants/04-small-majority.patch
shows 0 '^standard: TestPaxos.* --seed 1: ' mutants --patch $patch --seeds 1
sed 's/^Bug: .*/Bug: Forgotten values are not freed./' $patch >"$scratch/other.patch"
expect 1 "its rule is 'majority decides', not 'peers forget'" tools/mutants/judge.py "$scratch/other.patch"

# Transactions on keys that are not at their participants earn next to nothing.
rm -rf "$scratch/variant" && cp -R course/labs/txn/solution "$scratch/variant"
patch -s -p5 -d "$scratch/variant" <course/labs/txn/mutants/03-one-server.patch
shows 1 '^total +4 of 100' grade --lab txn --impl "$scratch/variant" --seeds 1 --report "$scratch/variant.json"

# A lab's own safety rule caps the grade.
cp course/labs/mapreduce/solution/*.c "$scratch/mapreduce"
patch -s -p5 -d "$scratch/mapreduce" <course/labs/mapreduce/mutants/08-no-rename.patch
shows 1 'broke a safety rule' grade --course "$course" --lab mapreduce --impl "$scratch/mapreduce" \
    --report "$scratch/capped.json"
json_has "$scratch/capped.json" '.score == 50'

# Students get a header that is part of a visible file of tests, but not that of a hidden one.
handout=(handout --course "$course" --machines native)
holds 'the lab is handed out' "$lab" "${handout[@]}" "$scratch/given"
holds 'with its header' test -s "$scratch/given/raftlab/labs/mapreduce/tests/job.h"
sed -i 's/"safety_cap": 0.5/&, "parts": {"failures": {"visibility": "hidden"}}/' "$course/course.json"
holds 'also without one part' "$lab" "${handout[@]}" "$scratch/partly"
holds 'and then without the header' test ! -e "$scratch/partly/raftlab/labs/mapreduce/tests/job.h"

holds 'Paxos is handed out' "$lab" handout "$scratch/peers" --labs paxos --machines native
holds 'with every file of its tests' diff -r course/labs/paxos/tests "$scratch/peers/raftlab/labs/paxos/tests"

# Calls between the test and the servers must not disturb the recording of the others.
shows 1 'phases.*completed' why TestMRStragglers --seed 1 --course "$course" --impl "$scratch/mapreduce" \
    --var completed -o "$scratch/why.html"
has_no 'not shown'

# Each mechanical mutant of a reference is killed, or harmless.json says why it is harmless.
# Each unit of effort tries six lines. Not every line has a mutant, so they begin at the first
# comparison after the middle of the first source.
for name in $(tools/manifest.sh labapi); do
    sources=("course/labs/$name"/solution/*.c)
    middle=$(($(wc -l <"${sources[0]}") / 2))
    first=$(awk -v middle=$middle 'NR >= middle && / [=!]= / { print NR; exit }' "${sources[0]}")
    shows 0 'killed' mutants --lab "$name" "${sources[0]##*/}:$first-$((first + 6 * EFFORT - 1))"
done
facts_end
