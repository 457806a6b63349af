#!/usr/bin/env bash
# Runs a command of raftlab in the program of a course, for
# tester/run/setup/course_program.c. It changes nothing in the command's environment.
# Usage: in_course.sh PROGRAMS COURSE OWN_TESTS OWN_LABS NAME ARGUMENTS...
folder=$(KIT_PROGRAMS=$1 COURSE=$2 OWN_TESTS=$3 OWN_LABS=$4 DEST='' RUBRICS='' \
    "${0%/*}/own.sh" </dev/null) || exit 2
exec -a "$5" "$folder/raftlab" "${@:6}"
