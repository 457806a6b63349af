#!/usr/bin/env bash
# Code that can hide from the race detector earns nothing in that check until the staff
# accept it (docs/grading.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
right=$PWD/tests/plugins/compact/raft.c
mkdir -p "$scratch"/class/{ada,bo}
patch -so "$scratch/class/ada/raft.c" "$right" tests/data/class/hidden-race.patch
cd "$scratch" || exit 2
line=$(grep -n -m 1 __SANITIZE_THREAD__ class/ada/raft.c | cut -d: -f1)
cat >rubric.json <<'END'
{"seeds": 1, "safety_cap": 0.1, "cap_unfinished": true, "parts": [
  {"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 5}]},
  {"name": "races", "needs": "2A", "tests": [{"races": "TestReElection2A", "points": 10, "only_races": true}]}]}
END

shows 1 '^total +5 of +15 ' grade --rubric rubric.json --impl class/ada --report report.json
has "raft.c:$line names __SANITIZE_THREAD__"
json_has report.json '.provisional == ["races"] and .tests[1].verdict == "not judged" and .safety_cap == null'
shows 0 "^note: raft.c:$line names __SANITIZE_THREAD__" gather class/ada --lab raft -o ada.zip
jq 'del(.parts[1])' rubric.json >without.json
shows 0 '^compiled: ' gather class/ada --rubric without.json -o without.zip
has_no 'check for races'

# An attribute in a header, in a file that was saved on Windows.
printf '/* no_sanitize_thread */\r\n#define QUIET __attribute__((no_sanitize("thread")))\r\n' >class/bo/quiet.h
sed 's/^#include <pthread.h>/&\n#include "quiet.h"/' "$right" >class/bo/raft.c
mkdir class/cy && { cat "$right" && echo '/* Do not use no_sanitize_thread. */'; } >class/cy/raft.c
seq 32 >key
batch=(batch class --rubric rubric.json --out grades --seal key)
shows 0 '^for the staff: bo: provisional; nothing for races, since quiet.h:2 names no_sanitize' "${batch[@]}"
has '^to accept a provisional grade.* with "races" in the column'
has_no budget_s
expect 0 '^ada,graded,5,' cat grades/grades.csv
has '^cy,graded,15,'
shows 0 '^confirmed' appeal grades/reports/ada/report.json --impl class/ada --rubric rubric.json --seal key

printf 'name,accept\nbo,races\n' >accepted.csv
rejects 'accepted.csv needs a column "reason"' "${batch[@]}" --corrections accepted.csv
printf 'name,accept,reason\nbo,races,the macro is never used\n' >accepted.csv
shows 0 '^the score of bo has changed from 5 to 15' "${batch[@]}" --corrections accepted.csv
has '^0 graded, 3 kept'
has '^for the staff: ada: provisional'
has_no '^for the staff: bo'
facts_end
