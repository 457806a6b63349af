#!/usr/bin/env bash
# needs: deps-site deps-browser
#
# No link of the manual is broken, and its site works from files alone.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

holds 'each link leads to a file and a heading' tools/site/links.py ./*.md docs course examples tests/README.md
# shellcheck disable=SC2016 # backquotes of Markdown
printf '%s\n' '# A `b` (c)' '[1](#a-b-c) `[2](code)` [3](https://example.org)' '[4](gone.md)' \
    '[`5`](page.md#d)' >"$scratch/page.md"
expect 1 'page.md:3: there is no gone.md' tools/site/links.py "$scratch"
has 'page.md:4: page.md has no heading #d'
fact 'and nothing else is reported' $(($(wc -l <"$out") != 2))

# Installs and handouts check their copies without Python.
printf '%s\n' '# Élan 2: a [b](page.md)' '[1](#élan-2-a-b) [2](gone.md#x)' >"$scratch/page.md"
holds 'a copy may lack a file' tools/kit/dead_links.sh "$scratch/page.md"
holds 'and has plain text instead' grep -q ') 2$' "$scratch/page.md"
echo '[3](page.md#other) [4](lost.md)' >>"$scratch/page.md"
expect 1 'link to page.md#other leads nowhere' env SOURCES=/ tools/kit/dead_links.sh "$scratch/page.md"
has 'link to lost.md leads nowhere'
expect 1 'link to page.md#other leads nowhere' tools/kit/dead_links.sh "$scratch/page.md"

# A course may have copied an older text. Our own texts get the strict check above.
echo '[1](page.md#élan-2-a-b) [2](page.md#élan) [3](page.md#a|*) [4](gone.md#x)' >"$scratch/older.md"
cp "$scratch/older.md" "$scratch/ours.md"
expect 1 'link to page.md#élan leads nowhere' env SOURCES=/ tools/kit/dead_links.sh "$scratch/ours.md"
holds 'a copy may name a heading that has gone' tools/kit/dead_links.sh "$scratch/older.md"
holds 'and leads to its page instead' grep -qxF '[1](page.md#élan-2-a-b) [2](page.md) [3](page.md) 4' "$scratch/older.md"

sed -n '/^## Troubleshooting/,$p' docs/install.md >"$scratch/problems"
rows=0
# shellcheck disable=SC2016 # likewise
while read -r message; do
    rows=$((rows + 1))
    holds "the program can say '$message'" grep -qF -- "$message" "$lab" tools/deps.sh tools/kit/kit.sh \
        tester/grade/class/table.c
done < <(sed -n 's/^| `\([^`]*\)` |.*/\1/p' "$scratch/problems")
# Each table has a heading and a rule.
counted 'messages under Troubleshooting' $rows \
    $(($(grep -c '^|' "$scratch/problems") - 2 * $(grep -c '^| *-' "$scratch/problems")))

# The site's Markdown ends a list at a block that is indented by less than four spaces.
# shellcheck disable=SC2016 # likewise
find ./*.md docs course examples raftcore tester -name '*.md' -exec awk '
    FNR == 1 { fenced = 0; last = "" }
    !fenced && /^  ? ?[^ ]/ && (last == "" || /^ *(-|[0-9]+\.) /) { print FILENAME ":" FNR }
    /^ *(```|~~~)/ { fenced = !fenced }
    { last = $0 }' {} + >"$out"
fact 'each block in a list is indented by four spaces' $(($(wc -l <"$out") != 0))

site=$PWD/build/site
expect 0 'index.html$' make -s -o deps -o raftlab site
expect 0 '^the story plays' tests/support/site_pages.py "$site"
has '^16 searches find their pages'
has '^a search finds each command'
has '^the logo opens the first page'
has '^each story asks, and breaks without its rule'
has '^the pages fit a phone'
holds 'the reference has a function of a header' grep -q 'id="raft_make"' "$site/raftapi/raftapi.h.html"
holds 'and the headers for C++' grep -q 'RAFT' "$site/raftapi/raftapi.hpp.html"
! grep -rlE --include='*.html' "<(script|link|img|iframe) [^>]*=\"https?:|$PWD" "$site" >"$out"
fact 'no page loads from the network, or names the checkout' $?
find "$site" -name '*.html' -exec perl -0ne 's/<pre.*?<\/pre>//gs; print "$ARGV\n" if /^(-|\d\.) [A-Z]/m' {} + >"$out"
fact 'no item of a list has run into a paragraph' $(($(wc -l <"$out") != 0))
! find "$site" -name '*.c.html' | grep -v "^$site/examples/" >"$out"
fact 'the only sources are examples' $?
facts_end
