#!/usr/bin/env bash
# Each row of the Raft lab's table of common mistakes is true of a solution that has grown from
# the skeleton: the first failure that "make next" shows breaks a rule that the row quotes.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS SEED SEEDS ARGS TEST PART
grown=$PWD/tests/data/grown
helpers=(rows in_lab reports_as_promised)

# Prints the mistake of each row, a tab, and what the tester reports.
rows() {
    awk -F ' *[|] *' '/^## / { inside = $0 == "## Common mistakes" }
        inside && $2 ~ /^2[A-D]$/ { print $3 "\t" $4 }' course/labs/raft/README.md
}

before_each_case() { "$lab" new "$case_folder/mine" >/dev/null; }

in_lab() { make -s -C "$case_folder/mine" "$@"; }

# reports_as_promised <patch> <the row's last column>
reports_as_promised() {
    local rule
    rm -rf "$case_folder/mine"/{build/raftlab,report.json}
    holds "${1##*/} applies" patch -s -o "$case_folder/mine/raft.c" "$grown/raft.c" "$1" || return
    expect 2 '^Task [0-9]+ of ' in_lab next

    rule=$("$lab" explain | sed -n "s/^$(jq -r .code "$case_folder/mine/build/raftlab/last-failure.json")  //p")
    [[ $2 == *"\`$rule\`"* ]]
    fact "${1##*/} breaks '$rule', and its row says: $2" $?
}

the_solution_itself_earns_all_points() {
    cp "$grown/raft.c" "$case_folder/mine"
    expect 0 '^You have finished this lab' in_lab next
    has_no '^warning'
}

each_mistake_is_reported_as_its_row_says() {
    local mistake promise patches patch all=("$grown"/mistakes/*.patch) tried=0
    while IFS=$'\t' read -r -u 3 mistake promise; do
        mapfile -t patches < <(grep -lxF "Mistake: $mistake" "${all[@]}")
        fact "a patch makes the mistake: $mistake" $((${#patches[@]} == 0))

        for patch in "${patches[@]}"; do
            reports_as_promised "$patch" "$promise"
            tried=$((tried + 1))
        done
    done 3< <(rows)

    counted patches $tried ${#all[@]}
}

run_cases "$@"
