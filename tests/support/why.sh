# shellcheck shell=bash
# shellcheck disable=SC2154,SC2034 # facts.sh sets $scratch and $out; the scripts use $root
# Checks a screen of `why` about the solution in the folder $draft. A script sources this in
# the root, after screens.sh, and is then in its scratch folder.
root=$PWD
draft=draft
export XDG_CACHE_HOME=$scratch/cache
cd "$scratch" || exit 2
# The length of the last command decides how many rows the code gets.
ln -s "$lab" raftlab && lab=./raftlab

compact=tests/plugins/compact/raft.c

# plant_patch <patch in tests/data/> <source...>
plant_patch() {
    rm -rf "$draft" && mkdir "$draft" && (cd "$root" && cp "${@:2}" "$scratch/$draft")
    holds "$1 is planted" patch -s --no-backup-if-mismatch -d "$draft" -i "$root/tests/data/$1.patch"
}

# plant_in_design <lab> <bug> [source...]
plant_in_design() { plant_patch "why/$1-$2" "$root/tests/designs/$1"/*.c "${@:3}"; }

# Prints the file, the line and the first row of each statement on the screen, without
# the values that follow it.
quoted_rows() {
    awk '/^ +in .*\(\), [a-z0-9_.]+:/ { file = $0; sub(/^.*\(\), /, "", file); sub(/:.*/, "", file) }
        /^[> ] +(\.\.)?[0-9]+ \| / {
            text = $0
            sub(/^[^|]*\| +/, "", text)
            sub(/  \/\/ .*/, "", text)
            sub(/^[> .]+/, "")
            print file "\t" $1 "\t" text
        }' "$screen"
}

# A quote joins the lines of a statement, and leaves out comments and the braces of blocks.
bare_code() { sed -E 's,/\*[^*]*\*/,,g; s,//.*,,' | tr -d ' \r\n{}'; }

# The whole first row of each quote is what the source has from that line on.
quotes_are_true() {
    local file line text code count=0

    while IFS=$'\t' read -r file line text; do
        count=$((count + 1))
        # No quote begins at a line without code.
        code=$(sed -n "$line{/[[:alnum:]]/!q}; $line,+9p" "$draft/$file" | bare_code)
        if [[ $code != "$(bare_code <<<"$text")"* ]]; then
            echo "$file:$line is not '$text'"
            return 1
        fi
    done < <(quoted_rows)

    [ $count -ge "${least_quotes:-1}" ]
}

# joined <file>: prints it as one line, so that an expression matches however it is wrapped.
joined() { sed 's/^ *| //' "$1" | tr -s ' \n' ' '; }

# The numbers of the steps count up from 1.
has_all_steps() {
    grep -v '^[> .0-9]* | ' "$screen" | joined - | grep -oE ' [0-9]+\. ' | awk '$1 + 0 != NR { exit 1 }'
}

# explain <test and options...>: runs `why` on the draft, and checks what must hold of
# every screen. After it, `has` and `has_no` see the joined screen.
explain() {
    why=("$lab" why "$@" --impl "${impl:-$draft}" --seconds 3600)
    capture 1 "${why[@]}"
    fits_the_rows
    holds 'and quotes the source' quotes_are_true
    holds 'and leaves out no step' has_all_steps

    joined "$screen" >"$out"
    has_no 'changed ([^ ]+ from [0-9]+ to [0-9]+), \1'
    has_no ' of [01] passing'
}

# quotes <code>: the first row of some quote contains this text.
quotes() {
    quoted_rows | grep -qF -- "$1"
    out=$screen fact "and quotes '$1'" $?
}

# marks <code>: a row with an arrow contains this text.
marks() {
    grep '^>' "$screen" | grep -qF -- "$1"
    out=$screen fact "and marks '$1'" $?
}

# marks_only <count>: so many rows have an arrow.
marks_only() {
    out=$screen fact "and has $1 marks" $(($(grep -c '^>' "$screen") != $1))
}
