#!/usr/bin/env bash
# Tests this source tree in a bare Debian. Needs root and apt's mirror.
# Usage: tools/platforms/debian.sh SUITE STEP...
#   grade       "make grade", starting with nothing but make
#   check       "make grade", "make check" and the scripts of "make check-all" as an ordinary user
#   installs    the deb, the tarball and "make install", each in a new system
#   test        "make test"
#   compilers   builds with each of COMPILERS
#   ubuntu      imitates the default flags of Ubuntu
# Warnings are errors, and every build is compared with hashes.txt.
# SYSTEM=folder keeps the system, and reuses it next time.
set -euo pipefail
cd "$(dirname "$0")/../.."
usage="usage, as root: $0 SUITE grade|check|installs|test|compilers|ubuntu..."
[[ $UID == 0 && $# -ge 2 ]] || { echo "$usage" >&2 && exit 2; }
suite=$1
debian=tools/platforms/debian_root.sh
scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT
system=${SYSTEM:-$scratch/system}

# quietly <command...>: shows the output only if the command fails.
quietly() {
    "$@" >"$scratch/log" 2>&1 || { tail -n 60 "$scratch/log" >&2 && false; }
}

as() { $debian run "$system" "$@"; }

# in_tree <user> <command>
in_tree() {
    chown -hR 1000:1000 "$system/student"
    as "$1" "cd /student/raftlab; export DEV=1; $2" 2>&1
}

apt_install() {
    quietly as root "apt-get update; apt-get install -y --no-install-recommends $*"
}

step_grade() {
    in_tree root 'make grade; make recorded-plain; tools/platforms/hashes.sh ./raftlab'
    as root '! command -v clang' || { echo 'make grade has installed clang' >&2 && false; }
}

step_check() {
    [ -z "${RAFTLAB_TESTDATA-}" ] || cp -RT "$RAFTLAB_TESTDATA/" "$system/student/testdata"
    in_tree root 'make deps-of-every-script'
    in_tree student "export RAFTLAB_TESTDATA=${RAFTLAB_TESTDATA:+/student/testdata}; make grade; make check
        make check-all 'LIST=\$(filter-out \$(EXPENSIVE),\$(SCRIPTS))'"
}

step_test() {
    in_tree root 'tools/deps.sh test'
    in_tree student 'make test raftlab recorded-plain; tools/platforms/hashes.sh ./raftlab'
}

# build_with <compiler> <arguments of make>
build_with() {
    apt_install "$1"
    in_tree root tools/deps.sh
    in_tree student "$1 --version | head -n 1; export CC=$1; make -k $2 lib raftlab recorded-plain
        tools/platforms/hashes.sh ./raftlab"
}

step_compilers() {
    local compiler
    for compiler in ${COMPILERS:-clang-22}; do
        build_with "$compiler" ''
    done
}

# Not every release has Zydis 4.
step_ubuntu() {
    local flags='-fcf-protection -fstack-protector-strong -fstack-clash-protection'
    flags="CFLAGS='$flags -Wformat -Wformat-security' LDFLAGS=-Wl,-z,now,-z,relro,--as-needed"
    build_with gcc "$flags CPPFLAGS=-D_FORTIFY_SOURCE=3 ZYDIS=0"
}

# works <folder of the program>: for a student, on a system without the sources.
works() {
    as student "PATH=$1:\$PATH; raftlab new mine; cd mine; make 2A RAFT=election
        raftlab grade 2A --seeds 2 --impl election.c" | tail -n 12
    # The comparison brings a few test plug-ins, but no headers.
    cp -R --parents tools/platforms tools/manifest.sh course/labs/*/lab.json tests/plugins "$system/student"
    as student "tools/platforms/hashes.sh $1/raftlab"
}

replace_system() {
    rm -rf --one-file-system "$system"
    quietly $debian new "$system" "$suite"
}

step_installs() {
    in_tree root 'rm -rf build/packages; make deb dist'
    local tree=$system/student/raftlab
    local system=$scratch/target

    echo "-- the Debian package"
    replace_system
    cp "$tree"/build/packages/*.deb "$system/tmp"
    apt_install '/tmp/*.deb'
    works /usr/bin

    echo "-- the tarball"
    replace_system
    apt_install gcc libc6-dev make libarchive-tools
    as student 'mkdir moved; tar -xz --strip-components=1 -C moved' < <(cat "$tree"/build/packages/*.gz)
    works /student/moved/bin

    echo "-- make install from a clone"
    replace_system
    apt_install git make
    copy_sources "$system/srv/origin"
    quietly as root 'cd /srv/origin; git init; git add .
        git -c user.name=test -c user.email=test@localhost commit -m test
        git clone file:///srv/origin /srv/clone; make -C /srv/clone install; rm -r /srv/*'
    works /usr/local/bin
}

# Other stages write in the checkout meanwhile, and tar fails if a folder changes
# while it is read. So tar gets a list of files, some of which may be gone by then.
copy_sources() {
    mkdir -p "$1"
    source_files | tar -c --ignore-failed-read --null --no-recursion -T - |
        tar -x --no-same-owner -C "$1"
}

source_files() {
    if [ "$(git rev-parse --show-toplevel 2>/dev/null)" = "$(pwd -P)" ]; then
        git ls-files -zco --exclude-standard
    else
        find . -ignore_readdir_race -regextype egrep \
            -regex '\./(build|\.git|raftlab|report\.json)' -prune -o ! -type d -print0
    fi
}

for step in "${@:2}"; do
    declare -F "step_$step" >/dev/null || { echo "$usage" >&2 && exit 2; }
done
tools/deps.sh debian
[ -d "$system" ] || quietly $debian new "$system" "$suite"
copy_sources "$system/student/raftlab"
apt_install make
for step in "${@:2}"; do
    echo "== $suite: $step"
    "step_$step"
done
echo "$(($# - 1)) passed, 0 failed"
