#!/usr/bin/env bash
# A student's grade shows the totals of the lab's text, and keeps them on the screen.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
helpers=(grade_of)

before_each_case() { cd "$case_folder" && echo 'int broken(' >broken.c; }

# grade_of <lab>: code that does not compile is shown all totals, and takes no time.
grade_of() {
    mkdir -p course && jq -n --arg lab "$1" '{format: "raftlab-course/1", labs: {($lab): {}}}' >course/course.json
    shows 1 '^total ' grade --course course --lab "$1" --brief --impl broken.c
}

each_table_has_the_totals_of_the_grade() {
    local text name tables=0
    for text in "$root"/course/labs/*/README.md; do
        grep -q '^| Part | Basic tests ' "$text" || continue
        tables=$((tables + 1)) name=$(basename "${text%/*}")

        grade_of "$name"
        awk '/^part / { print $2, $10 + 0, $14 + 0, sum += $5 }' "$out" >shown
        sed -n '/^| Part | Basic tests /,/^$/p' "$text" |
            awk -F ' *[|] *' 'NR > 2 && NF { print $2, $3 + 0, $4 + 0, $5 }' >told
        holds "$name: the rows are those of the text" diff told shown
    done
    counted tables $tables "$(cat "$root"/course/labs/*/README.md | grep -c 'Total so far')"
}

each_sentence_has_the_totals_of_the_grade() {
    thorough || return
    local text name points part sentences=0
    for text in "$root"/course/labs/*/README.md; do
        sed -n '/^By default the lab is worth/,/^$/p' "$text" | tr '\n' ' ' >told
        [ -s told ] || continue
        sentences=$((sentences + 1)) name=$(basename "${text%/*}")

        grade_of "$name"
        has "^total +0 of +$(grep -oE '[0-9]+' told | head -n 1) points"
        # shellcheck disable=SC2016 # backquotes of Markdown
        while read -r points part; do
            has "^part $part +0 of +$points points"
        done < <(grep -oE '[0-9]+ for (part )?`[^`]+`' told | sed -E 's/ for (part )?`/ /; s/`//')
    done
    counted sentences $sentences "$(grep -L 'Total so far' "$root"/course/labs/*/README.md | wc -l)"
}

further_tests_alone_keep_the_name_of_their_kind() {
    shows 1 '^part search +0 of +10 points$' grade search --lab raft --brief --impl broken.c
}

the_points_stay_on_a_small_screen() {
    thorough || return
    patch -so raft.c "$root/tests/plugins/compact/raft.c" "$root"/tests/mutants/student/14-*.patch
    TERM=xterm script -qefc "stty cols 80 rows 24; '$lab' grade --lab raft --brief --no-judge --seeds 1 --impl raft.c" \
        /dev/null </dev/null >whole

    # Two makes may add a line each, and the prompt takes one.
    expect 0 '^part 2A +30 of +30 points' tail -n 21 whole
    has '^total '
    has '^  mistake: '
    has '^Next: '
}

run_cases "$@"
