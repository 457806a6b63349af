#!/usr/bin/env bash
# Runs tests/e2e/layouts.sh with real programs instead of imitations: Debian's coreutils in Rust
# in the place of GNU's, and its previous gcc under another prefix. It installs nothing.
set -euo pipefail
cd "$(dirname "$0")/../.."
export UNPACKED=$PWD/build/cross
arch=$(dpkg --print-architecture)
version=$(($(/usr/bin/gcc -dumpversion) - 1))

packages=({cpp,gcc,g++}-"$version" lib{gcc,stdc++}-"$version"-dev)
# Since gcc 13, the programs are in packages for each processor.
((version < 13)) || packages+=({cpp,gcc,g++}-"$version-$(/usr/bin/gcc -dumpmachine | tr _ -)")
tools/platforms/unpack.sh --alone "$UNPACKED/other-gcc" host "$arch" "${packages[@]}"
tools/platforms/unpack.sh --alone "$UNPACKED/rust-coreutils" host "$arch" rust-coreutils

tests/e2e/layouts.sh rust_coreutils other_gcc | grep -v '^ok .* - [^#]*$'
