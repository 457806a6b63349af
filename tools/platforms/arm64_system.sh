#!/usr/bin/env bash
# Boots an arm64 kernel in qemu-system and runs a shell command in a copy of the
# cross-built tree. The guest has no disk and no network. Needs no root.
# Usage: tools/platforms/arm64_system.sh 4k|16k|64k COMMAND
set -euo pipefail
cd "$(dirname "$0")/../.."
[ $# = 2 ] || { echo "usage: $0 4k|16k|64k COMMAND" >&2 && exit 2; }
cross=$PWD/build/cross/arm64
kernel=$PWD/build/cross/kernel-$1
tools/deps.sh qemu-system
tools/platforms/arm64_kernel.sh "$1"
tools/platforms/unpack.sh "$cross/guest" host arm64 bash dash coreutils diffutils \
    findutils grep sed mawk procps util-linux mount busybox bubblewrap jq gcc libc6-dev \
    libseccomp-dev libprotobuf-c-dev libjansson4 libyaml-0-2 libutf8proc-dev libcsv3 libdw1 libarchive13 libsubunit0 \
    uthash-dev libxxhash-dev
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

mkdir -p "$scratch/top/raftlab"
tar -chf - -C "$cross/tree" --exclude=./raftlab --exclude='*.[ad]' \
    --exclude=./build/plain/{sim,tester,tests} . | tar -xf - -C "$scratch/top/raftlab"
[ ! -e "$kernel/brd.ko" ] || cp "$kernel/brd.ko" "$scratch/top"
echo "$2" >"$scratch/top/command"
# Linux refuses pivot_root() on the initial file system, so mount over it.
cat >"$scratch/top/init" <<END
#!/bin/bash
export PATH=/usr/bin:/usr/sbin HOME=/tmp
if [ ! -e /new ]; then
    mkdir -p /new /proc /sys /dev /tmp
    busybox mount --bind / /new && cd /new && busybox mount --move . /
    exec chroot . /init
fi
chmod 1777 /tmp
mount -t proc none /proc
mount -t sysfs none /sys
mount -t devtmpfs none /dev
ln -s /proc/self/fd /dev/fd
busybox ifconfig lo up
echo root:x:0:0::/tmp:/bin/bash >/etc/passwd
ln -s gcc /usr/bin/cc
ln -s mawk /usr/bin/awk
ln -s build/plain/raftlab /raftlab/raftlab
cd /raftlab
grep -q 'KernelPageSize: *${1%k} kB' /proc/self/smaps && bash /command </dev/null
status=\$?
echo "Linux \$(uname -r) with ${1%k} KiB pages: status \$status"
busybox poweroff -f
END
chmod +x "$scratch/top/init"
chmod -R a+rX "$scratch/top"
for folder in "$cross/guest" "$scratch/top"; do
    (cd "$folder" && find . ! -name '*lto-dump*' ! -name lto1 ! -path '*/gconv/*' |
        cpio --quiet -o -H newc -R 0:0)
done >"$scratch/initrd"

qemu-system-aarch64 -M virt -cpu neoverse-n1 -m 4096 -nic none -display none \
    -serial stdio -monitor none -no-reboot -kernel "$kernel/Image" -initrd "$scratch/initrd" \
    -append 'console=ttyAMA0 loglevel=1 panic=-1 mitigations=off brd.rd_size=524288 raftlab.guest' \
    </dev/null | sed -u 's/\r$//' | tee "$scratch/log"
grep -q '^Linux .* pages: status 0$' "$scratch/log"
