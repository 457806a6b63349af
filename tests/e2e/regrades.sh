#!/usr/bin/env bash
# needs: stored-samples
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

# ---- A kept rubric has the secret, the key and the lab of its batch ------------------------

edit() { jq "$1" staff/course.json >edited.json && mv edited.json staff/course.json; }
report=grades/reports/ada/report.json
kept=grades/rubrics/$(jq -r .rubric_hash $report).json
cp $report published.json && cp staff/course.json course.json

edit '.labs.kvraft = {} | .labs.raft.parts["2B"].tests += [{test: "TestRPCBytes2B", points: 5}]'
shows 0 '' batch --again grades --rubric "$kept"
holds 'the report is the one that was published' cmp published.json $report
expect 1 '^0$' grep -c . <(grep -rlF --exclude-dir=programs -e "$secret" -e '"secret"' grades)

appeal=(appeal published.json --batch grades)
shows 0 '' batch --again grades
scores grades 47
shows 0 '^confirmed$' "${appeal[@]}"

# Naming the course returns to its present tests, and the staff are told before any runs.
shows 0 "TestRPCBytes2B.* --rubric $kept\$" batch --again grades --course staff --check
shows 0 '^ada is graded again: .*TestRPCBytes2B' batch --again grades --course staff
scores grades 51.5
remarks grades newer-tests "length == 1 and (.[0].text | endswith(\"$kept\"))"
shows 0 '^confirmed$' "${appeal[@]}"
has "$kept"
shows 1 " --rubric $kept\$" "${appeal[@]}" --course staff
shows 0 '^confirmed$' "${appeal[@]}" --rubric "$kept"
has '^seal: valid$'
shows 2 ' with --batch$' appeal published.json --impl class/ada.c --rubric "$kept"
shows 0 '' batch --again grades --rubric "$kept"
holds 'the grade has its seeds and its seal again' is_true_of_list \
    'map([.score, .rubric_hash, .seal.key, .tests[].runs[].seed]) | .[0] == .[1]' published.json $report
remarks grades newer-tests 'length == 0'

# A test that is gone, or other points, get the same advice. Following it gets none.
for change in '.["2B"] = null' '.["2B"].tests[0].points = 31'; do
    cp course.json staff && edit ".labs.raft.parts |= ($change)"
    shows 0 " --again grades --rubric $kept\$" batch --again grades --course staff --check
    shows 0 '^0 graded' batch --again grades --course staff
    remarks grades newer-tests "length == 1 and (.[0].text | endswith(\"$kept\"))"
    shows 0 '' batch --again grades --rubric "$kept"
    remarks grades newer-tests 'length == 0'
    scores grades 47
done

# Other seeds must not pass for those of the grade, unless a copy asks for them.
cp grades/grades.csv before.csv
edit '.secret += " has leaked"'
shows 2 "$kept" batch --again grades
shows 2 "$kept" "${appeal[@]}"
holds 'the refusal leaves the grades' cmp before.csv grades/grades.csv
cp course.json staff
jq '.parts[0].tests[0].points = 25' "$kept" | tee elsewhere.json >grades/rubrics/fixed.json
shows 0 '' batch --again grades --rubric grades/rubrics/fixed.json
json_has $report '.score == 52 and .seal and .first_seed == null'
shows 0 '' batch --again grades --rubric elsewhere.json
remarks grades unprotected 'length == 2'

