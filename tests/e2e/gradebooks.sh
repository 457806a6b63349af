#!/usr/bin/env bash
# The file for import changes only the scores that a batch has given, whichever
# platforms the download and the grade book come from (docs/submissions.md).
#
# Law: An import of `gradebook.csv` sets the new scores and changes nothing else, for each platform's download
# with each platform's grade book, in any encoding.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
model=$PWD/tests/support/gradebooks.py

tally "$model" "$lab" 1 1

# At this seed, the ids of a platform agree with most student numbers by chance.
tally "$model" "$lab" 8 1

thorough || facts_exit
tally "$model" "$lab" 2 "$EFFORT"

mkdir -p "$scratch/in" && cd "$scratch" || exit 2
echo '{"seeds": 1, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 10}]}]}' >rubric.json
echo '#error' | tee in/{ada,bo}.c >/dev/null
printf '%s\n' name,Lab,Exam ada,,1 bo,,2 cy,,3 >book.csv
batch=(batch in --rubric rubric.json --column Lab)

# ---- The file for import stands for the export from which it was made ----

shows 0 '' "${batch[@]}" --gradebook book.csv --out first
shows 0 '^handed in nothing: cy$' "${batch[@]}" --gradebook first/gradebook.csv --out second
shows 0 '^handed in nothing: cy$' "${batch[@]}" --gradebook first/gradebook.csv --out first
shows 0 '^from first: .* --gradebook book.csv' batch --again first

# ---- A new export in its place is neither lost nor ignored ----

for name in di ed; do
    echo "$name,,4" | cat book.csv - >first/gradebook.csv
    cp first/gradebook.csv "$name.csv"
    shows 2 'holds gradebook.csv, which no batch has written' batch --again first
    shows 0 "^handed in nothing: cy; $name\$" batch --again first --gradebook first/gradebook.csv
done
holds 'the last export is kept' cmp ed.csv first/gradebook-export.csv
holds 'and so is the one before it' cmp di.csv first/earlier/gradebook-export-1.csv

# ---- One equal number does not make a column an id ----

mkdir -p export/submission_{1,2} && cp in/ada.c export/submission_1/raft.c && cp in/ada.c export/submission_2/raft.c
printf 'submission_%s:\n  :submitters:\n  - :name: %s\n    :sid: "%s"\n' 1 'Ada Ash' 70001 2 'Bo Birch' 70002 \
    >export/submission_metadata.yml
printf '%s\n' '  - :name: Di Dogwood' >>export/submission_metadata.yml
printf '%s\n' name,Room,Lab 'Cy Cedar,70001,' 'Bo Birch,12,' >rooms.csv
shows 0 "fits the member 'Di Dogwood'" batch export --rubric rubric.json --gradebook rooms.csv --column Lab --out rooms
holds 'only Bo gets a score' diff <(tr -d '\r' <rooms/gradebook.csv) <(printf '%s\n' name,Lab 'Bo Birch,0')

# ---- A member of a team whom the grade book lacks ----

printf '%s\n' name,team ada,ada bo,bo flo,bo >teams.csv
shows 0 "the grade book has no row for 'flo'" "${batch[@]}" --gradebook book.csv --class teams.csv --out teams
has_no "no row for '(ada|bo)'"
facts_end
