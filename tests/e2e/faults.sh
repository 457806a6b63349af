#!/usr/bin/env bash
# needs: mutants/raft/03-*.so
# needs: compact.so mutants/raft/01-*.so mutants/kv/02-*.so mutants/kv/11-*.so
#
# raftlab run with faults as options, and the steps that they become.
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$PWD/build/plain
. tests/support/facts.sh
cd "$scratch" || exit 2

faults=(--servers 5 --drop 20% --delay 5-50ms --partition '0,1@2s-5s' --crash 3@4s-6s)

# ends <status> <arguments of raftlab...>
ends() { shows "$1" '' "${@:2}"; }

# The trace hash in the last command's table.
hash_shown() { grep -E '^(pass|fail) ' "$out" | grep -oE '[0-9a-f]{16}$'; }

# repeats <hash> <status> <arguments of raftlab...>
repeats() {
    ends "${@:2}"
    [[ -n $1 && $(hash_shown) == "$1" ]]
    fact 'and is the same run' $?
}

# ---- One run, and its file ---------------------------------------------------

ends 0 run "${faults[@]}" --seed 7
hash=$(hash_shown)
repeats "$hash" 0 run "${faults[@]/20%/0.2}" --seed 7 -o saved.json
repeats "$hash" 0 run saved.json

ends 1 run "${faults[@]}" --seed 7 --impl "$build"/mutants/raft/03-*.so
hash=$(hash_shown)
read -ra printed < <(sed -n 's/^  replay: \(.*\) --log all$/\1/p' "$out")
ends 0 run --drop 1%
repeats "$hash" 1 "${printed[@]:1}"

rejects '^raftlab: --drop ' run --drop 120%
rejects '^raftlab: --json ' test TestInitialElection2A --json -

thorough || facts_exit

# ---- The timeline ------------------------------------------------------------

for options in "${faults[*]}" '--drop 60% --duration 100s'; do
    # shellcheck disable=SC2086
    script -qec "stty cols 80 rows 24; $lab run $options --seed 7" screen >"$out" </dev/null
    awk 'length > 81 { exit 1 } END { exit NR < 8 || NR > 22 }' "$out"
    fact "the timeline of $options fits a screen" $?
done
shows 0 '^  2\.000 s .* 0, 1 \| 2, 3, 4$' run "${faults[@]}"

# ---- What the faults do ------------------------------------------------------

ends 0 run --drop 100% --json report.json
json_has report.json '[.. | .commits? // empty] | unique == [1]'
ends 0 run --delay 2s --json report.json
json_has report.json '[.. | .commits? // empty] | unique == [1]'

# A restart does not bridge a partition, and partitions end one by one.
ends 0 run --servers 3 --partition 0 --crash 0@1s-2s --crash 1 --json report.json
json_has report.json '[.. | .commits? // empty] | unique == [1]'
ends 0 run --servers 3 --partition 0 --partition 0@1s-2s --crash 1 --json report.json
json_has report.json '[.. | .commits? // empty] | unique == [1]'

# A server stays down until the last of its outages ends.
shows 0 '^  4\.000 s .* restarts' run --crash 1@1s-3s --crash 1@2s-4s
has_no '^  3\.000 s'

ends 0 run --crash leader@3s-4s
awk '/ leads / && !crashed { leader = $5 } / crashes/ { crashed = 1; victim = $5 }
    END { exit !crashed || leader != victim }' "$out"
fact 'the server that crashes is the leader' $?
ends 3 run --drop 100% --crash leader@2s-3s
ends 3 run --drop 100% --partition leader@2s-3s --lab kvraft

# ---- Correct solutions pass --------------------------------------------------

while read -ra options; do
    for solution in --lab={raft,kvraft,kvraft1} --impl="$build"/{raftcore,compact}.so; do
        ends 0 run "${options[@]}" "$solution" --seeds 5 --policy mixed
    done
done <<T
${faults[*]}
--drop 100%
--crash 0,1,2,3,4@2s-4s --crash 0,1,2@5s
--servers 3 --delay 400ms-5s
--servers 1 --crash 0@1s-2s --duration 2s
--servers 9 --partition leader,1@3s-6s --partition 2@4s
T

# ---- Wrong ones fail, and the tools follow -----------------------------------

