#!/usr/bin/env bash
# group: none
#
# Runs a command as on a machine that lacks something; for other tests.
# Usage: tests/e2e/lacking.sh bubblewrap|FAULT,... COMMAND...
#        tests/e2e/lacking.sh --filter FAULT,...    prints the filter, for bwrap
# refusing.c lists the faults.
set -eu
here=$(dirname "$0")
refusing=$here/../../build/refusing
if [ "$here/refusing.c" -nt "$refusing" ]; then
    cc -D_GNU_SOURCE -o "$refusing.$$" "$here/refusing.c" -lseccomp
    mv "$refusing.$$" "$refusing"
fi

case $1 in
    --filter) exec "$refusing" "$2" ;;
    bubblewrap)
        # The program is there, but cannot be run.
        exec bwrap --dev-bind / / --dev-bind /dev/null /usr/bin/bwrap -- "${@:2}"
        ;;
    *) exec "$refusing" "$@" ;;
esac
