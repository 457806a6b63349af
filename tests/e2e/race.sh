#!/usr/bin/env bash
# needs: race/*.so build/clang/race/*.so build/clang/raft-race.so
#
# Data races in whole Rafts: those planted in the reference (patches in
# tests/mutants/race, built instrumented by gcc and by clang) are found at the first
# seeds, each time with the same report; the reference has none, under every
# policy; what cannot be watched is refused. An argument says at how many
# seeds (1). Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
seeds=${1:-${EFFORT:-1}}
parts=(2A 2B 2C 2D)
. tests/support/facts.sh

# found <plug-in> <words of the report>: at one of three seeds of the tests of
# parts 2A and 2B; the printed command repeats it.
found() {
    local said=$scratch/said again=$scratch/again
    ./raftlab test 2A 2B --race --seeds 3 --impl "$1" >"$said" 2>&1
    [ $? = 1 ] || return 1
    grep -A 1 "data race: .*$2" "$said" | grep "nothing orders the two accesses" >/dev/null || {
        cat "$said"
        return 1
    }
    sed -n 's/^  replay: \.\/raftlab //p' "$said" | head -1 |
        sed 's/ --log all//' >"$scratch/command"
    grep -q -- ' --race' "$scratch/command" || return 1
    read -ra command <"$scratch/command"
    ./raftlab "${command[@]}" >"$said" 2>&1
    ./raftlab "${command[@]}" >"$again" 2>&1
    # The time that it took is the only thing that may differ.
    grep -q 'data race' "$said" &&
        diff <(sed 's/[0-9.]* s  *//g' "$said") <(sed 's/[0-9.]* s  *//g' "$again")
}

# clean <seeds> <options...>: no test fails.
clean() {
    ./raftlab test "${parts[@]}" --race --seeds "$@" >"$scratch/said" 2>&1 &&
        return 0
    cat "$scratch/said"
    return 1
}

# refused <words of the message> <command...>
refused() {
    local words=$1
    shift
    "$@" >"$scratch/said" 2>&1
    [ $? = 2 ] && grep -q -- "$words" "$scratch/said" && return 0
    cat "$scratch/said"
    return 1
}

variants=(plain clang) policies=(random fifo pct)
for variant in "${variants[@]}"; do
    holds "get-state, $variant" found \
        build/"$variant"/race/get-state-without-lock.so raft_get_state
    holds "append, $variant" found \
        build/"$variant"/race/start-appends-without-lock.so \
        '\(log_\|raft_start\|make_room\|encode\)'
    holds "flag, $variant" found \
        build/"$variant"/race/double-checked-flag.so on_RequestVote
    for policy in "${policies[@]}"; do
        holds "reference, $variant, $policy" clean "$seeds" \
            --policy "$policy" --impl build/"$variant"/raft-race.so
    done
done
holds verify clean 1 --verify

# Without --race an instrumented plug-in is like any other.
holds 'instrumented, not watched' ./raftlab test 2A \
    --impl build/plain/raft-race.so

holds 'not instrumented' refused 'flags --race' \
    ./raftlab test 2A --race --impl build/plain/raft.so

# The flags that are printed make a plug-in that can be watched; without
# them the sanitizer's library is linked by gcc, and refused.
for cc in "${CC:-gcc}" "${CLANG:-clang}"; do
    read -ra flags <<<"$(./raftlab flags --race)"
    holds "flags, $cc" "$cc" "${flags[@]}" -O1 -o "$scratch/raft.so" raft/*.c
    holds "made by $cc" ./raftlab test 2A --race --impl "$scratch/raft.so"
done
read -ra flags <<<"$(./raftlab flags)"
if gcc "${flags[@]}" -fsanitize=thread -o "$scratch/linked.so" examples/raft/raft.c \
    2>/dev/null; then
    holds 'linked with libtsan' refused 'flags --race' \
        ./raftlab test 2A --impl "$scratch/linked.so"
else
    skip 'linked with libtsan' 'gcc cannot link it'
fi

facts_end
