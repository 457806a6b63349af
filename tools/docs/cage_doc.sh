#!/usr/bin/env bash
# Prints which system calls a caged process may make, of tester/run/cage/calls.def,
# for docs/determinism.md; tools/docs/docs.sh puts the list there.
set -u
cd "$(dirname "$0")/../.." || exit 2
awk -F '[(), ]+' '
    /^CALL\(/ {
        rule = tolower($4)
        gsub(/_/, " ", rule)
        names[$3] = names[$3] (names[$3] ? ", " : "") "`" $2 "`" \
            (rule == "always" ? "" : " (" rule ")")
    }
    END {
        print "- **while it runs**: " names["RUNS"] "."
        print "- **with `--real`, also**: " names["THREADS"] "."
        print "- **a judge, also**: " names["JUDGES"] "."
        print "- **before, to start runs**: " names["STARTS"] "."
        print "- **before that, to map the plug-in**: " names["MAPS"] "."
    }' tester/run/cage/calls.def | fold -s -w 80 |
    sed -e 's/ *$//' -e '/^[^-]/s/^/  /'
