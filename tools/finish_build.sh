#!/bin/sh
# Builds what a checkout has left for later, with the settings of its last make:
# tools/mk/first.mk. raftlab calls it, perhaps below a learner's make, whose own settings
# must not reach this build.
# Usage: tools/finish_build.sh rest|plain-kit|optimized-kit
cd "$(dirname "$0")/.." || exit 2
unset MAKEFLAGS MFLAGS MAKELEVEL PGO LAB
exec >&2 </dev/null

# build <arguments of make>: two commands may ask for the same files at once.
build() {
    flock build/plain/lock xargs -d '\n' -a build/plain/settings make -s "$@"
}

case $1 in
rest)
    echo 'raftlab: building the other labs; this is needed only once'
    build -o build/plain/raftlab rest # that program is running
    ;;
plain-kit)
    build -o build/plain/raftlab -o build/plain/cluster-host build/plain/kit.tar.gz >/dev/null
    ;;
optimized-kit)
    echo 'raftlab: building an optimized program for autograders; this is needed only once'
    build build/optimized/kit.tar.gz
    ;;
esac
