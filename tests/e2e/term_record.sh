#!/usr/bin/env bash
# group: tools
# covers: tester/grade/class/term* tester/grade/class/people.* tester/grade/class/ids.*
# covers: tester/grade/class/earlier_uploads.* tester/grade/class/inherit.* tester/grade/class/deadline.*
# covers: tester/grade/class/import.* tester/grade/class/followers.* tester/grade/class/offsets.*
# covers: tester/cli/batch_later.* tests/support/term_people.py tests/e2e/failing_batch.c
# thorough-needs: stored-samples deps-clang
#
# A term is one record of people and decisions (docs/deadlines.md). The classes come as from Moodle,
# which numbers its participants anew in each assignment.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
tests/stages/cut.sh raft 2C >"$scratch/raft.c"

part() { echo "{\"name\": \"$1\", \"deadline\": \"2027-$2T23:59:00-05:00\", \"tests\": [{\"test\": \"$3\", \"points\": $4}]}"; }
rubric() { jq -s '{seeds: 1, feedback: "rule", late_penalty: 0.1, late_days: 3, parts: .}'; }

# term <name>: begins one in a new folder.
term() {
    mkdir "$scratch/$1" && cd "$scratch/$1" || exit 2
    { part 2A 02-01 TestInitialElection2A 30 && part 2B 02-15 TestBasicAgree2B 30 && part 2C 02-22 TestPersist12C 40; } | rubric >raft.json
    part later 03-01 TestReElection2A 100 | rubric >later.json
}

# sheet <name> [one more heading]: begins a worksheet and a download.
sheet() {
    name=$1
    echo "Identifier,Full name,Email address,Status,Grade,Last modified (submission),${2:-Group}" >"$1.csv"
}

# upload <participant> <name> <mailbox> <day in 2027> [the last cell]
upload() {
    echo "Participant $1,$2,${3:+$3@example.edu},Submitted for grading,,2027-$4 20:00,${5:-}" >>"$name.csv"
    file="$name.d/$2_$1_assignsubmission_file/raft.c"
    mkdir -p "${file%/*}" && cp "$scratch/raft.c" "$file"
}

# scores <folder>: prints "score/free days" for each row of its grades.
scores() {
    python3 -c 'import csv, sys
print(*(row["score"] + "/" + row["late_days_left"] for row in csv.DictReader(open(sys.argv[1]))))' "$1/grades.csv"
}
has_scores() { expect 0 "^$2\$" scores "$1"; }

# grades <"score/free days" of each row> <arguments of batch...>: grades the last download. $ends is its status.
grades() {
    shows "${ends:-0}" '' batch "$name.d" --rubric raft.json --zone America/New_York \
        --gradebook "$name.csv" --submitted "$name.csv" --out "$name" "${@:2}"
    has_scores "$name" "$1"
}
next_lab() { grades "$1" --rubric later.json "${@:2}"; }

# remarks <folder> <code> <the submissions of each such remark, as JSON>
remarks() { json_has "$1/.batch.json" "[.finished.remarks[] | select(.code == \"$2\").submissions] == $3"; }

# ---- People ----

term namesakes
sheet 2A && upload 1 'Same Name' one 02-01 && upload 2 'Same Name' two 02-08
grades '30/3 18/0' 2A
sheet 2B && upload 11 'Same Name' two 02-15 && upload 12 'Same Name' one 02-15
grades '48/0 60/3' 2A 2B --previous 2A

thorough || facts_exit

sheet dropped && upload 11 'Same Name' one 02-15
grades 60/3 2A 2B --previous 2A
sheet renamed && upload 11 'New Name' two 02-15 && upload 12 'Other Name' one 02-15
grades '48/0 60/3' 2A 2B --previous 2A
remarks renamed unclear-person '[]'

# The staff may use a former name or id, unless two people have had it.
printf '%s\n' name,points,reason 'Same Name,1,neat' >fix.csv
shows 2 "fix.csv:2: 'Same Name' fits several people" batch --again renamed --corrections fix.csv

# A newcomer does not inherit from a namesake who has left.
sheet newcomer && upload 11 'Same Name' one 02-15 && upload 13 'Same Name' three 02-15
grades '60/3 30/3' 2A 2B --previous 2A
remarks newcomer unclear-person '[["Same Name_13"]]'

