#!/usr/bin/env bash
# checks: Every test of every lab repeats its recorded run, with the same verdict.
# needs: recorded-plain
#
# This build behaves as the record says (tests/README.md), and the record has the hashes
# of this version's release.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
export LC_ALL=C
version=$("$lab" --version | cut -d' ' -f2)
released=tests/releases/$version/hashes.txt

tally tools/platforms/hashes.sh ./raftlab

tools/release.sh hashes | comm -13 - "$released" >"$out" && [ -s "$released" ] && [ ! -s "$out" ]
fact "seeds mean what they did in $version (if not, see CONTRIBUTING.md#making-a-release)" $?
facts_end
