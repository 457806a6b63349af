#!/usr/bin/env bash
# needs: stored-samples
#
# No correction or extension is dropped, or counted twice (docs/deadlines.md).
#
# Law: The grades are those of all files of decisions that a folder has been given, each as it was last named,
# or the batch refuses and changes nothing.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD

tally "$root/tests/support/decisions.py" "$lab" 1 2

tally "$root/tests/support/decisions.py" "$lab" 3 $((3 * EFFORT))

# ---- An extension for somebody without an upload reaches the next deadline ----

mkdir -p "$scratch"/{a,b,c} && cd "$scratch" || exit 2
"$root/tests/stages/cut.sh" raft 2C | tee {a,b,c}/ada.c {a,c}/bo.c >/dev/null
cat >rubric.json <<'END'
{"seeds": 1, "late_penalty": 0.1, "points": 10, "parts": [
    {"name": "2A", "deadline": "2027-02-01T12:00:00Z", "tests": [{"test": "TestInitialElection2A"}]},
    {"name": "2B", "deadline": "2027-02-02T12:00:00Z", "tests": [{"test": "TestBasicAgree2B"}]},
    {"name": "2C", "deadline": "2027-02-03T12:00:00Z", "tests": [{"test": "TestPersist12C"}]}]}
END
printf '%s\n' name,part,days bo,2B,1 >days.csv
second=(batch b 2A 2B --rubric rubric.json --extensions days.csv --out 2B)

shows 0 '' batch a 2A --rubric rubric.json --submitted 2027-02-01T11:00Z --out 2A
rejects "in days.csv, nobody is known as 'bo'" "${second[@]}" --submitted 2027-02-02T11:00Z
printf '%s\n' name,submitted ada,2027-02-02T11:00Z bo,- >times.csv
shows 0 '^handed in nothing: bo$' "${second[@]}" --submitted times.csv

mkdir -p staff/uploads && cp rubric.json staff && seq 32 >staff/seal.key
echo '{"format": "raftlab-course/1", "secret": "known to the staff alone", "labs": {"raft": "rubric.json"}}' >staff/course.json
printf '%s\n' name,deadline,days bo,2B,1 >staff/decisions.csv
for step in a:2A:01 b:2B:02 c:2C:03; do
    IFS=: read -r folder deadline day <<<"$step"
    cp -R "$folder" "staff/uploads/$deadline" && echo "int for_$deadline;" >>"staff/uploads/$deadline/ada.c"
    printf '%s\n' name,submitted {ada,bo}",2027-02-${day}T11:00Z" >"staff/uploads/$deadline/times.csv"
done
sed -i /^bo/d staff/uploads/2B/times.csv
shows 0 '' term staff
expect 0 '^bo,,,10,,10,20,' cat staff/grades/term.csv

# ---- A score is checked against its part, even before that part is graded ----

printf '%s\n' name,part,score,reason ada,2C,11,agreed >early.csv
shows 2 'early.csv:2: .* above the 10 points of part 2C' batch --again 2A --corrections early.csv
sed -i s/11/10/ early.csv
shows 0 'names part 2C' batch --again 2A --corrections early.csv

# ---- Two regrades that wait for the folder keep each other's decisions ----

shows 0 '' batch c --rubric rubric.json --submitted 'on time' --out 2C
exec 9<2C && flock 9
for name in ada bo; do
    printf '%s\n' name,points,reason "$name,-1,style" >$name.csv
    "$lab" batch --again 2C --corrections $name.csv >$name.log 2>&1 9<&- &
    eventually grep -q 'waiting for another' $name.log
done
exec 9<&- && wait
holds 'both corrections apply' is_true_of_list 'map(.score) == [29, 29]' 2C/reports/{ada,bo}/report.json

# ---- A file that was renamed, or removed ----

mv ada.csv style.csv
shows 0 '' batch --again 2C --corrections style.csv
echo name,points,reason >style.csv
rm bo.csv
shows 0 '^bo.csv is gone, but its rows still apply; .* 2C/' batch --again 2C --corrections style.csv
holds "Ada's row is withdrawn" is_true_of_list 'map(.score) == [30, 29]' 2C/reports/{ada,bo}/report.json
holds "Bo's feedback says why its rows do not add up" grep "do not include the staff's changes" 2C/reports/bo/student/feedback.txt
expect 1 '^0$' grep -c "the staff's changes" 2C/reports/ada/student/feedback.txt

printf '%s\n' name,Lab ada, bo, >book.csv
printf '%s\n' name,score,reason 'bo,5,by mail' >mail.csv
shows 0 '' batch --again 2B --gradebook book.csv --column Lab --corrections mail.csv
echo name,score,reason >mail.csv
shows 0 'from 5 to none;.* clear it on the platform$' batch --again 2B --corrections mail.csv

# ---- The files that 0.9 recorded mean what they meant then ----

# They are in Windows-1252, and have an unknown name, repeated rows and a score above the maximum.
stored=$root/build/stored/7d8e9b0/class
cp -R "$stored" old && cd old && (umask 077 && seq 32 >staff/seal.key) || exit 2
sed -i "s|\"/course/class|\"$PWD|" 2?/.batch.json

# The stage batch_defaults compares its scores and reasons with those of the release.
for _ in first second; do
    shows 0 '' batch --again 2A
    holds 'the names are the stored ones' grep -q '"Müller, Zoë",101,' 2A/gradebook.csv
done
holds 'a book that may be an export is kept' cmp "$stored/2A/gradebook.csv" 2A/earlier/gradebook.csv

# Without its link, the second batch is a single one whose export lies in its folder.
jq 'del(.command.options[] | select(.[0] == "--previous"))' 2B/.batch.json >single.json && mv single.json 2B/.batch.json
for _ in first second; do
    shows 0 '' batch --again 2B
    holds 'the names are the stored ones' grep -q '"Müller, Zoë",101,' 2B/gradebook.csv
done
holds 'the export in the folder is kept' cmp "$stored/2B/gradebook.csv" 2B/gradebook-export.csv

printf '%s\n' name,part,points,reason 'Ada Ash,2A,-5,helped by Łukasz' | iconv -f UTF-8 -t CP1250 >polish.csv
shows 2 'polish.csv:2: .* is not UTF-8' batch --again 2A --corrections polish.csv
shows 0 'ashada_103 has changed from 35 to 30' batch --again 2A --corrections polish.csv --encoding CP1250
holds 'each file has its own code page' grep -qzE 'Łukasz.*José.*Šik, Søren' 2A/grades.csv

printf 'Ada Ash;2A;1\r\n' >>granted.csv
shows 2 'in granted.csv, nobody is known as' batch --again 2A
facts_end
