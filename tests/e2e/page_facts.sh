#!/usr/bin/env bash
# needs: deps-browser mutants/raft/05-*.so mutants/raft/09-*.so mutants/raft/10-*.so mutants/kv/09-*.so
# needs: mutants/student/07-*.so mutants/student/08-*.so mutants/student/09-*.so mutants/student/10-*.so
# needs: mutants/student/11-*.so mutants/student/12-*.so mutants/student/14-*.so mutants/student/24-*.so
#
# Each fact on a page holds in the run at that step, also with buggy code and with services.
# Needs Chromium. Last line: "N passed, N failed".
#
# Law: With buggy code and services too, each entry, commit index, vote, frame and caption on a page holds in
# the run, or is drawn as unknown.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
cd "$scratch" || exit 2

if needs chromedriver 'the facts on the pages'; then
    tally /usr/bin/python3 -B "$root/tests/support/page_facts.py" "$lab" 2 $((20 * EFFORT))
    tally /usr/bin/python3 -B "$root/tests/support/play_captions.py" "$lab"
fi
facts_end
