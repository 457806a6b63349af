#!/usr/bin/env bash
# Turns links to files that are not there into plain text, in copies of documents.
# Fails if a link names a missing heading, or a file that the originals lack too.
# Usage: [SOURCES=folder of the originals] tools/kit/dead_links.sh DOCUMENT...
set -euo pipefail
export LC_ALL=C

# Prints the links that must lead somewhere: document, link, file and anchor.
prune() {
    local edits=() target anchor file
    while IFS='#' read -r target anchor; do
        file=${1%/*}/${target:-${1##*/}}
        if [ ! -e "$file" ]; then
            edits+=(-e "s|\[([^]]*)\]\($target(#[^)]*)?\)|\1|g")
            [[ -z ${SOURCES-} || -e $SOURCES/$file ]] || printf '%s\t%s\n' "$1" "$target"
        elif [[ $anchor && $file == *.md ]]; then
            printf '%s\t%s\t%s\t%s\n' "$1" "$target#$anchor" "$file" "$anchor"
        fi
    done < <(grep -oE '\]\([[:alnum:]_./-]*(#[^) ]*)?\)' "$1" | sed 's/^..//; s/.$//' | sort -u)
    [ ${#edits[@]} = 0 ] || sed -i -E "${edits[@]}" "$1"
}

links=$(for document; do prune "$document"; done)
awk -F '\t' '
    # Renderers differ in how they spell an anchor, but agree on its ASCII letters.
    function letters(text) {
        gsub(/\]\([^)]*\)|%[0-9A-F][0-9A-F]/, "", text)
        gsub(/[^A-Za-z]/, "", text)
        return tolower(text)
    }
    function has_anchor(file, anchor,    line, found) {
        while (!found && (getline line <file) > 0) {
            found = line ~ /^#/ && letters(line) == letters(anchor) || index(line, "\"" anchor "\"")
        }
        close(file)
        return found
    }
    NF == 2 || NF == 4 && !has_anchor($3, $4) {
        print $1 ": the link to " $2 " leads nowhere"
        status = 1
    }
    END { exit status }' <<<"$links" >&2
