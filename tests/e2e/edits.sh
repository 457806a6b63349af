#!/usr/bin/env bash
# needs: kit
#
# An instructor's edit does what it says, or raftlab says why not.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
root=$PWD
cd "$scratch" || exit 2
mkdir -p staff/hidden

# course <changes to the lab raft> [secret]
course() {
    printf '{"format": "raftlab-course/1", "secret": "%s", "labs": {"raft": %s}}' \
        "${2:-5c1d0e7a9b3f48d2a6e1c4b7f0938d25}" "$1" >staff/course.json
}

# parts <members of "parts">: also writes the expanded rubric to rubric.json.
parts() {
    course "{\"seeds\": 1, \"parts\": {$1}}"
    "$lab" rubric --course staff --expand >rubric.json 2>"$out"
}

# refused <message> <members of "parts">
refused() {
    parts "$2"
    rejects "$1" rubric --course staff
}

rows() { echo "[.parts[] | select(.name == \"$1\").tests[]]"; }
gates() { echo "$(rows "$1") | map(select(.gate).test)"; }
only_2A='"2B": null, "2C": null, "2D": null, "contract": null, "strict": null'

# ---- One test, and a total ------------------------------------------------------

# Its heartbeats are too frequent for TestCount2B, and for nothing else.
"$root/tests/stages/cut.sh" raft 2B | sed 's/HEARTBEAT_MS = 100/HEARTBEAT_MS = 20/' >chatty.c
holds 'the Raft builds' "$lab" build chatty.c -o chatty.so

# earns <points> <maximum> <changes to part 2B>
earns() {
    parts "\"2C\": null, \"2D\": null, \"races\": null, \"2B\": $3"
    "$lab" grade --course staff --impl chatty.so --seeds 1 --no-judge --report report.json >"$out"
    json_has report.json "[.score, .max_score] == [$1, $2]"
}
earns 84 86 '{}'
earns 84 84 '{"tests": [{"test": "TestCount2B", "points": 0}, {"test": "2B"}]}'
earns 84 84 '{"TestCount2B": null}'

parts '"2B": {"TestCount2B": 0, "TestBackup2B": {"points": 7.5}}, "strict": {"TestStrictSplitVote": null}'
json_has rubric.json "$(rows 2B) | INDEX(.test) | [.TestCount2B.points, .TestBackup2B.points] == [0, 7.5]"
json_has rubric.json "$(gates 2B) == [\"TestBasicAgree2B\"]"
json_has rubric.json "$(rows strict) | INDEX(.test) | .TestStrictSplitVote == null and .TestStrictOldLeader.points == 0.84"
parts '"2B": {"TestBackup2B": null}'
json_has rubric.json "$(rows races)[0].races | index(\"TestBackup2B\") == null and length == 6"

parts '"2A": {"total": 40}'
json_has rubric.json "$(rows 2A) | map(.points) == [$("$lab" rubric --lab raft --expand | jq "$(rows 2A) | map(2 * .points) | join(\",\")" -r)]"
json_has rubric.json "$(gates 2A) | length == 2"
# A total holds for the tests that are left, and a test keeps the points that it is given.
parts '"2D": null, "strict": {"total": 33.33, "TestStrictSplitVote": 5, "TestStrictOldLeader": null}'
json_has rubric.json "$(rows strict) | (map(.points) | add * 100 | round) == 3333 and INDEX(.test).TestStrictSplitVote.points == 5"
echo '{"parts": [{"name": "x", "total": 9, "tests": [{"test": "TestStrictOldLeader"}, {"search": 9, "points": 2}]}]}' >own.json
shows 0 '^x +6 .* search$' rubric own.json

