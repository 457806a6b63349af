#!/usr/bin/env bash
# Keeps the files that a release stored as one archive: tests/releases/README.md.
# Usage: tools/samples.sh pack FOLDER ARCHIVE      leaves out plugins/ and README.md
#        tools/samples.sh unpack ARCHIVE FOLDER    replaces the folder
set -euo pipefail
export LC_ALL=C
unset TAR_OPTIONS XZ_OPT XZ_DEFAULTS

# The archive depends only on the names and contents of the files, and on which are executable.
pack() {
    tar --create --directory "$1" --format=gnu --sort=name --hard-dereference \
        --mtime=2000-01-01T00:00Z --owner=0 --group=0 --numeric-owner --mode=a-st,u=rwX,go=rX \
        --anchored --exclude=./plugins --exclude=./README.md . | xz --threads=1 >"$partial"
    mv "$partial" "$2"
}

# An interruption must not leave a part of the files where make takes them for all.
unpack() {
    mkdir -p "$partial"
    tar --extract --xz --touch --no-same-owner --file "$1" --directory "$partial"

    rm -rf "$2"
    mv --no-target-directory "$partial" "$2"
}

if [[ $# != 3 || ! $1 =~ ^(pack|unpack)$ ]]; then
    echo "usage: $0 pack FOLDER ARCHIVE | unpack ARCHIVE FOLDER" >&2
    exit 2
fi

partial=$(dirname "$3")/.partial-$$
trap 'rm -rf "$partial"' EXIT
"$@"
