#!/usr/bin/env bash
#
# The layouts of the platforms, and tables as spreadsheets save them
# (docs/submissions.md, docs/deadlines.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
tests/stages/cut.sh raft 2A >"$scratch/raft.c"
cd "$scratch" || exit 2
cat >rubric.json <<'END'
{"title": "Lab 2", "seeds": 1, "deadline": "2027-02-01T23:59:00-05:00", "late_penalty": 0.1,
 "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 10}]}]}
END
jq 'del(.deadline)' rubric.json >timeless.json

put() { mkdir -p "$(dirname "$1")" && cp raft.c "$1"; }
say() { mkdir -p "$(dirname "$1")" && printf '%b' "$2" >"$1"; }

# grades <status> <pattern for the CSV in one line> <submissions> [option...]; $rubric may name another
grades() {
    "$lab" batch "$3" --rubric "${rubric:-rubric.json}" --out "${3%.zip}.out" "${@:4}" >"$out" 2>&1
    status=$?
    tail -n +2 "${3%.zip}.out/grades.csv" 2>&1 | tr -d '\r' | paste -sd '|' >>"$out"
    [ $status = "$1" ] && tail -n 1 "$out" | grep -qE -- "$2"
    fact "${*:3} gives '$2'" $?
}

# refuses <pattern> <option...>
refuses() { shows 2 "$1" batch plain --rubric rubric.json --out plain.out "${@:2}"; }

# ---- Layouts, as a folder and as a zip file ----

put 'blackboard/Lab_2_bo_b_attempt_2027-02-02-09-00-00_raft.c'
say 'blackboard/Lab_2_bo_b_attempt_2027-02-02-09-00-00.txt' 'Name: Bo Birch (bo_b)\r\n'
say 'blackboard/Lab_2_bo_b_attempt_2027-01-30-09-00-00_first.c' '#error an earlier attempt'
say 'blackboard/Lab_2_bo_b_attempt_2027-02-09-09-00-00_report.pdf' ''
shows 2 "the time '2027-02-02 09:00:00' of bo_b must come with its zone" \
    batch blackboard --rubric rubric.json --check
grades 0 '^bo_b,graded,9,.*,Bo Birch,bo_b,2027-02-02T14:00:00Z,,,$' blackboard --zone -05:00

say center.xls 'Username\tLab 2 [Total Pts: 50 Score] |77\nbo_b\t3\n'
grades 0 '^bo_b,graded,9,' blackboard --zone -05:00 --gradebook center.xls
has 'scaled from 10 to 50 points; they replace 1 that'
expect 0 '^bo_b.45' cat blackboard.out/gradebook.csv

put gradescope/assignment_7_export/submission_5/raft.c
cat >gradescope/assignment_7_export/submission_metadata.yml <<'END'
---
submission_5:
  :history:
  - :submitters:
    - :name: Somebody Else
    :created_at: 2027-01-01 00:00:00.000000000 Z
  :submitters:
  - :name: "Zo\xEB Ash"
    :sid: '007'
    :email: za@example.edu
  - {":name": Bo Birch}
  :results:
    output: |
      :created_at: never
  :created_at: 2027-02-03 18:04:00.000000000 -08:00
END
(cd gradescope && zip -qr ../gradescope.zip .)
grades 0 '^submission_5,graded,8,.*,"Zoë Ash; Bo Birch",007,2027-02-04T02:04:00Z,,,"this work is late, ' gradescope.zip
has 'is a download from Gradescope, with 1 submission$'
say days.csv 'Email,Days\nZA@example.edu,1\n'
grades 0 '^submission_5,graded,9,' gradescope --extensions days.csv

say fix.csv 'name,points,score,reason\nBo Birch,,0,did not take part\nsubmission_5,1,,neat\n'
grades 0 '^submission_5,graded,9,.*neat; lateness costs 2 of its points",Zoë Ash,007,[^|]*\|submission_5,graded,0,.*part,Bo Birch,' \
    gradescope --corrections fix.csv

put github/lab-2-submissions/lab-2-ada-a/raft/raft.c
say github/lab-2-submissions/lab-2-ada-a/0-warmup/warmup.c '#error another lab'
say roster.csv 'identifier,github_username,name\nA1,ada-a,Ada Ash\nB2,bo,Bo Birch\n'
rubric=timeless.json grades 0 '^lab-2-ada-a,graded,10,.*,Ada Ash,ada-a,,,,[^|]*\|Bo Birch,missing,,10,' \
    github --class roster.csv

put canvas/LATE_anon_Xy12z_9001_raft.c
say canvas/cedarcy_103_text.html '<p>See my repository'
say canvas/Thumbs.db ''
shows 2 "the time of 'anon_Xy12z'" batch canvas --rubric rubric.json --out canvas.out
shows 2 'Canvas marks this work as late' batch canvas --rubric rubric.json --check
say late.csv 'name,submitted\nanon_Xy12z,2027-02-02T12:00Z\n'
grades 2 '^anon_Xy12z,graded,9,.*\|cedarcy_103,refused,,10,.*no .c file' canvas --submitted late.csv
has '^ignored, as no submission: Thumbs.db$'
expect 0 '<td><a href="reports/cedarcy%5F103/' cat canvas.out/index.html

# The team's number is also that of a participant who is in no team.
put 'moodle/Team A_7_assignsubmission_file_raft.c'
say sheet.csv 'Identifier;Full name;Group;Grade;Maximum Grade\nParticipant 5;Ada Ash;Team A;;2,50
Participant 6;Bo Birch;Team A;;2,50\nParticipant 7;Cy Cedar;Team B;1,00;2,50\n'
rubric=timeless.json grades 0 '^Team A_7,graded,10,.*"Ada Ash; Bo Birch","5; 6",,,,[^|]*\|Cy Cedar,missing,' \
    moodle --gradebook sheet.csv
holds 'the file has only the new scores' diff <(tr -d '\r' <moodle.out/gradebook.csv) \
    <(printf '%s\n' 'Identifier;Full name;Grade' 'Participant 5;Ada Ash;2,5' 'Participant 6;Bo Birch;2,5')
holds 'each member gets the feedback' diff <(unzip -Z1 moodle.out/feedback.zip | grep txt) \
    <(printf '%s_assignsubmission_file_/feedback.txt\n' 'Ada Ash_5' 'Bo Birch_6')

# An older Moodle gives each member a copy. One member's extension is the team's.
put 'older/Red-Ada Ash_1_assignsubmission_file_/raft.c'
put 'older/Red-Bo Birch_2_assignsubmission_file_/raft.c'
put 'older/Cy Cedar_3_assignsubmission_file_/raft.c'
echo 'int cy = 1;' | cat raft.c - >'older/Cy Cedar_3_assignsubmission_file_/raft_final.c'
say sheet.csv 'Identifier,Full name,Status,Group,Grade,Last modified (submission)
Participant 1,Ada Ash,,Red,,2027-02-04 09:00
Participant 2,Bo Birch,"Submitted - Extension granted until: Wednesday, 3 February 2027, 11:59 PM",Red,,2027-02-04 09:00
Participant 3,Cy Cedar,,Default group,,2027-02-04 09:00\nParticipant 4,Dee Date,No submission,Default group,,-\n'
grades 0 '^Cy Cedar_3,graded,7,[^|]*\|Red-Ada Ash_1,graded,9,.*"Ada Ash; Bo Birch"[^|]*\|Dee Date,missing,' \
    older --gradebook sheet.csv --submitted sheet.csv --zone UTC
has '^for the staff: Cy Cedar_3 lost points, and may have meant raft_final.c'
say sheet.csv 'ID,Vollständiger Name,Bewertung\nTeilnehmer/in3,Cy Cedar,\n'
rubric=timeless.json grades 0 '^Cy Cedar_3,graded,10,' older --gradebook sheet.csv --column Bewertung
expect 0 '^Teilnehmer/in3,10' cat older.out/gradebook.csv

# Namesakes, of whom only one has handed in.
put 'twins/Ada Ash_2_assignsubmission_file_/raft.c'
say sheet.csv 'Identifier,Full name,Grade\nParticipant 1,Ada Ash,\nParticipant 2,Ada Ash,\n'
rubric=timeless.json grades 0 '^Ada Ash_2,graded,10,.*\|Ada Ash,missing,' twins --gradebook sheet.csv
holds 'the number decides' diff <(tr -d '\r' <twins.out/gradebook.csv) <(sed '2d; $s/$/10/' sheet.csv)
say fix.csv 'name,points,reason\nAda Ash,1,neat\n'
shows 2 "fix.csv:2: 'Ada Ash' fits several people" batch twins --gradebook sheet.csv \
    --corrections fix.csv --rubric rubric.json --check

# Without a list, only the id shows that a row means a namesake.
say fix.csv 'name,id,score,reason\nAda Ash,1,4,by mail\n'
shows 2 "fix.csv:2: 'Ada Ash' has the id '1' here" batch twins --corrections fix.csv --rubric rubric.json --check
say days.csv 'name,id,days\nAda Ash,1,9\nAda Ash,2,1\n'
shows 2 "in days.csv, nobody is known as 'Ada Ash'" batch twins --extensions days.csv --rubric rubric.json --check
grades 0 '^Ada Ash_2,graded,9,' twins --extensions days.csv --submitted 2027-02-03T12:00Z --class sheet.csv
say list.csv 'name,id\nAda Ash,71\nBo Birch,72\n'
put 'twins/Bo Birch_3_assignsubmission_file_/raft.c'
rubric=timeless.json grades 0 '^Ada Ash_2,graded,10,[^|]*\|Bo Birch_3,graded,[^|]*$' twins --class list.csv
has "the ids in list.csv are not the download's"

# term_gives <deadline> <pattern for its CSV in one line>
term_gives() {
    shows 0 '' term staff
    expect 0 "$2" paste -sd '|' <(tail -n +2 "staff/grades/$1/grades.csv")
}
mkdir -p staff/uploads && seq 32 >staff/seal.key
echo '{"format": "raftlab-course/1", "secret": "known to the staff alone", "labs": {"raft": "two.json"}}' >staff/course.json
jq '.parts += [{name: "2B", deadline: "2027-02-04T23:59:00-05:00", tests: [{test: "TestReElection2A", points: 10}]}]' \
    rubric.json >staff/two.json

# Gradescope numbers each upload anew, so a term must find a team's members.
cp -r gradescope/assignment_7_export later && mv later/submission_{5,6} && \
    sed -i 's/^submission_5/submission_6/; /:sid:/d' later/*.yml
cp -r gradescope.zip later staff/uploads && mkdir staff/uploads/2A
mv staff/uploads/gradescope.zip staff/uploads/2A && mv staff/uploads/{later,2B}
sed -i 's/2027-02-03 18:04/2027-02-05 18:04/' staff/uploads/2B/*.yml
term_gives 2B '^submission_6,graded,9,10,9,'
expect 0 '^2$' grep -c ',8,9,17,' staff/grades/term.csv

# Canvas's "on time" is about the deadline of its download.
rm -r staff/{uploads/*,record,grades}
put second/ada_1_11_raft.c && put second/bo_2_12_raft.c && put second/cy_3_13_raft.c
cp -r second staff/uploads/2B
put staff/uploads/2A/ada_1_1_raft.c && say staff/uploads/2A/bo_2_2_raft.c '#error'
term_gives 2B '^ada_1,graded,10,.*\|bo_2,graded,10,.*\|cy_3,graded,10,'

download=ds-lab2_submissions_2027_02_05_T_09_00_00
put $download/ds-lab2-ada-a/raft.c
# uploads <login,first name,last name> <day of the commit> <tag> <repository>...
uploads() {
    echo username,first_name,last_name,datetime,submission_tag,review_url
    printf '%s,2027-02-%sT09:00:00Z,submit/%s,https://example.org/course/ds-lab2-%s/compare/0...1\n' "$@"
    echo cy,Cy,Cedar,,,
} >scores.csv
uploads ada-a,Ada,Ash 02 2 ada-a ada-a,Ada,Ash 01 1 ada-a bo,Bo,Birch 02 2 ada-a bo,Bo,Birch 01 1 ada-a
grades 0 '^ds-lab2-ada-a,graded,9,.*"Ada Ash; Bo Birch",[^|]*\|Cy Cedar,missing,[^|]*$' $download \
    --class scores.csv --submitted scores.csv

# A repository identifies a team, whereas two teams may choose the same tag.
put $download/ds-lab2-group-1/raft.c
uploads ada-a,, 01 final ada-a bo,, 01 final ada-a di,, 02 final group-1 ed,, 02 final group-1
grades 0 '^ds-lab2-ada-a,graded,10,[^|]*"ada-a; bo".*\|ds-lab2-group-1,graded,9,[^|]*,"di; ed","di; ed",' $download \
    --class scores.csv --submitted scores.csv
has_no warning

# Both pushed hours after the commit's date, but only the team did so after the deadline.
uploads ada-a,, 01 2027-02-01T18-00-00Z-1 ada-a di,, 01 2027-02-04T18-00-00Z-2 group-1 ed,, 01 2027-02-04T18-00-00Z-2 group-1
grades 0 '\|ds-lab2-group-1,graded,10,' $download --submitted scores.csv
has_no 'scores.csv:[24]'
expect 0 '^<tr data-code=doubtful-time>.*>group-1</a><td>.*2027-02-01.*2027-02-04.*scores.csv:3' cat $download.out/index.html

# Canvas translates the label of the maximum, and a spreadsheet may format the ids.
say book.csv 'Student,ID,Section,Lab 2 (8)\nMögliche Punkte,,,50\nAda,1.0,A,\n'
grades 0 '^ada_1,graded,10,' second --gradebook book.csv
expect 0 '^Ada,1.0,A,50' cat second.out/gradebook.csv

# Names in code page 437, and two entries of one name.
put 'dos/M#ller/raft.c' && say 'dos/M+ller/raft.c' 'no C' && say 'dos/M+ller/raft.C' 'nor this'
(cd dos && zip -qrD - .) | LC_ALL=C sed 's/M#ller/M\x81ller/g; s/M+ller/M\x94ller/g; s/raft\.C/raft.c/g' >dos.zip
rubric=timeless.json grades 0 '^Möller,does not compile,0,.*\|Müller,graded,10,' dos.zip
has 'different files named Möller/raft.c; the later one counts as Möller/raft \(2\).c'

# ---- Files that the batch did not write ----

for name in gradebook.csv grades.csv index.html reports/week1 rubrics/raft.json; do
    rm -rf own && say "own/$name" mine
    shows 2 "holds ${name%/*}, which no batch has written" batch later --rubric rubric.json --out own
    holds "$name stays" test "$(find own -type f -exec cat {} +)" = mine
done
grades 0 '^submission_6,' later
say later.out/gradebook.csv 'name,Grade\nBo Birch,\n'
grades 0 '^submission_6,' later
shows 2 'holds gradebook.csv, which' batch later --rubric rubric.json --out later.out --gradebook sheet.csv
grades 0 '^submission_6,' later --gradebook later.out/gradebook.csv
expect 0 '^Bo Birch,8' cat later.out/gradebook.csv
grades 0 '^submission_6,' later
expect 0 '^Bo Birch,$' cat later.out/gradebook-export.csv

say fix.csv 'name,points,reason\nAda Ash,1,neat\n'
shows 0 "the rows for 'Ada Ash' do not apply.* this one is raft$" \
    grade --impl raft.c --rubric rubric.json --corrections fix.csv

cp raft.c canvas/ashada_101_9002_raft-1.c
shows 0 '100 % of canvas/ashada_101, raft-1.c' similar canvas

# ---- Times ----

put plain/zoë/raft.c
say plain/times.csv ''
say plain/.hidden/raft.c ''
rubric=timeless.json grades 0 '^zoë,graded,10,[^|]*$' plain
has '^ignored, as no submission: .hidden, times.csv$'
export CC=none # from here on, nothing may be compiled again
while IFS= read -r text; do
    say times.csv "$text"
    grades 0 '^zoë,graded,9,.*,2027-02-02T14:00:00Z,,,$' plain --submitted times.csv \
        --zone America/New_York --dates mdy --encoding windows-1252 || echo "#   $text"
done <<'END'
zoë,2027-02-02T09:00:00-05:00
Wer;Wann\nzoë;2027-02-02 14:00 UTC\n
\xef\xbb\xbfname\temail\ttime\r\n  ZOË \tz@example.edu\t2/2/27 9:00\r\n  \r\n
Times for lab 2\n\nsubmitted,,student,\r"Tuesday, 2 February 2027, 9:00 AM",,zoe\xcc\x88,\r
sep=;\n"name";"time"\n"zo\xeb.zip";"Feb 2, 2027 9:00 am EST"\n
name, "date", time\n"zoë", "2027-02-02", 09:00:00\n"Bo ""B"" Birch", 2027-02-02, 10:00\n
END
printf 'zoë\t2027-02-02 14:00Z\r\n' | iconv -f UTF-8 -t UTF-16 >times.csv
grades 0 '^zoë,graded,9,' plain --submitted times.csv
grades 0 '^zoë,graded,10,' plain --submitted '2a=2027-02-01 12:00Z' --submitted 2027-03-01T00:00Z
say times.csv 'name,2A\nzoë,2027-02-03 09:00Z\nbo,2027-02-03 09:00Z\ncy,2027-02-03 09:00Z'
grades 0 '^zoë,graded,8,' plain --submitted times.csv
has "nobody is known as 'bo', 'cy'$"
say days.csv 'name,advisor,days\nzoë,Dr. Oak,1\n'
grades 0 '^zoë,graded,9,' plain --submitted times.csv --extensions days.csv
has "the column 'advisor' is ignored"
say metadata.json '{"created_at": "2027-02-04T14:22:32.3-08:00", "assignment": {"due_date":
    "2027-02-01T20:59:00-08:00"}, "users": [{}, {"assignment": {"due_date": "2027-02-03T20:59:00-08:00"}}]}'
grades 0 '^zoë,graded,9,' plain --submitted metadata.json

while IFS='|' read -r option text message; do
    say bad.csv "$text"
    refuses "$message" "$option" bad.csv
done <<'END'
--submitted|zoë,2027-02-02 09:00|bad.csv:1: .* must come with its zone
--submitted|name,time\n\nzoë,2/1/2027 21:04Z|bad.csv:3: .* whether the day or the month
--submitted|zoë,2027-02-02|bad.csv:1: '2027-02-02' must be a time
--submitted|Zoë,2027-02-02 09:00Z\nzoë,2027-02-03 09:00Z|bad.csv:2: an earlier line says something else
--submitted|zoë,2027-02-02 09:00Z,2027-02-03 09:00Z|several columns have times
--submitted|name,time\n"zoë,2027-02-02 09:00Z\n|bad.csv:2: a quoted field has no closing quote
--submitted|name,part,time\nzoë,2E,2027-02-02 09:00Z|bad.csv:2: the rubric has no part '2E'
--submitted|bo,2027-02-02 09:00Z|has no line for 'zoë'
--submitted|PK\3\4\0\0\0\xff\xfe|is not a text file
--submitted|name,time\rzo\xeb,on time|bad.csv:2: the row 'zo.,on time' is not UTF-8; .*--encoding
--submitted|z\0o\0e\0,\0|bad.csv:1: .* UTF-16 without its mark
--submitted|\xff\xfez\0\0\xd8|is not a text file in UTF-16
--extensions|name,which part,days\nzoë,2A,1|bad.csv:1: the column 'which part' names parts
--corrections|name,parts,score,reason\nzoë,2A,1,late|bad.csv:1: the column 'parts' names parts
--corrections|name,score,reason\nzoë,10.5,by mail|bad.csv:2: the score 10.5 of 'zoë' is above the 10 points
--gradebook|Student,ID,Section,Lab 2 (8)\nzoë,1,A,|lacks "Points Possible"
--gradebook|Identifier,Full name,Grade,Last modified (grade)\nParticipant 1,zoë,,-|lacks "Maximum Grade"
--gradebook|Username,Lab 2 [Total Pts: 1.000 Score]\nzoë,|bad.csv:1: the maximum '1.000' must be
--gradebook|Username,Lab 2 [Total Pts: 1 000 Score]\nzoë,|bad.csv:1: the maximum '1 000' must be
--gradebook|Username,Lab 2 [Total Pts: 1'000 Score]\nzoë,|bad.csv:1: the maximum '1'000' must be
--extensions|zoë,3|needs a row of headings
--extensions|name,days\nzoë,soon|bad.csv:2: 'soon' must be a number of days
--extensions|name,days\n,3|bad.csv:2: this row names nobody
--corrections|name,points,reason\nzoë,2,|bad.csv:2: the correction for 'zoë' needs a reason
--corrections|name,points,reason\nzack,2,typo|nobody is known as 'zack'
--class|name,team\n|bad.csv lists nobody
--class|name\nbo|nobody on the list of the class fits any
--extensions|name,id,days\nzoë,1.23457E+11,1|bad.csv:2: a spreadsheet has rounded the id
--gradebook|ID,Student,Lab 2 (8)\n,Points Possible,"1,000.00"|bad.csv:2: the maximum '1,000.00' must be
--gradebook|1,2,3|has no row of headings
END
say bad.csv 'name\nzoë\nJos\xe9\n'
refuses 'bad.csv:3: .* although other parts of the file are' --class bad.csv --encoding windows-1252
refuses "encoding 'polish': must be" --encoding polish
refuses "encoding 'ascii//IGNORE': must be" --encoding ascii//IGNORE
refuses "zone 'Mars/Olympus': must be" --zone Mars/Olympus
truncate -s 3G bad.csv
refuses 'bad.csv: .*16 MiB' --submitted bad.csv

# Three days across the end of summer time have 73 hours.
sed 's/2027-02-01T23:59:00-05:00/2027-11-05T23:59:00-04:00/' rubric.json >autumn.json
say days.csv 'name,days\nzoë,3\n'
autumn=(plain --extensions days.csv --submitted '2027-11-08 23:30')
rubric=autumn.json grades 0 '^zoë,graded,10,' "${autumn[@]}" --zone America/New_York
rubric=autumn.json grades 0 '^zoë,graded,9,' "${autumn[@]}" --zone -05:00

# ---- Only what can differ runs again ----

mv plain/zo* gone && put plain/bo.c
unset CC
rubric=timeless.json grades 0 '^bo,graded,10,[^|]*$' plain
holds 'the report of a removed submission is set aside' test ! -e plain.out/reports/zoë
mv gone plain/zoë
CC=none rubric=timeless.json grades 0 '\|zoë,graded,10,' plain
jq '.parts[0].tests += [{test: "TestReElection2A", points: 1}]' timeless.json >more.json
cp plain.out/reports/bo/report.json before.json
shows 0 '^bo is graded again: the rubric' batch plain --rubric more.json --out plain.out
holds 'the first test did not' is_true_of_list '.[0].tests[0] == .[1].tests[0] and .[1].score == 11' \
    before.json plain.out/reports/bo/report.json
facts_end