parts '"2B": {"TestBasicAgree2B": null, "gate": "TestFailAgree2B"}'
json_has rubric.json "$(gates 2B) == [\"TestFailAgree2B\"]"
parts '"2B": {"tests": [{"test": "2B", "gate": "TestRejoin2B"}]}'
json_has rubric.json "$(gates 2B) == [\"TestRejoin2B\"]"
parts '"2B": {"tests": [{"test": "TestBackup2B"}]}'
shows 0 'warning: .* part 2B has no gate' rubric --course staff
refused 'parts.2B: TestBasicAgree2B is its gate' '"2B": {"TestBasicAgree2B": null}'
refused 'parts.2B: "gate" must name tests of this part' '"2B": {"gate": "TestPersist12C"}'
refused 'parts.2A: TestCount2B is a test of part 2B' '"2A": {"TestCount2B": null}'
refused 'parts.2B.TestCont2B: unknown member' '"2B": {"TestCont2B": null}'
refused "parts.2B.TestCount2B: must be the test's points" '"2B": {"TestCount2B": {"seeds": 1}}'
refused 'parts.2B.total: cannot be combined with points' '"2B": {"total": 5, "points": 1}'
refused 'parts.2B: the tests that it names have 6 points, .* of 5$' '"2B": {"total": 5, "TestCount2B": 6}'

# ---- Hand-written JSON -------------------------------------------------------------

parts '"2A": {"points": 3}'
course '{"seeds": 1.0, // for now
    /* "parts": {}, */ "parts": {"2A": {"points": 3.0,},},}'
holds 'a course may have comments, last commas and 3.0' \
    diff rubric.json <("$lab" rubric --course staff --expand)
printf '// ours\n{"parts": [ /* one\n two */\n{"name": "2A", "tests": [{"test": "2A"},]},\n]}' >own.json
shows 0 '^points by part: 2A 20$' rubric own.json
sed -i 's/"name":/"name"/' own.json
rejects '^raftlab: own.json:4:' rubric own.json
cat >staff/extra.json <<'END'
// Does "steps": [ here confuse the count of lines?
{"format": "raftlab-scenario/1", "title": "two elections // in a row", "servers": 3.0,
 "steps": [ /* {"do": "nothing"},
    */ {"do": "elect", "server": 0.0, "with": [1,]},
    {"do": "elect", "server": 2, "with": [1]},
]}
END
shows 0 '^1 passed, 0 failed$' run staff/extra.json --seeds 1
sed 's/"server": 2/"server": 2.5/' staff/extra.json >wrong.json
rejects 'wrong.json:5: .*must be the number of a server' run wrong.json
cat >history.json <<'END'
// A get that misses a put.
{"history": "raftlab", "version": 1.0, "model": "kv",}
{"client": 1.0, "call": 1, "return": 2, "f": "put", "key": "x", "value": "y"} // done
{"client": 1, "call": 3, "return": 4, "f": "get", "key": "x", "value": ""}
END
shows 1 'not linearizable' lincheck history.json

# ---- Tables -------------------------------------------------------------------------

mkdir class && "$root/tests/stages/cut.sh" raft 2A >class/ada.c
echo '{"seeds": 1, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "points": 10}]}]}' >one.json
printf '%s\n' name,login,team 'Ada Ash,ada,red' 'Di Dogwood,di,red' Total,2, $'\x60\x60\x60' >class.csv
batch=(batch class --rubric one.json --class class.csv --corrections corrections.csv --out grades)
scores() { cut -d, -f 3 grades/grades.csv | tail -n +2 | sort -n | xargs; }

printf '%s\n' login,points,reason 'ada,-5,missed the interview' Total,-5, >corrections.csv
shows 0 '' "${batch[@]}"
has_no 'Total|note:'
has '^for the staff: tell Ada Ash why their score is 5; the feedback of ada says 10$'
expect 0 '^5 10$' scores
holds 'neither the total nor the fence is a student' test "$(wc -l <grades/grades.csv)" = 3
expect 0 ',10,.*Di Dogwood' cat grades/grades.csv
mv corrections.csv personal.csv && echo login,points,reason >corrections.csv
shows 0 '^the score of Ada Ash has changed from 5 to 10; they have no separate score now$' "${batch[@]}"
has_no 'score of Di'
sed s/login/name/ personal.csv >corrections.csv
shows 0 "corrections.csv:2: note: 'ada' names a submission, so this row corrects all of Ada Ash, Di Dogwood" "${batch[@]}"
expect 0 '^5$' scores
printf '%s\n' name,submitted ada,46419.875 >times.csv
shows 2 "times.csv:2: '46419.875' is a spreadsheet's serial number" "${batch[@]}" --submitted times.csv

