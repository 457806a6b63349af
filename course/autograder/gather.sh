#!/bin/sh
# An older way to run "raftlab gather", which knows the labs that a lab needs.
# Usage: gather.sh FROM TO LAB [LABS THAT IT NEEDS...]
set -eu
[ $# -ge 3 ] || {
    echo "usage: $0 FROM TO LAB [LABS THAT IT NEEDS...]" >&2
    exit 2
}
exec "$(dirname "$0")/../../build/plain/raftlab" gather --lab "$3" -o "$2" -- "$1"
