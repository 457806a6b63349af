#!/usr/bin/env bash
# Builds raftlab for the other processor, against that processor's packages of
# this machine's Debian release. Needs root only to install the cross compiler.
# Usage: tools/platforms/cross.sh arm64|amd64 [MAKE ARGUMENT...]
#
# Everything is in build/cross/ARCH:
#   sysroot   the libraries
#   cc        a compiler of solutions for that sysroot
#   run       runs a program under qemu-user
#   tree      links to the sources, with its own build/
set -euo pipefail
cd "$(dirname "$0")/../.."
case ${1:-} in
arm64) machine=aarch64 cpu=neoverse-n1 more=() ;;
amd64) machine=x86_64 cpu=max more=(libzydis-dev) ;;
*) echo "usage: $0 arm64|amd64 [MAKE ARGUMENT...]" >&2 && exit 2 ;;
esac
cross=$PWD/build/cross/$1
sysroot=$cross/sysroot
tools/deps.sh "cross-$1"
compiler=$(tools/kit/cross_cc.sh "$machine")
[[ $compiler != clang* ]] || tools/deps.sh cross-clang
mapfile -t libraries < <(awk '$1 ~ /^(build|test)(,|$)/ && $2 ~ /^(pc|h):/ { print $3 }' \
    tools/packages.list | tr , '\n')
tools/platforms/unpack.sh "$sysroot" host "$1" "${libraries[@]}" libcsv-dev libhiredis-dev "${more[@]}"

# wrapper <name> <command...>
wrapper() {
    printf '#!/usr/bin/env bash\nexec %s"$@"\n' "$(printf '%q ' "${@:2}")" >"$cross/new.$$"
    chmod +x "$cross/new.$$"
    mv "$cross/new.$$" "$cross/$1"
}
wrapper cc "$machine-linux-gnu-gcc" "--sysroot=$sysroot"
wrapper run "qemu-$machine" -cpu "$cpu" -L "$sysroot"
wrapper pkg-config env PKG_CONFIG_PATH= "PKG_CONFIG_SYSROOT_DIR=$sysroot" \
    "PKG_CONFIG_LIBDIR=$sysroot/usr/lib/$machine-linux-gnu/pkgconfig:$sysroot/usr/share/pkgconfig" \
    pkg-config

mkdir -p "$cross/tree"
for entry in Makefile *.md */; do
    [ "$entry" = build/ ] || ln -sfn "../../../../${entry%/}" "$cross/tree/${entry%/}"
done
# ccache must see the compiler itself, and paths that are the same in every checkout.
CCACHE_BASEDIR=$cross MAKEFLAGS='' exec make --no-print-directory -C "$cross/tree" \
    "CC=$compiler --sysroot=$sysroot" \
    "CLANG=clang-22 --target=$machine-linux-gnu --gcc-toolchain=/usr --sysroot=$sysroot" \
    "PKG_CONFIG=$cross/pkg-config" "${@:2}"
