#!/bin/sh
# Builds what a checkout's first "make grade" has left out: tools/mk/first.mk. raftlab
# calls it, perhaps below a learner's make, whose settings must not reach this build.
# Usage: tools/finish_build.sh rest|kit
cd "$(dirname "$0")/.." || exit 2
unset MAKEFLAGS MFLAGS MAKELEVEL CC CFLAGS CPPFLAGS LDFLAGS ZYDIS HIREDIS PGO LAB
exec >&2 </dev/null
if [ "$1" = rest ]; then
    echo 'raftlab: building the other labs; this is needed only once'
    exec make -s -o build/plain/raftlab rest # that program is running
fi
echo 'raftlab: optimizing the build for a course; this is needed only once'
exec make -s kit
