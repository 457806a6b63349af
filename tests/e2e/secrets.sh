#!/usr/bin/env bash
# needs: kit mutants/raft/01-*.so
#
# Neither a student's feedback nor a tape gives away the staff's seeds, tests or parts.
set -u
cd "$(dirname "$0")/../.." || exit 2
export TMPDIR=/tmp # every account must be able to reach the folders of some cases
. tests/support/facts.sh
root=$PWD
raft=$root/tests/plugins/compact/raft.c
helpers=(course hiding_course names_nothing_hidden open_folder has_mode seeds_of preview)

before_each_case() { cd "$case_folder" || exit 2; }

# course <members of Raft's rubric>
course() {
    mkdir -p staff/uploads && (umask 077 && seq 32 >staff/seal.key)
    echo '{"format": "raftlab-course/1", "secret": "the covert base of all seeds", "labs": {"raft": "raft.json"}}' >staff/course.json
    echo "{\"seeds\": 1, \"points\": 10, $1}" >staff/raft.json
}

# ---- Seeds ----

seeds_of() { jq -r '.tests[].runs[]?.seed' "$@" | sort -u; }

# preview <deadline>: builds its autograder, and grades as that does, into the folder of this name.
preview() {
    shows 0 '^gradescope, raft' autograder "made-$1" --course staff --deadline "$1"
    unzip -q "made-$1/gradescope.zip" -d "zip-$1"
    expect 0 '^total ' "zip-$1/raftlab/raftlab" grade --impl "$raft" --rubric "zip-$1/raftlab/rubrics/raft.json" \
        --seal "zip-$1/seal.key" --out "$1"
}

an_autograder_has_seeds_of_its_own() {
    course '"parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A"}, {"test": "TestReElection2A", "visibility": "hidden"}]},
        {"name": "2B", "tests": [{"test": "TestBasicAgree2B"}]}]'
    preview 2A
    holds "the zip lacks the course's secret" test -z "$(grep -rla covert zip-2A)"
    shows 0 '^confirmed' appeal 2A/student/report.json --impl "$raft" --rubric zip-2A/raftlab/rubrics/raft.json --seal staff/seal.key

    mkdir staff/uploads/2A && cp "$raft" staff/uploads/2A/ada.c
    shows 0 '^1 graded' batch staff/uploads/2A 2A --course staff --out batch -j 1
    shows 0 '^1 graded' term staff -j 1
    holds 'each has two seeds that no other has' \
        test "$(seeds_of {2A,batch/reports/ada,staff/grades/2A/reports/ada}/report.json | wc -l)" = 6

    thorough || return
    preview 2B
    holds 'the next deadline has another' test "$(seeds_of {2A,2B}/report.json | wc -l)" = 3
    mv 2A first && rm -r made-2A zip-2A
    preview 2A
    holds 'a second build has the same seeds' diff <(seeds_of first/report.json) <(seeds_of 2A/report.json)
}

# ---- Tapes ----

open_folder() { umask 022 && chmod 755 "$scratch" .; }

# has_mode <mode> <file...>
has_mode() {
    local file
    for file in "${@:2}"; do
        expect 0 "^$1\$" stat -c %a "$file"
    done
}

a_tape_is_as_private_as_its_scenario() {
    open_folder
    install -m 644 "$root/examples/course/hidden/stale-candidate.json" open.json
    install -m 600 open.json closed.json
    mkdir -m 700 folder && cp open.json folder

    shows 0 '' replay open.json --seed 1 --tape open.tape --trace open.jsonl
    shows 0 '^picture' view open.tape
    has_mode 644 open.{tape,jsonl,html}

    shows 0 '' replay closed.json --seed 1 --tape closed.tape --trace closed.jsonl
    shows 0 '' run folder/open.json --seeds 1 --tape folder.tape
    has_mode 600 closed.{tape,jsonl} folder.tape

    shows 0 '' replay closed.tape --tape again.tape
    shows 0 '^picture' view closed.tape
    holds 'it is exported' "$lab" view closed.tape --format perfetto -o perfetto.json
    has_mode 600 again.tape closed.html perfetto.json

    shows 0 '' replay closed.json --seed 1 --tape open.tape
    has_mode 600 open.tape
}

what_explains_a_private_failure_is_private() {
    local mutant=("$root"/build/plain/mutants/raft/01-*.so)
    open_folder
    install -m 600 "$root/examples/course/hidden/stale-candidate.json" closed.json

    shows 1 '^picture' why closed.json --seed 1 --impl "${mutant[0]}"
    expect 1 '^picture' "$lab" shrink closed.json --seed 1 --impl "${mutant[0]}"
    has_mode 600 why.html shrunk.*
}