# Part of a lab, with a hidden scenario and an extension for another part, after a move.
cp "$root/tests/data/course/hidden/behind.json" staff/hidden
edit '.labs.raft.parts.ours = {needs: "2A", points: 1, visibility: "hidden", tests: [{scenario: "hidden/behind.json"}]}'
printf '%s\n' name,part,days ada,2B,1 >extensions.csv
shows 0 '' batch class 2A --course staff --extensions extensions.csv --seed 2 --submitted 'on time' --out part
json_has part/reports/ada/report.json '[.tests[].label] == ["TestInitialElection2A", "hidden test 3"]'
cd .. && mv term moved && cd moved || exit 2
shows 0 '^confirmed$' appeal part/reports/ada/student/report.json --batch part --rubric part/rubrics/*.json

# As after an upgrade, the recorded names no longer select the tests that they did.
cp -R part renamed && jq '.command.names = ["TestBasicAgree2B"]' part/.batch.json >renamed/.batch.json
shows 0 '^confirmed$' appeal part/reports/ada/report.json --batch renamed --rubric renamed/rubrics/*.json
cp course.json staff

# A rubric that is gone is missed only if it had a secret.
for row in '0 {}' '2 {"secret":"known to the staff alone"}'; do
    jq ". + ${row#* }" elsewhere.json >gone.json
    shows 0 '' batch class --rubric gone.json --submitted 'on time' --out "orphan${row%% *}"
    rm gone.json
    shows "${row%% *}" '' batch --again "orphan${row%% *}" --rubric "orphan${row%% *}"/rubrics/*.json
done

# ---- The lab of a batch that recorded none --------------------------------------------------

# as_of_0_6 <folder>: removes from its record what 0.6 did not write.
as_of_0_6() {
    jq 'del(.finished, (.command.options[] | select(.[0] == "--lab")))' "$1/.batch.json" >old.json &&
        mv old.json "$1/.batch.json"
}
as_of_0_6 part
edit '.labs = {kvraft: {}, txn: {}, "0-warmup": {}} + .labs'
shows 0 '' batch --again part
json_has part/.batch.json '.command.options | index([["--lab", "raft"]])'
cp course.json staff

# ---- Times that come from several files -----------------------------------------------------

shows 0 '' batch class --course staff --submitted new.csv --submitted 2A=first.csv --out grades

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
shows 0 '' batch three --course staff --submitted 'on time' --out stopped
"$root/tests/stages/cut.sh" raft 2A | tee three/{ada,bo}.c >three/cy.c
cp -R stopped full && cp -R stopped faulty
new_code=(batch three --submitted 'on time' --again)

# Without its report, the second folder stays in place, so the batch waits for this lock.
rm stopped/reports/bo/report.json
exec {lock}<stopped/reports/bo && flock $lock
: >"$out"
"$lab" "${new_code[@]}" stopped -j 1 >"$out" 2>&1 {lock}<&- &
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
shows 2 'cannot write' "${new_code[@]}" full
rmdir full/feedback.zip
shows 0 '' batch --again full
remarks full changed 'map(.submissions[]) == ["ada", "bo", "cy"]'

# The batch finishes, but the machine could grade nobody. One student then withdraws.
CC=none shows 2 '' "${new_code[@]}" faulty
mv three/cy.c .
shows 0 '' batch three --again faulty
remarks faulty changed 'map(.text | [scan("[0-9]+")]) == [["50", "20"], ["50", "20"]]'
remarks faulty removed 'length == 1'
mv cy.c three
shows 0 '' batch three --again faulty
remarks faulty changed 'map(.submissions[]) == ["cy"]'

# A folder of 0.6 has no results, so they come from its reports.
printf '%s\n' name,points,reason bo,-1,style >corrections.csv
as_of_0_6 stopped
echo '{"/cy": 7}' >stopped/earlier/personal-scores.json
shows 0 '' batch --again stopped --corrections corrections.csv
remarks stopped changed 'map(.text | [scan("[0-9]+")]) == [["20", "19"], ["7", "20"]]'

# ---- What the releases stored ---------------------------------------------------------------

# The rubric has gained a test since, and the folder is no longer where it was. Only the
# samples of this version can be of the build that has graded the batches above.
build=$(jq -r .finished.terms.build stopped/.batch.json)
for stored in "$root"/build/stored/*/grades/.batch.json; do
    is_true .command "$stored" || continue
    cd "$(mktemp -d -p "$scratch")" && cp -R --no-preserve=mode "${stored%/*/*}"/{grades,submissions,*.json} . || exit 2
    seq 32 >key && cp $report published.json
    jq '.parts[1].tests += [{test: "TestRPCBytes2B"}]' "${stored%/*/*}/rubric.json" >rubric.json
    kept=$(echo grades/rubrics/*.json)
    shows 0 "TestRPCBytes2B.* --rubric $kept\$" batch --again grades --check
    printf '%s\n' name,points,reason ada,1,appeal >corrections.csv
    shows 0 '' batch --again grades --rubric "$kept" --corrections corrections.csv
    holds 'only the correction changes the grade' is_true_of_list \
        '.[1].score -= 1 | map([.score, .rubric_hash, .seal.key]) | .[0] == .[1]' published.json $report
    remarks grades changed 'map(.submissions[]) == ["ada"]'
    remarks grades other-build "length == $(jq --arg build "$build" 'if .build == $build then 0 else 1 end' published.json)"
    reached=$((${reached:-0} + 1))
done
counted 'stored batches' "${reached:-0}" "$(grep -l '"command"' "$root"/build/stored/*/grades/.batch.json | wc -l)"
facts_end
