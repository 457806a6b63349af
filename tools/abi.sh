#!/usr/bin/env bash
# Fails if a program that was linked with the last release's libraftcore.so may not run
# with build/lib/libraftcore.so, unless their sonames differ. It builds the former from git.
set -euo pipefail
cd "$(dirname "$0")/.."
export LC_ALL=C
library=build/lib/libraftcore.so
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

read -r release commit < <(tools/release.sh commits)
if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "This checkout lacks the commit $commit of release $release. Run: git fetch --unshallow" >&2
    exit 2
fi
old=$scratch/tree
mkdir "$old"
git archive "$commit" | tar -x -C "$old"
MAKEFLAGS='' make -s -C "$old" $library >&2

soname() { objdump -p "$1" | awk '$1 == "SONAME" { print $2 }'; }
before=$(soname "$old/$library") now=$(soname $library)
if [ "$before" != "$now" ]; then
    echo "Release $release has $before, so $now need not be compatible."
    exit
fi

# copy_headers <tree> <folder>: raftcore.h and those that it includes. All other types are opaque.
copy_headers() (
    mkdir "$2" && cd "$1"
    cc -I. -MM raftcore/raftcore.h | grep -oE 'raftcore/\w+\.h' | sort -u | xargs cp -t "$2"
)
copy_headers "$old" "$scratch/old"
copy_headers . "$scratch/new"

# Bits 1 and 2 of the status are errors. Bit 8 is set only for a lost symbol, so a changed
# struct has only bit 4. Additions and harmless changes set none.
status=0
abidiff --leaf-changes-only --fail-no-debug-info --no-default-suppression --no-added-syms \
    --headers-dir1 "$scratch/old" --headers-dir2 "$scratch/new" "$old/$library" $library || status=$?
if ((status & 3)); then
    echo 'abidiff could not compare the libraries.' >&2
    exit 2
elif ((status != 0)); then
    echo "$now is not compatible with that of release $release. Undo the change, or raise SONAME" \
        'in tools/mk/library.mk and say so in the changelog.' >&2
    exit 1
fi
echo "$now is compatible with that of release $release."
