#!/usr/bin/env bash
# make check-release: runs make for each row "release" of tests/targets.txt, one after
# the other, and goes on after a failure. Each row's output is in build/release/.
set -u
cd "$(dirname "$0")/.." || exit 2
export STAGES=$PWD/build/release SUM_LATER=yes
names=()
while read -r where first rest; do
    [ "$where" = release ] || continue
    names+=("$first")
    # shellcheck disable=SC2086 # a list of targets and variables
    tools/stages.sh run "$first" env -u STAGES make -k DEV=1 CI=true "$first" $rest || exit
done <tests/targets.txt
AGAIN_PREFIX='' tools/stages.sh sum "${names[@]}"
