#!/usr/bin/env bash
# Repairs the links in copies of documents. A link to a file that is not there becomes plain
# text, and a link to a missing heading of another page leads to that page, because a course
# may have copied an older text. Fails if a document names a heading that it lacks itself.
#
# SOURCES names the folder of the originals, and makes the check strict: it then also fails
# for any missing heading, and for a file that the originals lack too.
# Usage: [SOURCES=FOLDER] tools/kit/dead_links.sh DOCUMENT...
set -euo pipefail
export LC_ALL=C
status=0

# has_anchor <file> <anchor>
has_anchor() {
    ANCHOR=$2 awk '
        # Renderers differ in how they spell an anchor, but agree on its ASCII letters.
        function letters(text) {
            gsub(/\]\([^)]*\)|%[0-9A-F][0-9A-F]/, "", text)
            gsub(/[^A-Za-z]/, "", text)
            return tolower(text)
        }
        BEGIN { anchor = ENVIRON["ANCHOR"] }
        /^#/ && letters($0) == letters(anchor) || index($0, "\"" anchor "\"") { found = 1; exit }
        END { exit !found }' "$1"
}

# refuse <document> <link>
refuse() {
    echo "$1: the link to $2 leads nowhere" >&2
    status=1
}

repair() {
    local edits=() target anchor file
    while IFS='#' read -r target anchor; do
        file=${1%/*}/${target:-${1##*/}}
        if [ ! -e "$file" ]; then
            edits+=(-e "s|\[([^][]*)\]\($target(#[^)]*)?\)|\1|g")
            [[ -z ${SOURCES-} || -e $SOURCES/$file ]] || refuse "$1" "$target"
        elif [[ -z $anchor || $file != *.md ]] || has_anchor "$file" "$anchor"; then
            continue
        elif [[ ${SOURCES-} || $file -ef $1 ]]; then
            refuse "$1" "$target#$anchor"
        else
            # In the pattern, a dot stands for each character that may be special.
            edits+=(-e "s|\]\($target#${anchor//[^[:alnum:]_-]/.}\)|]($target)|g")
        fi
    done < <(grep -oE '\]\([[:alnum:]_./-]*(#[^) ]*)?\)' "$1" | sed 's/^..//; s/.$//' | sort -u)
    [ ${#edits[@]} = 0 ] || sed -i -zE "${edits[@]}" "$1"
}

for document; do
    repair "$document"
done
exit $status
