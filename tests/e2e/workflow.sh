#!/usr/bin/env bash
# Checks those parts of the workflows for users that need no GitHub runner.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
workflow=examples/hostkit/workflow.yml

# block <key>: prints the lines of the workflow's "key: |", up to the next step.
block() { sed -n "/ $1: |\$/,/^ *- /{/ $1: |\$/d; /^ *- /q; s/^ *//p}" $workflow; }

# check_settings [NAME=value...]: runs the first step, with these values filled in.
check_settings() {
    local unedited
    mapfile -t unedited < <(sed -nE "s/^  ([A-Z_]+): '?([^' ]*).*/\1=\2/p" $workflow)
    env "${unedited[@]}" "$@" bash -e <(block run)
}

expect 1 'RAFTLAB_REPOSITORY: set it in this workflow file' check_settings
expect 1 'RAFTLAB_REF: set it in this workflow file' check_settings RAFTLAB_REPOSITORY=a/b
holds 'both values suffice' check_settings RAFTLAB_REPOSITORY=a/b RAFTLAB_REF=v0.4

# A pull request from a fork gets neither variables nor secrets.
expect 0 'repository: .* env\.RAFTLAB_REPOSITORY ' cat $workflow
has_no '\{\{.*(vars|secrets)\.'

junit=$(sed -nE 's/.* --junit ([^ ]+).*/\1/p' examples/hostkit/Makefile)
expect 0 "/$junit\$" block path

# The runners' own gcc is too old, so each job needs an image whose gcc the build accepts.
. tools/kit/systems.sh
for file in $workflow course/new-protocol/workflow.yml; do
    gcc=$(compiler_in "$(sed -nE 's/^    container: ([^ ]+).*/\1/p' "$file")")
    holds "$file runs where gcc can build raftlab" \
        tools/kit/is_current.sh cc -U__clang_major__ -U__GNUC__ "-D__GNUC__=0${gcc:+ + ${gcc#gcc }}"

    # Without git, actions/checkout downloads an archive.
    sed '/uses: actions.checkout/q' "$file" >"$out"
    for package in gcc git make; do
        has "run: apt-get update && apt-get install -y .* $package( |\$)"
    done
done
facts_end
