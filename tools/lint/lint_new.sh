#!/usr/bin/env bash
# make lint-new: runs clang-tidy, shellcheck, eslint, tsc, pyflakes and mypy on the files
# that new_files.sh prints.
# Usage: tools/lint/lint_new.sh COMPILER_FLAG...
# SHELLCHECK=no leaves the scripts to lint.sh, which checks all of them.
set -uo pipefail
files=$("$(dirname "$0")/new_files.sh") || exit 2
status=0

# check <pattern of names> <command...>: {} in the command stands for each file.
check() {
    sed -nE "/$1/p" <<<"$files" | xargs -r -d '\n' -P "$(nproc)" -I{} "${@:2}" 2>&1 || status=1
}

# Headers are analysed as part of the new sources that include them.
headers=$(sed -n '/\.h$/p' <<<"$files" | paste -sd'|')
# A lab's header is included as labs/NAME/NAME.h.
mkdir -p build/lint/labs && ln -sfn ../../../course/new-lab build/lint/labs/sample

# tidy <source> <flag...>: the result depends on the text of all included files, and on which
# of them are new. A source that cannot be preprocessed has a key that is never seen again.
# shellcheck disable=SC2317 # xargs calls it
tidy() {
    local inputs
    inputs=$(set -o pipefail && clang-22 -w -M -MT '' "${@:2}" "$1" 2>/dev/null |
        sed '1s/^://; s/\\$//' | xargs sha256sum) || inputs=$SRANDOM$SRANDOM
    {
        printf '%s\n' "$settings" "$@" "$inputs"
        grep -F "${headers//|/$'\n'}" <<<"$inputs"
    } | "$remember" clang-tidy-22 --quiet --header-filter="$headers" "$1" -- "${@:2}"
}
settings=$(clang-tidy-22 --version && git ls-files -zco --exclude-standard '*.clang-tidy' | xargs -0r sha256sum) || exit 2
remember=$(dirname "$0")/remember.sh
export -f tidy && export headers settings remember
# By default the analyzer explores 225,000 states of each function, which takes seconds.
check '\.c$' bash -c 'tidy "$@"' - {} "$@" -Icourse -Icourse/new-protocol -Iexamples/vr -Ibuild/lint -Itests/data/abd/course \
    -Itests/data/recovery -Xclang -analyzer-config -Xclang max-nodes=25000
[ "${SHELLCHECK-}" = no ] || check '\.sh$' shellcheck -x -f gcc {}
check '\.py$' /usr/bin/python3 -m pyflakes {}
# The default format needs a package that Debian only recommends.
check '\.js$' env NODE_PATH=/usr/share/nodejs eslint -f unix --no-eslintrc \
    -c "$(dirname "$0")/eslint.json" {}

# Tests need no annotations, in either language.
scripts=$(sed -n '/^tests\//d; /\.js$/p' <<<"$files")
[ -z "$scripts" ] || "$(dirname "$0")/check_types.sh" <<<"$scripts" || status=1

# mypy needs seconds to start, so it gets a whole folder at once. It
# cannot take more, because a module's name depends on the folder of the script that imports it.
typed=$(sed -n '/^tests\//d; /\.py$/s|^|./|p' <<<"$files")
while read -r folder; do
    grep -x "$folder/[^/]*" <<<"$typed" |
        xargs -d '\n' /usr/bin/python3 -m mypy --strict --no-error-summary --cache-dir=/dev/null 2>&1 || status=1
done < <(sed -n 's|/[^/]*$||p' <<<"$typed" | sort -u)
exit $status
