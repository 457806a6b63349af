#!/usr/bin/env bash
# The mechanical corpora: applies each operator at each place where it fits, writes a
# patch for each into FOLDER, and prints their paths. Nobody chooses. The last part
# of FOLDER names the corpus, and so the sources (docs/kill-matrix.md).
# Usage: tools/mutants/mutate.sh FOLDER
set -eu
cd "$(dirname "$0")/../.."
drops=1
case ${1##*/} in
    mechanical) sources=(raft/*.c kvraft/*.c) drops=0 ;;
    references) sources=({fullraft,kvsrv*,kvraft1,shard*}/*.c) ;;
    seconds) sources=(tests/stages/{fullraft,kv*,lock,rsm,shard*}/*.c) ;;
    *) exit 2 ;;
esac
mkdir -p "$1"
# shellcheck disable=SC2016 # a program for awk
operators='
function emit(operator, text,    path) {
    path = file
    sub(/\.c$/, "", path)
    gsub(/\//, "-", path)
    path = sprintf("%s/%s-%03d-%s.patch", folder, path, FNR, operator)
    printf "--- a/%s\n+++ b/%s\n@@ -%d +%d @@\n-%s\n+%s\n", file, file,
        FNR, FNR, $0, text >path
    close(path)
    print path
}
function replace(operator, pattern, by) {
    if (match(code, pattern)) {
        emit(operator, substr($0, 1, RSTART - 1) by substr($0, RSTART + RLENGTH))
    }
}
# Drops the first such operator of the line with its right operand, if that ends here.
function drop_operand(operator, sign,    from, i, depth, c) {
    if (!(from = index(code, sign))) {
        return
    }
    for (i = from + length(sign); i <= length(code); i++) {
        c = substr(code, i, 1)
        depth += (c == "(") - (c == ")")
        if (depth < 0 || (!depth && substr(code, i) ~ /^([;,]| &&| \|\|| \?)/)) {
            emit(operator, substr($0, 1, from - 1) substr($0, i))
            return
        }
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
    if (drops) {
        drop_operand("without-and", " && ")
        drop_operand("without-or", " || ")
        if (code ~ /if \(.*\) \{/) {
            replace("never", "if \\(.*\\) \\{", "if (0) {")
        }
        replace("not-stored", "^ +[a-z_]+(->|\\.)[^ (]+( [|+-]?= .*|\\+\\+);", ";")
    }
    if (code == "{" && is_void) {
        emit("early-return", "{ return;")
    }
    if (code ~ /^[a-z]/) {
        is_void = code ~ /^(static )?void [a-z]/
    }
}'
# Code that only an earlier stage has becomes blank lines.
for file in "${sources[@]}"; do
    unifdef -b -x2 -DSTAGE=99 "$file" |
        awk -v folder="$1" -v file="$file" -v drops=$drops "$operators"
done
