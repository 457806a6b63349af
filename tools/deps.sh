#!/bin/sh
# Finds out what is missing for the build and for the given groups of
# tools/packages.list. Installs it if apt-get may be used (root, or sudo without
# a password); otherwise prints the command for apt, dnf or pacman and fails.
# Prints nothing when everything is present.
# Usage: tools/deps.sh [GROUP...]   test, clang, check, bench, course, ...
#        tools/deps.sh cluster      what sweep_drivers.sh needs; as root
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

# shellcheck source=tools/probe.sh
. "$(dirname "$0")/probe.sh"
table=$(grep -v '^#' "$(dirname "$0")/packages.list") || exit 2
set -f

# each <a,b,c> <command...>: does the command succeed for one of the items?
each() (
    items=$1, && shift
    while [ -n "$items" ]; do
        "$@" "${items%%,*}" && exit
        items=${items#*,}
    done
    exit 1
)

detected() {
    case $1 in
    cmd:*) eval "set -- ${1#*:}" && command -v "$1" ;;
    pc:*) $PKG_CONFIG --exists "${1#*:}" ;;
    h:*) has_header "${1#*:}" ;;
    py:*) /usr/bin/python3 -c "import ${1#*:}" ;;
    file:*) [ -e "${1#*:}" ] ;;
    zydis) [ "${ZYDIS:-}" = 0 ] || ! targets_x86 || has_zydis ;;
    fuzzer) CC=$CLANG CFLAGS='' links stdlib.h abort -fsanitize=address,fuzzer-no-link ;;
    *) false ;;
    esac >/dev/null 2>&1
}

# missing <group...>: the rows of these groups that are not detected.
missing() {
    echo "$table" | grep -E "^([^ ]*,)?($(echo "$*" | tr ' ' '|'))[, ]" |
        while read -r _ how packages; do
            each "$how" detected </dev/null || echo "$how $packages"
        done
}

# names <column> <rows>
names() {
    echo "$2" | tr -s ' ' | cut -d' ' -f"$1" | tr , '\n' | grep -vx -e - -e '' |
        sort -u | paste -sd' ' -
}

# for_apt <rows>: their packages, except optional ones that this release lacks.
for_apt() {
    for package in $(names 2 "$1"); do
        case $package in
        *\?) LC_ALL=C apt-cache policy "${package%?}" | grep -q 'Candidate: [0-9]' ||
            [ -z "$(apt-get indextargets)" ] || continue ;;
        esac
        printf ' %s' "${package%\?}"
    done
}

# not_found <rows>
not_found() {
    echo "Not found:" "$(eval echo "$(echo "$1" | sed 's/[, ].*//; s/.*://' | xargs)")"
    echo "For libraries outside the system's folders, set PKG_CONFIG_PATH, or" \
        "CPPFLAGS and LDFLAGS."
}

advise() {
    not_found "$rows"
    echo "Please install what is missing, then run make again:"
    if detected cmd:apt-get; then
        echo "    sudo apt-get install$(for_apt "$rows")"
    else
        detected cmd:pacman || echo "    sudo dnf install $(names 3 "$rows")"
        detected cmd:dnf || echo "    sudo pacman -S --needed $(names 4 "$rows")"
    fi
    exit 1
} >&2

for group; do
    echo "$table" | grep -qE "^([^ ]*,)?${group}[, ]" ||
        { echo "$0: tools/packages.list has no group '$group'" >&2 && exit 2; }
done
rows=$(missing build "$@")
[ -n "$rows" ] || exit 0

if ! detected cmd:apt-get; then
    # Tests that need a program for which we know no package report that themselves.
    [ -n "$(names 3,4 "$rows" | tr -d ' -')" ] || exit 0
    advise
fi
[ -n "$(for_apt "$rows")" ] || exit 0
if [ "$(id -u)" = 0 ]; then
    as_root="env"
elif detected cmd:sudo && sudo -n true 2>/dev/null; then
    as_root='sudo -n env'
else
    advise
fi

install() {
    # shellcheck disable=SC2046 # a list of words
    $as_root DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 \
        install -y -q --no-install-recommends $(for_apt "$rows")
}

# A parallel make may ask for several groups at once, which share packages.
exec 9<"$0"
flock 9 || exit 1
rows=$(missing build "$@")
[ -n "$rows" ] || exit 0
rows=$(echo "$rows" && missing optional)
echo "installing:$(for_apt "$rows")"
log=$(mktemp) || exit 1
trap 'rm -f "$log"' EXIT
# A fresh machine has no package lists, and old lists name files that are gone.
if ! install >"$log" 2>&1 && ! { $as_root apt-get update -q && install; } >"$log" 2>&1; then
    cat "$log"
    echo "Could not install:$(for_apt "$rows")"
    exit 1
fi >&2 9<&-
rows=$(missing build)
[ -z "$rows" ] || { not_found "$rows" >&2 && exit 1; }
