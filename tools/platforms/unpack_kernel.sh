#!/usr/bin/env bash
# Unpacks the image or the sources of Debian 13's Linux: the versioned package on which a
# metapackage such as linux-image-arm64 depends. Needs no root.
# Usage: tools/platforms/unpack_kernel.sh DIRECTORY ARCH METAPACKAGE
set -euo pipefail
unpack=("$(dirname "$0")/unpack.sh" --alone "$1" trixie "$2")

# This also brings apt's lists up to date.
"${unpack[@]}" "$3"

name=$(/usr/lib/apt/apt-helper cat-file "$(dirname "$1")/apt-trixie-$2"/lists/*_Packages* |
    sed -nE "/^Package: $3$/,/^$/s/^Depends:.*(linux-(image|source)-[0-9][^ ,]*).*/\1/p" |
    sort -V | tail -n 1)
"${unpack[@]}" "$name"
