#!/usr/bin/env bash
# make gallery BUG=01: plays the test of each mutant of that bug, and draws the
# run in build/gallery/ (docs/gallery.md). Status 0 says that the bug showed.
# Usage: tools/mutants/gallery.sh MUTANT.so...
set -u
cd "$(dirname "$0")/../.." || exit 2
if [ $# = 0 ]; then
    echo "make gallery: name a bug of tests/mutants/fullraft/README.md, as in BUG=01; bugs:" \
        "$(basename -a tests/mutants/fullraft/*.patch | cut -d- -f1 | xargs)" >&2
    exit 2
fi
mkdir -p build/gallery || exit 2
for so; do
    name=$(basename "$so" .so)
    patch=tests/mutants/fullraft/$name.patch
    tape=build/gallery/${name%%-*}.tape
    echo "$patch: $(sed -n 's/^Bug: //p' "$patch")"
    test=$(sed -n 's/^Test: //p' "$patch" | head -n 1)
    command='test'
    compgen -G "tester/labs/scenarios/*/$test.json" >/dev/null && command=run
    ./raftlab "$command" "$test" --impl "$so" --tape "$tape"
    if [ $? != 1 ]; then
        echo "make gallery: the test should have failed with $name" >&2
        exit 1
    fi
    ./raftlab view "$tape" || exit
done
