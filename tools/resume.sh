#!/usr/bin/env bash
# Lets make check-all and make check-release go on where they ended. A stage that has passed
# without a skip gets a file NAME.pass, which holds until the stage's input changes.
#
#   tools/resume.sh begin NAME...   notes the input of this run, says what remains, and
#                                   prints the stages whose passes still hold
#   tools/resume.sh keep NAME       records a pass, unless the input has changed meanwhile
#
# The input is the content and mode of each file of the checkout and of RAFTLAB_TESTDATA, the
# user, the kernel, the installed packages, and the settings. The script of one stage is no
# input of the others, so repairing an expectation repeats little. The exceptions are the
# stages named in READ_ALL_SCRIPTS. MAKE_SETTINGS has the variables of make's command line.
set -uo pipefail
cd "$(dirname "$0")/.." || exit 2
export LC_ALL=C
folder=${STAGES:-$PWD/build/check}

# sums <start and tests for find...>: one line for each file, and one more for its mode.
sums() {
    find "$@" -type f -print0 | sort -z | xargs -0r sha256sum &&
        find "$@" ! -type d -printf '%m%l  %p\n' | sort
}

# Other files at the top, such as a log of this very run or a temporary file, are no sources.
sources() {
    local entry entries=()
    for entry in */ .{ci,clang*,devcontainer,editorconfig,git?*} Makefile *.md; do
        [[ $entry == build/ || ! -e $entry ]] || entries+=("$entry")
    done
    sums "${entries[@]}" -name __pycache__ -prune -o
}

# The scripts that only their own stages run.
private_scripts() {
    grep -L '^# group: none' tests/e2e/*.sh | sort | comm -23 - <(
        grep -rhIv --exclude='*.md' '^ *#' Makefile tools tests/e2e tests/support |
            grep -oE 'tests/e2e/\w+\.sh' | sort -u
    )
}

# These variables choose the compiler, or how much a test tries.
circumstances() {
    id -u && uname -rm || return
    echo "${MAKE_SETTINGS-}"
    env | sed -nE '/^(CC|CXX|CLANG|\w*(C|CPP|CXX|LD)FLAGS|DEV|TAGS|SEEDS?|SECRETS|ONLY|ARGS|EXHAUSTIVE|(CK|TEST)_\w+)=/p' | sort
    [ ! -d "${RAFTLAB_TESTDATA-}" ] || sums "$RAFTLAB_TESTDATA/"
}

# Without dpkg, the compiler stands for all packages.
packages() {
    { dpkg-query -W -f '${binary:Package} ${Version} ${db:Status-Status}\n' || cc --version; } 2>/dev/null |
        sed -E '/ (half-\w+|unpacked|config-files|not-installed)$/d; s/ (installed|triggers-\w+)$//' | sort
}

digest() { sha256sum | cut -c 1-64; }

# holds <name>: stages install what they need, so a package that was added is no change.
holds() {
    local pass=$folder/$1.pass
    [[ -e $pass && -e $folder/$1.tally ]] &&
        [ "$(head -n 1 "$pass")" = "$(<"$folder/keys/$1")" ] &&
        [ -z "$(tail -n +2 "$pass" | comm -23 - "$folder/keys/.packages")" ]
}

# write_keys <name...>: the key of a stage is a digest of its input, less the packages.
write_keys() {
    local name script shared all=$folder/keys/.sources

    mkdir -p "$folder/keys" && sources >"$all" && packages >"$folder/keys/.packages" || return
    shared=$({ circumstances && grep -vFf <(private_scripts) "$all"; } | digest) || return

    for name; do
        script=${name%-all}
        script=tests/e2e/${script%-asan}.sh
        [[ " ${READ_ALL_SCRIPTS-} " != *" $name "* ]] || script=tests/e2e/
        { echo "$shared" && sed -n "\|  $script|p" "$all"; } | digest >"$folder/keys/$name" || return
    done
}

begin() {
    local name remaining=()
    write_keys "$@" || exit 2

    for name; do
        if holds "$name"; then
            echo "$name"
        else
            remaining+=("$name")
        fi
    done

    if [ ${#remaining[@]} = $# ]; then
        echo "All $# stages remain, and building for them can take many minutes."
        echo 'After an interruption, the same command resumes.'
    else
        echo "Kept: $(($# - ${#remaining[@]})) of $# stages, which have passed on the same input."
        echo "Remaining: ${remaining[*]:-none}" | fold -sw 80
    fi >&2
}

keep() {
    local pass=$folder/$1.pass
    [[ -e $folder/keys/$1 && $(sources) == "$(<"$folder/keys/.sources")" ]] || return 0
    { cat "$folder/keys/$1" && packages; } >"$pass.new" && mv "$pass.new" "$pass"
}

"$@"
