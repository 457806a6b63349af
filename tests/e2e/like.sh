#!/usr/bin/env bash
# needs: plain-kit
#
# Scenarios that are like a test of any lab (docs/scenario-reference.md). shrink_labs.sh has those that shrink writes.
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
export XDG_CACHE_HOME=$scratch/cache
data=tests/data/scenarios/like file=$scratch/s.json wrong=$scratch/wrong
cp -R course/labs/txn/solution "$wrong"
patch -s -p5 -d "$wrong" <"$(echo course/labs/txn/mutants/12-*.patch)"

# edit <scenario> <jq filter>: writes $file.
edit() { jq "$2" "$data/$1.json" >"$file"; }

# ---- The references pass, and a tape and the judge repeat the run ----

for name in reader faults episode shards shuttle; do
    shows 0 '^3 passed, 0 failed$' run $data/$name.json --seeds 3 --judge
    shows 0 '^1 passed' run $data/$name.json --seed 1 --tape "$scratch/$name.tape"
    shows 0 'the same run as on the tape' replay "$scratch/$name.tape"
done
cp $data/reader.json "$scratch/READER.JSON"
shows 0 '^1 passed' run "$scratch/READER.JSON"
shows 0 '^3 passed' run $data/faults.json
has '20\. the clock of server 4 runs 2\.5% slow$'
"$lab" view "$scratch/faults.tape" --format json >"$scratch/events"
holds 'the clock drifts and jumps' is_true_of_list 'any(.name == "set_clock" and .server == 4 and .args[0].value == 975) and
    any(.name == "step_clock" and .args[0].value == -3000)' "$scratch/events"

# Shrinking tries any of these steps in any state, so none may upset a correct solution.
for like in TestUnreliable3A TestPBEpisodeTwo TestShardJoinLeave; do
    for seed in $(seq 6); do
        # shellcheck disable=SC2016 # variables of jq
        jq --arg like $like --argjson seed "$seed" '.like = $like | .steps |= (.[1:-1] as $all |
            [limit(12; $seed | recurse((. * 1103 + 12345) % 65521)) | $all[. % ($all | length)] |
             select(.do != "poll") | del(.await) |
             (.server, .to | numbers) |= . % 3 | (.side | arrays) = [0]])' $data/faults.json >"$file"
        lab_of=()
        [ $like != TestPBEpisodeTwo ] || lab_of=(--lab pb)
        "$lab" run "$file" "${lab_of[@]}" --seed "$seed" >"$out" 2>&1
        status=$?
        fact "the reference of $like survives the steps of seed $seed" $((status != 0 && status != 3))
    done
done

# ---- Never a false pass ----

shows 1 '^0 passed, 20 failed' run $data/reader.json --seeds 20 --impl "$wrong"
has 'strict serializability'
edit reader '.steps[0].every = "Propose"'
shows 3 'step 1: no such message was sent' run "$file" --seeds 3 --impl "$wrong"
edit faults '.steps[7].nth = 100000'
shows 0 '^step 8 .* had no effect in any pass: the server has not come to that point' run "$file"
edit episode '.like = "TestPBFailover" | .steps = .steps[:1]'
shows 3 'has not called play_episode' run "$file"
edit reader '.seeds = 50'
shows 0 'proves little, because the scenario needs 50 seeds' run "$file" --seeds 2
shows 0 '^50 passed' run "$file"
has_no 'proves little'

# Such a scenario shrinks like any test.
edit reader '.steps += [{do: "heal"}] | .steps = [{do: "pause", server: 4}, {do: "resume", server: 4}] + .steps'
shows 1 '^shrunk to 4 steps' shrink "$file" --seed 1 --impl "$wrong" -o "$scratch/shrunk.json" --seconds 3600

# ---- Bad input ----

rows=0
while IFS='|' read -r name filter says; do
    rows=$((rows + 1))
    edit "$name" "$filter"
    rejects "s.json:[0-9]+: .*$says" run "$file"
