#!/usr/bin/env bash
# needs: plain-kit
#
# Takes each staged solution the way that a student's goes: handout,
# make PART, make handin, and grade. tests/stages/expected.txt has the points.
# Usage: tests/e2e/stages.sh [LAB...]; SEEDS=20 grades with more seeds.
# A mix of seeds hides a policy under which wrong code passes. So the stages of two small labs,
# and with more effort of others, are also tried under each policy alone.
# KIT names a handout that already has these labs.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
# Under the policy "mixed", seeds 4 to 8 select one policy each.
seeds=(--seed 4 --seeds "${SEEDS:-5}")
others=random,fifo,pct,pos,surw,stall
finished=0 others_tried=0
unset MAKEFLAGS MAKELEVEL CC SEEDS
kit=$scratch/handout
report=$scratch/report.json

setting() { jq -r ".${2,,}[]?" "course/labs/$1/lab.json"; }
rows() { grep -v '^#' tests/stages/expected.txt; }

# solve <lab> <stage> [-DNAME]: replaces the skeleton.
solve() {
    local skeleton=("$kit/$1"/*.c)
    if [ "$2" = skeleton ]; then
        cp "course/labs/$1/${skeleton[0]##*/}" "${skeleton[0]}"
    else
        tests/stages/cut.sh "$@" >"${skeleton[0]}"
    fi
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
        make -s -C "$kit/$1" CFLAGS=-Werror SEEDS=1 "${goals[@]}" &&
        make -s -C "$kit/$1" handin
}

# matches <all points> <no points> <arguments of grade...>: prints what is wrong
# with the grade.
matches() {
    rm -f "$report"
    "$lab" grade --rubric "$scratch/rubric.json" --search 300 --no-diagnosis --report "$report" \
        "${@:3}" >"$scratch/table"
    [ $? -le 1 ] || return
    jq -r -L tests/stages --arg all "$1" --arg none "$2" 'include "wrong"; wrong($all; $none)' \
        "$report" >"$scratch/wrong" && ! grep . "$scratch/wrong"
}

