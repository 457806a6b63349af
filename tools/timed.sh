#!/usr/bin/env bash
# make's shell for builds under TIMES=1. It adds the CPU time of each command to
# build/times, from which "tools/stages.sh longest" sums up each folder of build/.
# Usage, in the root: tools/timed.sh TARGET -c COMMAND
TIMEFORMAT="%3U %3S ${1//%/%%}"
[ -d build ] || mkdir -p build
{ time /bin/sh "${@:2}" 2>&"$errors" {errors}>&-; } {errors}>&2 2>>build/times
