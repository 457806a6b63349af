#!/usr/bin/env bash
# The comparison with stored screens, and make screens, on a script with two made-up
# cases (tests/screens/README.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL REWRITE_SCREENS
export EXAMPLE=$scratch
cases=$scratch/cases.sh
first=$scratch/screens/cat/first.txt
second=$scratch/screens/cat/second.txt

cat >"$cases" <<'END'
#!/usr/bin/env bash
. tests/support/facts.sh
. tests/support/screens.sh
screens=$EXAMPLE/screens
CC=$EXAMPLE/cc

capture "${WANTED_STATUS:-0}" cat "$EXAMPLE/text"
fits_the_rows
has 'line 7'
screen_is cat/first

capture 0 cat "$EXAMPLE/text"
screen_is cat/second

screens_are_used "$0"
facts_end
END
chmod +x "$cases"

# prints <line...>: sets what the command of both cases prints.
prints() { printf '%s\n' "$@" >"$scratch/text"; }

# use_gcc <version>: imitates its preprocessor, so that this test runs with any compiler.
use_gcc() {
    printf '%s\n' '#!/bin/sh' "sed 's/__GNUC__/$1/; s/__x86_64__/1/'" >"$scratch/cc"
    chmod +x "$scratch/cc"
}

make_screens() { make -s screens screens_need= SCREEN_SCRIPTS="$cases"; }

# is_refused <status> <command...>: the command leaves the first screen as it was.
is_refused() {
    cp "$first" "$scratch/before"
    REWRITE_SCREENS=1 expect "$1" '^not ok .*cat/first.txt may be rewritten' "${@:2}"
    holds 'and that screen is unchanged' cmp "$first" "$scratch/before"
}

# ---- A missing screen ----

use_gcc 16
prints 'see line 7'
expect 1 '^not ok .*cat/first.txt exists' "$cases"
has 'run: make screens$'

expect 0 '^Rewrote tests/screens/cat/first.txt' make_screens
expect 0 ' 0 failed$' "$cases"

# ---- A screen that differs ----

prints 'look at line 7'
expect 1 '^#   -see line 7$' "$cases"
has '^#   \+look at line 7$'
has 'run: make screens$'
expect 0 '^see line 7$' cat "$first"

# ---- What no rewrite accepts ----

WANTED_STATUS=1 is_refused 1 "$cases"

prints 'line 7' {2..24}
is_refused 1 "$cases"

prints "$(printf '%81s' 'line 7')"
is_refused 1 "$cases"

prints 'see line 8'
is_refused 2 make_screens
expect 0 '^see line 8$' cat "$second"

# ---- Another compiler ----

use_gcc 14
expect 1 ' 1 failed, 2 skipped$' "$cases"

prints 'look at line 7'
expect 0 ' 0 failed, 2 skipped$' "$cases"
is_refused 1 "$cases"

# ---- The version and real time are masked, but simulated time is not ----

use_gcc 16
prints 'line 7 at 1.5 s (raftlab 0.1)' 'seeds from 1, 0.3 s'
REWRITE_SCREENS=1 expect 0 ' 0 failed$' "$cases"

prints 'line 7 at 2.5 s (raftlab 0.1)' 'seeds from 1, 0.3 s'
expect 1 ' 2 failed$' "$cases"

prints 'line 7 at 1.5 s (raftlab 1.10)' 'seeds from 1, 25.0 s'
expect 0 ' 0 failed$' "$cases"

# ---- Screens with no case, or with two ----

sed -i 's|cat/second|cat/first|' "$cases"
expect 1 '0 cases use tests/screens/cat/second.txt' "$cases"
has '2 cases use tests/screens/cat/first.txt'

facts_end
