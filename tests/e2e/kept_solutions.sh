#!/usr/bin/env bash
# needs: plain-kit
# needs: kit
#
# The solutions lie beside the skeletons, but nothing that students receive has one. This search
# shares no code with that of raftlab handout, so it also notices if that one overlooks a folder.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
export LC_ALL=C XDG_CACHE_HOME=$scratch/cache
helpers=(long_lines solutions_in has_no_solution has_no_reference_for lab_names)

solutions=(course/labs/*/{solution,stages}/*.c course/stages/*.h raft/*.c kvraft/*.c)

lab_names() { "$lab" labs --json | jq -r '.[].name'; }

# long_lines <file...>: as "file<tab>line", without comments and indentation.
long_lines() { grep -HE '^ *[a-z(].{24}' "$@" | sed -E 's/: */\t/'; }

# A solution repeats lines of its skeleton, of headers, and of examples that are meant for students.
long_lines course/labs/*/*.{c,cpp,h,md} course/*.md docs/*.md examples/raft/raft.c {base,raftapi,labapi}/*.h |
    cut -f 2- >"$scratch/public"
long_lines "${solutions[@]}" | awk -F '\t' 'NR == FNR { public[$0]; next } !($2 in public)' "$scratch/public" - |
    sort -u >"$scratch/private"

# solutions_in <folder>: prints each solution of whose own lines it has a third, in any of its files.
solutions_in() {
    grep -RhaoFf <(cut -f 2 "$scratch/private") "$1" | awk -F '\t' '
        FILENAME == "-" { found[$0]; next }
        { all[$1]++; same[$1] += $2 in found }
        END { for (file in all) if (3 * same[file] >= all[file]) print file }' - "$scratch/private"
}

# has_no_solution <folder>: neither as sources, nor compiled.
has_no_solution() {
    { solutions_in "$1" && find "$1" -name solution -o -name stages -o -name mutants -o -name '*-race.so'; } >"$out" 2>&1
    for name in raft $(tools/manifest.sh services) $(tools/manifest.sh labapi); do
        find "$1" -name "$name.so"
    done >>"$out"

    [[ -n $(find "$1" -type f -print -quit) && ! -s $out ]]
    fact "${1#"$case_folder/"} has no solution" $?
}

# has_no_reference_for <program> <lab>: without a solution, it has nothing to test.
has_no_reference_for() {
    local test
    test=$("$1" list --lab "$2" --json | jq -r '.[0].name')
    expect 2 'reference|--impl' "$1" test "$test" --lab "$2"
}

the_search_finds_each_solution() {
    cat "${solutions[@]}" >"$case_folder/copies.txt"
    counted solutions "$(solutions_in "$case_folder" | wc -l)" ${#solutions[@]}
}

no_folder_of_a_learner_has_a_solution() {
    local name
    for name in $(lab_names); do
        holds "a learner begins $name" "$lab" new "$case_folder/$name" --lab "$name"
        has_no_solution "$case_folder/$name"
    done

    counted labs "$(find "$case_folder" -mindepth 1 -maxdepth 1 | wc -l)" "$(find course/labs -name lab.json | wc -l)"
}

no_handout_has_a_solution() {
    local name names='kvsrv1 lock'
    ! thorough || names=$(lab_names | xargs)

    holds 'the labs are handed out' "$lab" handout "$case_folder/handout" --labs "$names" --machines native
    has_no_solution "$case_folder/handout"
    for name in $names; do
        has_no_reference_for "$case_folder/handout/raftlab/raftlab" "$name"
    done
}

# Every autograder is cut from the kit that the handout above has used for all labs.
no_autograder_for_classroom_50_has_a_solution() {
    thorough || return
    local name
    for name in $(lab_names); do
        in_turn 5 || continue
        holds "$name gets its autograders" "$lab" autograder "$case_folder/$name" --lab "$name"
        has_no_solution "$case_folder/$name/classroom50"
    done
}

run_cases "$@"