# Without addresses the namesakes are unclear, but nobody else has to wait.
term unclear
sheet 2A && upload 1 'Same Name' '' 02-01 && upload 2 'Same Name' '' 02-08 && upload 3 'Zed Other' '' 02-03
grades '30/3 18/0 30/1' 2A
sheet 2B && upload 11 'Same Name' one 02-15 && upload 13 'Zed Other' zed 02-15
grades '30/3 60/1' 2A 2B --previous 2A
remarks 2B unclear-person '[["Same Name_11"]]'
printf '%s\n' id,email 1,one@example.edu 2,two@example.edu >list.csv
shows 0 'Same Name_11 has changed from 30 to 60' batch --again 2A --class list.csv --later
remarks 2B unclear-person '[]'

# The university has changed all addresses.
term moved
sheet 2A && upload 1 'Ada Ash' ada 02-01 && upload 2 'Bo Birch' bo 02-08
grades '30/3 18/0' 2A
sheet 2B && upload 11 'Ada Ash' ash 02-15 && upload 12 'Bo Birch' birch 02-15
grades '60/3 48/0' 2A 2B --previous 2A
remarks 2B input '[[]]'

# The downloads of the other platforms have lasting ids of their own. Both students change their names.
# from_PLATFORM <folder> <id> <name> <number of the upload>
from_blackboard() {
    local entry="$1/Lab_$2_attempt_2027-02-01-09-00-00"
    cp "$scratch/raft.c" "${entry}_raft.c" && printf 'Name: %s (%s)\r\n' "$3" "$2" >"$entry.txt"
}
from_gradescope() {
    mkdir "$1/submission_$4" && cp "$scratch/raft.c" "$1/submission_$4"
    printf 'submission_%s:\n  :submitters:\n  - :name: %s\n    :sid: %s\n' "$4" "$3" "$2" >>"$1/submission_metadata.yml"
}
for platform in blackboard gradescope; do
    term $platform && mkdir first second
    "from_$platform" first ada 'Same Name' 1 && "from_$platform" first bo 'Same Name' 2
    "from_$platform" second ada 'New Name' 3 && "from_$platform" second bo 'New Name' 4
    printf '%s\n' id,submitted ada,2027-02-01T20:00Z bo,2027-02-08T20:00Z >times.csv
    shows 0 '' batch first 2A --rubric raft.json --submitted times.csv --out 2A
    shows 0 '' batch second 2A 2B --rubric raft.json --submitted 2027-02-15T20:00Z --previous 2A --out 2B
    has_scores 2B '60/3 48/0'
done

# Ada is punctual and Bo late, and Cy has missed 2A. All three hand in 2B together, and 2C alone.
term teams
sheet 2A && upload 1 'Ada Ash' ada 02-01 && upload 2 'Bo Birch' bo 02-09
grades '30/3 15/0' 2A
sheet 2B && upload 11 'Ada Ash' ada 02-15 Red && upload 12 'Bo Birch' bo 02-15 Red && upload 13 'Cy Cedar' cy 02-15 Red
grades '45/0 60/3 45/3' 2A 2B --previous 2A
sheet 2C && upload 21 'Ada Ash' ada 02-22 && upload 22 'Bo Birch' bo 02-22 && upload 23 'Cy Cedar' cy 02-22
grades '100/3 85/0 85/3' --previous 2B

# Di joins for the second lab, which has no free days of its own.
jq 'del(.late_days)' later.json >edited && mv edited later.json
sheet later && upload 32 'Bo Birch' bo 03-03 && upload 34 'Di Dogwood' di 03-03
next_lab '80/0 100/1' --previous 2C

# ---- Decisions ----

term override
sheet 2A 'Due date' && upload 1 'Ada Ash' ada 02-06 '"Monday, 8 February 2027, 11:59 PM"'
upload 2 'Bo Birch' bo 02-06 '"Monday, 1 February 2027, 11:59 PM"'
grades '30/3 24/0' 2A

# Such an upload looks like a fault of the machine. Bo's is left unsettled.
term ungraded
printf '%s\n' name,part,score,reason 'Ada Ash,2A,12,read by hand' >fix.csv
sheet 2A && upload 1 'Ada Ash' ada 02-01 && echo '#error No space left on device' >>"$file"
upload 2 'Bo Birch' bo 02-01 && echo '#error No space left on device' >>"$file"
ends=2 grades '12/3 /3' 2A --corrections fix.csv
sheet 2B && upload 11 'Ada Ash' ada 02-15 && upload 12 'Bo Birch' bo 02-15
grades '42/3 30/3' 2A 2B --previous 2A
remarks 2B not-carried '[["Bo Birch_12"]]'
shows 0 '^confirmed' appeal '2B/reports/Ada Ash_11/student/report.json' --batch 2B

