#!/usr/bin/env bash
# group: smoke
# covers: README.md .ci .github tests/targets.txt
#
# Every command that we offer is run by something: the README opens with the commands
# that CI begins with, and each target of make help-all has a row in tests/targets.txt.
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
holds 'CI begins with the two commands' diff <(head -n 2 "$scratch/ci") <(printf 'make %s\n' grade check)
holds 'and so does the README' opens_like_ci README.md
expect 1 '^< make check$' opens_like_ci <(grep -v '^    make check' README.md)

# A reader who sees only that screen must also learn what raftlab is, and what the commands install.
head -n 24 README.md >"$scratch/screen"
fact 'the first screen fits 80 columns' $(($(wc -L <"$scratch/screen") > 80))
for word in 6.824 apt labrpc Make Start GetState Kill Persister ApplyMsg; do
    holds "the first screen names $word" grep -qwF "$word" "$scratch/screen"
done

# shellcheck disable=SC2016 # for make
make -s help-all show --eval 'show: ; @printf "stage %s\n" $(IN_CI); printf "make %s\n" $(VARIANTS)' \
    GROUP='$(GROUPS)' -j1 >"$scratch/known"

# faults <table>: prints what is wrong with it, and fails if anything is.
faults() {
    ! awk '
        FILENAME == ARGV[1] { for (i = 2; i <= NF; i++) in_script[$i]; next }
        FILENAME == ARGV[2] && $1 == "stage" { stage[$2] }
        FILENAME == ARGV[2] { if ($1 == "make" && $2 != "VARIANT") offered[$2]; next }
        /^#/ || !NF { next }
        !($1 in stage) && $1 != "release" && $1 != ".ci/run" { print "CI has no stage " $1 }
        {
            for (i = 2; i <= NF && $i !~ /=/; i++) {
                listed[$i]
                if (!($i in offered)) print "make help-all has no target " $i
                if ($1 == ".ci/run" && !($i in in_script)) print ".ci/run does not make " $i
            }
        }
        END { for (name in offered) if (!(name in listed)) print "nothing runs make " name }
    ' "$scratch/ci" "$scratch/known" "$1" 2>&1 | sort | grep .
}
holds 'each target runs in CI or before a release; see tests/targets.txt' faults tests/targets.txt
sed 's/ fast / /; s/^site-all/forky/; s/ check-ci$/& fuzz gone/' tests/targets.txt >"$scratch/table"
expect 1 '^nothing runs make fast$' faults "$scratch/table"
has '^CI has no stage forky$'
has '^.ci/run does not make fuzz$'
has '^make help-all has no target gone$'
facts_end
