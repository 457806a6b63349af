#!/usr/bin/env bash
# Links the program of a handout or an autograder for one processor, as
# FOLDER/raftlab-MACHINE, and copies its libraries to FOLDER/lib/MACHINE.
# make passes KIT_CC, KIT_OBJECTS and KIT_LIBS.
# Usage: tools/kit/kit_link.sh GENERATED_SOURCES FOLDER
set -euo pipefail
machine=$(eval "$KIT_CC -dumpmachine" | cut -d- -f1)
program=$2/raftlab-$machine
objects=$(mktemp -d)
trap 'rm -rf "$objects"' EXIT

# The tests are recompiled without debug information, which would reveal the
# omitted ones, and in sections, so that the linker drops their helpers.
# shellcheck disable=SC2016 # for the inner shell
printf '%s\n' tester/labs/*.c "$1"/*.c |
    xargs -d '\n' -n 1 -P "$(nproc)" sh -c "$KIT_CC"' -O1 -g0 -DRAFTLAB_HANDOUT \
        -ffunction-sections -fdata-sections -include "$0/use.h" \
        -c "$2" -o "$1/${2##*/}.o"' "$1" "$objects"

# An RPATH, unlike a RUNPATH, also applies to the libraries of libraries.
sh -c "$KIT_CC $KIT_OBJECTS \"\$@\" $KIT_LIBS" - -o "$program" "$objects"/*.o \
    "-Wl,--gc-sections,--disable-new-dtags,-rpath,\$ORIGIN/lib/$machine"
tools/bundle.sh "$program" "$2/lib/$machine"
