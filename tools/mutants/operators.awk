# The mechanical operators: applies each one to each line of a C source where it fits.
# With `folder`, it writes patches of `file` there and prints their paths. Otherwise it
# prints the line's number, the operator and the new line. `drops` enables four more operators, and
# `slips` replaces them all by those that leave a 0 or skip a server.
function emit(operator, text,    path) {
    if (!folder) {
        printf "%d %s %s\n", FNR, operator, text
        return
    }
    path = file
    sub(/\.c$/, "", path)
    gsub(/^course\/labs\/|solution\//, "", path)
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
# Where the argument or value that begins at `from` ends; 0 if that is on a later line.
function end_of_value(from,    i, depth, c) {
    for (i = from; i <= length(code); i++) {
        c = substr(code, i, 1)
        depth += (c ~ /[({]/) - (c ~ /[)}]/)
        if (depth < 0 || (!depth && c == ",")) {
            return i
        }
    }
    return 0
}
function leave_out_of_initializer(    done, from, to, name) {
    while (match(substr(code, done + 1), /[{ ]\.[a-z_]+ = /)) {
        from = done + RSTART + 1
        name = substr(code, from + 1, RLENGTH - 5)
        done = from
        if ((to = end_of_value(from))) {
            emit("without-" name, substr($0, 1, from - 1) substr($0, to + (substr(code, to, 1) == ",")))
        }
    }
}
function note_record(    rest, parts) {
    if (match(code, /^RECORD\([a-z_]+/)) {
        record = substr(code, 8, RLENGTH - 7)
    }
    for (rest = code; record && match(rest, /(U64|I64|INT|BOOL|LIST)\([a-z_, ]+/); rest = substr(rest, RSTART + RLENGTH)) {
        split(substr(rest, RSTART, RLENGTH), parts, /\(|, /)
        fields[record] = fields[record] " " (parts[1] == "LIST" ? parts[3] "_count" : parts[2])
    }
    if (code ~ /;/) {
        record = ""
    }
}
# The struct must keep the field for the code to compile, so it is lost when the record is unpacked.
function leave_out_of_record(    from, target, to, names, count, i) {
    if (!match(code, /UNPACK\([a-z_]+,/)) {
        return
    }
    from = RSTART
    count = split(fields[substr(code, from + 7, RLENGTH - 8)], names, " ")
    if (!(target = end_of_value(from + RLENGTH)) || !(to = end_of_value(target + 1))) {
        return
    }
    for (i = 1; i <= count; i++) {
        emit("lost-" names[i], sprintf("%s({ enum lab_err unpacked = %s; (%s)->%s = 0; unpacked; })%s", substr($0, 1, from - 1),
            substr(code, from, to - from + 1), substr(code, target + 2, to - target - 2), names[i], substr($0, to + 1)))
    }
}
function shorten_loop() {
    replace("from-one", " = 0;", " = 1;")
    if (match(code, /; [a-z_.]+ </)) {
        emit("ends-early", substr($0, 1, RSTART + RLENGTH - 2) "+ 1 " substr($0, RSTART + RLENGTH - 1))
    }
}
# A constant such as NOBODY = -1 counts wherever it is used.
function zero_for_minus_one() {
    if (match(code, "[ ({](-1" constants ")([,;)}]| [^=]|$)")) {
        replace("zero", "-1" constants, "0")
    }
    if (match(code, /[A-Z_]+ = -1[, ]/)) {
        constants = constants "|" substr(code, RSTART, RLENGTH - 6)
    }
}
# Comments, assertions and log lines do nothing.
/^ *(LAB_ASSERT|LAB_BUG|lab_log)\(/ { skipping = 1 }
skipping { skipping = $0 !~ /\);/; next }
/^ *(\/\*|\* |\*\/|#)/ { next }
{
    code = $0
    sub(/\/\*.*/, "", code)
}
slips {
    note_record()
    leave_out_of_record()
    leave_out_of_initializer()
    zero_for_minus_one()
    if (code ~ /^ *for \(/) {
        shorten_loop()
    }
    next
}
{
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
