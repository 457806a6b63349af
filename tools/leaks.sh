#!/usr/bin/env bash
# Searches a handout for what students must not get, as "raftlab handout --check"
# does. Exit status 1 if it finds anything.
# Usage: tools/leaks.sh FOLDER
exec "$(dirname "$0")/../build/plain/raftlab" handout --check -- "${1:?usage: tools/leaks.sh FOLDER}"
