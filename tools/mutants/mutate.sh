#!/usr/bin/env bash
# The mechanical corpus: applies each operator at each place of raft/ and kvraft/
# where it fits, writes a patch for each into FOLDER, and prints their paths.
# Nobody chooses. Usage: tools/mutants/mutate.sh FOLDER
set -eu
cd "$(dirname "$0")/../.."
mkdir -p "$1"
awk -v folder="$1" '
function emit(operator, text,    path) {
    path = FILENAME
    sub(/\.c$/, "", path)
    gsub(/\//, "-", path)
    path = sprintf("%s/%s-%03d-%s.patch", folder, path, FNR, operator)
    printf "--- a/%s\n+++ b/%s\n@@ -%d +%d @@\n-%s\n+%s\n", FILENAME, FILENAME,
        FNR, FNR, $0, text >path
    close(path)
    print path
}
function replace(operator, pattern, by) {
    if (match(code, pattern)) {
        emit(operator, substr($0, 1, RSTART - 1) by substr($0, RSTART + RLENGTH))
    }
}
# Comments, assertions and log lines do nothing.
/^ *(LAB_ASSERT|LAB_BUG|lab_log)\(/ { skipping = 1 }
skipping { skipping = $0 !~ /\);/; next }
/^ *(\/\*|\* |\*\/|#)/ { next }
{
    code = $0
    sub(/\/\*.*/, "", code)
    if (code ~ /if \(.*\) \{/) {
        negated = $0
        sub(/if \(/, "if (!(", negated)
        sub(/\) \{/, ")) {", negated)
        emit("negated", negated)
    } else { # the condition ends on a later line, before an empty branch
        open = open || code ~ /if \(/
        if (open && code ~ /\) \{/) {
            replace("negated", "\\) \\{", ") {} else {")
            open = 0
        }
    }
    replace("less-or-equal", " < ", " <= ")
    replace("less", " <= ", " < ")
    replace("greater-or-equal", " > ", " >= ")
    replace("greater", " >= ", " > ")
    if (code ~ / [-+] 1([^0-9]|$)/) {
        replace("without-one", " [-+] 1", "")
    }
    replace("not-saved", "^ +(persist[a-z_]*\\(.*\\)|rf->unsaved = true);", ";")
    replace("no-return", "^ +(return|continue);", ";")
    if (code == "{" && is_void) {
        emit("early-return", "{ return;")
    }
    if (code ~ /^[a-z]/) {
        is_void = code ~ /^(static )?void [a-z]/
    }
}' raft/*.c kvraft/*.c
