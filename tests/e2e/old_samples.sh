#!/usr/bin/env bash
# needs: lib plain-kit stored-samples sample-plugins
#
# Opens the files of each release that the stage releases leaves out, and those of this version
# once they are packed.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/release_samples.sh

count=0
for release in "$stored"/*/; do
    commit=$(basename "$release")
    [[ $commit == "$newest" || $commit == "$oldest" ]] && continue

    open_samples "$release"
    count=$((count + 1))
done
counted 'other releases' $count $(($(find "$root/tests/releases/stored" -name '*.tar.xz' | wc -l) - 2))

# The test data may know a release that this checkout does not.
if [ -n "$outside" ]; then
    for release in "$outside"/*/; do
        [ -d "$stored/$(basename "$release")" ] || open_samples "$release"
    done
fi
facts_end
