#!/usr/bin/env bash
# group: labs
# covers: tests/mutants/student
# needs: compact.so mutants/student/*.so
#
# Does a student learn what is wrong? Runs each row of the students' table in
# tests/mutants/README.md: the test named there gives the verdict and the first
# line named there, in at most 14 lines; on the compact Raft, which the
# mutants are made from, it passes without a word. Last line: "N passed, N
# failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
lines_max=14
mutants=build/plain/mutants
# Those that make check builds; the others repeat their kinds of mistake.
built='01|03|08|16|17|18|20|21|22|23-leak-in|24|26|31|kv/01'

# run <plug-in> <test and options>: sets verdict, and lines: what was said
# about it, unindented.
run() {
    local said words
    read -ra words <<<"$2"
    said=$(./raftlab test "${words[@]}" --impl "$1" 2>&1)
    verdict=$(sed -n "s/  *${words[0]} .*//p" <<<"$said" | head -n 1)
    mapfile -t lines < <(awk -v test=" ${words[0]} " '
        on && !/^  / { exit }
        on && /^  (seen|not checked|also found): / { next }
        on { sub(/^  /, ""); print }
        index($0, test) { on = 1 }' <<<"$said")
}

# judge <name> <what is wrong, or nothing>: counts it.
judge() {
    fact "$1" ${#2} "$2" "$verdict" "${lines[@]}"
}

# matches <verdict> <beginning>: are they what was said? The beginning is the first
# line, its details and the step, with "; " between them.
matches() {
    local pattern said=${lines[0]-} line
    printf -v pattern %q "$2"
    for line in "${lines[@]:1}"; do
        [[ $line == '  '* || $line == 'step: '* ]] || break
        said+="; ${line#  }"
    done
    # shellcheck disable=SC2053 # a pattern
    [[ $verdict == "$1" && $said == ${pattern//.../*} ]]
}

# wrong <verdict> <first line>: prints what differs from the table.
wrong() {
    matches "$1" "$2" || echo "wanted $1: $2"
    [[ $1 == pass || $(printf %s "${lines[0]-}" | sed 's/"[^"]*"/q/g' | wc -w) -le 25 ]] || echo "the first line is too long"
    [ "$(printf '%s\n' "${lines[@]}" | grep -cv '^step: ')" -le $lines_max ] || echo "${#lines[@]} lines are too many"
}

declare -A quiet=()
while IFS='|' read -r _ name _ test verdict_wanted line _; do
    read -r name <<<"$name"
    read -r test <<<"$test"
    read -r verdict_wanted <<<"$verdict_wanted"
    read -r line <<<"$line"
    thorough || [[ $name =~ ^($built)- ]] || continue
    so=$mutants/student/$name.so
    [[ $name != */* ]] || so=$mutants/$name.so
    run "$so" "$test"
    judge "$name" "$(wrong "$verdict_wanted" "$line")"
    quiet[${test%% *}]=1
done < <(sed -e '1,/^| patch in student/d' -e '/^|--/d' -e '/^$/Q' tests/mutants/README.md)

for test in "${!quiet[@]}"; do
    [[ $test != *3[AB] ]] || continue # of the reference service
    run build/plain/compact.so "$test"
    judge "the compact Raft in $test" "$([ "$verdict${lines[*]}" = pass ] ||
        echo 'does not pass without a word')"
done
facts_end
