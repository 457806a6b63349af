#!/bin/sh
# Writes the compiler and linker options for raftlab's libraries to FOLDER/cflags
# and FOLDER/libs, which the compiler reads as @FILE. They cannot be variables of
# the Makefile, because make has read that before it installs the libraries.
# Usage: tools/libraries.sh FOLDER       ZYDIS=0 leaves Zydis out
set -eu
# shellcheck source=tools/probe.sh
. "$(dirname "$0")/probe.sh"

eval '"$(dirname "$0")/kit/needs_compiler.sh"' "$CC"

# update <file> <text>: keeps the file's time stamp if the text is unchanged.
update() {
    [ -e "$1" ] && [ "$(cat "$1")" = "$2" ] && return
    printf '%s\n' "$2" >"$1.$$"
    mv "$1.$$" "$1"
}

# xxHash is inlined and libarchive is loaded on demand, so neither is linked.
cflags=$(for module in jansson libdw libprotobuf-c libseccomp libsodium libxxhash \
    libarchive yaml-0.1 libutf8proc libevent; do cflags_of $module; done)
libs=$(
    libs_of jansson -ljansson
    libs_of libdw '-ldw -lelf'
    libs_of libprotobuf-c -lprotobuf-c
    libs_of libseccomp -lseccomp
    libs_of yaml-0.1 -lyaml
    libs_of libutf8proc -lutf8proc
)

# Little of libsodium is used, so prefer the archive to one more shared library.
sodium=$(libs_of libsodium -lsodium)
archive=$(echo "$sodium" | sed 's/-lsodium/-l:libsodium.a/')
! links sodium.h sodium_init "$(cflags_of libsodium) $archive" || sodium=$archive
libs="$libs $sodium"

# Likewise for libevent, which only "raftlab play" uses.
event=$(libs_of libevent -levent)
archive=$(echo "$event" | sed 's/-levent/-l:libevent.a/')
! links event2/http.h evhttp_new "$(cflags_of libevent) $archive" || event=$archive
libs="$libs $event"

if [ "${ZYDIS:-}" != 0 ] && targets_x86 && has_zydis; then
    cflags="$cflags -DRAFTLAB_ZYDIS $(cflags_of zydis)"
    libs="$libs $(libs_of zydis -lZydis)"
fi

# Only instructors need libcsv, and some distributions lack it.
if links csv.h csv_init -lcsv; then
    cflags="$cflags -DRAFTLAB_CSV"
    libs="$libs -lcsv"
fi

mkdir -p "$1"
# With -isystem, other projects' headers cause no warnings.
update "$1/cflags" "$(printf ' %s' "$cflags" | tr -s '\n ' ' ' | sed 's/ -I/ -isystem /g')"
update "$1/libs" "$(printf '%s' "$libs" | tr -s '\n ' ' ')"
