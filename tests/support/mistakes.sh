# shellcheck shell=bash
# Builds and runs the cases of tests/plugins/mistakes/table.c under --race. Source it in
# the root, with $scratch set and the command that runs raftlab in the array $raftlab.
# shellcheck disable=SC2154
table=tests/plugins/mistakes/table.c

# cases: prints "macro name verdict" for each.
cases() { sed -nE 's/^(CASE|RACE|OURS|OUR_RACE)\(([a-z_]+), ([A-Za-z0-9_]+)\)$/\1 \2 \3/p' $table; }

# line_of <case>: the line that its report must name.
line_of() {
    awk -v name="$1" '/^[A-Z_]+\(/ { inside = index($0, "(" name ",") }
        (inside && /\/\* ! \*\//) || $0 ~ "/\\*( [a-z_]+)* " name "( [a-z_]+)* ! " { print NR; exit }' $table
}

# build_table <name> <C compiler> [C++ compiler]: makes $scratch/NAME.so.
build_table() {
    local flags cxx_flags
    read -ra flags < <(CC=$2 "${raftlab[@]}" flags --std c11 --race)
    "$2" "${flags[@]}" -w -Draft_make=wrapped_make -c -o "$scratch/$1.o" tests/plugins/compact/raft.c || return
    if [ $# = 2 ]; then
        "$2" "${flags[@]}" -w -o "$scratch/$1.so" $table "$scratch/$1.o"
    else
        read -ra cxx_flags < <(CXX=$3 "${raftlab[@]}" flags --c++ --race)
        "$3" "${cxx_flags[@]}" -w -o "$scratch/$1.so" "$scratch/$1.o" -xc++ $table
    fi
}

# verdict_of <build> <case>: prints "pass", the code of the failure, or "warns_" and the
# code of each warning. The report is in $scratch/report.
verdict_of() {
    local marks='????????????????????????????????' status codes
    LC_ALL=C sed "s/$marks/$2${marks:${#2}}/" "$scratch/$1.so" >"$scratch/case.so"
    "${raftlab[@]}" test TestInitialElection2A --race -j 1 --no-diagnosis --impl "$scratch/case.so" \
        >"$scratch/report" 2>&1
    status=$?
    # The cases free nothing, which draws the warning W103.
    codes=$(grep -oE '\b[EW][0-9]{3}\b' "$scratch/report" | grep -vx W103 | xargs)
    case $status in
    0) echo "${codes:+warns_}${codes:-pass}" ;;
    1) sed -n 's/^  explain: .* explain //p' "$scratch/report" ;;
    *) echo unusable ;;
    esac
}
