#!/usr/bin/env bash
# needs: kit deps-clang
#
# Wherever a system keeps its compiler, what compiles outside of the cage compiles in both cages,
# and a source can read nothing that the staff keep beside that compiler. Root runs the
# commands as nobody.
# Usage: tests/e2e/layouts.sh [LAYOUT...]      those of tests/support/layout.sh
#
# Law: Only a failure of the known good file leads to another cage, and only `--cage=weak` gives up a cage
# that exists.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC CXX MAKEFLAGS MAKELEVEL
top=$PWD

# The layouts rearrange the system's own compiler, which may be too old for C23, and to link a handout.
builder=$(command -v cc)
PATH=/usr/bin:$PATH
layout_sh=$top/tests/support/layout.sh
[ $# != 0 ] || set -- ubuntu26 redhat linked_headers prefixed_linker module ccache

umask 022
chmod 755 "$scratch" && mkdir -m 777 "$scratch"/{work,home,ccache} && cd "$scratch/work" || exit 2
user=(env HOME="$scratch/home" XDG_STATE_HOME="$scratch/home" XDG_CACHE_HOME="$scratch/home" CCACHE_DIR="$scratch/ccache")
[ "$UID" != 0 ] || user+=(setpriv --reuid 65534 --regid 65534 --clear-groups)

# inside <command...>: in the layout of $layer, whose bwrap may have been replaced.
inside() { "$layout_sh" run "$layer" "${user[@]}" "$@"; }

# use_cage <bubblewrap or landlock>
use_cage() {
    rm -f "$layer/usr/bin/bwrap"
    [ "$1" = bubblewrap ] || : >"$layer/usr/bin/bwrap"
}

layer=$scratch/trial
"$layout_sh" make redhat "$layer" || exit 2
if ! inside true 2>/dev/null || ! cage_has bubblewrap inside || ! cage_has landlock inside; then
    skip 'other layouts' 'no usable bwrap, Landlock or overlay for an ordinary user'
    facts_exit
fi

printf '#include <%s.h>\n' errno signal stdatomic stdlib sys/param sys/ioctl >good.c
echo 'int good(void) { return atexit(abort); }' >>good.c
printf '#include <%s>\n' cerrno csignal new >good.cpp
echo 'int *good() { return new int; }' >>good.cpp

# plant_secrets: below both prefixes, in each folder that holds something of the compiler. Sets
# $secrets to their paths, as seen in the layout.
plant_secrets() {
    local folder own
    own=$(inside cc -print-libgcc-file-name) && own=lib/gcc/${own##*/lib/gcc/}
    secrets=("$top/raft/append.c")
    for folder in {usr,prefix}/{.,bin,lib,lib/raftlab,"lib/$(gcc -dumpmachine)","${own%/*}",share/uapi} \
        usr/local/include prefix/include; do
        mkdir -p "$layer/$folder" && echo tell_nobody >"$layer/$folder/secret.h"
        [[ $folder == usr/* ]] && secrets+=("/$folder/secret.h") || secrets+=("$layer/$folder/secret.h")
    done

    # Nor does a link among the headers open a course.
    mkdir -p "$layer"/{usr/include,staff} && echo tell_nobody | tee "$layer"/staff/{course.json,hidden.h} >/dev/null
    ln -s "$layer"/staff{,/course.json} "$layer/usr/include"
    secrets+=(/usr/include/{course.json,staff/hidden.h})

    # Unlike the preprocessor, the assembler goes on after a file that it cannot read.
    printf '__asm__(".incbin \\"%s\\"");\n' "${secrets[@]}" | tee thief.c >thief.cpp
    holds 'without a cage, a source reads all secrets' inside cc -c thief.c
}

check_cage() {
    local suffix
    for suffix in c cpp; do
        expect 0 "compiled in a cage of $1" inside "$lab" build good.$suffix --std c11 -o x.so
        expect 1 'does not compile' inside "$lab" build thief.$suffix --std c11 -o x.so
        counted 'unreadable secrets' "$(grep -c 'Error: file not found' "$out")" ${#secrets[@]}
    done
    expect 0 "compiled in a cage of $1" inside env CXX=clang++ "$lab" build good.cpp --race -o x.so
}

# A handout, a hand-in in each language, and a batch of both.
check_course() {
    local solution
    rm -rf handout class grades && mkdir -p class courses/staff
    jq -n --arg compiler "$(inside "$lab" flags --compiler)" '{format: "raftlab-course/1", $compiler, labs: {raft: {}}}' \
        >courses/staff/course.json
    holds 'a handout' inside env CC="$builder" "$lab" handout handout --course courses/staff \
        --tests TestInitialElection2A --machines native || return
    expect 0 '^ok +build' inside make -s -C handout doctor

    for solution in examples/raft/raft.c tests/zoo/objects/raft.cpp; do
        rm handout/raft/raft.c && cp "$top/$solution" handout/raft
        expect 0 '^Hand in' inside make -s -C handout/raft handin
        has_no 'your compiler is used|no cage|Warning'
        cp handout/raft/handin/raft.zip "class/in_${solution##*.}.zip"
    done

    holds 'a batch' inside "$lab" batch class TestInitialElection2A --seeds 1 --std c11 --out grades
    expect 0 '^2$' grep -c ',graded,5,5,' grades/grades.csv
    expect 0 "g\+\+ $(inside c++ -dumpversion)" jq .compiler grades/reports/in_cpp/report.json
}

for layout; do
    layer=$scratch/$layout
    holds "the layout $layout" "$layout_sh" make "$layout" "$layer" || continue
    plant_secrets
    for cage in bubblewrap landlock; do
        use_cage $cage
        check_cage $cage
        if thorough && in_turn 5; then check_course; fi
    done
done

# ---- A cage in which the compiler fails ----

# This bubblewrap passes raftlab's survey, but hides the headers from a compiler.
layer=$scratch/trial
cp /usr/bin/bwrap "$layer/usr/bin/real-bwrap"
cat >"$layer/usr/bin/bwrap" <<'END'
#!/bin/bash
exec /usr/bin/real-bwrap "${@/#\/usr\/include//usr/share}"
END
chmod +x "$layer/usr/bin/bwrap"
expect 0 'compiled in a cage of landlock' inside "$lab" build good.c --std c11 -o x.so

# An error in the sources never leads to a weaker cage.
echo "#include \"$top/raft/raft.h\"" >thief.c
expect 1 'Permission denied' inside "$lab" build thief.c --std c11 -o x.so --cage=weak

neither() { "$top/tests/support/lacking.sh" landlock "$layout_sh" run "$layer" "${user[@]}" "$lab" "$@"; }
expect 2 'does not work here' neither build good.c --std c11 -o x.so
expect 2 'does not work here' neither test TestInitialElection2A --impl good.c --std c11
expect 0 'compiled in no cage' neither build good.c --std c11 -o x.so --cage=weak
has 'warning: .*no cage'

# ---- Other ways to name a compiler ----

mkdir 'my tools' && printf '#!/bin/sh\nexec gcc "$@"\n' >'my tools/cc' && chmod +x 'my tools/cc'
for name in 'ccache gcc' "$PWD/my tools/cc" './my tools/cc'; do
    CC=$name shows 0 'compiled in a cage' build good.c --std c11 -o own.so
done
printf '#!/bin/sh\nexec /usr/bin/gcc --sysroot=/nowhere "$@"\n' >'my tools/cc'
CC='./my tools/cc' shows 2 'does not work here' build good.c --std c11 -o own.so
cp /usr/bin/false cc
PATH=.:$PATH shows 0 'compiled in a cage' build good.c --std c11 -o own.so
PATH=$PWD:$PATH shows 2 'does not work here' build good.c --std c11 -o own.so

# ---- Submissions among the compiler's headers ----

use_cage bubblewrap
install -D -m 644 -t "$layer/usr/include/class/ada" good.c
expect 2 'move /usr/include/class/ada' inside "$lab" build /usr/include/class/ada --std c11 -o x.so

# ---- The limit on processes ----

# This assembler only shows the limit that it has. It replaces the real one, because not every gcc searches PATH.
assembler=$(realpath "$(command -v "$(cc -print-prog-name=as)")")
cc -xc -o "$layer$assembler" - <<'END'
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>
int main(int argc, char **argv)
{
    struct rlimit limit;
    getrlimit(RLIMIT_NPROC, &limit);
    fprintf(stderr, "processes: %ld\n", (long)limit.rlim_max);
    return !fopen(argv[argc - 2], "w");
}
END
for cage in bubblewrap landlock; do
    # A user who is root in a namespace gets no further one, and so no limit.
    [[ $UID == 0 || $cage == bubblewrap ]] || continue
    use_cage $cage
    expect 0 '^processes: 64$' inside "$lab" build good.c --std c11 -o x.so
done
facts_end
