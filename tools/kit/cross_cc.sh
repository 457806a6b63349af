#!/bin/sh
# Prints the command that compiles raftlab's own sources for another processor. If the
# distribution's gcc for it is too old, clang borrows that gcc's linker and libraries.
# Usage: tools/kit/cross_cc.sh aarch64|x86_64
if "$(dirname "$0")/is_current.sh" "$1-linux-gnu-gcc"; then
    echo "$1-linux-gnu-gcc"
else
    echo "clang-22 --target=$1-linux-gnu --gcc-toolchain=/usr"
fi
