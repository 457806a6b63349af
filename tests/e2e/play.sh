#!/usr/bin/env bash
# needs: mutants/student/12-*.so mutants/kv/07-*.so zoo/pigeon.so deps-browser
#
# raftlab play: its command line, its server and its page.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
cd "$scratch" || exit 2

echo '{"format": "raftlab-scenario/1"' >cut.json
shows 2 'cut.json:' play cut.json
shows 2 'impl none.c: No such file' play --impl none.c
shows 2 'cut.json' play --impl cut.json
shows 2 'use: raftlab play --impl raft.c' play raft.c
shows 2 'TestBackup2B is not a scenario' play TestBackup2B
shows 2 'at most one scenario' play a.json b.json
shows 2 'port' play --port 65536

tally /usr/bin/python3 -B "$root/tests/support/play_server.py" "$lab"
if thorough && needs bwrap 'the playground in a container'; then
    tally bwrap --dev-bind / / --unshare-net --tmpfs /sys/class/net \
        /usr/bin/python3 -B "$root/tests/support/play_server.py" "$lab" container
fi
if thorough && needs chromedriver "the page of the playground" && needs npm "the page of the playground"; then
    holds "axe-core is installed" "$root/tests/support/npm_install.sh" axe
    tally /usr/bin/python3 -B "$root/tests/support/play_page.py" "$lab" \
        "$root"/build/plain/mutants/student/12-*.so "$root"/build/plain/mutants/kv/07-*.so \
        axe/node_modules/axe-core/axe.min.js "$root/build/plain/zoo/pigeon.so"
fi
facts_end
