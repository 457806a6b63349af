# Decides which of the needles that tools/kit/search.sh has found are leaks.
# Input: the file of all needles, as lines "kind<tab>source<tab>text", and then on standard
# input those that were found, as lines "form<tab>file<tab>text". `given` has the files that
# may hold a solution, each between spaces.
# Output: a line "file<tab>number of needles<tab>sentence" for each leak.
#
# A name or a line proves nothing: hints name functions, and all code shares lines by chance.
#
#   kind           it leaks if
#   line           a file has a large share of the lines of one solution
#   name, string   a compiled file has a large share of those of one solution
#   test-line      a file has several lines of one withheld test
#   test           a compiled file, a test or a scenario has it
BEGIN {
    FS = "\t"
    SHARE = 0.25
    FEWEST_PIECES = 3
    FEWEST_TEST_LINES = 2
}

function is_leak(kind, found, all) {
    if (kind == "test")
        return 1
    if (kind == "test-line")
        return found >= FEWEST_TEST_LINES
    return found >= FEWEST_PIECES && found >= SHARE * all
}

function counts(kind, form, file) {
    if (kind == "test")
        return form != "text"
    if (kind == "test-line")
        return 1
    return !index(given, " " file " ") && (kind == "line" || form == "compiled")
}

FILENAME != "-" {
    group = ($1 == "string" ? "name" : $1) SUBSEP $2
    if (!((group, $3) in is_listed)) {
        is_listed[group, $3]
        total[group]++
        groups_of[$3, ++group_count[$3]] = group
    }
    next
}

!seen[$2, $3]++ {
    for (i = 1; i <= group_count[$3]; i++) {
        group = groups_of[$3, i]
        split(group, part, SUBSEP)
        if (counts(part[1], $1, $2) && !found[$2, group]++)
            example[$2, group] = $3
    }
}

END {
    for (key in found) {
        split(key, part, SUBSEP)
        file = part[1]; kind = part[2]; source = part[3]
        all = total[kind, source]
        if (!is_leak(kind, found[key], all))
            continue

        what = found[key] " of " all (kind == "name" ? " names and strings" : " long lines")
        print file "\t" found[key] "\t" file " has, of " source ": " (kind == "test" ? example[key] : what)
    }
}
