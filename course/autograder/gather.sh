#!/bin/sh
# Copies the sources of one lab out of a student's repository or upload into one
# folder, as "make handin" does. It runs nothing of theirs and follows no link.
# Usage: gather.sh FROM TO LAB [LABS THAT IT NEEDS...]
set -eu
[ $# -ge 3 ] || {
    echo "usage: $0 FROM TO LAB [LABS THAT IT NEEDS...]" >&2
    exit 2
}
from=$1 to=$2
shift 2

is_folder() {
    [ -d "$1" ] && [ ! -L "$1" ]
}

copy_sources() {
    find "$1" -mindepth 1 -maxdepth 1 -type f ! -name '.*' \
        \( -name '*.[ch]' -o -name '*.inc' -o -name '*.def' \) \
        -exec cp --no-preserve=mode -t "$to" {} +
}

# An archive often has one folder around everything.
inner=$(find "$from" -mindepth 1 -maxdepth 1 ! -name '.*' ! -name __MACOSX)
if ! is_folder "$from/$1" && is_folder "$inner"; then
    from=$inner
fi

mkdir -p "$to"
if is_folder "$from/$1"; then
    for lab; do
        ! is_folder "$from/$lab" || copy_sources "$from/$lab"
    done
else
    copy_sources "$from"
fi
