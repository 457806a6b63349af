#!/usr/bin/env bash
# group: tools
# level: thorough
# covers: tester/grade/remarks.* tester/grade/class/review.* tester/grade/class/outputs*
#
# The terminal, index.html and grades.csv show the same remarks of a batch, and
# students receive none of them.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
cd "$scratch" || exit 2

cat >rubric.json <<'END'
{"seeds": 1, "deadline": "2027-02-01T23:59:00Z", "parts": [
    {"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 20}]},
    {"name": "2B", "tests": [{"test": "TestBasicAgree2B", "points": 30}]}]}
END
mkdir -p class/{right,two,warm,broken,empty,'=<b>'}
"$root/tests/stages/cut.sh" raft 2A | tee class/two/raft.c >'class/=<b>/raft.c'
tee class/right/raft.c 'class/two/raft (1).c' 'class/broken/raft (1).c' \
    <"$root/tests/plugins/compact/raft.c" >'class/=<b>/<i>&,.c'
cp "$root/tests/stages/0-warmup/warmup.c" class/warm
{ cat class/two/raft.c && echo '#error <script>'; } >class/broken/raft.c
touch class/empty/notes.txt
printf '%s\n' name,score,reason 'empty,60,handed in by mail' >corrections.csv
shows 0 '' batch class --rubric rubric.json --corrections corrections.csv --out grades
cp "$out" terminal

# remarked <submission> <code...>: these are its remarks, and all three places have each.
remarked() { holds "$1 has the remarks ${*:2}" "$root/tests/support/remarks.py" grades terminal "$@"; }

remarked right no-times
remarked two no-times other-version
remarked warm no-times other-lab
remarked broken no-times not-run other-version
remarked empty no-times not-run above-maximum
remarked '=<b>' no-times other-version
expect 1 '^0$' grep -cE '<(b>[^0-9<]|i>|script)' grades/index.html
expect 0 '^submission,status,.*,not_passed,remarks.$' head -n 1 grades/grades.csv
expect 1 '^0$' grep -c data-code grades/lecture.html

COLUMNS=60 shows 0 '' batch --again grades
has_no '.{61}'

# If the machine cannot compile, nobody gets a score or the blame.
rm -r class/empty
CC=none shows 2 '' batch class --rubric rubric.json --out none
cp "$out" terminal
holds 'a fault of the machine is the only remark' "$root/tests/support/remarks.py" none terminal broken no-times no-score
expect 0 '^5$' grep -c '^[^,]*,not graded,,' none/grades.csv
CC=none shows 2 '^0 ready, 0 with errors in their code, 5 ' batch class --rubric rubric.json --check
facts_end
