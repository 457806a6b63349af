#!/usr/bin/env bash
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
cp "$root/course/labs/0-warmup/stages/warmup.c" class/warm
{ cat class/two/raft.c && echo '#error <script>'; } >class/broken/raft.c
touch class/empty/notes.txt
printf '%s\n' name,score,points,reason 'empty,50,,handed in by mail' 'empty,,10,a bonus' >corrections.csv
shows 0 '' batch class --rubric rubric.json --corrections corrections.csv --submitted 'on time' --out grades

# Only a batch from before 0.10 may lack times, which gives a remark about everybody.
jq '.command |= del(.inputs, (.options[] | select(.[0] == "--submitted")))' grades/.batch.json >old.json
mv old.json grades/.batch.json
shows 0 '' batch --again grades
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
CC=none shows 2 '' batch class --rubric rubric.json --submitted 'on time' --out none
cp "$out" terminal
holds 'a fault of the machine is the only remark' "$root/tests/support/remarks.py" none terminal broken no-score
expect 0 '^5$' grep -c '^[^,]*,not graded,,' none/grades.csv
CC=none shows 2 '^0 ready, 0 with errors in their code, 5 ' batch class --rubric rubric.json --check

# ---- A term with two deadlines ----------------------------------------------------------

mkdir -p term/{class,staff/uploads/2{A,B}} && cd term || exit 2
jq '.late_penalty = 0.1 | .parts[1].deadline = "2027-02-15T23:59:00Z"' ../rubric.json | tee staff/raft.json >rubric.json
echo '{"format": "raftlab-course/1", "secret": "known to the staff alone", "labs": {"raft": "raft.json"}}' >staff/course.json
seq 32 >staff/seal.key
tee {class,staff/uploads/2A}/{ada,bob,cy}.c staff/uploads/2B/{ada,cy,dee}.c <"$root/tests/plugins/compact/raft.c" >/dev/null
printf '%s\n' name,submitted {ada,bob}',on time' cy,2027-02-02T12:00Z | tee first.csv >staff/uploads/2A/times.csv
printf '%s\n' name,submitted {ada,cy,dee}',2027-02-15T12:00Z' >staff/uploads/2B/times.csv
printf '%s\n' name,deadline,days,points,reason cy,2A,2,, bob,2A,,-1,style >staff/decisions.csv
cp -R ../class/warm staff/uploads/2B/eve && echo eve,2027-02-15T12:00Z >>staff/uploads/2B/times.csv

# Bob's corrected points stay at 2A, Cy's extension holds, and the staff are told that Eve has sent another lab.
shows 0 '' term staff
cp "$out" terminal
expect 0 '^50 19 50 30 0$' xargs -a <(tail -n +2 staff/grades/term.csv | cut -d , -f 6)
holds 'a term shows its remarks in all three places' "$root/tests/support/remarks.py" staff/grades/2B terminal eve other-lab

# ---- A batch with the times of two deadlines --------------------------------------------

# Eve is new. The advice on her time must leave the times of the others in place.
"$root/tests/stages/cut.sh" raft 2A >class/eve.c
printf '%s\n' name,submitted {ada,bob,cy,eve}',2027-02-15T12:00Z' >second.csv
mv first.csv 'lab 2A.csv'
shows 0 '' batch class --rubric rubric.json --submitted second.csv --submitted '2A=lab 2A.csv' --out grades

# A quoted name stays on one line, wherever that line would end.
for columns in 20 60 70 80; do
    COLUMNS=$columns shows 0 "'2A=lab 2A.csv'" batch --again grades
done

printf '%s\n' name,submitted eve,2027-02-02T12:00Z >FILE
advice=$(jq -r '.finished.remarks[] | select(.code == "doubtful-time").text | match("--submitted .*").string' grades/.batch.json)
holds 'the advice can be followed' xargs -a <(echo "$advice") "$lab" batch --again grades
json_has grades/.batch.json '[.finished.submissions[].score] == [50, 50, 48, 18]'

# She loses 2 points for being late with 2A, and 30 for failing 2B.
expect 0 '^eve,.*,"?TestBasicAgree2B: ' cat grades/grades.csv
facts_end
