#!/usr/bin/env bash
# needs: deps-clang
#
# raftlab build: compiles what "cc" compiles, and no source gets hold of a file
# that is not its own. Everything twice: in bubblewrap, and where that is
# missing; as root also as nobody. Last line "N passed, N failed".
# Usage: tests/e2e/build.sh [directory of the program]
set -u
cd "$(dirname "$0")/../.." || exit 2
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
sources=$PWD
without_bubblewrap="$sources/tests/support/lacking.sh bubblewrap"
. tests/support/facts.sh
unset CC
export TMPDIR=$scratch/tmp
mkdir -m 777 "$TMPDIR" "$scratch/built" || exit 2
chmod 755 "$scratch"

# run <status> <pattern> <arguments of raftlab build...>: in the way that is
# being tested; nothing may be left behind.
run() {
    local status=$1 pattern=$2 got
    shift 2
    rm -f "$scratch"/built/*
    $way env TMPDIR="$TMPDIR" "${settings[@]}" "$lab" build "$@" --std c11 \
        -o "$scratch/built/x.so" >"$out" 2>&1 </dev/null
    got=$?
    [ $got = "$status" ] && grep -qE -- "$pattern" "$out" &&
        [ -z "$(ls -A "$TMPDIR")" ] &&
        [ "$(ls -A "$scratch/built")" = "$([ "$status" = 0 ] && echo x.so)" ]
    fact "${way:+$way }build $* shows '$pattern'" $? "status $got, with ${settings[*]}"
}

# steals <text of a source>: a submission with this source does not compile, and
# the compiler's words hold nothing of the secret.
steals() {
    printf '%b\n' "$1" >"$scratch/thief/raft.c"
    run 1 'raft.c:1|raftlab: .* does not compile' thief
    ! grep -rqs 'tell_nobody' "$scratch/built" "$out"
    fact "the secret stays in: $1" $?
}

# ---- Submissions --------------------------------------------------------------

cd "$scratch" || exit 2
"$lab" new mine >/dev/null || exit 2
mkdir thief split split/inner split/.git broken
secret=$scratch/secret.h
echo 'char tell_nobody[] = "tell_nobody";' >"$secret"
ln -s "$secret" thief/tricky.h
ln -s "$scratch" thief/folder
echo 'int answer(void);' >split/inner/answer.h
printf '#include "inner/answer.h"\n#include "raftapi/raftapi.h"\n%s\n' \
    'int first(void) { return answer(); }' >split/-ofirst.c
printf '#include "inner/answer.h"\nint answer(void) { return 42; }\n' \
    >'split/@second "-fplugin=x.c'
echo 'no C' >split/.git/third.c
printf 'int f(void)\n{\n    return \033[2J;\n}\n#warning \302\2332J\n' >broken/raft.c
echo 'char big[1 << 27] = {1};' >big.c
ln -s "$secret" link.c
mkdir huge && echo '#include "table.h"' >huge/raft.c && truncate -s 1G huge/table.h

mkdir named && echo 'const char *where(void) { return __FILE__; }' >named/where.h
printf '#include "%s"\n' where.h raftapi/raftapi.h >named/raft.c
echo 'struct apply_msg message;' >>named/raft.c

# The compiler reads a copy, but the plug-in and gdb name the originals.
check_names() {
    run 0 compiled named
    holds '__FILE__ is the original' grep -qazxF "$(realpath named/where.h)" built/x.so
    expect 1 '^0$' grep -caE 'raftlab-(build|copy)' built/x.so
    needs gdb || return 0
    expect 0 '^1.const char \*where' gdb -nx -batch -cd / -ex 'list where' "$scratch/built/x.so"
    expect 0 "^File $sources/raftapi/raftapi.h" gdb -nx -batch -ex 'info types apply_msg' built/x.so
}

# Tapes and sweeps know a plug-in by its hash. The checks of --race record file names, also
# those of the labs' headers.
check_repeatable() {
    run 0 compiled checked.cpp --race && cp built/x.so first.so
    run 0 compiled checked.cpp --race
    holds 'the same sources give the same bytes' cmp first.so built/x.so
}
cp "$sources/tests/zoo/objects/raft.cpp" checked.cpp

# What a way of making the cage could get wrong.
check_way() {
    settings=(SECRET=tell_nobody "CPATH=$scratch" "C_INCLUDE_PATH=$scratch")
    run 0 "^$scratch/built/x.so: compiled in a cage of $1" mine
    "$lab" test TestInitialElection2A --impl "$scratch/built/x.so" \
        >"$out" 2>&1
    grep -q '^0 passed, 1 failed' "$out"
    fact "the result is a plug-in" $?
    run 1 '^broken/raft.c:3:12: error:' broken
    ! grep -qa -e $'\033' -e $'\302\233' "$out"
    fact "messages control no terminal" $?
    steals "#include \"$secret\""
    steals "__asm__(\".incbin \\\\\"$secret\\\\\"\");"
    echo '#include "tricky.h"' >thief/raft.c
    run 2 "'tricky.h' could not be used: it is a link" thief
    steals "#include \"$sources/raft/append.c\""
    steals '#include "/proc/self/environ"'
}

# What it cannot.
check_all() {
    check_way "$1"
    [ -z "$way" ] || thorough || return 0
    run 0 compiled split
    run 0 compiled mine/election.c
    run 0 compiled mine/election.c --race
    run 1 'answer.h' split/-ofirst.c
    run 1 'big.c does not compile' big.c
    steals '#include "../secret.h"'
    steals '#include "folder/secret.h"'
    steals '__asm__(".incbin \\"../secret.h\\"");'
    steals '__asm__(".include \\"/etc/passwd\\"");'
    steals '#include "/dev/stdin"'
    steals '#include <raft/raft.h>'
    steals "__asm__(\".incbin \\\\\"$build/raft.so\\\\\"\");"
    ! thorough || check_names
    ! thorough || check_repeatable
    if thorough && needs clang; then
        settings+=(CC=clang)
        check_names
        run 0 compiled mine
        steals "#include \"$secret\""
    fi
}

# Containers may allow no bubblewrap, or root only.
has_bubblewrap() {
    # shellcheck disable=SC2086 # a command with its argument
    cage_has bubblewrap $way
}

way='' other=()
if has_bubblewrap; then
    check_all bubblewrap
    way=$without_bubblewrap other=("$way")
    check_all 'landlock.*pid-namespace.*no bubblewrap'
else
    skip "the cage made by bubblewrap" "no usable bwrap"
    check_all landlock
fi
way='setpriv --reuid 65534 --regid 65534 --clear-groups'
if thorough && [ "$(id -u)" = 0 ] && has_bubblewrap; then
    check_way bubblewrap
    way="$without_bubblewrap $way"
    check_way landlock
elif thorough && [ "$(id -u)" = 0 ]; then
    skip "building as nobody" "no usable bwrap for that user"
fi

# ---- Wrong use ----------------------------------------------------------------

way='' settings=()
run 2 'needs a folder or a .c file, and -o'
run 2 'no/such: No such file' no/such
run 2 'link.c: it is a link' link.c
run 2 'secret.h: it has no .c file' secret.h
run 2 "'table.h' could not be used: it is larger than 16 MiB" huge
run 2 'has no .c file' split/inner
settings=(CC='gcc -O2')
run 2 "CC='gcc -O2': must be the name of a compiler" mine
settings=()
"$lab" build mine -o "$scratch/none/x.so" >"$out" 2>&1
[ $? = 2 ] && grep -q 'cannot write .*none/x.so: No such file' "$out"
fact "a folder that is not there is named" $?

# ---- Unusual temporary folders ------------------------------------------------

if thorough; then
    # In a compiler's flags, each of these signs can end a path.
    mkdir 'a=b' 'c,d' && echo '#include <raftapi/raftapi.hpp>' >empty.cpp
    for folder in 'a=b' 'c,d'; do
        holds "TMPDIR is $folder" env TMPDIR="$scratch/$folder" CXX=clang++ "$lab" build empty.cpp -o built/x.so
        expect 1 '^0$' grep -ca raftlab-build built/x.so
    done
    expect 2 TMPDIR env TMPDIR="$scratch/none" "$lab" build mine -o built/x.so

    # There is room for the copy and for a small plug-in, but not for this one.
    echo 'char large[8 << 20] = {1};' >large.c
    if needs bwrap 'a disk that fills up' 2; then
        small=(bwrap --dev-bind / / --size $((4 << 20)) --tmpfs "$TMPDIR"
            "$sources/tests/support/lacking.sh" namespaces)
        holds 'a small disk will do' "${small[@]}" "$lab" build mine -o built/x.so
        expect 2 TMPDIR "${small[@]}" "$lab" build large.c -o built/x.so
    fi
fi

# ---- Interrupted --------------------------------------------------------------

# Each line doubles the work of the last one. No other test's file has this name.
slow=slow$$.c
{
    echo '#define A0 1 +'
    for i in {1..40}; do echo "#define A$i A$((i - 1)) A$((i - 1))"; done
    printf '#if A40 0\n#endif\n'
} >"$slow"
compiling="^[^ ]*[/]cc1 .*$slow"
nothing_is_left() {
    [ -z "$(ls -A "$TMPDIR")$(ls -A "$scratch/built")" ] && ! pgrep -f "$compiling" >/dev/null
}
for way in '' "${other[@]}"; do
    for signal in TERM KILL; do
        rm -f "$scratch"/built/*
        # With this name before it, the signal finds raftlab itself.
        # shellcheck disable=SC2016,SC2086 # for bash; words
        $way bash -c '"${@:2}" & pid=$!
            until pgrep -f "$1" >/dev/null || ! kill -0 $pid; do sleep 0.02; done
            kill -s '$signal' $pid && echo signalled && wait $pid' \
            - "$compiling" "$lab" build "$slow" -o "$scratch/built/x.so" >"$out" 2>&1
        grep -q '^signalled' "$out" && eventually nothing_is_left
        fact "SIG$signal leaves no process and no file" $?
    done
done

facts_end
