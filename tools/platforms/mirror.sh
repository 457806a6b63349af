#!/usr/bin/env bash
# Prints MIRROR, or else the Debian mirror with which apt is configured.
set -euo pipefail
# shellcheck disable=SC2016 # apt expands it
mirror=${MIRROR:-$(apt-get indextargets --no-release-info --format '$(REPO_URI)' |
    awk '/\/debian\/?$|\/debian\.list\/?$/ && !found++')}
# Cloud images name a file of mirrors, which debootstrap does not understand.
if [[ $mirror == mirror+file:* ]]; then
    mirror=${mirror#*:}
    mirror=$(awk '/^[a-z]/ { print $1; exit }' "${mirror%/}")
fi
if [ -z "$mirror" ]; then
    echo "$0: apt is configured with no Debian mirror; set MIRROR to one" >&2
    exit 2
fi
echo "$mirror"
