# The mechanical operators: applies each one to each line of a C source where it fits.
# With `folder`, it writes patches of `file` there and prints their paths. Otherwise it
# prints the line's number, the operator and the new line. `drops` enables four more operators.
function emit(operator, text,    path) {
    if (!folder) {
        printf "%d %s %s\n", FNR, operator, text
        return
    }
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
    if (!folder && code !~ /^ +persist/) { # a course's solution has names of its own
        replace("not-saved", "^ +[a-z_]*(save|persist)[a-z_]*\\(.*\\);", ";")
    }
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
}
