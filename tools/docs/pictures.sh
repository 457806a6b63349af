#!/usr/bin/env bash
# Takes the pictures of docs/finding-bugs.md again, by the commands that it shows, and those
# of the shards and the playground. They depend on the fonts of the machine, so only
# "make docs SLOW=1" does it. Needs Chromium, Selenium and pngquant.
set -u
cd "$(dirname "$0")/../.." || exit 2
root=$PWD
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
cd "$scratch" || exit 2
ln -s "$root"/{raftlab,build,tests} .
sed -n '/^<!-- docs: end/d; s/ => .*/ -->/; s/^<!-- docs: \(.*\) -->$/\1/p' "$root/docs/finding-bugs.md" |
    XDG_STATE_HOME=$scratch bash >/dev/null
mv shrunk.html safety.html && mv stale.html linearizability.html || exit 1
XDG_STATE_HOME=$scratch ./raftlab test TestShardStaleClerk --tape shards.tape \
    --impl build/plain/mutants/shardkv/18-*.so >/dev/null
./raftlab view shards.tape >/dev/null
for page in {safety,linearizability,shards}.html; do
    "$root/tools/browser.sh" --window-size=1280,720 --hide-scrollbars \
        --disable-lcd-text --screenshot=shot.png \
        "file://$scratch/$page" 2>/dev/null || exit 1
    pngquant --nofs --force -o "$root/docs/pictures/${page%.html}.png" 64 \
        shot.png || exit 1
done
/usr/bin/python3 -B - "$root" <<'END' || exit 1
import sys
from pathlib import Path
sys.path.insert(0, sys.argv[1] + "/tools")
from playground import Browser, Server
with Server(Path("raftlab").resolve()) as server, Browser(Path.cwd()) as page:
    page.open(server.url)
    page.choose("Minority leader")
    page.click('[data-step="6"]')
    page.click("#brand")  # away from the buttons
    page.driver.save_screenshot("shot.png")
END
pngquant --nofs --force -o "$root/docs/pictures/playground.png" 64 shot.png
