#!/usr/bin/env bash
# needs: plain-kit
#
# A course folder: what its changes mean, what is refused, and that nothing hidden
# reaches a handout. tests/e2e/term.sh teaches with one from the Debian package.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
root=$PWD
cp -R tests/data/course "$scratch/stored"
cd "$scratch" || exit 2

# ---- A new course changes nothing ----

shows 0 'raftlab handout DEST --course new$' new --course new
shows 2 'is not empty' new --course new
shows 2 'name the folder that holds this file' rubric --course new/course.json
(cd new && "$lab" rubric --course new) 2>&1 | grep -q 'write --course \.$'
fact 'inside the folder, the message names it' $?
shows 0 '^points by part: 2A 20, 2B ' rubric --course new
"$lab" new --course second >"$out"
! cmp -s new/seal.key second/seal.key && ! cmp -s new/course.json second/course.json
fact 'each course has a secret and a key of its own' $?
expect 0 '^600 600 $' sh -c 'stat -c %a new/seal.key new/course.json | tr "\n" " "'
# The staff add rubrics and tests later, with whatever mode their editor chooses.
mkdir -m 755 prepared
(umask 022 && "$lab" new --course prepared && "$lab" new --course third) >"$out"
expect 0 '^700 700 $' sh -c 'stat -c %a prepared third | tr "\n" " "'
holds 'its rubric is the built-in one' diff <("$lab" rubric --course new) <("$lab" rubric --lab raft >printed.json && "$lab" rubric printed.json)

# ---- A course is not overlooked ----

rejects 'a course in new; add --course new, .* --rubrics built-in$' handout forgot
rejects 'a course in new;' autograder forgot
rejects 'a course in new;' handout forgot --check
expect 2 'add --course \.,' env -C stored "$lab" handout "$scratch/forgot"
expect 2 'add --course \.\.,' env -C stored/hidden "$lab" autograder "$scratch/forgot"
mkdir uploads && echo '#error' >uploads/ada.c
rejects 'a course in new; add --course new, .* --rubric built-in$' batch uploads --out forgot
shows 0 '^1 graded' batch uploads TestInitialElection2A --rubric built-in --out on-purpose
shows 0 ' 0 not graded' batch --again on-purpose
holds 'nothing was written' test ! -e forgot
shows 2 'forgot is not a handout' handout forgot --check --rubrics built-in
mkdir -p only/rubric && cp "$root/examples/rubric/course.json" only/rubric
expect 2 'forgot is not a handout' env -C only "$lab" handout forgot --check

# ---- A deadline that has the right form is told what else is wrong ----

mkdir timed
for fault in '2027-03-14 02:30|was skipped' '2027-07-01 23:59 EST|has an abbreviation'; do
    jq --arg due "${fault%|*}" '.zone = "America/New_York" | .labs.raft.deadline = $due' \
        new/course.json >timed/course.json
    rejects "\.labs\.raft\.deadline: '${fault%|*}' ${fault#*|}" rubric --course timed
done

# ---- The stored course. These hold whatever tests a release adds. ----

shows 2 'has several labs; choose one with --lab: 0-warmup raft kvsrv1 lock$' rubric --course stored
shows 2 "has no lab 'kvraft'; its labs: 0-warmup raft " rubric --course stored --lab kvraft
for name in raft kvsrv1 lock; do
    "$lab" rubric --course stored --lab $name --expand >$name.json
done
part() { echo "[.parts[] | select(.name == \"$1\").tests[]]"; }
json_has raft.json '[.title, .secret, .safety_cap] == ["Élections and replication", "the stored course'\''s secret", null]'
json_has raft.json "$(part 2A) | map([.points, .deadline, .late_penalty]) | unique == [[7, \"2027-02-02T04:59:00Z\", 0.25]]"
json_has raft.json "$(part strict) | map([.points, .visibility]) | unique == [[0.5, \"after_published\"]]"
json_has raft.json "$(part strict) | map(.needs) | unique == [\"2A\", \"2B\", \"2C\"]"
json_has raft.json "$(part ours) | map([.points, .visibility, .scenario]) == [[5, \"hidden\", \"$(pwd -P)/stored/hidden/behind.json\"]]"
json_has raft.json "$(part races)[0].races | index(\"TestBackup2B\") and (any(test(\"2D|SwarmThree\")) | not)"
json_has raft.json '[.parts[].name] | index("2D") == null and index("search") == null'
json_has kvsrv1.json '[.secret, .parts[].tests[].points] == ["the stored course'\''s secret", 12]'
json_has lock.json '[.parts[].name] | index("lock") and index("kvsrv1") == null'
if thorough; then
    shows 0 '^==== lab lock' selftest --course stored --seeds 1
    holds 'selftest tries each lab' test "$(grep -c '^this machine can grade' "$out")" = 4
fi

# A later release may lack a member that a course removes.
echo '{"format": "raftlab-course/1", "std": "c23", "labs": {"raft": {"late_days": null}}}' >new/course.json
holds 'null may remove what is not there' diff <("$lab" rubric --course new) <("$lab" rubric --course second)

# A lab's seeds replace the default of a row, but not a number that is fixed. A part's win over both.
echo '{"format": "raftlab-course/1", "labs": {"raft": {"seeds": 100, "parts": {"swarm": {"seeds": 7}}}}}' >new/course.json
seeds_of() { echo "(.seeds as \$top | .parts[].tests[] | select(.test == \"$1\") | .seeds // \$top)"; }
"$lab" rubric --course new --expand >changed.json
"$lab" rubric --course second --expand >unchanged.json
json_has changed.json "[$(seeds_of TestFigure8Unreliable2C), $(seeds_of TestContractLongLog), $(seeds_of TestSwarmThree)] == [100, 1, 7]"
json_has unchanged.json "$(seeds_of TestFigure8Unreliable2C) == 8"

