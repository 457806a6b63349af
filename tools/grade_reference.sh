#!/bin/sh
# make grade: shows the parts and the total of a reference solution, and what to try next.
# Usage, in the root: tools/grade_reference.sh OPTION...     the options of raftlab grade
echo 'Grading the reference solution. For a row for each test, type instead:'
echo "  ./raftlab grade $* --verbose"

# The reference is trusted, so a machine that cannot cage it may grade it too.
sheet=$(./raftlab grade --brief --cage=weak "$@")
status=$?

# A grade with failures ends with a command of its own.
if [ $status != 0 ]; then
    [ -z "$sheet" ] || printf '%s\n' "$sheet"
    exit $status
fi

# Scripts read the count from the last line.
printf '%s\n' "$sheet" | sed '$d'
cat <<'T'

What to try next:
  ./raftlab new mine    make a folder in which to write your own Raft
  make play             cut links and crash servers in a browser
  make check            test whether raftlab works on this machine

T
printf '%s\n' "$sheet" | tail -n 1
