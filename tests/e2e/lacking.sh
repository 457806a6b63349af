#!/usr/bin/env bash
# Runs a command as on a machine that lacks a part of the cage; for other tests.
# Changes nothing but namespaces of its own. x86-64.
# Usage: tests/e2e/lacking.sh bubblewrap|seccomp|landlock|namespaces COMMAND...
#        tests/e2e/lacking.sh --filter PART,...    prints the filter, for bwrap
set -eu

# A filter of system calls (struct sock_filter[]) that refuses these with EPERM.
refuse() {
    local left=$# number
    printf '\x20\0\0\0\0\0\0\0' # load the number
    for number; do
        # shellcheck disable=SC2059 # the format is the data
        printf "\\x15\\0\\x$(printf %02x "$left")\\0\\x$(printf %02x \
            $((number % 256)))\\x$(printf %02x $((number / 256)))\\0\\0"
        left=$((left - 1))
    done
    printf '\x06\0\0\0\0\0\xff\x7f\x06\0\0\0\x01\0\x05\0'
}

filter() {
    local part calls=()
    for part in ${1//,/ }; do
        case $part in
            seccomp) calls+=(317) ;;
            landlock) calls+=(444 445 446) ;;
            namespaces) calls+=(272 165) ;; # unshare, mount
        esac
    done
    refuse "${calls[@]}"
}

case $1 in
    --filter) filter "$2" ;;
    bubblewrap)
        # The program is there, but cannot be run.
        exec bwrap --dev-bind / / --dev-bind /dev/null /usr/bin/bwrap -- "${@:2}"
        ;;
    *) exec bwrap --dev-bind / / --seccomp 9 -- "${@:2}" 9< <(filter "$1") ;;
esac
