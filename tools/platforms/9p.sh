#!/usr/bin/env bash
# Runs tests/e2e/shared_folder.sh on real 9p, the file system through which Docker shares a
# Windows folder. Debian 13's Linux boots in qemu-system, and mounts this checkout and a new
# handout that way. As under Docker's default profile, its ordinary user gets no namespaces.
# The guest has no disk and no network. Needs an x86-64 machine, but no root.
set -euo pipefail
cd "$(dirname "$0")/../.."
cross=$PWD/build/cross/9p
tools/deps.sh qemu-9p
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
top=$scratch/top

# ---- The guest's own files ----

[ -d "$cross/kernel/usr/lib/modules" ] ||
    tools/platforms/unpack_kernel.sh "$cross/kernel" amd64 linux-image-amd64
tools/platforms/unpack.sh "$cross/guest" host amd64 bash dash coreutils diffutils findutils \
    grep sed mawk util-linux busybox jq make gcc libc6-dev libarchive13

# The libraries that this build of raftlab has chosen.
mkdir -p "$top/usr/lib/x86_64-linux-gnu"
ldd build/plain/raftlab | awk '$2 == "=>" { print $3 }' | xargs cp -t "$top/usr/lib/x86_64-linux-gnu"

(cd "$cross/kernel" && cp -r --parents usr/lib/modules/*/kernel/{fs/{9p,netfs},net/9p} "$top")
find "$top" -name '*.ko.xz' -exec xz -d {} +

# ---- The shared folder ----

mkdir "$scratch/shared"
build/plain/raftlab handout "$scratch/shared/handout" --labs raft --tests 2A --std c11 --machines native >/dev/null
user=$UID
if [ $user = 0 ]; then
    user=1000
    chown -R $user "$scratch/shared"
fi

cat >"$top/init" <<END
#!/bin/bash
export PATH=/usr/bin:/usr/sbin HOME=/tmp THOROUGH=1
set -e # Linux ends with its first process, and then qemu does
mkdir -p /proc /dev /tmp /raftlab /shared
busybox mount -t proc none /proc
busybox mount -t devtmpfs none /dev
busybox mount -t tmpfs none /tmp
ln -s /proc/self/fd /dev/fd
ln -s gcc /usr/bin/cc
ln -s mawk /usr/bin/awk
busybox ifconfig lo up

busybox depmod
busybox modprobe -a 9pnet_virtio 9p
for folder in raftlab shared; do
    busybox mount -t 9p -o trans=virtio,cache=mmap,access=client \$folder /\$folder
done
echo 0 >/proc/sys/user/max_user_namespaces

status=0
setpriv --reuid $user --regid $user --clear-groups \
    /raftlab/tests/e2e/shared_folder.sh /shared/handout </dev/null || status=\$?
echo "Linux \$(uname -r) with 9p: status \$status"
busybox poweroff -f
END
chmod +x "$top/init"
chmod -R a+rX "$top"
for folder in "$cross/guest" "$top"; do
    (cd "$folder" && find . ! -name '*lto-dump*' ! -name lto1 ! -path '*/gconv/*' |
        cpio --quiet -o -H newc -R 0:0)
done >"$scratch/initrd"

# ---- The run ----

# In qemu's options, a comma within a path is doubled.
qemu-system-x86_64 -cpu max -m 3072 -nic none -display none -serial stdio -monitor none \
    -no-reboot -kernel "$cross"/kernel/boot/vmlinuz-* -initrd "$scratch/initrd" \
    -virtfs "local,path=${PWD//,/,,},mount_tag=raftlab,security_model=none,readonly=on" \
    -virtfs "local,path=${scratch//,/,,}/shared,mount_tag=shared,security_model=none" \
    -append 'console=ttyS0 loglevel=1 panic=-1 mitigations=off' \
    </dev/null | sed -u 's/\r$//' | tee "$scratch/log"
grep -q '^Linux .* with 9p: status 0$' "$scratch/log"
grep -q '^[0-9]* passed, 0 failed$' "$scratch/log" # and none was skipped
