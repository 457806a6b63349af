#!/usr/bin/env bash
# Prints scenario files as a table in C, which the program links: test_files in
# tester/labs/scenarios.h. TABLE gives it another name, for other files.
# Usage: tools/scenarios.sh FILE.json...
set -eu
echo '#include "tester/labs/scenarios.h"'
echo "const struct test_file ${TABLE:-test_files}[] = {"
for file in "$@"; do
    echo "{\"$file\","
    sed -e 's/[\\"]/\\&/g' -e 's/.*/"&\\n"/' "$file"
    echo '},'
done
echo '{0, 0}};'
