#!/usr/bin/env bash
# Tests how the build finds its libraries, on imitations of other systems, and
# which changes make it recompile. Installs nothing.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
bin=$scratch/bin
mkdir "$bin" "$scratch"/{pc,tree}
for tool in dirname grep tr cut sort paste sed xargs echo mktemp rm cat uname flock env \
    make patch cmp pkg-config protoc-gen-c; do
    ln -s "$(type -P $tool)" "$bin"
done

# stand_in <name> <script>
stand_in() {
    printf '#!/bin/sh\n%s\n' "$2" >"$bin/$1" && chmod +x "$bin/$1"
}

# deps <status> <pattern> [group...]: the pattern must match its whole output.
deps() {
    PATH=$bin CC=gcc PKG_CONFIG_PATH='' PKG_CONFIG_LIBDIR=$scratch/pc \
        tools/deps.sh "${@:3}" >"$out" 2>&1
    status=$?
    [[ $status == "$1" && $(<"$out") =~ ^$2$ ]]
    fact "deps.sh ${*:3} prints '$2'" $?
}

# ---- A system without jansson, Zydis and clang --------------------------------

stand_in gcc "[ \$1 = -dumpmachine ] && echo x86_64 || ! grep -qE 'jansson|Zydis'"
stand_in id 'echo 1000'
stand_in dnf 'exit 1'
deps 1 'Not found: jansson.*sudo dnf install jansson-devel'
mv "$bin"/{dnf,pacman}
deps 1 '.*sudo pacman -S --needed jansson'
stand_in apt-get "echo \"\$*\" >>$scratch/apt; echo Packages"
stand_in apt-cache '' # knows no optional package, like Ubuntu 22.04
deps 1 '.*sudo apt-get install libjansson-dev'
deps 1 '.*sudo apt-get install clang clang-22 libclang-rt-22-dev libjansson-dev' clang
deps 2 ".*no group 'chek'" chek
stand_in id 'echo 0'
deps 1 'installing: libjansson-dev.Not found: jansson.*'
grep -q 'recommends libjansson-dev$' "$scratch/apt"
fact "root installs only what is missing" $?

printf '%s\n' 'Name: j' 'Description: j' 'Version: 2' 'Cflags: -I/prefix/include' \
    'Libs: -L/prefix/lib -ljansson' >"$scratch/jansson.pc"

# Another make installs it while this one waits for the lock.
rm "$bin/flock" && stand_in flock "cat $scratch/jansson.pc >$scratch/pc/jansson.pc"
deps 0 ''

# Now nothing is missing.
deps 0 ''
CC=$bin/gcc PKG_CONFIG_PATH=$scratch/pc tools/libraries.sh "$scratch/found"
cat "$scratch"/found/* >"$out"
has '-isystem /prefix/include'
has '-L/prefix/lib -ljansson'
! grep -qi zydis "$out"
fact "Zydis is optional" $?

# ---- The compiler's version ----

for macros in '2 -D__GNUC__=15' '0 -D__GNUC__=16' '2 -D__clang_major__=21' '0 -D__clang_major__=22'; do
    CC="cc -U__GNUC__ -U__clang_major__ ${macros#* }" tools/libraries.sh "$scratch/version" >"$out" 2>&1
    fact "the build's status with ${macros#* } is ${macros% *}" $(($? != ${macros% *}))
done

thorough || facts_exit

# ---- The user's flags ---------------------------------------------------------

cp -R Makefile tools base labrpc persister raftapi raft "$scratch/tree"
build() {
    make -C "$scratch/tree" V=1 build/plain/raft.so "$@" >"$out" 2>&1
}
flags=(CFLAGS=-O0 "CPPFLAGS=-DNOTE='a b'" "LDFLAGS=-Wl,-rpath,'\$\$ORIGIN'")
build "${flags[@]}"
has " -O0 .* -DNOTE='a b' .* -c raft/"
objdump -p "$scratch/tree/build/plain/raft.so" >"$out"
has 'PATH +[$]ORIGIN'
build "${flags[@]}" && ! grep -q ' -c ' "$out"
fact "the same flags recompile nothing" $?
build "${flags[@]}" CPPFLAGS= && grep -q ' -c ' "$out"
fact "other flags recompile" $?

# ---- Only DEV is strict -------------------------------------------------------

probe() { make -B -o deps -C "$scratch/tree" build/plain/base/probe.o "$@"; }
printf '%s\n' '#include <string.h>' 'char *dot(const char *s);' 'static int unused;' \
    'char *dot(const char *s) { return strchr(s, 46); }' >"$scratch/tree/base/probe.c"
expect 0 'warning: .*unused' probe CI=true DEV=
expect 2 'error: .*unused' probe DEV=1
has 'error: .*discards.* qualifier'
thorough || facts_exit

# ---- Ubuntu's compilers fortify the functions of libc that sim/calls defines ---

cp -R sim "$scratch/tree"
expect 0 'sim/hot.o' make -C "$scratch/tree" V=1 CPPFLAGS=-D_FORTIFY_SOURCE=2 build/plain/sim/hot.o
facts_end