# The first upload has two versions, so it is refused.
term repeated
printf '%s\n' name,score,reason 'Ada Ash,30,as agreed' >total.csv
printf '%s\n' name,part,score,points,accept,reason 'Ada Ash,2A,30,,,as agreed' 'Ada Ash,2B,,-2,,style' 'Ada Ash,2A,,,budget,slow' >part.csv
sheet 2A && upload 1 'Ada Ash' ada 02-01
mkdir "${file%/*}"/{a,b} && mv "$file" "${file%/*}/a" && { cat "$scratch/raft.c" && echo 'int second;'; } >"${file%/*}/b/raft.c"
grades 30/3 2A --corrections total.csv
remarks 2A lowered-total '[]'
sheet 2B && upload 11 'Ada Ash' ada 02-15
grades 30/3 2A 2B --previous 2A
sheet 2C && upload 21 'Ada Ash' ada 02-22
grades 30/3 --previous 2B --corrections total.csv
remarks 2C lowered-total '[["Ada Ash_21"]]'

# With their parts, the rows count once, whether or not they are repeated.
echo name,score,reason >total.csv
shows 0 '' batch --again 2C --corrections total.csv --corrections part.csv
shows 0 '' batch --again 2A --corrections total.csv --corrections part.csv --later
has_scores 2B 58/3
has_scores 2C 98/3
json_has '2B/reports/Ada Ash_11/report.json' '[.corrections[].reason] == ["as agreed", "style"]'

# ---- Stale batches ----

term stale
sheet 2A && upload 1 'Ada Ash' ada 02-06
grades 24/0 2A
sheet 2B && upload 11 'Ada Ash' ada 02-15
grades 54/0 2A 2B --previous 2A
printf '%s\n' name,part,days 'Ada Ash,2A,5' >granted.csv
cp -R . "$scratch/whole"
shows 0 'stale now: 2B;' batch --again 2A --extensions granted.csv
cp 2A/.term.json "$scratch/granted.json"
sheet later && upload 21 'Ada Ash' ada 03-04
next_lab 100/0 --previous 2B
remarks later stale '[[]]'

# The last batch lies elsewhere. A preview lists what the regrade then does, and writes nothing.
mkdir elsewhere && shows 0 '' batch --again later --out elsewhere/later
echo name,days >granted.csv
listing() { find . -type f -exec cksum {} + | sort; }
before=$(listing)
shows 0 '' batch --again 2A --later --check
holds 'three scores would change' test "$(sed -n 's/.*would change from //p' "$out" | paste -sd ,)" = '30 to 24,100 to 70,100 to 70'
holds 'no file has changed' test "$before" = "$(listing)"
shows 0 '' batch --again 2A --later
has_no '^1 graded'
has_scores later 70/0
has_scores elsewhere/later 70/0
shows 0 '^no later batch is stale' batch --again 2A --later
shows 2 'needs --again' batch 2A.d --rubric raft.json --out new --later

# A replaced report is still sealed, and repeats its tests; only the lateness differs now.
shows 1 '^score: 100 there, 70 here' appeal 'later/earlier/Ada Ash_21/1/student/report.json' --batch later
has '^sources: the same'

# A batch that was stale before this regrade is brought up to date, too.
printf '%s\n' name,part,days 'Ada Ash,2B,1' >second.csv
shows 0 'stale now: (later, elsewhere/later|elsewhere/later, later);' batch --again 2B --extensions second.csv
shows 0 '^the later batch later:' batch --again 2A --later
has_no '^the later batch 2B:'

# A moved deadline reaches the rest of its lab. The other lab keeps its rubric, and says so while its days are stale.
sed -i 's/02-01T/02-06T/' raft.json && sed -i 's/"points": 100/"points": 50/' later.json
shows 0 '' batch --again 2A
shows 0 '' batch --again later --out early
remarks early stale-days '[[]]'
shows 0 '' batch --again 2B --later
has_scores 2B 60/3
has_scores later 100/0
has_scores early 50/0
remarks early stale-days '[]'

