#!/bin/sh
# Runs Chromium without a window, a network or the user's profile.
# Usage: tools/browser.sh OPTION... URL
profile=$(mktemp -d) || exit 2
trap 'rm -rf "$profile"' EXIT
# Its sandbox refuses root.
[ "$(id -u)" != 0 ] || set -- --no-sandbox "$@"
HOME=$profile chromium --headless --disable-gpu --disable-quic --no-first-run \
    --disable-background-networking --disable-component-update --disable-sync \
    --user-data-dir="$profile" "$@"
