#!/usr/bin/env bash
# The README opens with the commands that CI begins with, and CI then runs the list.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
export LC_ALL=C

# What .ci/run asks of make, one call a line.
mkdir "$scratch/bin"
printf '%s\n' '#!/bin/sh' 'echo make "$@"' >"$scratch/bin/make" && chmod +x "$scratch/bin/make"
ln -s make "$scratch/bin/ccache" # so that nothing is installed
PATH=$scratch/bin:$PATH .ci/run | grep '^make ' >"$scratch/ci"

# opens_like_ci <README>: its first two commands are on a screen of 24 lines.
opens_like_ci() {
    diff <(head -n 2 "$scratch/ci") <(head -n 24 "$1" | sed -n 's/ *#.*//; s/^    //p' | head -n 2)
}
holds 'CI begins with the two commands' diff "$scratch/ci" <(printf 'make %s\n' grade check check-all)
holds 'and so does the README' opens_like_ci README.md
expect 1 '^< make check$' opens_like_ci <(grep -v '^    make check' README.md)

# A reader who sees only that screen must also learn what raftlab is, and what the commands install.
head -n 24 README.md >"$scratch/screen"
fact 'the first screen fits 80 columns' $(($(wc -L <"$scratch/screen") > 80))
for word in 6.824 apt labrpc Make Start GetState Kill Persister ApplyMsg; do
    holds "the first screen names $word" grep -qwF "$word" "$scratch/screen"
done
facts_end