# earns <lab> <all points> <no points>. The judge only guards against forged
# passes, and costs much, so it sees only finished solutions.
earns() {
    local judge=() mixed=1 seeds=("${seeds[@]}")
    # The finished solutions take turns at the five policies.
    if [[ $3 == - && -z $each_policy ]]; then
        mixed='' seeds=(--seed $((4 + finished++ % 5)) --seeds 1)
    fi
    [ "$3" = - ] || judge=(--no-judge)
    # One seed is enough for a part that is missing altogether, and for the slow
    # measurements of memory.
    jq --arg none "$3" '.parts[] |= ((.name + "/" | test($none)) as $missing
        | (.tests[] | select($missing or (.test // "" | test("^TestMem"))).seeds) = 1)' \
        "$kit/raftlab/rubrics/$1.json" >"$scratch/rubric.json" || return
    MIXED=$mixed matches "$2" "$3" --impl "$kit/$1/handin" "${seeds[@]}" "${judge[@]}"
}

# builds <lab>: the plug-ins for earns_under.
builds() {
    local from=("$kit/$1/handin" --rubric "$kit/raftlab/rubrics/$1.json")
    "$lab" build "${from[@]}" -o "$scratch/plain.so" &&
        "$lab" build "${from[@]}" -o "$scratch/race.so" --race
}

# earns_under <policy> <lab> <all points> <no points> [option...]
earns_under() {
    cp "$kit/raftlab/rubrics/$2.json" "$scratch/rubric.json" || return
    matches "$3" "$4" --impl "$scratch/plain.so" --race-impl "$scratch/race.so" --no-judge \
        --policy "$1" --seeds 1 --seed 3 "${@:5}" || { echo "with --policy $1" && return 1; }
}

# never_passes <all points> <no points> [option...]: under no other policy does a
# test pass that must earn nothing, or the gate that held it back in the last grade.
never_passes() {
    local tests
    mapfile -t tests < <(jq -r -L tests/stages --arg all "$1" --arg none "$2" \
        'include "wrong"; must_fail($all; $none)' "$report")
    rm -rf "$scratch/sweep"
    "$lab" sweep "${tests[@]}" "$scratch/plain.so" --seed 3 --policy "$others" "${@:3}" -o "$scratch/sweep"
    [[ $? == [13] && ${#tests[@]} != 0 ]] &&
        is_true ".passed == 0 and .failed + .not_applicable == 6 * ${#tests[@]}" "$scratch/sweep/report.json"
}

# earns_alone <lab> <all points> <no points>
earns_alone() {
    local long=() short=()
    # A skeleton's clerks wait until the time limit, which is costly. Long stalls
    # need more time, because they abandon a test only after 120 s.
    [ "$2" != - ] || long=(--time-limit 200) short=(--time-limit 30)
    builds "$1" >"$scratch/built" && earns_under stall-long "$@" "${long[@]}" || return
    [ -n "$each_policy" ] || return 0
    if [ "$3" != - ]; then
        never_passes "$2" "$3" "${short[@]}"
    else # earns has seen all tests pass under the other four policies
        earns_under fifo "$@" && earns_under surw "$@"
    fi
}

# is_covered <lab>: each part has a stage, and each stage a row.
is_covered() {
    local stage stages
    stages=$(tests/stages/cut.sh "$1") || return
    for stage in $stages $(setting "$1" PARTS); do
        rows | grep -qE "^$1 +$stage " || { echo "no row for $stage" && return 1; }
    done
}

mapfile -t built_in < <("$lab" labs --json | jq -r '.[] | select(.built_in).name' | LC_ALL=C sort)
[ $# != 0 ] || set -- "${built_in[@]}"
labs=$(for name in "${@##*/}"; do echo "$name $(setting "$name" NEEDS)"; done | xargs -n 1 | sort -u | xargs)
if [ -n "${KIT-}" ]; then
    cp -R "$KIT" "$kit"
else
    holds "a handout of $labs" make -s -o plain-kit handout MACHINES=native LABS="$labs" DEST="$kit"
fi || facts_exit
mv "$kit" "$scratch/untouched" || exit 2
for name in "${@##*/}"; do
    rm -rf "$kit" && cp -a "$scratch/untouched" "$kit" || exit 2
    each_policy=''
    if [[ $name == 0-warmup || $name == lock ]] || ((others_tried++ < 3 * (EFFORT - 1))); then each_policy=yes; fi
    holds "$name has a solution for each part" is_covered "$name"
    holds "$name: the skeleton is handed in" at_home "$name" skeleton - &&
        holds "and earns nothing" earns_alone "$name" - rest
    while read -r _ stage goal all none; do
        holds "$name $stage: make $goal, make handin" at_home "$name" "$stage" "$goal" &&
            holds "$name $stage earns $all, and loses $none" earns "$name" "$all" "$none" &&
            [ -n "$each_policy" ] &&
            holds "and so it does under each policy alone" earns_alone "$name" "$all" "$none"
    done < <(rows | grep "^$name ")
done

# Code without retries passes TestRounds0D at one seed in four, so that test needs all of its seeds.
tests/stages/cut.sh 0-warmup 0C >"$scratch/warmup.c"
for seed in 1 101 201; do
    shows 1 '^total ' grade 0D --lab 0-warmup --impl "$scratch/warmup.c" --seed $seed --no-diagnosis --report "$report"
    json_has "$report" '.score == 0 and any(.tests[]; .name == "TestRounds0D" and .verdict == "fail")'
done

tests/stages/cut.sh kvraft 3B >"$scratch/kvraft.c"
shows 0 '^1 passed, 0 failed$' run tests/stages/empty-snapshot.json \
    --impl "$scratch/kvraft.c" --seeds 1
facts_end
