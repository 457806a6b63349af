#!/usr/bin/env bash
# Runs a command on Debian as if some tools lay where another system has them. The mounts
# are read-only and private, so nothing on the machine changes.
# Usage: tests/support/layout.sh make LAYOUT FOLDER      fills that new folder
#        tests/support/layout.sh run FOLDER COMMAND...
# FOLDER/usr and FOLDER/alternatives are laid over /usr and /etc/alternatives, and
# FOLDER/prefix/bin comes first in PATH, as after "module load".
set -eu
umask 022
triple=$(gcc -dumpmachine)

# Ubuntu 26.04 has links to the coreutils in Rust.
make_ubuntu26() {
    install -D -t usr/lib/cargo/bin/coreutils /usr/bin/cat
    ln -s ../lib/cargo/bin/coreutils/cat usr/bin/cat
}

make_redhat() {
    ln -s /usr/bin/ld.bfd alternatives/ld
    ln -s /etc/alternatives/ld usr/bin/ld
}

# Each of the kernel's headers is a link, as on Debian 13, but into a folder that no list names.
make_linked_headers() {
    local header
    mkdir -p "usr/include/$triple/asm" usr/share/uapi
    cp -L "/usr/include/$triple"/asm/*.h usr/share/uapi
    for header in usr/share/uapi/*; do
        ln -s "../../../../$header" "usr/include/$triple/asm"
    done
}

name_compilers() {
    ln -s "gcc$1" prefix/bin/cc
    ln -s "g++$1" prefix/bin/c++
}

# gcc finds its files relative to its driver. The assembler needs a library of the module.
make_module() {
    local folder
    cp -L /usr/bin/{gcc,g++,as,ld} prefix/bin
    name_compilers ''
    for folder in "lib/gcc/$triple" "libexec/gcc/$triple" include/c++ "include/$triple/c++"; do
        [ -d "/usr/$folder" ] || continue
        mkdir -p "prefix/${folder%/*}"
        cp -al "/usr/$folder" "prefix/${folder%/*}" 2>/dev/null ||
            cp -R --remove-destination "/usr/$folder" "prefix/${folder%/*}"
    done
    cp -L "$(ldd /usr/bin/as | awk '/libbfd/ { print $3 }')" prefix/lib
}

# Debian's gcc 16 names TRIPLE-ld as its linker, although its collect2 runs ld. This driver
# answers in the same way, and lists the real driver among the steps of a build.
make_prefixed_linker() {
    local name
    cat >driver.c <<'END'
#include <stdio.h>
#include <string.h>
#include <unistd.h>
int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "-print-prog-name=ld") == 0) {
            return puts(LINKER) < 0;
        }
        if (strcmp(argv[i], "-###") == 0) {
            fputs(" " DRIVER "\n", stderr);
        }
    }
    argv[0] = DRIVER;
    return execv(DRIVER, argv);
}
END
    for name in gcc g++; do
        gcc -o prefix/bin/$name -DDRIVER="\"/usr/bin/$name\"" -DLINKER="\"/usr/bin/$triple-ld\"" driver.c
    done
    name_compilers ''
}

make_ccache() {
    local name
    for name in cc c++ g++; do
        ln -s "$(command -v ccache)" "prefix/bin/$name"
    done
}

# The last two are no imitations: tools/platforms/layouts.sh has unpacked Debian's packages.
make_rust_coreutils() {
    local tool
    cp -a "$UNPACKED"/rust-coreutils/usr/{bin,lib} usr
    for tool in usr/lib/cargo/bin/coreutils/*; do
        ln -s "../../$tool" usr/bin
    done
}

make_other_gcc() {
    local driver
    cp -a "$UNPACKED"/other-gcc/usr/. prefix
    driver=$(echo prefix/bin/g++-*)
    name_compilers "-${driver##*-}"
    ln -s c++ prefix/bin/g++
}

if [ "$1" = make ]; then
    mkdir -p "$3"/{usr/bin,alternatives,prefix/{bin,lib,include}}
    cd "$3"
    "make_$2"
    exit
fi

export PATH=$2/prefix/bin:$PATH LD_LIBRARY_PATH=$2/prefix/lib
[ "$UID" = 0 ] && as_root=() || as_root=(--map-root-user)
# shellcheck disable=SC2016 # for the inner shell
exec unshare "${as_root[@]}" --mount --propagation private sh -c '
    mount -n -t overlay -o "ro,lowerdir=$0/alternatives:/etc/alternatives" overlay /etc/alternatives &&
        mount -n -t overlay -o "ro,lowerdir=$0/usr:/usr" overlay /usr || exit 125
    exec "$@"' "${@:2}"
