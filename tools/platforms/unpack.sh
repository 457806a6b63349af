#!/usr/bin/env bash
# Unpacks Debian packages and their dependencies into a directory. Needs no root,
# installs nothing, and does nothing if the directory already has these packages.
# Usage: tools/platforms/unpack.sh [--alone] DIRECTORY SUITE ARCH PACKAGE...
#        SUITE is a code name, or "host". --alone leaves out the dependencies.
set -euo pipefail
umask 022
alone=
[ "$1" != --alone ] || { alone=1 && shift; }
root=$(realpath -m "$1") suite=$2 arch=$3
shift 3
# shellcheck disable=SC1091 # belongs to the system
[ "$suite" != host ] || suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
apt=$(dirname "$root")/apt-$suite-$arch
mkdir -p "$apt"/{lists,archives}/partial
exec 9>"$apt/unpacking"
flock 9
[ "$(cat "$root/.packages" 2>/dev/null)" != "$suite $arch $*" ] || exit 0
if [ -e "$root" ] && [ ! -e "$root/.packages" ]; then
    echo "$0: $root exists, and was not made by this script" >&2
    exit 2
fi

mirror=$("$(dirname "$0")/mirror.sh")
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
    "$mirror $suite main" >"$apt/sources.list"
: >"$apt/status"
printf '#clear %s;\n' APT::Update::Post-Invoke{,-Success} >"$apt/config"
get=(apt-get -qq -c "$apt/config" -o "Dir::State=$apt" -o "Dir::State::status=$apt/status"
    -o "Dir::Cache=$apt" -o "Dir::Etc::SourceList=$apt/sources.list"
    -o Dir::Etc::SourceParts=/dev/null -o "APT::Architecture=$arch"
    -o "APT::Architectures=$arch" -o Acquire::Languages=none -o Acquire::Retries=3
    -o "APT::Sandbox::User=$(id -un)")

echo "  unpacking $suite/$arch into $root" >&2
rm -rf "$root" "$apt"/archives/*.deb
"${get[@]}" update
if [ -n "$alone" ]; then
    (cd "$apt/archives" && "${get[@]}" download "$@")
else
    "${get[@]}" install --download-only --no-install-recommends "$@" >/dev/null
fi
mkdir -p "$root"/usr/{bin,sbin,lib,lib64}
: >"$root/.packages"
ln -s usr/{bin,sbin,lib,lib64} "$root"
for deb in "$apt"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C "$root" \
        --no-same-owner --no-same-permissions --exclude=./usr/share/{doc,man,locale,info}
    rm "$deb"
done
# An absolute link would lead to this machine's files.
find "$root" -type l -lname '/*' -printf '%p\t%l\n' | while IFS=$'\t' read -r link target; do
    ln -sfn "$(realpath -ms --relative-to="${link%/*}" "$root$target")" "$link"
done
echo "$suite $arch $*" >"$root/.packages"
