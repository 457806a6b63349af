#!/usr/bin/env bash
# needs: plugins/diag_deadlock.so
#
# Runs on real threads. tests/prerelease/other_builds.sh has those under the thread
# sanitizer. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/real_runs.sh
. tests/support/facts.sh

real_runs ./raftlab 'TestManyElections2A TestBackup2B TestPersist12C'
fact "real threads without the sanitizer" $?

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
