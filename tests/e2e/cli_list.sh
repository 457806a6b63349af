#!/usr/bin/env bash
# raftlab list, help and bench, and the names that select tests.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/cli.sh

prints 0 '^TestFigure8Unreliable2C +2C +5 ' list
prints 0 '^2[0-9]+ tests|^28 tests' list 2
prints 0 '^7 tests' list 'TestSnapshot*2D'
prints 0 '^TestBackup2B ' list TestBackup3B
prints 0 '^TestStrictFigure8 +S ' list
prints 0 '^TestStrictLateAppend ' list strict
prints 0 '^28 passed, 0 failed' test 2
prints 0 '^pass +TestSpeed3A ' test TestSpeed4A
prints 0 '^9 tests' list 4B
prints 0 '^10 tests' list rsm
prints 0 '"name": "TestBackup2B"' list --json
has '"file": "tester/labs/raft_2b.c"'
prints 0 '^raftlab [0-9]' --version
prints 0 'usage: raftlab COMMAND' --help
prints 0 'usage: raftlab COMMAND' help
for command in new list test run replay grade debug explain flags bench; do
    prints 0 "^usage: raftlab $command" "$command" --help
    prints 0 "^usage: raftlab $command" help "$command"
done

# ---- Measuring --------------------------------------------------------------

usage 'bench takes one name' bench
usage 'bench takes one name' bench raft
usage '--seeds 1: bench needs at least 2' bench traft --seeds 1
prints 0 '^\| 5 \| 20 ms \| 10 % \|( [0-9.]+ ± [0-9.]+ / [0-9]+ \|){6}$' \
    bench traft --seeds 2
cli_end
