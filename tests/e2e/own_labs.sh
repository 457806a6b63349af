#!/usr/bin/env bash
# needs: plain-kit
#
# A course's own tests and labs (docs/own-labs.md), whose example is course/new-lab.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
export XDG_CACHE_HOME=$scratch/cache
cp -R tests/data/own/. "$scratch"
cd "$scratch" || exit 2

# ---- The template: its solution passes, and its skeleton fails ----

holds 'a course is made' "$lab" new --course fresh
shows 0 'now one of the labs' new --lab sample fresh
shows 0 '^1 passed, 0 failed' test sample --course fresh
shows 1 '^  breaks "sample tickets rise": ' test sample --course fresh --impl fresh/labs/sample/sample.c

thorough || facts_exit

# ---- Tests of the built-in labs ----

shows 0 'TestFollowerReturns, needs 2B, hidden' rubric --course course --lab raft
has 'building the tests'
shows 0 '^3 passed, 0 failed' test own --course course --seeds 3 --policy stall-long --judge
has_no 'building the tests'
mkdir class/bo
sed 's/answer->ok = sync_backup(pb);/answer->ok = true;/' class/ada/kvsrv.c >class/bo/kvsrv.c
holds 'a class is graded by them' "$lab" batch class --course course --lab kvsrv --out grades
has ' 10 of 10  graded  *ada'
has ' 5 of 10  graded  *bo'

cp -R course broken
echo 'int wrong = ;' >broken/tests/typo.c
shows 2 '^tests/typo.c:1:13: error' rubric --course broken --lab raft
sed -i 's|tests/\*\.c|../x.c|' broken/course.json
rejects '\.tests: must be a list of C files in tests/' rubric --course broken --lab raft
echo '{"format": "raftlab-course/1", "labs": {"raft": {}}}' >broken/course.json
shows 0 '^points by part' rubric --course broken
has_no 'building the tests'

# ---- A new lab ----

shows 0 'now one of the labs' new --lab my-lab course
rejects 'exists already' new --lab my-lab course
rejects 'is built in' new --lab raft course
shows 0 'this machine can grade' selftest --course course --lab my-lab
mkdir forgetful
grep -v persister_save_state course/labs/my-lab/solution/my-lab.c >forgetful/my-lab.c
shows 1 'my lab tickets rise' grade --course course --lab my-lab --impl forgetful --report report.json
has 'explain MYLAB1'
shows 1 'replay TestMyLabRestarts .* --course course' test my-lab --course course --impl forgetful
shows 0 'Each ticket is higher' explain last
shows 1 'tester.* calls server 0: Take' replay --log tester
shows 1 '^shrunk to 3 steps ' shrink -o small.json
shows 1 'the same run as on the tape' replay small.tape --course course --impl forgetful
shows 1 'last\.number' why --var last.number -o why.html
shows 2 'needs a Raft' search --impl forgetful --course course --lab my-lab
shows 2 'needs a Raft' play --impl forgetful --course course --lab my-lab

shows 0 'The handout is in' handout given --course course --labs 'raft my-lab' --machines native
expect 1 '^0$' grep -c TestFollowerReturns "given/raftlab/raftlab-$(uname -m)"
expect 0 'PART=' sh -c 'cat given/README.md && make -s -C given/my-lab help && make -s -C given help LABS=my-lab'
has_no 2A
expect 2 'Task 1 of 2: tickets keep rising' make -s -C given/my-lab next
expect 2 'needs a Raft' make -s -C given/my-lab play
cp course/labs/my-lab/solution/my-lab.c given/my-lab
expect 0 'You have finished' make -s -C given/my-lab next
expect 0 'Hand in' make -s -C given/my-lab handin
shows 1 'has, of labs/my-lab/solution/my-lab.c' handout given --course course --labs 'raft my-lab' --check
facts_end