done <<'T'
reader|.like = "TestNone"|there is no test TestNone
reader|del(.lab) + {like: "TestStrictFigure8"}|is a scenario itself
reader|.steps[2].do = "restrat"|did you mean "restart"
reader|.servers = 6|has 5 servers
reader|.steps[2].server = 5|has 5 servers
reader|.groups = 1|the test in "like" decides that
reader|del(.like) + {title: "t", servers: 5}|it needs "like"
reader|.steps[0].next = "Prepare"|either "every" or "next"
reader|del(.steps[0].for_ms)|"every" needs "for_ms"
reader|.steps[0].from = "clerk 0"|cannot play this "hold" of a clerk
reader|.steps[1].method = "Walk"|no SERVER_RPC\(\) called Walk
reader|.steps[1].args.steps[0].kye = "a"|"kye" does not fit RECORD\(
reader|.steps[1].args.id = "7x"|"id" does not fit
reader|.steps[1].args.client = 4294967296|"client" does not fit
reader|.steps[2] = {do: "get", clerk: 0, key: "a"}|cannot play this "get"
reader|.steps[3] = {do: "demand", what: "progress"}|cannot play this "demand"
reader|.steps[2] = {do: "settle"}|begins with "episode"
reader|.steps[0] = {do: "test"}|only be message steps
episode|.steps[1] = {do: "episode"}|must be the first
faults|.steps[0].order = [1, 1]|in the list already
faults|.steps += [{do: "heal"}]|no step can follow
reader|.first_groups = [1]|needs a test of a sharded lab
shuttle|del(.first_groups)|"fill" needs "first_groups"
shuttle|.first_groups = [3]|group 3 holds no shards
shuttle|.steps[0].clerk = 0|clerk 0 cannot be both
shuttle|.steps[2].shard = 10|the lab has shards 0 to 9
shuttle|.steps[3].groups = []|must be a list of groups
shuttle|.steps[2] = {do: "join", clerk: 0, groups: [1]}|does not go with "first_groups"
T
counted rows $rows "$(grep -cE '^(reader|episode|faults|shuttle)\|' "$0")"
rejects "playground has only Raft's steps" play $data/faults.json

# ---- A course grades with it ----

course=$scratch/course
mkdir -p "$course/hidden"
cp $data/reader.json "$course/hidden/reader.json"
jq '.steps[2].server = 3' $data/reader.json >"$course/other.json"
jq -n '{format: "raftlab-course/1", secret: "0123456789abcdef0123", labs: {txn: {parts: {
    ours: {points: 5, visibility: "hidden", tests: [{scenario: "hidden/reader.json"}]},
    shown: {points: 1, tests: [{scenario: "other.json"}]}}}}}' >"$course/course.json"
shows 1 'strict serializability' grade ours --course "$course" --lab txn --impl "$wrong" --json "$scratch/report.json"
has_no 'warning'
json_has "$scratch/report.json" '.tests[0] | .points_earned == 0 and .failure.code == "TX1"'
shows 0 'reader.json' grade ours --course "$course" --lab txn --impl course/labs/txn/solution --json "$scratch/report.json"

# A rule that meets no message is only named, except in a grade.
jq '.steps += [{do: "lose", next: "Run"}]' $data/reader.json >"$course/hidden/reader.json"
shows 0 '^step 5 .* had no effect: no such message was sent' run "$course/hidden/reader.json"
"$lab" grade ours --course "$course" --lab txn --impl course/labs/txn/solution --json "$scratch/idle.json" >"$out" 2>&1
json_has "$scratch/idle.json" '.tests[0].runs | length > 0 and all(.verdict == "not applicable")'

# Students choose their own messages, so a graded rule may name only those of the lab's header.
for method in Run Prepare; do
    jq --arg method $method '.steps[0].every = $method' $data/reader.json >"$course/hidden/reader.json"
    holds "a course with a rule about $method opens" "$lab" rubric --course "$course" --lab txn
    has_no 'warning: .*\bRun\b'
done
has 'warning: .*/hidden/reader.json:[0-9]+: .*\bPrepare\b'
cp $data/reader.json "$course/hidden/reader.json"

jq '.steps[1].next = "AppendEntries"' $data/faults.json >"$file"
jq -n --arg file "$file" '{parts: [{name: "ours", points: 1, tests: [{scenario: $file}]}]}' >"$scratch/rubric.json"
shows 0 'warning: .*/s.json:[0-9]+: .*\bAppendEntries\b' rubric "$scratch/rubric.json"

shows 0 '^txn: 28 of 29 tests' handout "$scratch/given" --course "$course" --labs txn --machines native
expect 0 '^1 passed' "$scratch/given/raftlab/raftlab" run "$scratch/given/raftlab/rubrics/txn/other.json" \
    --impl course/labs/txn/solution
jq '.labs.txn.parts.recovery.visibility = "hidden" | .labs.txn.parts.isolation.visibility = "hidden"' \
    "$course/course.json" >"$file" && cp "$file" "$course/course.json"
rejects 'other.json is like TestTxnOvertaken, which is not visible' rubric --course "$course" --lab txn
facts_end
