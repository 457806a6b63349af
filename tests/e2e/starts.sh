#!/usr/bin/env bash
# checks: The README's first commands for each use work.
# needs: plain-kit
#
# Types the commands of each of the README's starts, as they stand there.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD clone=$scratch/clone
followed=0

mkdir "$clone" && ln -s -t "$clone" "$root"/{raftlab,build,course,examples} && cd "$clone" || exit 2

# Each row has a heading, a tab, and a command: an indented line, or one after a prompt in a fence.
awk '/^## / { heading = substr($0, 4) }
     /^```/ { in_fence = !in_fence }
     heading && (in_fence ? sub(/^\$ /, "") : sub(/^    /, "")) { print heading "\t" $0 }' \
    "$root/README.md" >"$scratch/rows"

# follow <the heading of a start>. `run` ends with status 1 at the planted bug, and a reader goes on.
follow() {
    followed=$((followed + 1))
    sed -n "s/^$1\t//p" "$scratch/rows" | sed '/^\.\/raftlab run /s/$/ || [ $? = 1 ]/' >"$scratch/commands"
    bash -e "$scratch/commands"
}

expect 1 'last_log_index >= last_index\(rf\)' follow 'A partition bug, from seed to source line'
has 'explain E112$'

expect 2 '^Task 1 of ' follow 'Teach Raft'
json_has mine/build/raftlab/last-failure.json '.test == "TestStepCandidate"'

holds 'the start for instructors succeeds' follow 'Grade a class'
json_has staff/grades/2A/reports/ada/student/report.json '.score > 0 and .score == .max_score'
json_has staff/grades/2A/reports/bob/student/report.json '.score == 0'
expect 2 '^Task 1 of ' make -s -C handout/raft next

# images.sh follows the commands for the container.
counted starts $followed "$(cut -f 1 "$scratch/rows" | uniq | grep -cvx 'On a Mac or on Windows')"
facts_end
