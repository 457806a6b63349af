#!/usr/bin/env bash
# Runs doctor and compares the hashes under Debian 13's gVisor, without a
# network. Needs root.
set -euo pipefail
cd "$(dirname "$0")/../.."
gvisor=build/cross/gvisor-trixie
tools/platforms/unpack.sh --alone $gvisor trixie "$(dpkg --print-architecture)" runsc
state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
$gvisor/usr/bin/runsc --root "$state" --network=none --ignore-cgroups 'do' sh -ec '
    ./raftlab doctor | grep "^ok  *run "
    ./raftlab test TestInitialElection2A --impl tests/plugins/compact
    tools/platforms/hashes.sh ./raftlab' </dev/null 2>&1 | cat
