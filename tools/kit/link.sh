#!/usr/bin/env bash
# Links the program of a handout or an autograder for one processor, as
# FOLDER/raftlab-MACHINE, and copies its libraries to FOLDER/lib/MACHINE.
# CC is a compiler for the processor of the kit (tools/kit/pack.sh).
# FOR_STAFF=1: no student gets the program, so a course's tests keep their line numbers.
# Usage: tools/kit/link.sh KIT GENERATED_SOURCES FOLDER       all are absolute
set -euo pipefail
shopt -s nullglob
read -r _ machine <"$1/about"
program=$3/raftlab-$machine
objects=$(mktemp -d -p "$2")
tools=$PWD/tools
cd "$1/src"
# The checks write many handouts. ccache serves them if no command names a temporary folder.
cache=$([ ! -w "${CCACHE_DIR-}" ] || command -v ccache) || true
cp "$2/use.h" .

# The tests are recompiled without debug information, which would reveal the
# omitted ones, and in sections, so that the linker drops their helpers.
# shellcheck disable=SC2016 # for the inner shell
for source in tester/labs/*.c tester/labs/*/*.c "$2"/*.c; do
    name=${source#"$2"}
    printf '%s\n' "$source" "$objects/${name//\//-}.o"
done | xargs -d '\n' -n 2 -P "$(nproc)" sh -c "${cache:+ccache }$CC $(<../cflags)"' -w -O1 -g0 -DRAFTLAB_HANDOUT \
    -ffunction-sections -fdata-sections -include use.h -c "$0" -o "$1"'

# Only optimization at link time drops the strings and rules of a helper that is not
# static. clang cannot do that with every linker.
whole=() lines=-g0
if [ -e "$2/own/units" ]; then
    if [ "${FOR_STAFF:-}" = 1 ]; then
        lines=-g1
    elif echo 'int main(void) { return 0; }' | sh -c "$CC \"\$@\"" - -flto -xc - -o "$objects/trial" 2>/dev/null; then
        whole=(-flto -O1 -fPIC)
    else
        echo "Warning: $CC has no -flto, so helpers of hidden tests are left out only if they are static." >&2
    fi
    "$tools/kit/own_units.sh" "$1" "$2/own" "$tools/.." "$objects" -w $lines -DRAFTLAB_HANDOUT "${whole[@]}" \
        -ffunction-sections -fdata-sections -include "$2/use.h"
fi

# An RPATH, unlike a RUNPATH, also applies to the libraries of libraries.
sh -c "$CC $(<../ldflags) \"\$@\"" - -o "$program" -w "$objects"/*.o \
    -Wl,--whole-archive ../framework.a -Wl,--no-whole-archive ../static/*.a \
    -Wl,-z,now,--as-needed,--dynamic-list=../exports.list,-rpath-link,../lib \
    ../lib/*.so* -ldl -lpthread -lm \
    "-Wl,--gc-sections,--disable-new-dtags,-rpath,\$ORIGIN/lib/$machine"
BUNDLE_FROM=$1/lib "$tools/bundle.sh" "$program" "$3/lib/$machine"
