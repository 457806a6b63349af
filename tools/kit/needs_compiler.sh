#!/usr/bin/env bash
# Fails with status 2, and says how to get a newer compiler, unless this one can compile raftlab's own sources.
# Usage: tools/kit/needs_compiler.sh COMPILER [OPTION...]
! "$(dirname "$0")/is_current.sh" "$@" || exit 0
exec >&2

platform=linux-64
[ "$(uname -m)" = x86_64 ] || platform=linux-$(uname -m)
# The user may be in any folder, and its path may have blanks.
script=$(realpath -m "$(dirname "$0")/../toolchain.sh")

echo "raftlab: this needs GCC 16 or clang 22, but '$*' is older or missing."
echo 'On Debian 12 and 13, these commands install GCC 16 in ~/toolchain:'
# shellcheck disable=SC2016 # for the user's shell
echo '    mkdir -p ~/toolchain && export PATH=~/toolchain/bin:$PATH'
if ! command -v micromamba >/dev/null; then
    echo '    sudo apt-get install bzip2 ca-certificates curl'
    echo "    curl -fL https://micro.mamba.pm/api/micromamba/$platform/latest |"
    echo '        tar -xjC ~/toolchain bin/micromamba'
fi
printf '    %q ~/toolchain\n' "$script"
echo 'Then try again without setting CC. Each new shell needs that PATH too.'
echo 'To use clang instead: sudo apt-get install clang-22 && export CC=clang-22'
exit 2
