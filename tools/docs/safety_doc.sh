#!/usr/bin/env bash
# Prints the codes of the rules that have the trait SAFETY, for docs/grading.md.
set -euo pipefail
cd "$(dirname "$0")/../.."

# The head of a row may span lines. Three or more codes in a row become a range.
cat tester/run/report/rules_*.def | tr '\n' ' ' |
    grep -oE 'RULE\("E[0-9]+",( *"[^"]*")+,[A-Z_| ]*\bSAFETY\b' | cut -d '"' -f 2 | cut -c 2- | sort -n |
    awk '
    { code[NR] = $1 }
    END {
        for (i = 1; i <= NR; i++) {
            for (last = i; code[last + 1] == code[last] + 1; last++) {
            }
            item[++items] = "E" code[i]
            if (last - i >= 2) {
                item[items] = item[items] " to E" code[last]
                i = last
            }
        }
        printf "The safety rules are"
        for (i = 1; i <= items; i++) {
            printf "%s %s", i == 1 ? "" : i == items ? " and" : ",", item[i]
        }
        print "."
    }' | fold -s -w 120