# ---- Mistakes ----

# refused <message> <content of course.json>: one line, and status 2.
refused() {
    mkdir -p wrong/hidden && cp stored/hidden/behind.json wrong/hidden
    printf '%s' "$2" >wrong/course.json
    rejects "^raftlab: wrong/$1" rubric --course wrong
}
top='{"format": "raftlab-course/1",'
raft() { refused "$1" "$top \"labs\": {\"raft\": $2}}"; }

shows 2 "'stored/course.json' is not a folder with a course.json" rubric --course stored/course.json
shows 2 '--course and --rubric both' grade --course stored --rubric raft.json
shows 2 '--course and --rubrics both' handout made --course stored --rubrics .
refused 'course.json:1:0: ' ''
refused 'course.json: .format: must be' '[]'
refused '.*reads raftlab-course/1, not raftlab-course/2; upgrade' '{"format": "raftlab-course/2", "new": 1}'
refused 'course.json: .labs: must be an object' "$top \"labs\": [\"raft\"]}"
refused ".*no lab 'shard'; labs: 0-warmup raft " "$top \"labs\": {\"shard\": {}}}"
refused 'course.json: .seeds: unknown member' "$top \"seeds\": 1}"
refused 'course.json: .secret: must be at least 16' "$top \"secret\": \"short\"}"
raft 'course.json: .labs.raft: must be an object' true
raft 'none.json: ' '"none.json"'
raft 'course.json: .labs.raft.safety_cop: unknown member' '{"safety_cop": null}'
raft 'course.json: .labs.raft.parts: must be an object' '{"parts": []}'
raft '.*parts.2a: the lab has no such part.*its parts: 2A 2B' '{"parts": {"2a": {"points": 1}}}'
raft '.*parts.2E: the lab has no such part' '{"parts": {"2E": null}}'
raft 'course.json: .labs.raft.parts.2B.deadline: must be' '{"parts": {"2B": {"deadline": "Friday"}}}'
raft '.*parts.2B.tests\[0\].test: .TestNone. is not a test' '{"parts": {"2B": {"tests": [{"test": "TestNone"}]}}}'
raft '.*parts: no test is left' '{"parts": {"2A": null, "2B": null, "2C": null, "2D": null}}'
ours='"points": 1, "tests": [{"scenario": "hidden/behind.json"}]'
raft '.*parts.ours: it needs part 2D, which is left out' "{\"parts\": {\"2D\": null, \"ours\": {\"needs\": \"2D\", $ours}}}"
raft 'hidden/behind.json is visible in part ours' "{\"parts\": {\"ours\": {$ours}}}"

# ---- Handouts ----

handout=(handout made --course stored --machines native --labs raft --tests 'TestInitialElection2A TestBasicAgree2B')
mkdir made && echo mine >made/README.md
shows 2 '^raftlab: made exists and is no empty folder' "${handout[@]}"
shows 2 '^raftlab: made exists and is no empty folder' autograder made --course stored --lab raft
expect 0 '^mine$' cat made/README.md
rm -r made
if thorough; then
    shows 2 'is among the files that students get' handout stored/students/lock --course stored
    shows 2 "the course has no lab 'kvsrv'" handout made --course stored --labs kvsrv
    mkdir stored/students/Raft
    shows 2 'students/Raft is not named after a lab of the course' "${handout[@]}"
    rmdir stored/students/Raft
    ln -s ../../hidden/behind.json stored/students/raft/example.json
    shows 2 'students/raft/example.json must be a readable file or folder, and not a link' "${handout[@]}"
    rm stored/students/raft/example.json
fi

mkdir stored/students/lock stored/students/raft/'more notes'
echo 'for a later week' >stored/students/lock/README.md
echo 'Office hours are on Monday.' | tee stored/students/{README.md,raft/README.md~} >stored/students/raft/'more notes'/-a.txt
{ echo '/* Our own first line. */' && cat "$root/course/labs/raft/raft.c"; } >stored/students/raft/raft.c
shows 0 '^raft: 2 of [0-9]+ tests' "${handout[@]}"
has '^from the course: raft/more notes/-a.txt$'
for file in README.md raft/{README.md,raft.c,'more notes'/-a.txt}; do
    holds "$file is the course's" cmp "stored/students/$file" "made/$file"
done
! grep -rlE "stored course|short log loses|behind\.json|later week" made >"$out" && [ ! -e made/raft/README.md~ ]
fact 'the secret, the hidden scenario, a later lab and a backup stay behind' $?

thorough || facts_exit

check=(handout made --check --course stored)
shows 0 'none is there' "${check[@]}"
jq . stored/hidden/behind.json | sed 's/$/\r/' >made/raft/try-this.json
cp stored/course.json made/notes
cp "$root/course/labs/raft/stages/raft.c" made/raft
shows 1 '^raft/try-this.json is a copy of behind.json, which is hidden' "${check[@]}"
has '^notes has the secret of a rubric'
has '^raft/raft.c has, of course/labs/raft/stages/'
shows 2 'stored is not a handout' handout stored --check --course stored

mv made/raft/try-this.json stored/students/raft && rm -r made
shows 2 'would give something away; nothing is written' "${handout[@]}"
holds 'so there is no folder' test ! -e made
facts_end
