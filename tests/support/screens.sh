# shellcheck shell=bash
# shellcheck disable=SC2154 # facts.sh sets $scratch, $out and $failed
# Compares what a command prints with a stored screen (tests/screens/README.md). A script
# sources this in the root, after facts.sh. With REWRITE_SCREENS=1, which make screens
# sets, it stores the screens instead.
screens=$PWD/tests/screens
screen=$scratch/screen
err=$scratch/err
failed_before_case=0

# Hides the version number, and the real time that a grade has taken.
mask() {
    sed -E -e 's/\(raftlab [0-9][^)]*\)/(raftlab VERSION)/' \
        -e 's/^(seeds from .*, )[0-9]+\.[0-9] s/\1TIME s/'
}

# capture <status> <command...>: runs it with 80 columns, and leaves its standard output
# in $screen and $out. Compilers and make complain on standard error, which goes to $err.
capture() {
    COLUMNS=80 "${@:2}" >"$out" 2>"$err" </dev/null
    status=$?
    fact "${*:2} ends with status $1" $((status != $1))
    fact 'and fits 80 columns' $(($(wc -L <"$out") > 80))

    mask <"$out" >"$screen"
}

# fits_the_rows: the prompt takes the last of a terminal's 24 rows.
fits_the_rows() {
    fact 'and fits 23 rows' $(($(wc -l <"$screen") > 23))
}

# is_usual_compiler <compiler>: it is the one with which the screens were stored.
is_usual_compiler() {
    [ "$(echo __GNUC__ __clang__ __x86_64__ | "$1" -E -P - 2>/dev/null)" = '16 __clang__ 1' ]
}

# compare_screen <command/case>
compare_screen() {
    local stored=$screens/$1.txt label=tests/screens/$1.txt

    if [ ! -f "$stored" ]; then
        out=$screen fact "$label exists" 1 'To store this screen, run: make screens'
    elif cmp -s "$stored" "$screen"; then
        fact "the screen is $label" 0
    else
        # The diff is no detail of the fact, which would cut a long one.
        out=/dev/null fact "the screen is $label" 1 'If the new screen is as good, run: make screens'
        diff -u --label "$label" --label 'the new screen' "$stored" "$screen" | sed 's/^/#   /'
    fi
}

# rewrite_screen <command/case>
rewrite_screen() {
    local stored=$screens/$1.txt label=tests/screens/$1.txt

    if [ "$failed" != "$failed_before_case" ]; then
        out=$screen fact "$label may be rewritten" 1 'A check of its case has failed.'
    elif ! cmp -s "$stored" "$screen"; then
        mkdir -p "${stored%/*}" && cp "$screen" "$stored" && echo "Rewrote $label."
        fact "$label is written" $?
    fi
}

# screen_is <command/case> [compiler]: ends a case, to which all checks since the
# previous call belong. The compiler is the one that has built the solution.
screen_is() {
    local compiler=${2:-${CC:-cc}}
    local reason="screens are stored for gcc 16 on x86-64, which $compiler is not"

    if [ "${REWRITE_SCREENS:-}" = 1 ]; then
        is_usual_compiler "$compiler" || out=/dev/null fact 'the compiler is the usual one' 1 "$reason"
        rewrite_screen "$1"
    elif is_usual_compiler "$compiler"; then
        compare_screen "$1"
    else
        skip 'the comparison with a stored screen' "$reason"
    fi

    failed_before_case=$failed
    rm -f "$screen" "$err"
}

# screens_are_used <script...>: each stored screen belongs to exactly one of their cases.
# It reads the scripts, because no single run has every case.
screens_are_used() {
    local used file count faults=()
    used=$(awk '$1 == "screen_is" { print $2 ".txt" }' "$@")

    while read -r file; do
        count=$(grep -cxF -- "$file" <<<"$used")
        [ "$count" = 1 ] || faults+=("$count cases use tests/screens/$file.")
    done < <(find "$screens" -name '*.txt' -printf '%P\n')

    out=/dev/null fact 'each stored screen has one case' ${#faults[@]} "${faults[@]}" \
        'Delete a screen that has no case, and give each case a name of its own.'
}
