#!/usr/bin/env bash
# Checks all histories below a folder against their expected verdicts. Usage:
# tools/histories.sh FOLDER [OPTIONS of raftlab lincheck].
# A verdict is expected by, in this order:
#
#   expected.txt beside the file, with a line "NAME VERDICT [OPTIONS]"
#   its name:    NAME-ok.edn, NAME-bad.edn
#   its folder:  good/NAME.edn, bad/NAME.edn, as in Knossos' data
#
# Other files are counted, and not checked. Last line: "N passed, N failed".
set -u
root=$(dirname "$0")/..
folder=$1
shift
passed=0 failed=0 others=0

# Print the expected verdict of a file, and its options.
expected() {
    local list told
    list=$(dirname "$1")/expected.txt
    if [ -e "$list" ]; then
        told=$(awk -v name="$(basename "$1")" \
            '$1 == name { $1 = ""; print substr($0, 2) }' "$list")
        if [ -n "$told" ]; then
            echo "$told"
            return
        fi
    fi
    case ${1##*/} in
        *-ok.*) echo linearizable && return ;;
        *-bad.*) echo not-linearizable && return ;;
    esac
    case $1 in
        */good/*) echo linearizable ;;
        */bad/*) echo not-linearizable ;;
    esac
}

if [ ! -d "$folder" ]; then
    echo "there is no folder '$folder'" >&2
    exit 2
fi
while IFS= read -r -d '' file; do
    read -r -a wanted <<<"$(expected "$file")"
    if [ ${#wanted[@]} = 0 ]; then
        others=$((others + 1))
        continue
    fi
    said=$("$root/raftlab" lincheck --quiet "$@" "${wanted[@]:1}" "$file" 2>&1)
    if grep -qxF "$file: ${wanted[0]}" <<<"$said"; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf '%s\n  expected: %s\n' "$said" "${wanted[0]}"
    fi
done < <(find "$folder" -type f -print0 | sort -z)
[ $others = 0 ] || echo "$others files without an expected verdict"
echo "$passed passed, $failed failed"
[ $failed = 0 ] && [ $passed != 0 ]
