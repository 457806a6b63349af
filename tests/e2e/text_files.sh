#!/usr/bin/env bash
# Each file that users type gives the same result however an editor saved it, and
# a file past its format's limit is refused in one sentence, even with little memory.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# saved_as <form>: copies standard input to standard output in that form.
saved_as() {
    case $1 in
    clean) cat ;;
    bom) printf '\xef\xbb\xbf' && cat ;;
    crlf) sed 's/$/\r/' ;;
    cr) tr '\n' '\r' ;;
    spaces) sed 's/$/ \t/' ;;
    utf16le) printf '\xff\xfe' && sed 's/$/\r/' | iconv -f UTF-8 -t UTF-16LE ;;
    utf16be) iconv -f UTF-8 -t UTF-16BE ;;
    esac
}

# same_in_each_form <file> <status> <regular expression> <arguments before the file...>
same_in_each_form() {
    local form file=$scratch/saved.${1##*.}
    for form in clean bom crlf cr spaces utf16le utf16be; do
        saved_as $form <"$1" >"$file"
        "$lab" "${@:4}" "$file" >"$out" 2>&1
        status=$?
        sed -i -E 's/[0-9.]+ (m?s|runs.s)\b/TIME/g' "$out"
        [ $form != clean ] || cp "$out" "$scratch/clean"
        [ $status = "$2" ] && grep -qE -- "$3" "$out" && diff -b "$out" "$scratch/clean" >&2
        fact "$4 reads ${1##*/} saved as $form" $?
    done
}

capped() { (ulimit -v 1000000 && exec "$lab" "$@"); }

# refuses_more <limit> <ending> <arguments before the file...>
refuses_more() {
    truncate -s 3G "$scratch/zeros.$2"
    expect 2 "zeros.$2: the file is larger than $1, the limit for" \
        capped "${@:3}" "$scratch/zeros.$2"
}

cat >"$scratch/rubric.json" <<'END'
{"parts": [{"name": "2A: Élections & <terms>", "seeds": 1,
            "tests": [{"test": "TestInitialElection2A", "name": "Première"}]}]}
END
same_in_each_form "$scratch/rubric.json" 0 '^2A: Élections & <terms> .* Première$' rubric
"$lab" grade --rubric "$scratch/rubric.json" --out "$scratch/graded" >"$out" 2>&1
holds 'JUnit escapes the name of a part' \
    grep -r 'classname="2A: Élections &#38; &#60;terms&#62;"' "$scratch/graded"
sed -i 's/terms/\\n/' "$scratch/rubric.json"
shows 2 'parts.0..name: must be at most 64 bytes' rubric "$scratch/rubric.json"
shows 2 'the file is empty; a rubric is' rubric /dev/null
refuses_more '1 MiB' json rubric

facts_end
