#!/bin/sh
# Installs the packages of package.json as FOLDER/node_modules.
# Usage: tests/support/npm_install.sh FOLDER
mkdir -p "$1" && cp "$(dirname "$0")/package.json" "$1" &&
    exec npm install --prefix "$1" --engine-strict --ignore-scripts --no-audit
