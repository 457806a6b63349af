#!/usr/bin/env bash
# Answers questions about raftapi/labs.def, one item a line. Run it in the root.
# Usage: tools/manifest.sh headers | handed-out | services | sources FOLDER | rubrics | paths
set -eu
export LC_ALL=C
field() { sed -nE "s/^$1.*/\1/p" raftapi/labs.def; }
case $1 in
    headers) field 'HEADER\("(.*\.h)"' | grep -v /bits/ ;; # those are C++
    labapi) grep -L '"built_in"' course/labs/*/lab.json | cut -d/ -f3 ;; # a build has no jq
    handed-out) field 'HEADER\("(.*)"' ;; # with what C++ needs
    services) field 'SERVICE\(([a-z0-9]+)' ;;
    rubrics) # as NAME=FILE, those of the built-in labs
        for file in course/labs/*/rubric.json; do
            sed -n "s|.*\"built_in\".*\"rubric\": *\"\([^\"]*\)\".*|\1=$file|p" "${file%/*}/lab.json"
        done ;;
    paths) # of the headers that standard input names
        while read -r name; do
            for base in '' lib/ course/labs/; do [ ! -e "$base$name" ] || break; done
            echo "$base$name"
        done ;;
    sources) eval "echo $(field "[A-Z]+\($(basename "${2%/solution}"),.*\"(.*)\"")" | xargs -r printf '%s\n' ;;
    *) exit 2 ;;
esac
