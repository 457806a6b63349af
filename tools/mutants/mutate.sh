#!/usr/bin/env bash
# The mechanical corpora: applies the operators of operators.awk, writes a
# patch for each mutant into FOLDER, and prints their paths. Nobody chooses. The last part
# of FOLDER names the corpus, and so the sources (tests/mutants/README.md).
# Usage: tools/mutants/mutate.sh FOLDER
set -eu
cd "$(dirname "$0")/../.."
drops=1 slips=0
case ${1##*/} in
    mechanical) sources=(raft/*.c kvraft/*.c) drops=0 ;;
    references) sources=(course/labs/{fullraft,kvsrv*,kvraft1,shard*}/solution/*.c) ;;
    seconds) sources=(course/labs/{fullraft,kv*,lock,rsm,shard*}/stages/*.c) ;;
    slips) sources=(course/labs/{raft,fullraft,rsm,kvraft,shard*}/stages/*.c) slips=1 ;;
    *) exit 2 ;;
esac
mkdir -p "$1"
# Code that only an earlier stage has becomes blank lines.
for file in "${sources[@]}"; do
    unifdef -b -x2 -DSTAGE=99 -USAVE_TAIL "$file" |
        awk -v folder="$1" -v file="$file" -v drops=$drops -v slips=$slips -f tools/mutants/operators.awk
done
