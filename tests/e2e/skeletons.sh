#!/usr/bin/env bash
# needs: plain-kit
#
# A check that did not run has not passed: a handout grades its skeletons and objects to
# what it cannot search, make handin loads what it wrote, and missing points are named.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CXX
export XDG_CACHE_HOME=$scratch/cache
root=$PWD folder=c/labs/sample
cd "$scratch" || exit 2

# The lab has two servers, each with a file and a part of its own.
"$lab" new --course c >/dev/null && "$lab" new --lab sample c >/dev/null
as_other() { sed '/#include/!s/sample/other/g; s/Take/Draw/g; s/Sample/Other/g' "$@"; }
as_other $folder/sample.c >$folder/other.c
as_other $folder/solution/sample.c >$folder/solution/other.c
grep '^SERVER' $folder/sample.h | as_other >declarations
sed -i '/^SERVER_RPC/r declarations' $folder/sample.h
cat >test.c <<'T'
LAB_TEST(TestSample, "a sample ticket", .servers = 1, .part = "sample", .kinds = {"sample"})
{
    struct ticket ticket = {0};
    call_server(c, 0, Take, &(struct nothing){0}, &ticket);
    REQUIRE(c, ticket.number > 0, positive, "the ticket is 0");
}
T
{
    printf '#include "%s"\n' labapi/test_more.h labs/sample/sample.h
    echo 'LAB_RULE(positive, "SAMPLE1", "a ticket is positive", "the server does nothing");'
    cat test.c && as_other test.c
} >$folder/tests/tickets.c
echo '{"format": "raftlab-lab/1", "skeleton": ["sample.c", "other.c"]}' >$folder/lab.json
echo '{"seeds": 12, "parts": [{"name": "first", "tests": [{"test": "TestSample", "points": 60}]},
    {"name": "second", "tests": [{"test": "TestOther", "points": 40}]}]}' >$folder/rubric.json
cp $folder/sample.c unsolved.c

# course [members] [changes to the lab]
course() {
    echo "{\"format\": \"raftlab-course/1\", \"secret\": \"the seeds of this test\", ${1:+$1,}
        \"labs\": {\"sample\": {${2:-}}, \"kvsrv1\": {}, \"lock\": {}}}" >c/course.json
}

# answering <expression>: a skeleton that resembles no solution, and returns this ticket.
answering() { sed "s|(void)reply;|reply->number = $1;|; 1a #include <stdlib.h>" unsolved.c; }

handout=(handout h --course c --labs sample --machines native)
check=(handout h --course c --check)

# ---- A grade without a run ----

only_races=(races --seeds 1 --impl "$root/build/plain/raft.so")
shows 3 'so nothing was tested$' grade "${only_races[@]}"
shows 1 '^NO +the solution passes' selftest "${only_races[@]}"

# ---- One thing that cannot be searched is enough for an objection ----

course
mkdir -p h/{raftlab/rubrics,sample} && cp $folder/{sample,other}.c h/sample
"$lab" rubric --expand --course c --lab sample | jq 'del(.secret)' >h/raftlab/rubrics/sample.json

zip -qj -P password h/answers.zip $folder/solution/sample.c
shows 1 '^answers.zip ' "${check[@]}"
rm h/answers.zip

ln -s ../$folder/solution h/answers
shows 1 '^answers ' "${check[@]}"
rm h/answers

holds 'without them, the check passes' "$lab" "${check[@]}"
rm -r h

# ---- Points that a skeleton earns ----

answering 1 | as_other >$folder/other.c
shows 2 '^sample: the skeleton earns 40 of 100 points \(second 40\) with all seeds$' "${handout[@]}"
has '^    "given_parts": \["sample/second"\]$'
has_no 'none is there'
holds 'nothing is written' test ! -e h

thorough || facts_exit

course '"given": ["sample/other.c"]'
shows 0 '^sample: the skeleton earns 40 of 100 points \(second 40\) with one seed$' "${handout[@]}"
[ -d h ] || facts_exit

# ---- make handin, with a compiler that a grade does not use ----

handin() { CC='cc -O1' make -s -C h/sample handin "$@"; }
expect 0 '^Hand in sample/handin/sample.zip$' handin
has 'so your compiler is used'
printf '#include <sys/socket.h>\nint probe(void) { return socket(AF_UNIX, SOCK_STREAM, 0); }\n' >h/sample/more.c
expect 2 'cannot be simulated: socket' handin
holds 'so there is nothing to upload' test ! -e h/sample/handin
echo 'int size = SIZE;' >h/sample/more.c
expect 2 'SIZE.* undeclared' handin CFLAGS=-DSIZE=1
rm h/sample/more.c
"$lab" new --lab lock mine >/dev/null
CC='cc -O1' expect 0 '^Hand in lock/' make -s -C mine/lock handin

