#!/usr/bin/env bash
# group: sanitizers
# covers: sim/real tests/support/real_runs.sh
# needs: plugins/diag_deadlock.so
# thorough-needs: program-tsan race/get-state-without-lock.so
#
# Runs on real threads: the lab tests of 2A and 2B, and some with crashes,
# under the thread sanitizer, then a few without it. Last line: "N passed, N
# failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/real_runs.sh
. tests/support/facts.sh

if thorough; then
    real_runs build/tsan/raftlab '2A 2B TestPersist12C TestSnapshotAllCrash2D'
    fact "2A, 2B and crashes, no report of the thread sanitizer" $?

    real_runs ./raftlab 'TestManyElections2A TestBackup2B TestPersist12C'
    fact "real threads without the sanitizer" $?

    # The sanitizer does not see every race in every run.
    found=1
    for _ in {1..5}; do
        build/tsan/raftlab test 2A --real -j 4 \
            --impl build/plain/race/get-state-without-lock.so >"$scratch/race" 2>&1
        if grep -q '^data race' "$scratch/race" &&
            grep -q '#0 .* .*/raft/[a-z]*\.c:[0-9]' "$scratch/race"; then
            found=0
            break
        fi
    done
    [ $found = 0 ] || cat "$scratch/race"
    fact "the thread sanitizer finds a planted race, with file and line" $found

    build/tsan/raftlab test 2A >"$scratch/usage" 2>&1
    [ $? = 2 ] && grep -q -- 'test --real' "$scratch/usage"
    fact "a build for the thread sanitizer says that it needs --real" $?
else
    holds "a test passes on real threads" real_runs ./raftlab TestBasicAgree2B
fi

for option in --verify --race '--policy random'; do
    # shellcheck disable=SC2086 # an option and its value
    ./raftlab test 2A --real $option >"$scratch/usage" 2>&1
    [ $? = 2 ] && [ "$(wc -l <"$scratch/usage")" = 1 ] &&
        grep -q -- "--real cannot be combined with ${option% *}: " \
            "$scratch/usage"
    fact "--real and $option are refused" $?
done

./raftlab test TestInitialElection2A --real --json "$scratch/report.json" \
    >"$scratch/run" 2>&1
grep -qE '^(pass|fail|timeout) .* -$' "$scratch/run" &&
    grep -q '"hash": null' "$scratch/report.json"
fact "a real run has no hash" $?

# Not by the time limit of the test; and not only for root, who reads all of /proc.
user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
cp build/plain/raftlab build/plain/plugins/diag_deadlock.so "$scratch"
chmod -R a+rX "$scratch"
"${user[@]}" test -x "$scratch/raftlab" 2>/dev/null || user=()
"${user[@]}" "$scratch/raftlab" test TestManyElections2A --real \
    --impl "$scratch/diag_deadlock.so" >"$scratch/run" 2>&1
grep -q '^deadlock ' "$scratch/run"
fact "a deadlock of all real threads is reported as one" $?

facts_end
