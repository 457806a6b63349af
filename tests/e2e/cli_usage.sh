#!/usr/bin/env bash
# Wrong names, numbers, limits and paths get one message and status 2.
#
# Law: In every command, a file option that is given twice applies both files, or else the last one with a
# note.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/cli.sh

# ---- Names, numbers, options ------------------------------------------------

run "$lab"
[ $status = 2 ] && [ ! -s "$out" ] && grep -q '^raftlab: a command is needed' "$err" &&
    [ "$(grep -c '^  [a-z]' "$err")" = 11 ] && grep -q '^  run ' "$err" &&
    grep -q "^'raftlab help' lists all" "$err"
fact 'without a command, it lists eleven, including run' $?
usage "no command 'tset'; nearest: test" tset
usage "no command 'x'" help x
usage "nearest: TestBackup2B" test TestBakup2B
usage "nearest:.*TestFigure8" test Figure8
usage "no part '6A'; parts: 2A 2B 2C 2D 3A 3B 5A 5B 5C RSM .*contract episodes strict" test 6A
usage "no part '3C'.*2024" test 3C
usage "no part '2E'" list 2E
usage "no test matches 'TestX\*'" test 'TestX*'
usage "nearest: TestReElection2A" list TestReElecton2A
usage "no option '--sed'; nearest: --seed" test 2A --sed 3
usage "no option '-x'" test 2A -x
usage "does not belong to this command" list --impl x.so
usage "does not belong to this command" replay TestBackup2B --seeds 3
usage "'--help' lists|--json takes no value" list --json=yes
usage "option --seed needs a value" test 2A --seed
tally tests/support/repeated_options.py "$lab"
holds 'the last of two files applies' "$lab" test TestInitialElection2A --impl absent.c --impl build/plain/raft.so \
    --json "$scratch/first.json" --json "$scratch/second.json"
holds 'and only that is written' test ! -e "$scratch/first.json" -a -s "$scratch/second.json"
usage "option --impl needs a value" test 2A --impl --seed 1
for option in --seed --seeds -j --time-limit; do
    for value in x -1 1.5 1e3 '' ' 1' 0x10 99999999999999999999999; do
        usage "^raftlab: $option '$value': must be a whole number from" \
            test 2A "$option" "$value"
    done
done
for option in --seeds -j --time-limit; do
    usage "$option '0': must be a whole number from 1 to" test 2A "$option" 0
done
usage "from 1 to 100000$" grade --seeds 100001
usage "from 1 to 512$" test 2A -j 513
usage "the last seed would exceed" \
    test 2A --seed 18446744073709551615 --seeds 2
usage "--policy 'lifo': must be random, fifo, pct, pos, surw, stall, stall-long or mixed" test 2A --policy lifo
usage "needs the seed" replay TestBackup2B
usage "needs the name of one test" replay --seed 1
usage "needs the name of one test" replay TestBackup2B TestCount2B --seed 1
usage "selects [0-9]+ tests" replay 2A --seed 1
usage "nearest: TestBackup2B" grade TestBakup2B
usage "takes no names" flags 2A
usage "exactly one test" test 2A --trace "$scratch/trace"
usage "exactly one test" test 2A --tape "$scratch/tape"

# ---- The shell's limits ------------------------------------------------------

# limited <regular expression> <ulimit's arguments...>: this limit is named,
# before anything runs.
limited() {
    local wanted=$1
    shift
    (ulimit "$@" && exec "$lab" test TestInitialElection2A -j 2) \
        2>&1 >"$out" </dev/null | cat >"$err" # it may not write to files
    status=${PIPESTATUS[0]}
    [ "$status" = 2 ] && [ ! -s "$out" ] && grep -qE -- "$wanted" "$err"
    fact "ulimit $* is named" $?
}

case $build in
*/plain | */clang)
    limited 'address space is limited \(ulimit -v\)' -v 1000000
    ;;
esac
limited 'too few files may be open \(ulimit -n\): -j 2 needs [0-9]+' -n 8
limited 'too few files may be open \(ulimit -n\): -j 2 needs [0-9]+' -n 16
limited 'size of files is limited .*\(ulimit -f\)' -f 0
run bash -c 'ulimit -Sn 16 && exec "$0" test TestInitialElection2A' "$lab"
fact "a soft limit is raised to the hard one" $status
(ulimit -f 0 && exec "$lab" list) >"$scratch/full" 2>&1 </dev/null
status=$?
[ $status = 2 ]
fact "SIGXFSZ does not end the program" $?

# ---- Reports and traces that cannot be written ------------------------------

usage "cannot write a report to $scratch: Is a directory" \
    test TestInitialElection2A --json "$scratch"
usage "cannot write a report to /no/such/report.json: No such file" \
    grade --report /no/such/report.json
usage "cannot write a report to /proc/report.json" \
    grade --report /proc/report.json
usage "No such file" test TestInitialElection2A --trace /no/such/trace
for command in test 'replay --seed 1'; do
    # shellcheck disable=SC2086 # words
    run "$lab" $command TestInitialElection2A --trace /dev/full
    [ $status = 2 ] &&
        grep -q "^raftlab: --trace /dev/full: No space left" "$err"
    fact "$command: a trace that cannot be written is told" $?
done
"$lab" test TestInitialElection2A 2>"$err" >&-
status=$?
[ $status = 2 ] && grep -q "standard output is closed" "$err"
fact "closed standard output is told" $?
cli_end
