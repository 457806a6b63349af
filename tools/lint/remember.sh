#!/usr/bin/env bash
# Runs a linter, unless it has already passed on the same input. Standard input must have
# everything on which its result depends. Only a silent success is remembered.
# Usage: ... | tools/lint/remember.sh COMMAND...
set -uo pipefail
folder=${XDG_CACHE_HOME:-${HOME-}/.cache}/raftlab-lint
key=$(sha256sum) || exit 2
passed=$folder/${key%% *}
[ ! -e "$passed" ] || exit 0
said=$("$@" 2>&1 </dev/null | sed -E '/^[0-9]+ warnings? generated/d')
status=$?
if [ -n "$said" ]; then
    printf '%s\n' "$said"
elif [ $status = 0 ]; then
    { mkdir -p "$folder" && : >"$passed"; } 2>/dev/null # without a cache it is only slower
fi
exit $status
