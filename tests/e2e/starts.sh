#!/usr/bin/env bash
# group: smoke
# level: quick
# checks: The README's first commands for each use work.
# covers: README.md
# needs: plain-kit mutants/raft/03-*.so
#
# Types the commands that follow each of the README's bold openings, as they stand there.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
export root=$PWD clone=$scratch/clone
followed=0

mkdir "$clone" && ln -s -t "$clone" "$root/raftlab" "$root/build" "$root/examples" && cd "$clone" || exit 2

# The folder stands in for the checkout, whose Makefile it lacks.
cat >Makefile <<'M'
.PHONY: $(MAKECMDGOALS)
$(MAKECMDGOALS): ; @$(MAKE) -s -C "$$root" -o deps -o build/plain/flags $@
M

# follow <the bold words that begin a start>. A limit on real time becomes one on seeds, so
# that the result does not depend on the machine.
follow() {
    followed=$((followed + 1))
    awk -v title="**$1**" '/^(\*\*|#)/ { on = index($0, title) == 1 } on && sub(/^    /, "")' "$root/README.md" |
        sed -E 's/--seconds [0-9]+/--seeds 1/' >"$scratch/commands"
    bash -e "$scratch/commands"
}

expect 2 '^Task 1 of ' follow 'To teach Raft'
json_has mine/build/raftlab/last-failure.json '.test == "TestStepCandidate"'

holds 'the start for teachers succeeds' follow 'To grade a lab'
expect 2 '^Task 1 of ' make -s -C handout/raft next

expect 1 'explain E112$' follow 'To reproduce a partition bug from a seed'

expect 1 . follow 'To test a Raft library'
json_has findings/findings.json '.findings | length > 0'

expect 2 . follow 'To test a protocol of your own'
json_has vote/hunt-1/findings.json '.findings | length > 0'

counted starts $followed "$(grep -c '^\*\*' "$root/README.md")"
facts_end
