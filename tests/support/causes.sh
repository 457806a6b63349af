# shellcheck shell=bash disable=SC2154 # facts.sh sets $lab, $scratch and $out
# Plants bugs and checks the cause in the first line of their failure. Source it
# after facts.sh.
read -ra flags < <("$lab" flags)

# plant <patch without its ending, as a pattern>: sets $so.
plant() {
    so=$scratch/${1//\//-}.so
    [ -e "$so" ] || holds "$1 compiles" tools/mutants/mutant_build.sh \
        tests/mutants/"$1"-*.patch "$so" "${CC:-cc}" "${flags[@]}" -O0
}

# first_line <regular expression> <arguments of raftlab>
first_line() {
    "$lab" "${@:2}" --impl "$so" 2>&1 | grep -m 1 '^  [^ ]' >"$out"
    has "; cause: .*$1"
}

# causes: checks the lines "quick|all <patch of causes/> <test> <cause>" of its input.
causes() {
    local level number test cause
    while read -r level number test cause; do
        [ "$level" = quick ] || thorough || continue
        plant "causes/$number"
        first_line "$cause" test "$test"
    done
}
