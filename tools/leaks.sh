#!/usr/bin/env bash
# Searches all files of a handout, text or binary, for what students must not
# get. Prints what it finds; exit status 1 if that is anything.
# Usage: tools/leaks.sh FOLDER
#
# Secret is each C source and patch of this project outside the framework and
# course/, so a new folder of solutions is secret without a line here. Searched:
#   - their long lines, their strings and the names of their functions, unless
#     the framework or a skeleton has these, too;
#   - a skeleton that has more than half of the lines of a secret file, or
#     nine tenths of a stage solution, which contains its skeleton;
#   - title and function of each test that no rubric of the handout names.
set -euo pipefail
export LC_ALL=C
handout=$(realpath -e "${1:?usage: tools/leaks.sh FOLDER}")
cd "$(dirname "$0")/.."
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
framework='base|sim|labrpc|persister|raftapi|lincheck|tester'

# Each layer has headers. Other folders may be the user's: handouts, submissions.
sources() {
    { dirname -- */*.h && printf '%s\n' course examples tester tests; } | uniq |
        xargs -I{} find {} -type f -regex '.*\.\(c\|h\|def\|js\|patch\)' | sort
}

# needles: for the files named on standard input, lines "kind<tab>file<tab>text".
needles() {
    # shellcheck disable=SC2016 # for awk
    xargs awk -v OFS='\t' '
        FILENAME ~ /\.patch$/ && !sub(/^\+/, "") { next }
        /^[a-z]/ && match($0, /[a-z0-9]+_[A-Za-z0-9_]+\(/) && RLENGTH > 10 {
            print "name", FILENAME, substr($0, RSTART, RLENGTH - 1)
        }
        { gsub(/^[ \t]+|[ \t]+$/, "") }
        /^#include|----/ { next }
        length($0) >= 40 { print "line", FILENAME, $0 }
        split($0, piece, /["\\]/) >= 3 && length(piece[2]) >= 24 {
            print "string", FILENAME, piece[2]
        }'
}

hidden_tests() {
    jq -s -L tools/kit 'include "kit"; map(test_names[])' \
        "$handout"/raftlab/rubrics/*.json >"$scratch/kept"
    build/plain/raftlab list --json | jq -r --slurpfile kept "$scratch/kept" '
        map(select(.name | IN($kept[0][])).title) as $shown
        | .[] | select(.name | IN($kept[0][]) | not)
        | "test\t\(.name)\tbody_\(.name)", "test\t\(.name)\t\(.name).json",
          (select([.title] | inside($shown) | not) | "test\t\(.name)\t\(.title)")'
}

# unless_in <list of files>: the needles on standard input that none of them has.
unless_in() {
    cat >"$scratch/all"
    cut -f 3 "$scratch/all" >"$scratch/texts"
    xargs cat <"$1" | { grep -Ff "$scratch/texts" || true; } | sort -u |
        awk -F '\t' 'FILENAME == "-" { known = known "\n" $0; next }
                     !index(known, $3)' - "$scratch/all"
}

# The libraries of the system have names of their own.
search() {
    cut -f 3 "$scratch/needles" >"$scratch/texts"
    (cd "$handout" && { grep -raoZwFf "$scratch/texts" --exclude='lib*.so.*' . ||
        [ $? = 1 ]; }) | tr '\0' '\t' |
        awk -F '\t' 'FILENAME != "-" { from[$3] = $2; next }
            ++seen[$1] <= 5 { print substr($1, 3) " has, of " from[$2] ": " $2 }' \
            "$scratch/needles" -
}

solved_skeletons() {
    grep '^course/labs/' "$scratch/public" | needles |
        awk -F '\t' '$1 != "line" { next }
            FILENAME == "-" { skeleton[$3] = $2; next }
            { all[$2]++ }
            $3 in skeleton { same[$2]++; where[$2] = skeleton[$3] }
            END { for (file in same) if (same[file] >= 20 &&
                same[file] > all[file] * (file ~ /^tests\/stages/ ? 0.9 : 0.5))
                print where[file] " has most lines of " file }' - "$scratch/secret"
}

{ sources | grep -E "^($framework|course)/" && tools/manifest.sh headers; } >"$scratch/public"
grep -v '^tester/labs/' "$scratch/public" >"$scratch/no-tests"
# Tests of the framework quote its messages, and solve nothing.
sources | grep -vxFf "$scratch/public" |
    grep -vE '^(tools|tests/(unit|support|bench|fuzz|e2e|plugins/(bad|calls|race|attack)))/' |
    needles >"$scratch/secret"
unless_in "$scratch/public" <"$scratch/secret" >"$scratch/needles"
hidden_tests | unless_in "$scratch/no-tests" >>"$scratch/needles"
{ search && solved_skeletons; } | sort >"$scratch/found"
if [ -s "$scratch/found" ]; then
    cat "$scratch/found" >&2
    exit 1
fi
echo "Searched for $(wc -l <"$scratch/needles") pieces of solutions and of other tests: none is there."
