#!/usr/bin/env bash
# needs: mutants/fullraft/01-*.so mutants/raft/06-*.so
#
# A bug is caught whichever server it favours, from any first seed, and a correct solution
# passes whoever plays the roles (docs/labs.md, "Roles").
#
# Laws:
# - The reference passes a directed test whichever shard moves, and whichever groups play its roles.
# - A tape or a shrunk scenario keeps the servers of its run.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
RANDOM=7

# ---- A grade plays every rotation ----

# Both servers of TestContractLongLog have the same script, so one seed will do.
"$lab" list --json >"$scratch/tests.json"
for name in raft fullraft kvraft kvraft1; do
    "$lab" rubric --lab $name --expand | jq --slurpfile tests "$scratch/tests.json" '.seeds as $usual |
        ($tests[0] | INDEX(.name)) as $all |
        [.parts[].tests[] | select(.test and .test != "TestContractLongLog") | $all[.test] + {seeds: (.seeds // $usual)} |
         select(.file | test("strict|contract|scenarios|full_|episodes|phases"))]' >"$scratch/$name.json"
    json_has "$scratch/$name.json" 'length > 0 and all(.seeds >= .servers)'
done

# ---- The same bug for each server ----

# caught <test> <servers> <rule> <sed script>: the script plants a bug that concerns the server FAVOURED.
caught() {
    local server flags
    read -ra flags < <("$lab" flags)
    sed "$4" tests/plugins/compact/raft.c >"$scratch/raft.c"
    for ((server = 0; server < $2; server++)); do
        holds "the bug is planted for server $server" "${CC:-cc}" "${flags[@]}" -O0 -DFAVOURED=$server -o "$scratch/bug.so" "$scratch/raft.c"
        shows 1 "$3" test "$1" --seed $((RANDOM + 1)) --seeds "$2" --impl "$scratch/bug.so" --no-diagnosis -j 1
    done
}
caught TestStrictVoteNotDurable 3 'election safety' '/UNPACK(saved, state/a rf->saved.voted_for = FAVOURED;'
caught TestStrictLeaderAgain 5 'no commit without a majority' \
    's/(struct peer){.next_index =/(struct peer){.match_index = i == FAVOURED ? rf->peers[i].match_index : 0, .next_index =/'
caught TestContractEvenCluster 4 'no commit without a majority' \
    's/if (stored > rf->config.count/if (stored + (rf->config.me == FAVOURED) > rf->config.count/'

# ---- What is printed and stored names the real servers ----

holds 'no message of a script names a server by a constant' \
    test -z "$(grep -hE '"[^"]*servers? [0-9]' tester/labs/{strict*,full*,contract,first_steps,gap_round}.c)"
shows 0 '^ +1\. server 2 is elected' run TestStrictLateAppend --seed 3
shows 0 '^ +1\. server 0 is elected' run tester/labs/scenarios/TestStrictLateAppend.json --seed 3

for test in TestMembersGrowFromOne TestMembersChangeIsCut TestEpisodeTwoVoters; do
    shows 0 '^pass ' replay $test --seed 3 --tape "$scratch/run.tape"
    shows 0 '^the same run as on the tape' replay "$scratch/run.tape"
done

# like <further keys>: in this test, the only first voter has role 0.
like() {
    echo '{"format": "raftlab-scenario/1", "like": "TestMembersGrowFromOne", '"$1"' "steps": [{"do": "test"}]}' >"$scratch/like.json"
}
first_voters_are() {
    shows 0 '^pass ' replay "$2" --seed 3 --trace "$scratch/trace"
    holds "the first voters are the set $1" is_true_of_list "map(select(.name == \"voters\"))[0].args[0].value == $1" "$scratch/trace"
}
first_voters_are 4 TestMembersGrowFromOne
shows 0 '^pass ' replay tests/data/rotation/of-0.7.tape --trace "$scratch/trace"
holds 'a tape of 0.7 keeps its first voter, whom its seed would now rotate' \
    is_true_of_list '.[0].seed == 2 and map(select(.name == "voters"))[0].args[0].value == 1' "$scratch/trace"
like '' && first_voters_are 1 "$scratch/like.json"
like '"rotation": 1,' && first_voters_are 2 "$scratch/like.json"
like '"rotation": 3,' && rejects 'rotation: .* from 0 to 2' run "$scratch/like.json"

bug=$(echo build/plain/mutants/fullraft/01-*.so)
shows 1 '^shrunk to [1-5] steps' shrink TestMembersChangeBeforeCommit --seed 3 --impl "$bug" --seconds 600 -j 1 -o "$scratch/shrunk.json"
shows 1 ' 3 failed' run "$scratch/shrunk.json" --seeds 3 --impl "$bug" --no-diagnosis

# ---- Rounds know no roles, and still reach Figure 8 ----

shows 1 ' 1 failed' test TestRoundsRaft --seed 9001 --seeds 100 --policy mixed --lab-state=warn --fail-fast -j 1 \
    --no-diagnosis --impl build/plain/mutants/raft/06-*.so

# ---- The reference passes whichever shard moves ----

# A grade has too few seeds to move every shard, so make designs can miss a fault of one. The
# roles of shard_roles.h repeat after 30 seeds in shardkv1, and after 24 in shardkv.
# passes_roles <seeds> <test...>
passes_roles() {
    shows 0 '^pass ' test "${@:2}" --seed $((RANDOM + 1)) --seeds "$1" --policy mixed --no-diagnosis --json "$scratch/roles.json"
    json_has "$scratch/roles.json" ".passed == $(($1 * ($# - 1)))"
}
thorough || facts_exit

passes_roles 30 TestPhasesChange TestPhasesDelete

grep -lE '\b(MOVING|HOME|AWAY|moving_key|(shard|group)_in_role)\(' tester/labs/*.c >"$scratch/files"
mapfile -t tests < <(jq -r --rawfile files "$scratch/files" '.[] | select(.file | inside($files)).name' "$scratch/tests.json")
passes_roles $((6 * EFFORT)) "${tests[@]}"
facts_end