# ---- Warnings, and the self-test ------------------------------------------------------

course "{\"parts\": {$only_2A}}"
shows 0 ' points$' rubric --course staff
has_no warning
course '{}' "$(jq -r .secret "$root/examples/course/course.json")"
shows 0 "warning: .* has the manual's sample secret" rubric --course staff
shows 0 '^seeds from' grade TestInitialElection2A --course staff --seeds 1 --impl chatty.so
echo '{"format": "raftlab-course/1", "labs": {"raft": {}}}' >staff/course.json
shows 0 'warning: .* has no secret' rubric --course staff
course '{"late_penalty": null, "deadline": "2027-02-01T23:59:00-05:00"}'
shows 0 'warning: .* late work earns nothing; write 0 for no penalty' rubric --course staff

# No Raft without pre-vote keeps its leader here.
cat >staff/hidden/chain.json <<'END'
{"format": "raftlab-scenario/1", "title": "one link of the leader breaks", "servers": 3, "steps": [
    {"do": "time_out", "server": 0},
    {"do": "wait", "ms": 1000},
    {"do": "link", "from": 0, "to": 2, "state": "cut", "both": true},
    {"do": "expect", "what": "a commit", "ms": 5000},
    {"do": "expect", "what": "no new leader", "ms": 5000}]}
END
parts "$only_2A"
shows 0 '^raftlab: warning: staff/hidden/chain.json is never run' rubric --course staff
parts "$only_2A"', "ours": {"needs": "2A", "points": 5, "visibility": "hidden", "tests": [{"scenario": "hidden/chain.json"}]}'
shows 1 '^this rubric is not ready; the reference fails chain.json$' selftest --course staff
has_no 'this machine|never run'

# ---- Handouts -------------------------------------------------------------------------

parts "$only_2A"', "extra": {"needs": "2A", "points": 5, "tests": [{"scenario": "extra.json"}]}'
mkdir -p staff/students/raft/{handin,build} solution
cp "$root/course/labs/raft/stages/raft.c" solution
zip -qj staff/students/raft/handin/raft.zip solution/raft.c
cp solution/raft.c staff/students/raft/build
handout=(handout --course staff --machines native)
shows 0 'none is there' "${handout[@]}" made --tests '2A extra'
has_no 'from the course'
holds 'the warning of the course is shown once' test "$(grep -c 'never run' "$out")" = 1
holds 'what make has written stays behind' test ! -e made/raft/handin -a ! -e made/raft/build
cp class/ada.c made/raft/raft.c
expect 0 '^pass .*extra.json' make -s -C made/raft test PART=extra SEEDS=1
has '^1 passed, 0 failed$'
shows 2 "no test or part 'extar'" "${handout[@]}" other --tests '2A extar'

rm -r made/raft/{raft.c,build}
zip -qj made/raft/notes.docx solution/raft.c
tar -czf made/raft/old.tar.gz solution
zip -qj inner.zip staff/hidden/chain.json && tar -cf made/raft/outer.tar inner.zip
zip -qj -P password made/raft/locked.zip solution/raft.c
shows 1 '^raft/notes.docx/raft.c has, of course/labs/raft/stages/' handout made --check --course staff
has '^raft/old.tar.gz/content/solution/raft.c has, of course/labs/raft/stages/'
has '^raft/outer.tar/inner.zip/chain.json is a copy of chain.json'
has '^raft/locked.zip is an archive that cannot be opened'

thorough || facts_exit

shows 0 'none is there' "${handout[@]}" first --tests 2A
holds 'a scenario that was not named is withheld' test -z "$(grep -rl 'two elections //' first)"
shows 0 '^gradescope, raft: 4 of 4 tests, 25 of 25 points' autograder graders --course staff --tests '2A extra'
facts_end
