#!/usr/bin/env bash
# Compiles a course's own tests with CC. SOURCES/units has a line for each: its file, and
# its lab if it is in one. Paths are relative, so failures name them as the course does,
# and the objects do not depend on where they are made.
# Usage: tools/kit/own_units.sh SOURCES HEADERS OBJECTS [FLAGS...]       all are absolute
set -euo pipefail
cd "$1"
while read -r file lab; do
    sh -c "$CC \"\$@\"" - -std=gnu11 -D_GNU_SOURCE -O1 -g0 -fPIE -fsigned-char -ffp-contract=off \
        -Wall -Wextra -Werror=implicit-function-declaration -Werror=incompatible-pointer-types \
        -iquote . -isystem "$2" "-ffile-prefix-map=$PWD/=" -ffile-prefix-map=./= \
        ${lab:+"-DRAFTLAB_LAB=\"$lab\""} "${@:4}" -include "$2/labapi/test.h" \
        -c "$file" -o "$3/own-${file//\//-}.o" </dev/null
done <units
