#!/usr/bin/env bash
# Copies the shared libraries that a program needs, except those that come with
# any C compiler, into a folder, along with their copyright notices.
# Usage: tools/bundle.sh PROGRAM FOLDER
set -euo pipefail
export LC_ALL=C
program=$1 to=$2

mkdir -p "$to"
libraries=$(ldd "$program")
while read -r name _ path _; do
    [[ $path == /* && ! $name =~ ^lib(c|m|dl|pthread|gcc_s)\. ]] || continue
    install -m 644 "$path" "$to/$name"
    dpkg-query -S "*/$name" 2>/dev/null || true
done <<<"$libraries" | cut -d: -f1 | sort -u | while read -r package; do
    dpkg-query -W -f '==== Source package ${source:Package} ${source:Version}\n' "$package"
    cat "/usr/share/doc/$package/copyright" 2>/dev/null || true
done >"$to/COPYRIGHT"
