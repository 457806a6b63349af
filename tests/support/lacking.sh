#!/usr/bin/env bash
# Runs a command as on a machine that lacks something; for other tests.
# Usage: tests/support/lacking.sh bubblewrap|FAULT,... COMMAND...
#        tests/support/lacking.sh --filter FAULT,...    prints the filter, for bwrap
#        tests/support/lacking.sh --shared FOLDER COMMAND...    as in Docker Desktop
# In tests/e2e, refusing.c lists the faults, and shared_folder.c describes the last form.
set -eu
here=$(dirname "$0")/../e2e

# built <name>: prints the path of that program, after compiling it if necessary.
built() {
    local program=$here/../../build/$1
    if [ "$here/$1.c" -nt "$program" ]; then
        cc -D_GNU_SOURCE -o "$program.$$" "$here/$1.c" -lseccomp || return
        mv "$program.$$" "$program" || return
    fi
    echo "$program"
}
refusing=$(built refusing)

case $1 in
    --filter) exec "$refusing" "$2" ;;
    --shared)
        shared_folder=$(built shared_folder)
        exec "$refusing" namespaces "$shared_folder" "${@:2}"
        ;;
    bubblewrap)
        # The program is there, but cannot be run.
        exec bwrap --dev-bind / / --dev-bind /dev/null /usr/bin/bwrap -- "${@:2}"
        ;;
    *) exec "$refusing" "$@" ;;
esac