# ---- A handout that is checked again ----

# The search takes longest for the programs, which the rest does not need.
mv h/raftlab theirs && mkdir h/raftlab && cp -R theirs/rubrics h/raftlab
rm -r h/sample/build

answering 1 >h/sample/sample.c
course '"given": ["sample/other.c"], "given_parts": ["sample/frist"]'
shows 1 '^students would get points in sample/first without any work$' "${check[@]}"
has '^Warning: given_parts names sample/frist, but'
has 'earns 100 of 100 points'

# This one passes with the first seed, but not with all.
answering 'rand() % 2 == 0' >h/sample/sample.c
shows 0 'earns 40 of 100 points \(second 40\) with all seeds' "${check[@]}"

{ answering 1 && echo 'int typo('; } >h/sample/sample.c
shows 1 '^the skeleton of sample does not compile or load$' "${check[@]}"
has '^sample.c:[0-9:]+ error'
cp unsolved.c h/sample/sample.c

course '"given_parts": "sample/first"'
rejects 'given_parts: must be a list' "${check[@]}"

# On the skeleton of kvsrv1, no lock would earn anything.
course '"given": ["sample/other.c", "lock/lock.c"], "given_parts": ["sample/first"]'
mkdir h/{kvsrv1,lock} && cp "$root/course/labs/kvsrv1/kvsrv1.c" h/kvsrv1
stages=$("$root/tests/stages/cut.sh" lock)
"$root/tests/stages/cut.sh" lock "${stages##* }" >h/lock/lock.c
language='' solved=h/sample/sample.c
! needs g++ 'a skeleton in C++' || language='C\+\+ ' solved=h/raftlab/c++/sample/sample.cpp
mkdir -p "${solved%/*}" && answering 1 >"$solved"
shows 0 "^sample: the ${language}skeleton earns 100 of 100 points" "${check[@]}" --labs 'sample lock'
has '^lock: the skeleton earns 50 of 50 points .* on solutions of kvsrv1$'

# Our kvsrv1.c lacks what another file of the skeleton needs. Given files need not load.
course '"given": ["sample/sample.c", "sample/other.c"]'
rm -rf h/raftlab/c++ && cp "$root/course/labs/lock/lock.c" h/lock
echo 'int requests;' >>h/kvsrv1/kvsrv1.c
echo 'extern int requests; int count_requests(void) { return requests; }' >h/kvsrv1/counts.c
echo 'int nothing;' >h/sample/sample.c && : >h/sample/other.c
shows 0 '^lock: the skeleton does not build on solutions of kvsrv1, so' "${check[@]}" --labs 'sample lock'
has '^sample: the skeleton is given, and earns nothing because it does not load$'
rm -r h/{kvsrv1,lock}

# ---- What cannot be searched ----

course '"given": ["sample/other.c", "known.zip"]'
zip -qj -P password h/locked.zip $folder/solution/sample.c && cp h/{locked,known}.zip
ln -s ../$folder/solution h/answers
shows 1 '^locked.zip is an archive that cannot be opened' "${check[@]}"
has '^answers is a link that leads out of the handout'
has_no 'known.zip|none is there'
rm h/{answers,*.zip}
rejects "no lab 'sample'.* needs --course" handout h --check --rubrics built-in
sed -i 's/"lock": {}/"lock": {"seeds": "many"}/' c/course.json
shows 2 'searched for the secrets of lab lock$' "${check[@]}"
course

# ---- A row without points ----

rubric=(rubric --course c --lab sample)
shows 0 ' 100 points$' "${rubric[@]}"
has_no 'sets no points'
sed -i 's/, "points": 40//' $folder/rubric.json
shows 0 '^raftlab: warning: c/labs/sample/rubric.json: \.parts\[1\]\.tests\[0\] sets no points, .* TestOther, is worth 1 point' "${rubric[@]}"
for points in '"points": 1' '"total": 1' '"TestOther": 1'; do
    course '' "\"parts\": {\"second\": {$points}}"
    shows 0 ' 61 points$' "${rubric[@]}"
    has_no 'sets no points'
done
echo '{"parts": [{"name": "all", "tests": [{"test": "TestOther"}]}]}' >own.json
expect 0 '^raftlab: warning: own.json: \.parts\[0\]\.tests\[0\] sets no points' theirs/raftlab rubric own.json

facts_end
