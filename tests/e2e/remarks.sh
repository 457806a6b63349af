#!/usr/bin/env bash
# group: tools
# level: thorough
# covers: tester/grade/remarks.* tester/grade/class/review.* tester/grade/class/outputs*
# covers: tester/grade/class/inherit.* tester/grade/class/records.c tester/grade/class/summary.c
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
cp "$root/course/labs/0-warmup/stages/warmup.c" class/warm
{ cat class/two/raft.c && echo '#error <script>'; } >class/broken/raft.c
touch class/empty/notes.txt
printf '%s\n' name,score,points,reason 'empty,50,,handed in by mail' 'empty,,10,a bonus' >corrections.csv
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

# ---- A term with two deadlines ----------------------------------------------------------

mkdir -p term/class && cd term || exit 2
jq '.late_penalty = 0.1 | .parts[1].deadline = "2027-02-15T23:59:00Z"' ../rubric.json >rubric.json
tee class/{ada,bob}.c <"$root/tests/plugins/compact/raft.c" >class/cy.c
printf '%s\n' name,submitted {ada,bob}',on time' cy,2027-02-02T12:00Z >first.csv
printf '%s\n' name,submitted {ada,bob,cy}',2027-02-15T12:00Z' >second.csv
printf '%s\n' name,part,days cy,2A,2 ada,2B,1 >extensions.csv
printf '%s\n' name,points,reason bob,-1,style >corrections.csv
shows 0 '' batch class 2A --rubric rubric.json --submitted first.csv --out 'lab 2A' \
    --extensions extensions.csv --corrections corrections.csv
second=(batch class --rubric rubric.json --submitted second.csv --submitted '2A=lab 2A/grades.csv')

# not_carried <folder> <the submissions with that remark, as JSON>
not_carried() { json_has "$1/.batch.json" "[.finished.remarks[] | select(.code == \"not-carried\").submissions] == $2"; }

# Cy's extension carries over. Bob's correction does not, and the staff are told.
shows 0 '' "${second[@]}" --out grades
cp "$out" terminal
json_has grades/.batch.json '[.finished.submissions[].score] == [50, 50, 50]'
not_carried grades '[["bob"]]'
remarked bob not-carried
expect 0 '^bob,.*--corrections' cat grades/grades.csv

# A third batch still names that correction, and also Cy, who has points but no upload.
mkdir without-cy && cp class/{ada,bob}.c without-cy
printf '%s\n' name ada bob cy never >all.csv
shows 0 '' batch without-cy --rubric rubric.json --submitted 2027-02-15T13:00Z --class all.csv --previous grades --out third
has 'bob: a correction in the batch lab 2A .*: style$'
has 'cy passed tests in grades, but has no upload here'
has_no 'never passed'

printf '%s\n' name,days cy,1 >shorter.csv
printf '%s\n' name,points,reason bob,1,appeal >other.csv
shows 0 '' batch --again grades --extensions shorter.csv --corrections other.csv
not_carried grades '[["bob"]]'
printf '%s\n' name,points,reason bob,-2,style >scaled.csv
shows 0 '' batch --again grades --extensions extensions.csv --corrections scaled.csv
not_carried grades '[]'

# A quoted name stays on one line, wherever that line would end.
for columns in 20 60 70 80; do
    COLUMNS=$columns shows 0 "'2A=lab 2A/grades.csv'" batch --again grades
done

# Up to 0.6, a batch recorded only the option.
cp -R 'lab 2A' old && jq 'del(.finished, .command.keeps_record)' 'lab 2A/.batch.json' >old/.batch.json
shows 0 '' "${second[@]::6}" --submitted 2A=old/grades.csv --out after-old
not_carried after-old '[[], ["bob"]]'

# Dee had handed in nothing, so no report shows what she was granted.
mkdir with-dee && cp class/ada.c with-dee/dee.c
printf '%s\n' name {ada,bob,cy,dee} >list.csv
echo dee,2A,20 >>extensions.csv
printf '%s\n' name,score,reason dee,20,illness >excused.csv
shows 0 '' batch --again 'lab 2A' --out listed --class list.csv --corrections excused.csv
shows 0 '' batch with-dee --rubric rubric.json --submitted 2027-02-15T12:00Z --submitted 2A=listed/grades.csv --out late
not_carried late '[["dee"]]'
json_has late/reports/dee/report.json '.score == 50'
sed -i '$d' extensions.csv

# Eve is new. The advice on her time must leave the times of the others in place.
"$root/tests/stages/cut.sh" raft 2A >class/eve.c
echo eve,2027-02-15T12:00Z >>second.csv
shows 0 '' batch --again grades
printf '%s\n' name,submitted eve,2027-02-02T12:00Z >FILE
advice=$(jq -r '.finished.remarks[] | select(.code == "doubtful-time").text | match("--submitted .*").string' grades/.batch.json)
holds 'the advice can be followed' xargs -a <(echo "$advice") "$lab" batch --again grades
json_has grades/.batch.json '[.finished.submissions[].score] == [50, 49, 50, 18]'

# She loses 2 points for being late with 2A, and 30 for failing 2B.
expect 0 '^eve,.*,"?TestBasicAgree2B: ' cat grades/grades.csv
facts_end
