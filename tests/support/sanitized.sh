#!/usr/bin/env bash
# Stands in for raftlab in the stages NAME-asan. The sanitized program has no cage,
# so the commands that grade must be told to do without one.
program=$(realpath "$(dirname "$0")/../../build/asan/raftlab")
case ${1-} in
appeal | batch | build | grade | selftest | term) exec "$program" "$1" --cage=weak "${@:2}" ;;
esac
exec "$program" "$@"
