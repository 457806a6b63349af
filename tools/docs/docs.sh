#!/usr/bin/env bash
# make docs: writes into documents what their commands print. A block is
#
#     <!-- docs: ./raftlab list 2A -->
#     ```console
#     (its old content)
#     ```
#     <!-- docs: end -->
#
# Several "docs:" lines before one fence are run in their order, and "=> filter"
# at the end of a line shortens its output. The fence says what a block is:
#
#   console     An example, in which each command is shown before its output.
#   text        An example that shows only the output of its last command. The page
#               must have shown each command before, exactly: as a whole line of
#               code, or in backquotes.
#   other/none  A generator, such as a table or an included file, whose commands
#               and filters are free. examples.py checks that code has a fence.
#
# An example shows what the reader will see. Its filter may only drop whole lines,
# and "..." is written in their place. A document's examples run as in one terminal
# of 80 columns, so "cd" lasts, and they begin in a scratch directory that looks like
# the root and is shown as /path/to/raftlab. Generators run in another one, so no
# example can depend on them. For a file that the reader edits, put "docs: > FILE"
# before a fence, whose text is then saved as FILE; the page must have named it.
#
# A command may exit with 0 or 1, and so may the recipe at which make stops. A block
# is written anew only when something other than real times has changed.
#
# tools/docs/docs.sh --check writes nothing; it shows which blocks are stale, prints
# "N passed, N failed" (in blocks), and exits 1 if any is. Paths after the
# options choose documents.
set -u
cd "$(dirname "$0")/../.." || exit 2
check=
[ "${1:-}" != --check ] || { check=yes && shift; }
root=$PWD
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT
passed=0 failed=0 faulty=0
export NO_COLOR=1 LC_ALL=C TERM=dumb XDG_STATE_HOME=$scratch/state
unset COLUMNS MAKEFLAGS MFLAGS MAKELEVEL # or a make in a document says more

if [ $# != 0 ]; then
    documents=("$@")
else
    mapfile -t documents < <(grep -rl --include='*.md' --exclude-dir=build \
        --exclude-dir=.git -iE '^ *<!-- *docs' . | sed 's|^\./||' | LC_ALL=C sort)
fi

# Leave out what does not make a block stale.
mask() {
    sed -E -e 's/^((pass|fail|not|crash|exit|timeout|deadlock|livelock) .* [0-9.]+ s) +[0-9.]+ s /\1 - s /' \
        -e 's/^([a-z ]+ Test.* [0-9.]+s) +[0-9.]+s/\1 -s/' \
        -e 's/, [0-9.]+ s(; report in|$)/, - s\1/'
}

# new_tree <directory>: one that looks like the root, in which commands may write.
new_tree() {
    rm -rf "$1"
    mkdir "$1"
    ln -s "$root"/* "$1/"
    rm -f "$1"/*.so "$1"/report.json
    # A reader of the tutorials has these in the root: never write through to them.
    rm -f "$1"/{first,mine,class,buggy.c,broken.c,staff,sample,submissions,grades,vote} "$1"/{shrunk,found,why}.{json,html}
    # Through a link, the program would find these sources outside the directory.
    rm "$1/examples" && cp -R "$root/examples" "$1/"
    echo "$1" >"$1.cwd"
}

complain() { complaint+="    $1"$'\n'; }

trim() { sed 's/[ \t\r]*$//'; }

# run <tree> <command line of a block>: leaves the command's output in
# $scratch/printed, and what its filter makes of that in $scratch/kept.
run() {
    local command=${2%% => *} filter=cat status
    [[ $2 != *' => '* ]] || filter=${2#* => }
    (cd "$(<"$1.cwd")" && PATH=$1:$PATH bash -c "trap 'pwd >\"$1.cwd\"' EXIT; $command" </dev/null) >"$scratch/said" 2>&1
    status=$?
    # A usage error, or no such command.
    if [ $status -gt 1 ] && ! grep -q '^make: \*\*\* .* Error 1$' "$scratch/said"; then
        complain "status $status of: $command"
    fi

    sed -e "s|$1|/path/to/raftlab|g" -e "s|$root|/path/to/raftlab|g" "$scratch/said" | trim >"$scratch/printed"
    bash -c "$filter" <"$scratch/printed" | trim >"$scratch/kept"
}

# Whether the document so far shows the reader this command or name.
is_shown() {
    grep -v '^<!-- docs: ' "$scratch/document" >"$scratch/visible"
    grep -qF -- "\`$1\`" "$scratch/visible" ||
        sed -E -e 's/^ *(\$ )?//' -e 'p; s/ +# .*//' "$scratch/visible" | grep -qxF -- "$1"
}

# Prints what the last command's filter has kept, and marks the gaps.
excerpt() {
    awk -f tools/docs/gaps.awk "$scratch/printed" "$scratch/kept" 2>"$scratch/changed" && return
    complain "a filter may only drop lines, but this one was not printed: $(<"$scratch/changed")"
    cat "$scratch/kept"
}

# Prints what belongs inside the fence of the current block.
run_block() {
    local command shown
    for command in "${commands[@]}"; do
        shown=${command%% => *}
        if [[ $command == '> '* ]]; then
            is_shown "${command#> }" || complain "the page does not name the file: ${command#> }"
            sed '1d; $d' "$scratch/old" | (cd "$(<"$scratch/reader.cwd")" && tee "${command#> }") ||
                complain "cannot write ${command#> }"
        elif [[ $fence == *'`console' ]]; then
            echo "\$ $shown"
            COLUMNS=80 run "$scratch/reader" "$command"
            excerpt
        elif [[ $fence == *'`text' || $fence == *'`' ]]; then
            is_shown "$shown" || complain "the page does not show the command: $shown"
            COLUMNS=80 run "$scratch/reader" "$command"
        else
            run "$scratch/generator" "$command"
            cat "$scratch/kept"
        fi
    done
    [[ $command == '> '* || $fence != *'`text' && $fence != *'`' ]] || excerpt
}

# Without gdb its blocks stay as they are. So do those that take minutes, and the
# sizes, which any commit could make stale, unless SLOW=1 asks for them.
can_run() {
    case $1 in
    *'raftlab debug'* | *'make debug'*) gdb --batch -ex 'python 1' >/dev/null 2>&1 ;;
    *'make -s traft-rules'* | *tools/docs/sizes.py*) [ -n "${SLOW:-}" ] ;;
    esac
}

