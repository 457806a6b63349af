#!/usr/bin/env bash
# Prints the files that were added after version 0.1. Only these are formatted and given to the usual
# linters. Older files predate those checks, even if they have been moved.
# Usage: tools/lint/new_files.sh       in a checkout's root; NEW_SINCE names another commit
set -euo pipefail
since=${NEW_SINCE:-a869873}
if ! git rev-parse -q --verify "$since^{commit}" >/dev/null 2>&1; then
    echo "$0: needs a git checkout whose history includes $since; in a shallow clone, run git fetch --unshallow" >&2
    exit 2
fi
renames=(--find-renames=30% -l0)
added=$(git diff --name-only "${renames[@]}" --diff-filter=A "$since" -- && git ls-files -o --exclude-standard)

# A file that was moved and also rewritten no longer resembles its old self, so
# follow the moves commit by commit.
moved=$({
    git log --reverse --format= --name-status "${renames[@]}" --diff-filter=AR "$since..HEAD"
    git diff --name-status "${renames[@]}" --diff-filter=AR HEAD
} | awk -F '\t' '
    $1 == "A" { is_new[$2] = 1 }
    $1 != "A" { is_new[$3] = is_new[$2] }
    END { for (file in is_new) if (!is_new[file]) print file }')
grep -vxFe "$moved" <<<"$added" || [ $? = 1 ]
