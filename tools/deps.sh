#!/bin/sh
# Installs the Debian packages that are missing, if apt-get may be used (root,
# or sudo without a password); else prints the command to type and stops. Says
# nothing when all is there.
# Usage: tools/deps.sh          what the build and the unit tests need
#        tools/deps.sh check    also what "make check" needs
#        tools/deps.sh bench    also what "make bench" needs
#        tools/deps.sh cluster  what "make sweep-drivers" needs; as root
#        tools/deps.sh course   also what handouts and autograders need;
#                               course-check: and their tests
set -u

# Installed, these would start daemons, now and at each boot. So only unpack what
# is missing, into build/cluster, which the test lays over its own view of /usr.
unpack_cluster() {
    mkdir -p build/cluster/debs/partial build/cluster/usr/bin \
        build/cluster/usr/sbin build/cluster/usr/lib &&
        ln -sf usr/bin usr/sbin usr/lib build/cluster &&
        apt-get install -y -qq --no-install-recommends --download-only \
            -o Dir::Cache::archives="$PWD/build/cluster/debs" \
            iproute2 jq procps parallel openssh-client openssh-server munge \
            slurmctld slurmd slurm-client || return
    for deb in build/cluster/debs/*.deb; do
        [ ! -e "$deb" ] || dpkg-deb --fsys-tarfile "$deb" |
            tar -x --keep-directory-symlink -C build/cluster || return
    done
    for daemon in build/cluster/usr/sbin/*-wlm; do # as update-alternatives would
        [ ! -e "$daemon" ] || ln -sf "${daemon##*/}" "${daemon%-wlm}"
    done
    touch build/cluster/unpacked
}
if [ "${1:-}" = cluster ]; then
    [ -e build/cluster/unpacked ] || unpack_cluster ||
        { apt-get update -qq && unpack_cluster; }
    exit
fi

packages='gcc make libc6-dev binutils patch pkg-config clang libclang-rt-dev
clang-format libjansson-dev check libsubunit-dev libmimalloc-dev libxxhash-dev
uthash-dev libdw-dev libprotobuf-c-dev protobuf-c-compiler libzydis-dev
libseccomp-dev libarchive-dev libsodium-dev'
[ "${1:-}" != check ] || packages="$packages bubblewrap gdb git procps
shellcheck jq zip default-jre-headless libclojure-java chromium
python3-junitparser python3-jsonschema node-tap-parser"

[ "${1:-}" != bench ] || packages="$packages jq valgrind"
[ "${1:-}" != course ] || packages="$packages jq zip"
[ "${1:-}" != course-check ] || packages="$packages jq zip unzip bubblewrap
procps debootstrap"

# Where there is no dpkg, the compiler's own complaints have to do.
command -v dpkg-query >/dev/null 2>&1 || exit 0

missing=
# shellcheck disable=SC2086 # a list of words
have=$(dpkg-query -W -f '${Package} ${db:Status-Status}\n' $packages 2>/dev/null)
for package in $packages; do
    case "
$have
" in
    *"
$package installed
"*) ;;
    *) missing="$missing $package" ;;
    esac
done
[ -n "$missing" ] || exit 0

if [ "$(id -u)" = 0 ]; then
    as_root="env"
elif command -v sudo >/dev/null 2>&1 && sudo -n true 2>/dev/null; then
    as_root='sudo -n env'
else
    echo "Some packages are missing. Please install them, then run make again:"
    echo "    sudo apt-get install$missing"
    exit 1
fi >&2

install() {
    # shellcheck disable=SC2086 # both are lists of words
    $as_root DEBIAN_FRONTEND=noninteractive \
        apt-get install -y -q --no-install-recommends $missing
}

echo "installing:$missing"
log=$(mktemp) || exit 1
trap 'rm -f "$log"' EXIT
# A fresh machine has no package lists, and old lists name files that are gone.
if ! install >"$log" 2>&1; then
    # shellcheck disable=SC2086 # a command with its words
    if ! { $as_root apt-get update -q && install; } >"$log" 2>&1; then
        cat "$log"
        echo "Could not install:$missing"
        exit 1
    fi
fi
