#!/usr/bin/env bash
# The ladder of each lab follows its text. The skeleton stops at step 1, unfinished work at
# its first gap, and a finished solution reaches the grade. tests/stages/README.md explains
# the table of gaps. Usage: tests/e2e/ladders.sh [LAB...]
#
# Law: A lab's text and `make next` give each task the same number, also in a handout that withholds some.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC
export XDG_CACHE_HOME=$scratch/cache
draft=$scratch/draft

# These functions are about the lab $name, which is in $folder and has $count steps.
describe() { jq -r "$1" "$folder/lab.json"; }
rows() { grep -h "^$name " tests/stages/gaps.txt course/labs/*/mutants/gaps.txt; }
is_built_in() { [ "$(describe 'has("built_in")')" = true ]; }

# The text has the tasks of the ladder, with their numbers and under their headings, and then the grade.
follows_text() {
    diff <(describe '[.steps[].section, "How it is graded"] | to_entries[] | "**Task \(.key + 1): ## \(.value)"') \
        <(awk '/^## / { heading = $0 } /^\*\*Task [0-9]+:/ { print $1, $2, heading }' "$folder/README.md")
}

# write_draft <stage>: with the finished labs that it needs. The tester supplies the Raft.
write_draft() {
    local needed all file
    rm -rf "$draft" && mkdir "$draft" || return
    for needed in $(describe '(.needs // []) - ["raft"] | .[]'); do
        all=$(tests/stages/cut.sh "$needed")
        tests/stages/cut.sh "$needed" "${all##* }" >"$draft/$needed.c" || return
    done
    case $1 in
    skeleton)
        for file in $(describe '.skeleton[]'); do
            cp "$folder/$file" "$draft" || return
        done
        ;;
    solution) cp "$folder"/solution/* "$draft" ;;
    *) tests/stages/cut.sh "$name" "$1" >"$draft/$(describe '.skeleton[0]')" ;;
    esac
}

# take_out <edit for sed>: fails unless the edit changes the draft.
take_out() {
    local before
    before=$(cat "$draft"/*)
    sed -i "$1" "$draft"/* && [ "$before" != "$(cat "$draft"/*)" ]
}

# stops_at <step> [option...]: all earlier tasks pass. Step $count + 1 is the grade.
stops_at() {
    shows $(($1 <= count)) "^Task $1 of $((count + 1)): " next --lab "$name" --seeds "$EFFORT" "${@:2}"
    [ "$1" = 1 ] || has "^$(($1 - 1)) tasks? pass"
}

# The rows are read backwards, so that a draft also lacks the work of all later steps.
try_gaps() {
    local stage step edit written=''
    while read -r _ stage step edit; do
        [ "$stage" = "$written" ] || holds "$name has the stage $stage" write_draft "$stage"
        written=$stage
        [ -z "$edit" ] || holds "the work of step $step is taken out" take_out "$edit"
        stops_at "$step" --impl "$draft"
    done < <(rows | tac)
}

[ $# != 0 ] || { set -- course/labs/*/lab.json && set -- "${@%/*}"; }
for name in "${@##*/}"; do
    folder=course/labs/$name
    count=$(describe '.steps | length')
    stages=(solution)
    ! is_built_in || read -r -a stages < <(tests/stages/cut.sh "$name")
    holds "the steps of $name follow its text" follows_text
    json_has "$folder/lab.json" '.parts - [.steps[].tests[]] == []'
    holds "$name has rows in a gaps.txt" rows
    for stage in "${stages[@]:0:${#stages[@]}-1}"; do
        has "^$name +$stage "
    done

    holds "$name has a skeleton" write_draft skeleton && stops_at 1 --impl "$draft"
    try_gaps
    if [ "$(describe '.built_in.reference != null')" = true ]; then
        stops_at $((count + 1))
    fi
    holds "$name has a solution" write_draft "${stages[-1]}" && stops_at $((count + 1)) --impl "$draft"
done
facts_end
