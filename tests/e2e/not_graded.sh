#!/usr/bin/env bash
# needs: kit
#
# A fault of the machine leaves a correct submission without a score, rather than
# with 0 points: in grade, in batch and in both autograders.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
lacking=$PWD/tests/support/lacking.sh
home=$scratch/autograder
terms=(TestInitialElection2A --seeds 1)
mkdir -p "$home"/{source,submission,results}
cp examples/raft/raft.c "$home/submission"

for fault in chdir stacks; do
    run=("$fault" "$lab")
    lab=$lacking shows 2 'not graded' "${run[@]}" grade "${terms[@]}" \
        --impl examples/raft/raft.c --out "$scratch/$fault"
    json_has "$scratch/$fault/report.json" '.status == "not graded"'
    ! grep -rE 'score|points' "$scratch/$fault" >"$out"
    fact "$fault: no file has a score" $?

    lab=$lacking shows 2 '1 not graded' "${run[@]}" batch "$home/submission" "${terms[@]}" \
        --out "$scratch/grades"
    cp "$scratch/grades/grades.csv" "$out"
    has '^raft,not graded,,5,,'
done
shows 0 ' 5 of 5 ' batch "$home/submission" "${terms[@]}" --out "$scratch/grades"

# ---- A compiler that works, but not on the labs' headers ----

# damage <root of the headers>
damage() { echo '#include <absent.h>' >>"$1/raftapi/raftapi.h"; }

damaged=$scratch/damaged
mkdir "$damaged" && tools/manifest.sh handed-out | (cd build/include && xargs cp --parents -t "$damaged")
cp -r "$lab" build/gen/rubrics "$damaged" && damage "$damaged"
lab=$damaged/raftlab shows 2 '1 not graded' batch "$home/submission" "${terms[@]}" --out "$scratch/none"
expect 0 '^raft,not graded,,5,,' cat "$scratch/none/grades.csv"

thorough || facts_exit

lab=$damaged/raftlab shows 2 'absent\.h' grade "${terms[@]}" --impl "$home/submission" --out "$scratch/alone"
json_has "$scratch/alone/report.json" '.status == "not graded" and (has("score") | not)'
lab=$damaged/raftlab shows 2 '^not checked +raft' batch "$home/submission" "${terms[@]}" --check
for source in examples/raft/raft.c tests/zoo/objects/raft.cpp; do
    lab=$damaged/raftlab shows 2 'absent\.h' build $source -o "$scratch/none.so"
    has_no "$source:[0-9]"
done

# ---- The autograders ----

echo '{"created_at": "2027-01-31T14:22:32-07:00"}' >"$home/submission_metadata.json"
make -s -o kit autograder DEST="$scratch/made" TESTS=TestInitialElection2A >"$out" 2>&1 &&
    unzip -q "$scratch/made/gradescope.zip" -d "$home/source"
fact "make autograder" $?
sed -i "s,/autograder/,$home/,g" "$home/source/run_autograder"

# Each takes the fault to run under.
gradescope() { "$lacking" "$1" bash "$home/source/run_autograder" >"$out" 2>&1; }
classroom() (
    cd "$home/submission" &&
        "$lacking" "$1" python3 "$scratch/made/classroom50/autograder.py" >"$out" 2>&1
)

# raftlab works around this one.
gradescope close_range
json_has "$home/results/results.json" '.score == 5'
classroom close_range
json_has "$home/submission/result.json" '.score == 5'

# Gradescope moves the due date of a student who has an extension.
cat >"$home/submission_metadata.json" <<'END'
{"created_at": "2027-02-04T14:22:32-08:00", "assignment": {"due_date": "2027-02-01T20:59:00-08:00"},
 "users": [{"assignment": {"due_date": "2027-02-03T20:59:00-08:00"}}]}
END
rubric=$home/source/raftlab/rubrics/raft.json
jq '.parts[].tests[] += {deadline: "2027-02-01T20:59:00-08:00", late_penalty: 0.2}' "$rubric" >"$out" &&
    cp "$out" "$rubric"
gradescope close_range
json_has "$home/results/results.json" '.score == 4'

! gradescope stacks && [ ! -e "$home/results/results.json" ]
fact "Gradescope gets no score" $?
has 'not graded'
! classroom stacks && [ ! -e "$home/submission/result.json" ]
fact "Classroom 50 gets no score" $?
has 'not graded'

damage "$home/source/raftlab" && damage "$scratch/made/classroom50/raftlab"
! gradescope close_range && [ ! -e "$home/results/results.json" ]
fact "Gradescope gets no score if no file compiles" $?
has 'absent\.h'
! classroom close_range && [ ! -e "$home/submission/result.json" ]
fact "nor does Classroom 50" $?
has 'absent\.h'
facts_end