# Close the block that began at line $begun: its old text is in $scratch/old;
# commands and fence are known. Writes the block that belongs there.
close_block() {
    local differs=
    {
        [ -z "$fence" ] && echo || echo "$fence"
        run_block
        [ -z "$fence" ] && echo || echo "${fence%%[a-z]*}"
    } >"$scratch/new"
    diff <(mask <"$scratch/old") <(mask <"$scratch/new") >"$scratch/diff" ||
        differs=yes
    if [ -z "$differs$complaint" ]; then
        passed=$((passed + 1))
        cat "$scratch/old"
    else
        failed=$((failed + 1))
        [ -z "$complaint" ] || printf '%s\n%s' "$document:$begun: correct this block" "$complaint" >>"$scratch/faults"
        [ -z "$differs" ] || {
            echo "$document:$begun: stale: run make docs"
            sed -n 's/^[<>]/    &/p' "$scratch/diff"
        } >>"$scratch/stale"
        cat "$scratch/new"
    fi
}

# render <document>: with fresh blocks, into $scratch/document.
render() {
    local document=$1 line number=0 inside='' malformed='' fence complaint begun
    local -a commands=()
    new_tree "$scratch/reader"
    new_tree "$scratch/generator"
    while IFS= read -r line || [ -n "$line" ]; do
        number=$((number + 1))
        if [ "$line" = '<!-- docs: end -->' ]; then
            if [ -z "$inside" ]; then
                malformed=$number
            elif can_run "${commands[*]}"; then
                close_block
            else
                cat "$scratch/old"
            fi
            inside='' commands=()
            echo "$line"
        elif [[ $line =~ ^'<!-- docs: '(.*)' -->'$ ]]; then
            [ -n "$inside" ] || begun=$number
            inside=yes fence='' complaint=
            commands+=("${BASH_REMATCH[1]}")
            : >"$scratch/old"
            echo "$line"
        elif [[ ${line,,} =~ ^\ *'<!--'\ *docs ]]; then
            malformed=$number
        elif [ -n "$inside" ]; then
            if [ ! -s "$scratch/old" ] && [[ $line == '```'* ]]; then
                fence=$line
            fi
            echo "$line" >>"$scratch/old"
        else
            echo "$line"
        fi
    done <"$document" >"$scratch/document"
    if [ -n "$malformed" ]; then
        echo "$document:$malformed: write '<!-- docs: COMMAND -->', without indentation"
        return 1
    elif [ -n "$inside" ]; then
        echo "$document:$begun: no end of this block" | tee -a "$scratch/stale"
        return 1
    fi
}

for document in "${documents[@]}"; do
    : >"$scratch/stale"
    : >"$scratch/faults"
    if ! render "$document"; then
        [ -n "$check" ] || exit 1
        failed=$((failed + 1))
    elif [ -n "$check" ]; then
        cat "$scratch/stale"
    elif ! cmp -s "$scratch/document" "$document"; then
        cat "$scratch/document" >"$document"
        echo "$document: written"
    fi
    grep . "$scratch/faults" && faulty=1
done
[ -z "$check" ] && exit $faulty
echo "$passed passed, $failed failed"
[ $failed = 0 ] && [ $passed != 0 ]
