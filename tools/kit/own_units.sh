#!/usr/bin/env bash
# Compiles a course's own tests with CC into OBJECTS/own.o. SOURCES/units has a line for
# each: its file, and its lab if it is in one. Paths are relative, so failures name them as
# the course does, and the object does not depend on where it is made.
#
# All symbols of own.o are local, so none clashes with one of ours or replaces it, and it
# may use only those of ours that a header offers. The status is 3 if it uses another, or
# if two files define the same name.
# Usage: tools/kit/own_units.sh KIT SOURCES HEADERS OBJECTS [FLAGS...]    all are absolute
set -euo pipefail
kit=$1 headers=$3 object=$4/own.o flags=("${@:5}")
work=$(mktemp -d -p "$4")
cd "$2"
[ -s units ] || exit 0

compiler() { sh -c "$CC \"\$@\"" - "$@" </dev/null; }

# embedded <lab>: the kinds in the SERVER_EMBED() of its reference, as in "paxos",
embedded() {
    cat "labs/$1/solution/"* | tr -d ' \t\r\n' | { grep -oE 'SERVER_EMBED\([^,]*,\w+' || true; } |
        sed 's/.*,\(.*\)/"\1",/' | LC_ALL=C sort -u | tr -d '\n'
}

# With -r, a compiler would keep every function that is not static. So link a library that
# exports nothing, and take the object that the compiler makes on the way.
optimize_together() (
    cd "$work" && echo '{ local: *; };' >local.map || exit
    local link=("${flags[@]}" -shared -nostdlib '-Wl,--version-script=local.map' -o all.so ./*.o)
    if [[ $(compiler --version) == *clang* ]]; then
        compiler "${link[@]}" -Xlinker "-plugin-opt=obj-path=$object"
    else
        compiler "${link[@]}" -flto-partition=one -save-temps && mv ./*.ltrans0.ltrans.o "$object"
    fi
)

while read -r file lab; do
    compiler -std=gnu11 -D_GNU_SOURCE -O1 -g1 -fPIE -fsigned-char -ffp-contract=off \
        -Wall -Wextra -Werror=implicit-function-declaration -Werror=incompatible-pointer-types \
        -iquote . -isystem "$headers" "-ffile-prefix-map=$headers=raftlab" "-fdebug-prefix-map=$PWD=." \
        "-ffile-prefix-map=$PWD/=" -ffile-prefix-map=./= \
        ${lab:+"-DRAFTLAB_LAB=\"$lab\"" "-DRAFTLAB_EMBEDDED=$(embedded "$lab")"} \
        "${flags[@]}" -include "$headers/labapi/test.h" \
        -c "$file" -o "$work/${file//\//-}.o"
done <units

if [[ " ${flags[*]} " == *' -flto '* ]]; then
    optimize_together
else
    compiler -r -nostdlib -o "$object" "$work"/*.o
fi || exit 3
"$(compiler -print-prog-name=objcopy)" --wildcard --localize-symbol='*' "$object"
"$(compiler -print-prog-name=nm)" -Pu "$object" | cut -d ' ' -f 1 >"$work/undefined"
if grep -Fxf "$kit/internal" "$work/undefined" | sed 's/.*/raftlab: no test file defines &, and no header offers it/' | grep . >&2; then
    exit 3
fi