# ---- The file ----

for damage in 's/"submitted": {/"submitted": {"2A": "noon", /' 's/"submission": "/&x/' 's|raftlab-term/1|raftlab-term/2|' '5q'; do
    sed -i "$damage" 2A/.term.json
    shows 2 '2A/.term.json: .*--again' batch 2B.d 2A 2B --rubric raft.json --previous 2A --check
    shows 0 '' batch --again 2A
done

# Wherever a regrade ends, the record is the old one or the new one. The next batch follows it, or refuses.
cc -D_GNU_SOURCE -shared -fPIC -o "$scratch/failing.so" "$root/tests/e2e/failing_batch.c" || exit 2
for fault in KILL_AT FULL_AT; do
    seen=''
    for n in {1..50}; do
        cd "$scratch" && rm -rf stale && cp -R whole stale && cd stale || exit 2
        said=$(env LD_PRELOAD="$scratch/failing.so" "$fault=$n" "$lab" batch --again 2A --extensions granted.csv -j 1 2>&1; echo "status $?")
        [[ $said != *'status 0' ]] || break

        record=damaged
        cmp -s 2A/.term.json ../whole/2A/.term.json && record=old
        cmp -s 2A/.term.json ../granted.json && record=new
        "$lab" batch --again 2B >"$out" 2>&1
        outcome="$record:$?:$(scores 2B)"
        [[ $outcome =~ ^(old:[02]:54/0|new:2:54/0|new:0:60/3)$ ]]
        fact "$fault=$n gives $outcome" $? "$said"
        seen+=" ${outcome%:*}"

        shows 0 '' batch --again 2A --extensions granted.csv --later
        has_scores 2B 60/3
    done
    holds "$fault has left both records" grep -q 'old:2.*new:0' <(echo "$seen")
done

# ---- The zone and the compiler ----

term zone
mkdir staff class && cp "$scratch/raft.c" class/ada.c
course() { jq -n "{format: \"raftlab-course/1\", secret: \"0123456789abcdef\", $1, labs: {raft: \"raft.json\"}}" >staff/course.json; }
due() { jq ".late_days = 0 | .parts = [.parts[0] | .deadline = \"$1\"]" raft.json >staff/raft.json; }
printf '%s\n' name,submitted 'ada,2027-11-08 23:30' >times.csv

# The clocks went back the day before.
course 'zone: "America/New_York"' && due '2027-11-08 23:59'
shows 0 '' batch class --course staff --submitted times.csv --out grades
has_scores grades 30/
remarks grades input '[]'
due 2027-11-08T23:59:00-04:00
shows 0 '' batch --again grades
has_scores grades 27/
remarks grades input '[[]]'
course 'zone: "Mars/Olympus"'
shows 2 'zone: must be' rubric --course staff
course 'note: ""' && due '2027-11-08 23:59'
shows 2 'deadline: must be' rubric --course staff

term compiler
mkdir class && { cat "$scratch/raft.c" && printf '#ifdef __clang__\n#error only for gcc\n#endif\n'; } >class/ada.c
CC=clang shows 0 '' batch class 2A --rubric raft.json --out grades
json_has grades/reports/ada/report.json '.status == "does not compile" and (.built_with | test("^clang [0-9]+$"))'
CC=gcc shows 0 '^ada is graded again: the compiler is now gcc' batch --again grades
has_scores grades 30/3

# ---- A term that version 0.8 began ----

cd "$scratch" && cp -R --no-preserve=mode "$root/build/stored/f1c6599/term" begun && cd begun || exit 2
sed -i "s|\"/course/term|\"$PWD|" ./*/.batch.json
cp ../stale/later.json .
printf '%s\n' name,submitted {ada,bob},2027-03-02T09:00Z >later.csv
shows 0 '' batch uploads --rubric later.json --submitted later.csv --previous 2B --out later
has_scores later '90/0 90/0'

# Its free days are derived from its uploads, so an extension reaches the next lab while 2B is untouched.
printf '%s\n' name,part,days bob,2A,3 >granted.csv
(umask 077 && seq 32 >staff/seal.key)
shows 0 'stale now: 2B, later;' batch --again 2A --extensions granted.csv
shows 0 '' batch --again later
has_scores later '90/0 100/0'

tally "$root/tests/support/term_people.py" "$lab" 1 "$(exhaustive && echo 12 || echo 3)"
facts_end
