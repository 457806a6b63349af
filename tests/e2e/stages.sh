#!/usr/bin/env bash
# group: labs
# level: thorough
# covers: tests/stages rubrics course/labs
# needs: kit
#
# Takes each solution of tests/stages the way that a student's goes: handout,
# make PART, make handin, and grade. tests/stages/expected.txt has the points.
# Usage: tests/e2e/stages.sh [LAB...]; SEEDS=20 grades with more seeds.
# The default is two labs at one seed, or with THOROUGH=1 all labs at five.
# KIT names a handout that already has these labs.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
# Under the policy "mixed", seeds 4 to 8 select one policy each.
thorough || : "${SEEDS:=1}"
seeds=(--seed 4 --seeds "${SEEDS:-5}")
unset MAKEFLAGS MAKELEVEL CC SEEDS
kit=$scratch/handout
report=$scratch/report.json

setting() { sed -n "s/^$2 := *//p" "course/labs/$1/Makefile"; }
rows() { grep -v '^#' tests/stages/expected.txt; }

# solve <lab> <stage> [-DNAME]: replaces the skeleton.
solve() {
    local skeleton=("$kit/$1"/*.c)
    tests/stages/cut.sh "$@" >"${skeleton[0]}"
}

# at_home <lab> <stage> <part or test>
at_home() {
    local needed last goals=("$3")
    for needed in $(setting "$1" NEEDS); do
        last=$(tests/stages/cut.sh "$needed")
        # A service without snapshots must not need them of its Raft.
        case $needed/$1/$2 in
        raft/kvraft/3A | raft/rsm/no-snapshots | raft/shardctrler/*) last=2C ;;
        esac
        solve "$needed" "${last##* }" -DSAVE_TAIL || return
    done
    case $3 in
    -) goals=() ;;
    Test*) goals=(test TEST="$3") ;;
    esac
    solve "$1" "$2" &&
        make -s -C "$kit/$1" CFLAGS=-Werror SEEDS=1 "${goals[@]}" handin
}

# earns <lab> <all points> <no points>: prints what is wrong with the grade.
earns() {
    rm -f "$report"
    # One seed is enough for a part that is missing altogether, and for the slow
    # measurements of memory.
    jq --arg none "$3" '.parts[] |= ((.name + "/" | test($none)) as $missing
        | (.tests[] | select($missing or (.test // "" | test("^TestMem"))).seeds) = 1)' \
        "$kit/raftlab/rubrics/$1.json" >"$scratch/rubric.json" || return
    "$lab" grade --impl "$kit/$1/handin" --rubric "$scratch/rubric.json" \
        "${seeds[@]}" --search 300 --report "$report" >"$scratch/table"
    [ $? -le 1 ] || return
    jq -r --arg all "$2" --arg none "$3" -f tests/stages/wrong.jq "$report" \
        >"$scratch/wrong" && ! grep . "$scratch/wrong"
}

# is_covered <lab>: each part has a stage, and each stage a row.
is_covered() {
    local stage stages
    stages=$(tests/stages/cut.sh "$1") || return
    for stage in $stages $(setting "$1" PARTS); do
        rows | grep -qE "^$1 +$stage " || { echo "no row for $stage" && return 1; }
    done
}

thorough || [ $# != 0 ] || set -- 0-warmup lock
[ $# != 0 ] || set -- course/labs/*
labs=$(for name in "${@##*/}"; do echo "$name $(setting "$name" NEEDS)"; done | xargs -n 1 | sort -u | xargs)
if [ -n "${KIT-}" ]; then
    cp -R "$KIT" "$kit"
else
    holds "a handout of $labs" make -s -o kit handout MACHINES=native LABS="$labs" DEST="$kit"
fi || facts_exit
for name in "${@##*/}"; do
    holds "$name has a solution for each part" is_covered "$name"
    while read -r _ stage goal all none; do
        holds "$name $stage: make $goal, make handin" at_home "$name" "$stage" "$goal" &&
            holds "$name $stage earns $all, and loses $none" earns "$name" "$all" "$none"
    done < <(rows | grep "^$name ")
done

tests/stages/cut.sh kvraft 3B >"$scratch/kvraft.c"
shows 0 '^1 passed, 0 failed$' run tests/stages/empty-snapshot.json \
    --impl "$scratch/kvraft.c" --seeds 1
facts_end
