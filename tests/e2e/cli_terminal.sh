#!/usr/bin/env bash
# needs: mutants/raft/02-*.so
#
# Terminals, pipes and interrupts.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/cli.sh

"$lab" list | head -n 1 >"$out" 2>"$err"
status=${PIPESTATUS[0]}
[ ! -s "$err" ]
fact "a reader that leaves early is no reason to complain" $?
"$lab" list >/dev/full 2>"$err"
status=$?
[ $status = 2 ] &&
    grep -q "cannot write to standard output" "$err"
fact "a full disk is" $?

on_terminal() {
    script -qefc "stty cols $1; $2" /dev/null >"$out" 2>"$err" </dev/null
    status=$?
}
test="$lab test TestInitialElection2A"
until_shown '\[[=.]+\] [0-9]+/2800000  0 failed' "$lab test 2 --seeds 100000"
on_terminal 80 "$test"
grep -q $'\033\[32mpass' "$out"
fact "a terminal has colours" $?
on_terminal 80 "NO_COLOR=1 $test"
! grep -q $'\033\[3' "$out"
fact "NO_COLOR" $?
on_terminal 80 "$test --no-color"
! grep -q $'\033\[3' "$out"
fact "--no-color" $?
on_terminal 80 "$lab test 2 --no-color"
[ "$(tr '\r' '\n' <"$out" | sed 's/\x1b\[K//g' | awk '{ print length }' |
    sort -n | tail -n 1)" -le 80 ]
fact "80 columns are enough" $?

on_terminal 160 "$lab replay TestBasicAgree2B --seed 2 --log all --no-color"
grep -qE "^\[ +0\.[0-9]+\] S0 " "$out" &&
    grep -qE "^\[ +0\.[0-9]+\] \| {29}S1 " "$out" &&
    grep -qE "^\[ +0\.[0-9]+\] \| {29}\| {29}S2 " "$out"
fact "a wide terminal has a column for each server" $?

on_terminal 160 "$lab test TestPersist12C --impl build/plain/mutants/raft/02-*.so"
tail -n 3 "$out" | grep -qE '^Next: .*raftlab why TestPersist12C --seed 1 '
fact 'a failure ends with the command that explains it' $?

# On a terminal, a grade keeps only the rows that need attention.
grade="TERM=xterm $lab grade --seeds 1 --no-color --cage=weak TestInitialElection2A TestPersist12C"
on_terminal 80 "$grade"
has 'graded 1 of 2 tests'
has '^part 2C '
has '^total '
has_no 'TestInitialElection2A'
on_terminal 80 "$grade --impl build/plain/mutants/raft/02-*.so"
has 'fail +TestPersist12C '
has ' next: '
fact 'the total stays in sight' $(($(wc -l <"$out") > 23))
has_no 'TestInitialElection2A'
for whole in --verbose '| cat'; do
    on_terminal 80 "$grade $whole"
    has '^pass +TestInitialElection2A '
    has_no 'graded 1 of'
done

TMPDIR=/no/such/directory run "$lab" test TestInitialElection2A
fact "TMPDIR may be wrong" $status

on_terminal 80 "TERM=xterm $lab grade --seeds 1 --search 10 --cage=weak"
fact 'a perfect grade of the whole lab fits 23 rows' $((status != 0 || $(wc -l <"$out") > 23))

# wait_for_runs <pid>: until runs that are over have used half a second of CPU
# time (fields 16 and 17, in hundredths), however long that takes.
wait_for_runs() {
    while kill -0 "$1" 2>/dev/null &&
        awk '{ exit $16 + $17 >= 50 }' "/proc/$1/stat"; do
        sleep 0.05
    done
}

# In the background a shell ignores SIGINT; the program must not.
"$lab" test 2A 2B 2C 2D --seeds 5000 -j 2 --json "$scratch/never.json" \
    >"$out" 2>"$err" &
pid=$!
wait_for_runs $pid
kill -INT $pid
wait $pid
status=$?
[ $status = 130 ] &&
    [ ! -e "$scratch/never.json" ] &&
    grep -qE "^raftlab: interrupted: [0-9]+ of 140000 runs" "$err" &&
    [[ $(last_line) =~ ^[1-9][0-9]*\ passed,\ 0\ failed$ ]]
fact "interrupted: says how many runs have ended, writes no report" $?
grep -qE "^(stopped|pass) .* [1-9][0-9]*/5000 " "$out" &&
    ! grep -q "^not run" "$out"
fact "interrupted: a test that did run is not called not run" $?
(
    ulimit -c 0
    exec "$lab" test TestFigure8Unreliable2C --seeds 5000 -j 2
) >"$out" 2>"$err" &
pid=$!
wait_for_runs $pid
kill -QUIT $pid
wait $pid 2>"$err"
status=$?
[ $status = 131 ]
fact "SIGQUIT ends it" $?
cli_end
