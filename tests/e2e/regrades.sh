#!/usr/bin/env bash
# group: tools
# covers: tester/cli/batch_command.* tester/cli/cmd_batch.c tester/grade/earlier.*
# covers: tester/grade/class/results.* tester/grade/class/out_folder.c
#
# A batch remembers its terms and its results (docs/deadlines.md, "Regrading").
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD whole=$PWD/tests/plugins/compact/raft.c
mkdir -p "$scratch"/term/{class,staff/hidden} && cd "$scratch/term" || exit 2

secret='the secret of this course'
cat >staff/course.json <<END
{"format": "raftlab-course/1", "secret": "$secret", "seeds_by_lab": true, "labs": {"raft": {
  "seeds": 1, "late_penalty": 0.1, "parts": {
    "2A": {"deadline": "2027-02-01T23:59:00Z", "tests": [{"test": "TestInitialElection2A", "points": 20}]},
    "2B": {"deadline": "2027-02-15T23:59:00Z", "tests": [{"test": "TestBasicAgree2B", "points": 30}]},
    "2C": null, "2D": null, "contract": null, "strict": null, "swarm": null, "races": null, "search": null}}}}
END
seq 32 >staff/seal.key
cp "$whole" class/ada.c

# scores <folder> <the scores in its grades.csv>
scores() { holds "the scores are $2" test "$(tail -n +2 "$1/grades.csv" | cut -d , -f 3 | xargs)" = "$2"; }

# remarks <folder> <code> <condition on the list of its remarks with that code>
remarks() { json_has "$1/.batch.json" "[.finished.remarks[] | select(.code == \"$2\")] | $3"; }

# ---- New times replace only those of the same part ----------------------------------------

printf '%s\n' login,submitted ada,2027-02-01T12:00Z >first.csv
printf '%s\n' login,submitted ada,2027-02-15T12:00Z >second.csv
printf '%s\n' login,submitted ada,2027-02-16T12:00Z >new.csv
shows 0 '' batch class --course staff --submitted second.csv --submitted 2A=first.csv --out grades
scores grades 50
rm second.csv
shows 0 '' batch --again grades --submitted new.csv
scores grades 47

thorough || facts_exit

# after <score> <option...>: a regrade with these options gives it, and so does the next one.
after() {
    shows 0 '' batch --again grades "${@:2}"
    scores grades "$1"
    shows 0 '' batch --again grades
    scores grades "$1"
}
after 45 --submitted 2a=2027-02-02T12:00Z
json_has grades/.batch.json '[.command.options[] | select(.[0] == "--submitted")[1]] == ["new.csv", "2a=2027-02-02T12:00Z"]'
printf '%s\n' login,2A,submitted ada,2027-02-03T12:00Z,2027-02-15T12:00Z >columns.csv
after 46 --submitted columns.csv

# A table may give a part its times by a column or by rows.
printf '%s\n' login,part,submitted ada,2A,2027-02-03T12:00Z ada,,2027-02-15T12:00Z >rows.csv
for table in columns.csv rows.csv; do
    shows 0 '' batch class --course staff --submitted $table --out grades
    after 43 --submitted new.csv
    cp $table "new-$table"
    after 46 --submitted "new-$table"
    json_has grades/.batch.json "[.command.options[] | select(.[0] == \"--submitted\")[1]] == [\"new-$table\"]"
done

# ---- Changes are listed against the last batch that finished ------------------------------

cp -R class three && cp "$whole" three/bo.c && cp "$whole" three/cy.c
shows 0 '' batch three --course staff --out stopped
"$root/tests/stages/cut.sh" raft 2A | tee three/{ada,bo}.c >three/cy.c
cp -R stopped full && cp -R stopped faulty

# Without its report, the second folder stays in place, so the batch waits for this lock.
rm stopped/reports/bo/report.json
exec {lock}<stopped/reports/bo && flock $lock
: >"$out"
"$lab" batch --again stopped -j 1 >"$out" 2>&1 {lock}<&- &
eventually shown_or_ended ' 1/3 ' $!
kill $! && exec {lock}<&- && wait $!
holds 'the regrade has stopped halfway' test $? = 130 -a ! -e stopped/grades.csv
json_has stopped/reports/ada/report.json '.score == 20'
shows 0 '' batch --again stopped
scores stopped '20 20 20'
remarks stopped changed 'map(.submissions[]) == ["ada", "bo", "cy"]'
expect 0 '^3$' grep -c 'data-code=changed' stopped/index.html
shows 0 '' batch --again stopped
remarks stopped changed 'length == 0'

# As on a full disk, the reports are written, but the files for the class are not.
rm full/feedback.zip && mkdir full/feedback.zip
shows 2 'cannot write' batch --again full
rmdir full/feedback.zip
shows 0 '' batch --again full
remarks full changed 'map(.submissions[]) == ["ada", "bo", "cy"]'

# The batch finishes, but the machine could grade nobody. One student then withdraws.
CC=none shows 2 '' batch --again faulty
mv three/cy.c .
shows 0 '' batch --again faulty
remarks faulty changed 'map(.text | [scan("[0-9]+")]) == [["50", "20"], ["50", "20"]]'
remarks faulty removed 'length == 1'
mv cy.c three
shows 0 '' batch --again faulty
remarks faulty changed 'map(.submissions[]) == ["cy"]'

# A folder of 0.6 has no results, so they come from its reports.
printf '%s\n' name,points,reason bo,-1,style >corrections.csv
jq 'del(.finished)' stopped/.batch.json >old.json && mv old.json stopped/.batch.json
echo '{"/cy": 7}' >stopped/earlier/personal-scores.json
shows 0 '' batch --again stopped --corrections corrections.csv
remarks stopped changed 'map(.text | [scan("[0-9]+")]) == [["20", "19"], ["7", "20"]]'
facts_end
