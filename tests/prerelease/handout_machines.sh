#!/usr/bin/env bash
# needs: kit optimized lib build/share/man build/share/completion deps-course deps-qemu-user cross-arm64
#
# Checks that a handout has working programs for x86-64 and arm64, using qemu-user
# for the foreign one. Needs apt's mirror the first time.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
other=aarch64 cross=build/cross/arm64
[ "$(uname -m)" = x86_64 ] || other=x86_64 cross=build/cross/amd64
kit="$scratch/my labs"
lab=$kit/raftlab/raftlab

handout() {
    make -s -o plain-kit handout LABS=raft TESTS=2A "$@" >"$out" 2>&1
}

# hashes <compiler> <raftlab command...>: builds and tests the example Raft.
hashes() {
    local flags
    read -r -a flags < <("${@:2}" flags | sed 's/ -isystem .*//')
    "$1" "${flags[@]}" -isystem "$kit/raftlab" -o "$scratch/it.so" examples/raft/raft.c &&
        "${@:2}" test 2A --impl "$scratch/it.so" | awk '$1 == "pass" { print $2, $NF }'
}

handout DEST="$kit" MACHINES=both
fact "a handout for both processors is written" $?
grep -xE 'FROM (debian|ubuntu):.*' "$kit/.devcontainer/Dockerfile" >"$out"
fact "its container names no platform" $?
grep 'x86_64 or aarch64 with glibc 2\.[0-9]' "$kit/README.md" >"$out"
fact "its first page names both" $?

# The cross compiler's folder has a C library, but none of the bundled ones.
hashes $cross/cc qemu-$other -L /usr/$other-linux-gnu "$lab-$other" >"$scratch/foreign" 2>"$out" &&
    [ "$(wc -l <"$scratch/foreign")" = 3 ] && hashes cc "$lab" | diff - "$scratch/foreign" >"$out"
fact "both programs pass part 2A with the same hashes" $?

# An install takes the other kit from a package, here one with nothing else in it.
mkdir -p "$scratch/package"/{DEBIAN,usr/lib/raftlab}
cp $cross/tree/build/plain/kit.tar.gz "$scratch/package/usr/lib/raftlab"
printf '%s\n' 'Package: raftlab' 'Version: 1' "Architecture: ${cross##*/}" 'Maintainer: test' \
    'Description: test' >"$scratch/package/DEBIAN/control"
dpkg-deb -Znone --build "$scratch/package" "$scratch/other.deb" >"$out" &&
    make -s -o raftlab -o kit -o optimized -o lib -o build/plain/raftlab install PREFIX="$scratch/installed" >"$out" 2>&1 &&
    "$scratch/installed/bin/raftlab" handout "$scratch/packaged" --labs raft --tests 2A \
        --other "$scratch/other.deb" >"$out" 2>&1 &&
    hashes $cross/cc qemu-$other -L /usr/$other-linux-gnu "$scratch/packaged/raftlab/raftlab-$other" |
    diff - "$scratch/foreign" >"$out"
fact "so does the program that an install makes from the other processor's package" $?

chmod -x "$lab"-*
shows 0 '^raftlab [0-9]' --version
rm "$lab-$(uname -m)"
shows 2 'has no program for Linux' --version

mkdir "$scratch/bin" && ln -s /bin/false "$scratch/bin/flock" # breaks the cross-build
! PATH=$scratch/bin:$PATH handout DEST="$scratch/one" MACHINES=both && [ ! -e "$scratch/one" ]
fact "MACHINES=both fails if the cross-build does" $?
PATH=$scratch/bin:$PATH handout DEST="$scratch/one" &&
    grep -q '^FROM --platform=linux/a' "$scratch/one/.devcontainer/Dockerfile"
fact "by default the handout is then for one processor" $?
has "^Warning: cannot build for $other"
facts_end
