#!/usr/bin/env bash
# Creates and enters a minimal Debian system in a folder. Needs root.
# Usage: tools/platforms/debian_root.sh new FOLDER SUITE
#        tools/platforms/debian_root.sh run FOLDER root|student SHELL_COMMAND
set -euo pipefail
root=$(realpath -m "$2")
cd "$(dirname "$0")/../.."

# Pristine systems are cached for a day.
new() {
    local mirror image=build/debian/$1.tar
    mkdir -m 755 "$root"
    # Of two stages that need the same system, the second waits for the image.
    mkdir -p build/debian
    exec 9>"$image.lock"
    flock 9
    if [ -n "$(find "$image" -mtime -1 2>/dev/null)" ]; then
        tar -xf "$image" -C "$root" --numeric-owner
        return
    fi
    mirror=$(tools/platforms/mirror.sh)
    # All suites share sid's script, but debootstrap knows none that are much newer than itself.
    debootstrap --variant=minbase "$1" "$root" "$mirror" sid
    apt-config dump | sed -nE '/^Acquire::(https?::|Check-)/p' >"$root/etc/apt/apt.conf.d/host"
    cp /etc/hosts "$root/etc"
    echo 'student:*:1000:1000::/student:/bin/bash' >>"$root/etc/passwd"
    echo 'student:*:1000:' >>"$root/etc/group"
    install -d -o 1000 -g 1000 "$root/student"
    tar -cf "$image.$$" -C "$root" --exclude='*.deb' .
    mv "$image.$$" "$image"
}

# The mounts and the processes end with the namespaces.
run() {
    exec unshare --mount --pid --kill-child bash -euc "$(declare -f enter); enter \"\$@\"" \
        - "$root" "$@"
}

# Linux refuses user namespaces, and so the cage, after a plain chroot.
enter() {
    local home=/$2
    mount --bind "$1" "$1"
    cd "$1"
    mount -t proc proc proc
    mount --rbind /dev dev
    mount --rbind /sys sys
    pivot_root . mnt
    PATH=/usr/sbin:/usr/bin
    umount --lazy /mnt
    cd "$home"
    # This shell remains process 1, and reaps orphans.
    setpriv --reuid="$2" --regid="$2" --clear-groups env -i HOME="$home" USER="$2" \
        PATH=$PATH LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive bash -ec "$3" || exit
}

case $1 in
new | run) "$1" "${@:3}" ;;
*) echo "usage: $0 new FOLDER SUITE | run FOLDER USER COMMAND" >&2 && exit 2 ;;
esac
