#!/usr/bin/env bash
# make check-release: runs make for each row "release" of tests/targets.txt, one after
# the other, and goes on after a failure. Each row's output is in build/release/. A row
# that has passed on the same input does not run again: tools/resume.sh.
set -u
cd "$(dirname "$0")/.." || exit 2
export STAGES=$PWD/build/release SUM_LATER=yes KEEP_PASSES=yes

mapfile -t rows < <(sed -n 's/^release  *//p' tests/targets.txt)
names=("${rows[@]%% *}")
kept=$(READ_ALL_SCRIPTS=${names[*]} tools/resume.sh begin "${names[@]}") || exit

for row in "${rows[@]}"; do
    name=${row%% *}
    ! grep -qxF -- "$name" <<<"$kept" || continue
    # shellcheck disable=SC2086 # a list of targets and variables
    tools/stages.sh run --uncounted "$name" env -u STAGES make -k DEV=1 CI=true $row || exit
done

AGAIN_PREFIX='' tools/stages.sh sum "${names[@]}"
