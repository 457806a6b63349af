#!/usr/bin/env bash
# Checks the types of the JavaScript files that standard input names, with the TypeScript of package.json.
# The scripts of a folder make up one page and share their globals, so tsc reads them all. Only its errors in
# the named ones count.
# Usage: ... | tools/lint/check_types.sh       in a checkout's root
set -euo pipefail
shopt -s nullglob
mapfile -t named
packages=$(dirname "$0")/package.json
npm=build/lint/npm

if ! cmp -s "$packages" $npm/installed.json; then
    mkdir -p $npm && cp "$packages" $npm
    npm install --prefix $npm --engine-strict --ignore-scripts --no-audit --loglevel=error >/dev/null
    cp "$packages" $npm/installed.json
fi

# Without --strict, a parameter needs no annotation, and null fits every type.
status=0
while read -r folder; do
    said=$($npm/node_modules/.bin/tsc --checkJs --noEmit --pretty false --strict false --target esnext \
        --typeRoots $npm/node_modules/@types --types lunr "$folder"/*.{js,d.ts} 2>&1) && continue

    # An error may have further lines, which are indented. Any other output means that tsc itself has failed.
    awk -F '(' 'NR == FNR { is_named[$0] = 1; next }
                /^[^ ]/ { counts = !/^[^ ]*\.js\([0-9]+,[0-9]+\): / || $1 in is_named }
                counts || !NF { print; found = 1 }
                END { exit found }' <(printf '%s\n' "${named[@]}") - <<<"$said" || status=1
done < <(dirname -- "${named[@]}" | sort -u)
exit $status
