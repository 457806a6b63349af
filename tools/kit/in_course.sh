#!/usr/bin/env bash
# Runs a command of raftlab in the program of a course, for
# tester/run/setup/lab_program.c. It changes nothing in the command's environment.
# Usage: in_course.sh PROGRAMS COURSE STD OWN_TESTS OWN_LABS alone|together NAME ARGUMENTS...
programs=$1 course=$2 std=$3 tests=$4 labs=$5

# program <patterns of the course's tests>
program() {
    KIT_PROGRAMS=$programs COURSE=$course COURSE_STD=$std OWN_TESTS=$1 OWN_LABS=$labs DEST='' RUBRICS='' \
        "${0%/*}/own.sh" </dev/null
}

# A lab gets the course's tests only if it uses their functions, so it fails to link alone.
if [[ $6 == together || -z $tests ]]; then
    folder=$(program "$tests") || exit 2
else
    said=$(mktemp) || exit 2
    folder=$(program '' 2>"$said")
    status=$?
    [ $status = 3 ] || cat "$said" >&2
    rm -f "$said"
    [ $status != 3 ] || folder=$(program "$tests")
    [ -n "$folder" ] || exit 2
fi
exec -a "$7" "$folder/raftlab" "${@:8}"
