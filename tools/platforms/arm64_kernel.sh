#!/usr/bin/env bash
# Provides an arm64 kernel as build/cross/kernel-PAGES/Image, with the RAM disk
# driver either built in or beside it as brd.ko. Debian 13 has kernels for 4 and
# 16 KiB pages; for 64 KiB a minimal one is compiled from its sources.
# Usage: tools/platforms/arm64_kernel.sh 4k|16k|64k
set -euo pipefail
cd "$(dirname "$0")/../.."
kernel=$PWD/build/cross/kernel-$1
unpacked=$kernel-unpacked
[ ! -e "$kernel/Image" ] || exit 0
mkdir -p "$kernel"

unpack() { tools/platforms/unpack_kernel.sh "$unpacked" arm64 "$1"; }

case $1 in
4k | 16k)
    flavour=arm64-$1
    unpack "linux-image-${flavour%-4k}"
    xz -dc "$unpacked"/usr/lib/modules/*/kernel/drivers/block/brd.ko.xz >"$kernel/brd.ko"
    mv "$unpacked"/boot/vmlinuz-* "$kernel/Image"
    ;;
64k)
    tools/deps.sh cross-arm64 kernel
    unpack linux-source
    mkdir "$unpacked/linux"
    tar -xf "$unpacked"/usr/src/linux-source-*.tar.xz -C "$unpacked/linux" --strip-components=1
    printf 'CONFIG_%s=y\n' ARM64_64K_PAGES ARM64_VA_BITS_48 CC_OPTIMIZE_FOR_SIZE \
        BLK_DEV_INITRD BINFMT_ELF BINFMT_SCRIPT SERIAL_AMBA_PL011{,_CONSOLE} DEVTMPFS TMPFS \
        NET UNIX INET SYSVIPC POSIX_MQUEUE {USER,PID,NET,IPC,UTS}_NS SECCOMP SECURITY \
        SECURITY_LANDLOCK SWAP BLK_DEV{,_RAM} CGROUPS MEMCG >"$unpacked/options"
    echo "  compiling a kernel with 64 KiB pages" >&2
    for target in allnoconfig Image; do
        MAKEFLAGS='' make -s -C "$unpacked/linux" -j"$(nproc)" ARCH=arm64 \
            CROSS_COMPILE=aarch64-linux-gnu- "KCONFIG_ALLCONFIG=$unpacked/options" $target
    done
    mv "$unpacked/linux/arch/arm64/boot/Image" "$kernel"
    ;;
*) echo "usage: $0 4k|16k|64k" >&2 && exit 2 ;;
esac
rm -rf "$unpacked"