# follows <rule's code> <plug-in> <lab> <seed>
follows() {
    local hash
    ends 1 run "${faults[@]}" --seed "$4" --impl "$2" --lab "$3" --tape run.tape --verify
    has "explain .*$1"
    hash=$(hash_shown)
    repeats "$hash" 1 replay
    repeats "$hash" 1 replay run.tape --impl "$2"
    ends 1 why --seconds 600
    ends 1 shrink --seconds 600
    ends 1 run shrunk.json --impl "$2"
    "$lab" run shrunk.json >"$out"
    fact 'the reference passes the shrunk scenario' $?
}
follows E104 "$build"/mutants/raft/01-*.so raft 7
follows E501 "$build"/mutants/kv/02-*.so kvraft 1
ends 1 run --partition leader@2s-4s --lab kvraft --impl "$build"/mutants/kv/11-*.so --seeds 5

ends 0 run --drop 5% --verify
holds 'a run leaves no file in the current folder' test -z "$(compgen -G 'faults-*')"
holds 'a user without a home can run faults' env -u XDG_STATE_HOME -u HOME "$lab" run --drop 5%

# ---- Impossible values -------------------------------------------------------

while read -ra options; do
    rejects "^raftlab: ${options[0]} " run "${options[@]}"
done <<T
--drop 20
--drop 0.01%
--drop -1
--delay 50
--delay 50-5ms
--delay 6s
--crash 5@1s-2s
--crash 99999999999999999999@1s
--crash 3@6s-4s
--crash 3@4s-4s
--crash 3@4-6
--crash 3@4s-301s
--crash 3@4s-6s --duration 5s
--crash leader
--partition 0,1,2,3,4@1s-2s
--partition 0,@1s
--partition leader,followers@2s
--partition others@2s
--crash follower
--crash follower5@2s
--crash old-leader@2s --pause leader@2s
--cut 0
--cut 0-0
--cut 0-to-5
--cut 0->1
--cut all-others
--cut leader-follower
--pause 1:300ms
--pause all@1s-40s
--slow 1@2s
--slow 1:300@2s
--slow-disk 1:3s
--slow-apply 1:0ms
--expect peace@2s
--expect no-new-leader
--expect leader:no-new-leader@2s
--expect commits:5s@2s-4s
--expect commits:10ms@2s
--expect commits@2s --load none
--expect commits@2s-5s --load 50ms@0s-3s
--expect commits@5s --duration 5s
--load 1ms
--load none@2s
--load 5ms --load 6ms
--snapshots 0
--snapshots 1000B
--snapshots 10 --lab kvraft
--impl $build/kvsrv.so --drop 20%
--servers 9 --lab fullraft
--servers 10
--duration 301s
--drop 20% saved.json
-o other.json saved.json
-o other.txt --drop 20%
--lab paxos --drop 20%
--time-limit 5 --drop 20%
T

# ---- The way there -----------------------------------------------------------

rejects 'raftlab run --drop' test 2A --drop-rate=0.2
rejects 'raftlab run --drop' test 2A --partition 0,1
for word in partition drop delay crash faults; do
    shows 0 '^  --partition ' help $word
done
for words in 'test --bandwidth' 'help network' 'test Partitioning3C'; do
    # shellcheck disable=SC2086
    ends 2 $words
    has_no nearest
done

for words in 'test --tape' 'test --trace' 'test --explain' 'run -o' 'view -o' 'grade --out' \
    'hunt --junit' 'lincheck --html' 'merge --json'; do
    # shellcheck disable=SC2086
    rejects "^raftlab: [-a-z]+ '-'" $words -
done

# ---- One spelling for both kinds of scenario ---------------------------------

# plays <status> <keys> <steps>
plays() {
    echo "{\"format\": \"raftlab-scenario/1\", \"title\": \"t\", $2, \"steps\": [$3]}" >file.json
    ends "$1" run file.json
}
lose() { echo "{\"do\": \"disturb\", \"servers\": [0, 1, 2], \"faults\": [\"${2:-lost}\"], \"per_1000\": $1}"; }
commit='{"do": "expect", "what": "a commit", "ms": 10000}'

for key in with side; do
    steps="$(lose 100), {\"do\": \"partition\", \"$key\": [0]}"
    plays 0 '"servers": 3' "$steps, $commit"
    plays 0 '"like": "TestBasicAgree2B"' "$steps"
done
plays 2 '"servers": 3' '{"do": "partition", "with": [0], "side": [1]}'
plays 2 '"servers": 3' '{"do": "partition", "with": [0], "for_ms": 5}'
plays 2 '"servers": 3' "$(lose 100 delayed)"
plays 1 '"servers": 3' "$(lose 1000), $commit"
plays 0 '"servers": 3' "$(lose 1000), {\"do\": \"calm\"}, $commit"
plays 0 '"servers": 3' "$(lose 1000), {\"do\": \"wait\", \"ms\": 9}, {\"do\": \"elect\", \"server\": 0, \"with\": [1]}"

facts_end
