#!/usr/bin/env bash
# Prints the stages that cover what differs from a commit, for make check-changed:
# scripts by their "covers:" lines, and the unit tests of each changed folder. Any path
# but a document also selects "hashes", whose results choose mutants and correct
# solutions. If no stage covers some path, it says so and prints "check".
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

declare -A covers
while IFS=: read -r script key value; do
    case $key in
    group) [ "$value" = none ] || covers[$script]+=" tests/e2e/$script.sh" ;;
    covers) covers[$script]+=" $value" ;;
    esac
done < <("$(dirname "$0")/declared.sh")

paths=$(changed) || exit 2
covered='' stages=()
for script in "${!covers[@]}"; do
    # shellcheck disable=SC2086 # a list of pathspecs
    found=$(changed ${covers[$script]}) || exit 2
    [ -z "$found" ] || stages+=("$script") covered+=$found$'\n'
done
# Unit tests alone do not cover a source, because other folders use it.
while read -r path; do
    folder=${path#tests/unit/}
    [[ $path != *.md && $folder == */* && -d tests/unit/${folder%%/*} ]] || continue
    stages+=("plain-${folder%%/*}")
    [ "$folder" = "$path" ] || covered+=$path$'\n'
done <<<"$paths"
! grep -qvE '\.md$|^$' <<<"$paths" || stages+=(hashes)

mapfile -t rest < <(comm -23 <(sort -u <<<"$paths") <(sort -u <<<"$covered") | grep .)
if [ ${#rest[@]} != 0 ]; then
    others=" and $((${#rest[@]} - 1)) more"
    echo "No stage covers ${rest[0]}${rest[1]:+$others}, so every short form runs as well." >&2
    stages+=(check)
fi
[ ${#stages[@]} = 0 ] || printf '%s\n' "${stages[@]}" | sort -u
