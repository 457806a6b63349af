#!/bin/sh
# Succeeds if a compiler is new enough for raftlab's own sources, which are in C23.
# Usage: tools/kit/is_current.sh COMPILER [OPTION...]
printf '#if __GNUC__ < 16 && __clang_major__ < 22\n#error\n#endif\n' | "$@" -E -xc - >/dev/null 2>&1
