# shellcheck shell=bash disable=SC2154 # facts.sh sets $lab, $scratch and $out
# Plants bugs and checks the report of their failure. Source it after facts.sh.
read -ra flags < <("$lab" flags)

# plant <patch without its ending, as a pattern>: sets $so.
plant() {
    so=$scratch/${1//\//-}.so
    [ -e "$so" ] || holds "$1 compiles" tools/mutants/mutant_build.sh \
        tests/mutants/"$1"-*.patch "$so" "${CC:-cc}" "${flags[@]}" -O0
}

# The first line of each failure in $out has at most 25 words. A quoted key or
# value counts as one.
is_brief() {
    awk '/^[^ ]/ { first = /^(fail|timeout|crash|deadlock|livelock|misuse|memory|exit)|, seed [0-9]+: / }
        first && /^  [^ ]/ { first = 0; gsub(/"[^"]*"/, "q"); if (NF > 25) { print; long = 1 } }
        END { exit long }' "$out" >"$scratch/long"
    fact "the first line is brief" $? "$(cat "$scratch/long")"
}

# reports <text> <arguments of raftlab>: $so fails with a brief first line, and its
# report contains the text, in which N stands for any number.
reports() {
    "$lab" "${@:2}" --impl "$so" >"$out" 2>&1
    sed -E 's/\b[0-9]+(\.[0-9]+)?\b/N/g' "$out" | grep -qF -- "$1"
    fact "${so##*/}, $3: $1" $?
    is_brief
}

# causes: checks the lines "quick|all <patch> <test> <text>" of its input.
causes() {
    local level patch test text
    while read -r level patch test text; do
        [ "$level" = quick ] || thorough || continue
        plant "$patch"
        reports "$text" test "$test"
    done < <(grep -v '^#')
}
