#!/usr/bin/env bash
# group: labs
# level: thorough
# covers: course/labs/mapreduce course/labs/pb course/labs/paxos labapi
# needs: kit
#
# The labs that use only labapi/. The reference earns all points and the skeleton none.
# Each row of "Common mistakes" has a patch in mutants/, which breaks the promised rule.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC
export XDG_CACHE_HOME=$scratch/cache
course=$scratch/course
mkdir "$course"
echo '{"format": "raftlab-course/1", "secret": "a secret of this test",
       "labs": {"mapreduce": {"safety_cap": 0.5}, "pb": {}, "paxos": {}}}' >"$course/course.json"

# Under the policy "mixed", ten seeds in a row cover all of its schedulers.
seeds=()
exhaustive || seeds=(--seeds 10)
for name in mapreduce pb paxos; do
    folder=course/labs/$name
    holds "the reference of $name is graded" \
        "$lab" grade --course "$course" --lab $name --impl $folder/solution "${seeds[@]}" --report "$scratch/$name.json"
    json_has "$scratch/$name.json" '.score == 100 and .max_score == 100'
    mkdir "$scratch/$name" && cp $folder/*.c "$scratch/$name"
    shows 1 . grade --course "$course" --lab $name --impl "$scratch/$name" --seeds 1 --report "$scratch/$name.json"
    json_has "$scratch/$name.json" '.score == 0'
    count=0
    for patch in "$folder"/mutants/*.patch; do
        rule=$(grep -F "| $(sed -n 's/^Mistake: //p' "$patch") |" $folder/README.md | awk -F '`' '{ print $(NF - 1) }')
        cp $folder/solution/*.c "$scratch/$name"
        holds "${patch#course/labs/} applies" patch -s -F 0 -d "$scratch/$name" -i "$PWD/$patch"
        shows 1 "${rule:-a row of the table}" test "$(sed -n 's/^Test: //p' "$patch")" --course "$course" \
            --impl "$scratch/$name" --seeds 5 --policy mixed --fail-fast
        count=$((count + 1))
    done
    counted "mistakes of $name" $count "$(sed -n '/^## Common mistakes/,/^## How/p' $folder/README.md | grep -c '` |$')"
done

# A lab's own safety rule caps the grade.
cp course/labs/mapreduce/solution/*.c "$scratch/mapreduce"
patch -s -d "$scratch/mapreduce" <course/labs/mapreduce/mutants/08-no-rename.patch
shows 1 'broke a safety rule' grade --course "$course" --lab mapreduce --impl "$scratch/mapreduce" \
    --report "$scratch/capped.json"
json_has "$scratch/capped.json" '.score == 50'

# Calls between the test and the servers must not disturb the recording of the others.
shows 1 'phases.*completed' why TestMRStragglers --seed 1 --course "$course" --impl "$scratch/mapreduce" \
    --var completed -o "$scratch/why.html"
has_no 'not shown'
facts_end
