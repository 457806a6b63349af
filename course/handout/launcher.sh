#!/usr/bin/env bash
# Starts the raftlab that was built for this machine's processor.
program=$(readlink -f -- "$0")-$(uname -m)
if [[ $OSTYPE != linux* || ! -f $program ]]; then
    echo "raftlab: this handout has no program for $(uname -sm); use its container (README.md)" >&2
    exit 2
fi
# Some archive tools drop the permission.
[ -x "$program" ] || chmod +x "$program"
exec -a "$0" "$program" "$@"
