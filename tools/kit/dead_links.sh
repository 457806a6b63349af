#!/usr/bin/env bash
# Turns links to files that are not there into plain text, in copies of documents.
# Usage: tools/kit/dead_links.sh DOCUMENT...
set -euo pipefail
export LC_ALL=C
for document; do
    edits=()
    while read -r target; do
        [ -e "${document%/*}/$target" ] ||
            edits+=(-e "s|\[([^]]*)\]\($target(#[^)]*)?\)|\1|g")
    done < <(grep -o '](\([[:alnum:]_./-]\+\)[)#]' "$document" | sed 's/^..//; s/.$//' | sort -u)
    [ ${#edits[@]} = 0 ] || sed -i -E "${edits[@]}" "$document"
done
