#!/usr/bin/env bash
# needs: deps-browser mutants/raft/01-*.so mutants/raft/05-*.so mutants/raft/06-*.so
# needs: mutants/raft/08-*.so mutants/raft/10-*.so
#
# Each claim of a story's caption is a fact that the page checks, and each fact on the screen
# holds in the run. All lectures are played in Chromium, recorded and live.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD

tally python3 -B tests/support/story_claims.py "$lab"

thorough || facts_exit

holds 'the stories can be recorded' make -s -o raftlab stories RECORDINGS="$scratch/recordings.json"
holds 'the recordings are current; to renew them: make stories' \
    cmp tester/debug/playground/recordings.json "$scratch/recordings.json"

cd "$scratch" || exit 2
if needs chromedriver 'the lectures' && needs npm 'the lectures'; then
    holds 'axe-core is installed' "$root/tests/support/npm_install.sh" axe
    tally /usr/bin/python3 -B "$root/tests/support/story_pages.py" "$lab" axe/node_modules/axe-core/axe.min.js
fi
facts_end
