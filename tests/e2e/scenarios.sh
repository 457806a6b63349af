#!/usr/bin/env bash
# needs: mutants/raft/03-*.so mutants/raft/06-*.so
#
# raftlab run: scenario files that somebody wrote, found or broke. One line for
# each fact; last line "N passed, N failed".
# Usage: tests/e2e/scenarios.sh [directory of the program]
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
wrong=$build/mutants/raft/06-commits-entries-of-older-terms.so
. tests/support/facts.sh

# scenario <name> <step>...: write a file with these steps.
scenario() {
    local IFS=,
    local steps="${*:2}"
    cat >"$scratch/$1" <<T
{"format": "raftlab-scenario/1", "title": "$1", "servers": 3, "steps": [
$steps]}
T
}

# ---- Verdicts ----------------------------------------------------------------

figure8=tester/labs/scenarios/TestStrictFigure8Small.json
shows 0 '^   1\. server 0 is elected leader by server 1$' run $figure8
shows 0 '^20 passed, 0 failed$' run $figure8 --seeds 20 --verify
shows 1 '^0 passed, 200 failed$' run $figure8 --impl "$wrong" --seeds 200
shows 1 '^  in step 6: server 1 is elected leader by server 2$' replay
cp $figure8 "$scratch/copy.json"
hash=$("$lab" run $figure8 | awk '/^pass/ { print $NF }')
(cd "$scratch" && "$lab" replay copy.json --seed 1) >"$out"
grep -q "^pass .* $hash$" "$out"
fact "a copy of the file gives the same run" $?
sed 's/"steps"/"policy": "surw", &/' $figure8 >"$scratch/surw.json"
shows 1 '^  replay: .* --policy surw' run "$scratch/surw.json" --impl "$wrong"

elect='{"do": "elect", "server": 0, "with": [1]}'
crash='{"do": "crash", "server": 0}'
scenario twice.json "$crash" "$crash"
shows 3 '^  step 2: server 0 is down already$' run "$scratch/twice.json"
shows 3 '^0 passed, 0 failed, 5 not applicable, so nothing was tested$' run "$scratch/twice.json" \
    --seeds 5
shows 3 '^0 passed, 0 failed, 1 not applicable, so nothing was tested$' test "$scratch/twice.json"

scenario timed.json '{"do": "cut", "server": 0, "at_ns": 2000000000}' \
    '{"do": "submit", "server": 0, "command": "a", "at_ns": 2000000000}'
shows 0 '^   1\. at 2\.000000 s: server 0 is cut off from all others$' \
    run "$scratch/timed.json" --verify
shows 1 'no commit without a majority' run "$scratch/timed.json" --seeds 10 --impl \
    "$build/mutants/raft/03-commits-one-replica-short.so"

# Between two heartbeats there are 100 ms; a drop reaches 3 ms each way.
drops=()
for ((ms = 2000; ms < 2100; ms += 6)); do
    for server in 0 1 2; do
        to=$(((server + 1) % 3))
        drops+=("{\"do\": \"drop\", \"message\": \"request\", \"from\": $server,
            \"to\": $to, \"at_ns\": ${ms}000000}")
    done
done
scenario drops.json "${drops[@]}"
shows 0 '^\[ +2\.[01].* request dropped by the test' \
    run "$scratch/drops.json" --log net

# ---- Wrong files -------------------------------------------------------------

shows 2 '^raftlab: run takes one scenario, as in: ' run
shows 2 '^raftlab: TestBackup2B is no scenario: ' run TestBackup2B
shows 2 '^raftlab: none.json: No such file' run none.json
scenario five.json "$elect" '{"do": "crash", "server": 5}'
shows 2 '/five.json:2: steps\[1\].server: there is no server 5; ' \
    run "$scratch/five.json"
[ "$(wc -l <"$out")" = 1 ]
fact "a wrong file leads to one line" $?
scenario comma.json "$elect $crash"
shows 2 '/comma.json:2: .*: is a comma missing, or one too many\?$' \
    run "$scratch/comma.json"
sed 's/"steps"/"network": {"latency_us": [1, 999999]}, &/' $figure8 \
    >"$scratch/slow.json"
shows 2 'network.latency_us\[1\]: .* to 3000' run "$scratch/slow.json"
head -c 150 $figure8 >"$scratch/half.json"
shows 2 '/half.json:5: the file ends too early' test "$scratch/half.json"
printf '{"format": "raftlab-scenario/1", "title": "t", "servers": 2\0,\n"steps": [{"do": "stand", "server": 5}]}' >"$scratch/zero.json"
shows 2 '/zero.json:2: steps\[0\].server: there is no server 5; ' run "$scratch/zero.json"

facts_end
