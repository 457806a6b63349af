#!/usr/bin/env bash
# Prints the stages that cover what differs from a commit, for make check-changed:
# scripts by their "covers:" lines, and the unit tests of each changed folder. Any path
# but a document also selects "hashes", whose results choose mutants and correct
# solutions. Any path but a stage's script or a unit test also selects "check", which
# stands for the stages that every change gets; a "covers:" line only adds to those.
# Usage, in the root: tools/changed.sh [--paths] COMMIT     --paths prints what differs
set -uo pipefail -o noglob
export LC_ALL=C
only_paths=
[ "${1-}" != --paths ] || { only_paths=yes && shift; }
base=${1:?usage: $0 [--paths] COMMIT}
if ! git rev-parse -q --verify "$base^{commit}" >/dev/null; then
    echo "$0: '$base' is no commit of this repository" >&2
    exit 2
fi

# changed [pathspec...]: a move counts for both of its paths.
changed() {
    git --glob-pathspecs diff --name-only --no-renames "$base" -- "$@" &&
        git --glob-pathspecs ls-files -o --exclude-standard -- "$@"
}

[ -z "$only_paths" ] || { changed; exit; }

declare -A covers is_stage
while IFS=: read -r script key value; do
    case $key in
    group) [ "$value" = none ] || is_stage[tests/e2e/$script.sh]=$script ;;
    covers) covers[$script]+=" $value" ;;
    esac
done < <("$(dirname "$0")/declared.sh")

stages=()
for script in "${!covers[@]}"; do
    # shellcheck disable=SC2086 # a list of pathspecs
    found=$(changed ${covers[$script]}) || exit 2
    [ -z "$found" ] || stages+=("$script")
done

paths=$(changed) || exit 2
while read -r path; do
    [ -n "$path" ] || continue
    folder=${path#tests/unit/} folder=${folder#lib/}

    if [ -n "${is_stage[$path]-}" ]; then
        stages+=("${is_stage[$path]}")
    elif [[ $path != tests/unit/*/* ]]; then
        stages+=(check)
    fi

    [[ $path != *.md ]] || continue
    stages+=(hashes)
    [[ $folder != */* || ! -d tests/unit/${folder%%/*} ]] || stages+=("plain-${folder%%/*}")
done <<<"$paths"

[ ${#stages[@]} = 0 ] || printf '%s\n' "${stages[@]}" | sort -u