a_hunt_is_as_private_as_its_known_scenarios() {
    open_folder
    shows 0 '^hunting' hunt --impl "$raft" --seeds 1 -j 1 -o open
    install -m 600 open/findings.json known.json
    shows 0 '^hunting' hunt --impl "$raft" --seeds 1 -j 1 -o closed --known known.json
    has_mode 644 open/findings.json
    has_mode 600 closed/findings.json
}

a_tape_is_as_private_as_the_test_of_a_course() {
    open_folder
    cp -R --no-preserve=mode "$root/tests/data/own/course" staff

    shows 0 '' test TestFollowerReturns --course staff --seeds 1 --tape open.tape
    chmod 700 staff
    shows 0 '' test TestInitialElection2A --course staff --seeds 1 --tape ours.tape
    has_mode 644 open.tape ours.tape

    shows 0 '' test TestFollowerReturns --course staff --seeds 1 --tape closed.tape
    shows 0 '' replay open.tape --course staff --tape again.tape
    has_mode 600 closed.tape again.tape
}

# ---- Parts ----

# Each hidden name has the word "covert". A visible test waits for a hidden gate, and another for a whole hidden part.
hiding_course() {
    cp "$root/examples/course/hidden/stale-candidate.json" covert-scenario.json
    course '"parts": [
        {"name": "2A", "tests": [{"test": "TestInitialElection2A"}, {"test": "TestManyElections2A", "visibility": "hidden"}]},
        {"name": "covert-gate", "visibility": "hidden", "tests": [{"test": "TestBasicAgree2B", "gate": "TestBasicAgree2B"}]},
        {"name": "covert-later", "visibility": "after_published", "tests": [{"scenario": "../covert-scenario.json"}]},
        {"name": "2B", "tests": [{"test": "TestFailAgree2B", "needs": "covert-gate"},
                                 {"test": "TestReElection2A", "needs": "covert-later"}]}]'
}

# names_nothing_hidden <file or folder...>: the law, for the names of files and for their contents.
names_nothing_hidden() {
    holds "nothing hidden is named in $*" \
        test -z "$({ find "$@" && find "$@" -type f -exec cat {} +; } | grep -aE 'covert|TestManyElections2A|TestBasicAgree2B')"
}

no_format_names_a_hidden_test_or_part() {
    local name
    hiding_course
    "$root/tests/stages/cut.sh" raft 2A >elects.c
    cp "$raft" passes.c

    shows 1 'covert-gate' grade --course staff --impl elects.c --out elects -j 1
    shows 0 'covert-gate' grade --course staff --impl passes.c --out passes -j 1
    json_has elects/report.json '[.tests[].why // empty | select(test("part covert"))] | length == 2'
    for name in elects passes; do
        holds 'all formats are there' ls $name/student/{feedback.txt,report.json,result.json,junit.xml,results.tap}
        names_nothing_hidden $name/student $name/results.json
        json_has $name/student/report.json '[.tests[].part] == ["2A", "2A", "(not shown)", "(not shown)", "2B", "2B"]'
    done
    shows 0 '^confirmed' appeal elects/student/report.json --course staff --impl elects.c
}

no_correction_names_a_hidden_part() {
    hiding_course
    mkdir -p staff/uploads/raft/refused && cp "$raft" staff/uploads/raft/red.c && echo text >staff/uploads/raft/refused/notes.pdf
    printf '%s\n' name,team ada,red bob,red absent, refused, >staff/uploads/raft/teams.csv
    printf '%s\n' name,deadline,part,points,score,reason red,raft,covert-gate,-1,,style red,raft,2A,-1,,layout \
        bob,raft,covert-later,-2,,late ada,raft,,1,,thanks {absent,refused},raft,covert-gate,,5,mail >staff/decisions.csv

    shows 0 '' term staff -j 1
    unzip -q staff/grades/raft/feedback.zip -d feedback
    names_nothing_hidden feedback staff/grades/raft/{people,reports/*/student}
    expect 0 'for part 2A, .*layout' cat staff/grades/raft/{people/*,reports/*/student}/feedback.txt
    has 'not shown.*style'
    has 'not shown.*late'
    counted 'corrections without tests' "$(grep -c '^the staff set the score to 5: mail' "$out")" 2
    has 'for part raft, .*thanks'
}

run_cases "$@"
