#!/usr/bin/env bash
# needs: plain-kit
#
# A handout gives nothing away, and works for an ordinary user in any folder:
# the skeletons earn nothing, each for the right reason, and solutions earn all.
# With a few tests; "tests/e2e/handout.sh all" takes all of all labs.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
chmod 755 "$scratch"
kit="$scratch/my labs"
user=()
[ "$(id -u)" != 0 ] || user=(setpriv --reuid=65534 --regid=65534 --clear-groups)

# Its students have the system's own compiler, which may be too old for C23.
handout() { make -s -o plain-kit -o deps handout DEST="$kit" MACHINES=native STD=c11 "$@"; }

# refuses <message> [options...]: without make, which takes a second to start.
refuses() { shows 2 "$1" handout "$kit" --machines native "${@:2}"; }

# student <folder> <arguments of make...>
student() {
    [ ${#user[@]} = 0 ] || chown -R 65534 "$kit"
    "${user[@]}" env -i PATH=/usr/bin:/bin make -s -C "$kit/$1" CFLAGS=-Werror "${@:2}"
}

nothing='^total +0 of +[1-9]'
everything='^total +([1-9][0-9]*) of +\1 '

if [ "${1:-}" = all ]; then
    expect 0 'none is there' handout LABS=all
    while read -r part reason; do
        expect 2 "$reason" student . "$part" SEEDS=1
        has '^0 passed'
    done <<T
0A a leader accepts commands
2A no connected server became leader
2B no connected server accepted a command
2C no connected server accepted a command
2D no connected server accepted a command
T
    expect 2 "$nothing" student raft grade SEEDS=1
    cp tests/plugins/compact/raft.c "$kit/raft"
    expect 0 "$everything" student raft grade SEEDS=2
    for name in $("$lab" labs --json | jq -r '.[] | select(.built_in).name' | grep -vx raft); do
        expect 2 "$nothing" student "$name" grade SEEDS=1
    done
    facts_exit_because 'only the grades were asked for'
fi

for rubric in build/gen/rubrics/*.json examples/rubric/course.json; do
    "$lab" rubric --expand "$rubric" >"$scratch/expanded.json" &&
        diff <("$lab" rubric "$rubric") <("$lab" rubric "$scratch/expanded.json") >"$out"
    fact "$rubric means the same when it is expanded" $?
done

expect 2 'name the folder' handout DEST=
refuses "no lab 'chord'; labs: 0-warmup " --labs chord

thorough || facts_exit

refuses "student's raft: add that" --labs kvraft
refuses "student's raft, rsm, kvsrv1: add that" --labs shardkv1
refuses "no part '2E'" --tests 2E
refuses 'no test of lab 0-warmup is left' --tests 2A
refuses 'must be a folder with a rubric' --rubrics docs

mkdir "$scratch/staff"
cp examples/what-if.json "$scratch/staff/open.json"
cp examples/what-if.json "$scratch/staff/covert.json"
cat >"$scratch/staff/raft.json" <<'T'
{"secret": "the covert base of all seeds", "seeds": 2, "parts": [
  {"name": "2A", "deadline": "2001-01-01T00:00:00Z", "tests": [
    {"test": "TestReElection2A", "visibility": "after_due_date"}, {"test": "2A"}]},
  {"name": "more", "needs": "2A", "points": 1, "tests": [
    {"scenario": "open.json"}, {"test": "TestStrictOwnVote"}, {"races": "2A"},
    {"scenario": "covert.json", "visibility": "hidden"},
    {"test": "TestStrictLateAppend", "visibility": "hidden"}]}]}
T
expect 0 '^raft: 5 of 8 tests' handout RUBRICS="$scratch/staff" LABS='0-warmup raft kvsrv1 lock pb'
expect 2 '^Task 1 of ' student pb next
expect 2 '^  not run  19  a server saves before it replies$' student raft next LIST=1
has '^Task 1 of 25: '
has_no 'accepts a command|^2B'
expect 2 'this handout withholds that test' student raft replay TEST=TestStrictSimultaneousVotes SEED=1
holds 'no link in it is broken' tools/site/links.py "$kit"
refuses 'is no empty folder'

! grep -rlE 'covert|ReElection2A|LateAppend|raftcore|traft|nemesis_run' "$kit" >"$out"
fact "what is hidden, and the libraries, are not even named" $?
! ldd "$kit/raftlab/raftlab-$(uname -m)" | grep '=>' | grep -vF "$kit" |
    grep -vE 'lib(c|m|gcc_s)\.so' >"$out"
fact "it brings its libraries along" $?
expect 2 'not part of a handout' "$kit/raftlab/raftlab" bench traft
expect 0 '^ok +headers' student . doctor
expect 0 '^  why ' "$kit/raftlab/raftlab" help
! grep -qE '^  (batch|appeal|similar|sweep) ' "$out"
fact "the help leaves out the staff's commands" $?
! needs clangd-22 ||
    expect 0 'completed, 0 errors' clangd-22 --check="$kit/lock/lock.c" --check-lines=1
holds 'a test comes with all of its headers' cc -fsyntax-only -w -D_GNU_SOURCE -I"$kit/raftlab" "$kit/raftlab/tester/labs/lock.c"

KIT=$kit tally tests/e2e/stages.sh lock

# From here on, the path has more that make or the shell might take apart.
mv "$kit" "$kit, it's #1 \$5" && kit+=", it's #1 \$5"

# Each part of the warm-up fails until its own task is done.
for part in 0A 0B 0C 0D; do
    expect 2 '^fail ' student . $part SEEDS=2
    if [ $part = 0B ]; then
        expect 2 'a lost wake-up' student 0-warmup replay ARGS=--verbose
        expect 0 'failure.html' student 0-warmup picture
        expect 0 'why.html' student 0-warmup why ARGS='--seconds 3600'
        ! needs gdb || expect 0 '^The run ends: ' student 0-warmup debug
        student 0-warmup editor
        expect 0 '^raftlab ' "$kit/0-warmup/build/debug" version
    fi
    tests/stages/cut.sh 0-warmup $part >"$kit/0-warmup/warmup.c"
    expect 0 ' 0 failed$' student . $part
    ! grep -q situations "$out"
    fact "the warm-up counts no situations of Raft" $?
done
expect 0 "$everything" student 0-warmup grade SEEDS=2

expect 2 "$nothing" student raft grade
has 'no connected server became leader'
expect 2 '^Task 1 of 25: a candidate asks for votes' student raft next
cp tests/plugins/compact/raft.c "$kit/raft"
expect 0 "$everything" student raft next
has '^You have finished this lab'
expect 0 'open.json' student raft test SEEDS=1
expect 0 '^1 passed' student raft race TEST=TestInitialElection2A SEEDS=1
cp examples/what-if.json "$kit/raft"
expect 0 '^1 passed' student raft run SEEDS=1
expect 0 '^1 passed' student raft run SEEDS=1 ARGS='--drop 20%'
expect 0 'http://127.0.0.1' until_served student raft play
expect 0 '^Open build/figure-8.html ' student raft play STORY=figure-8
expect 0 '\[glossary\]\(\.\./raftlab/docs/glossary.md\)' cat "$kit/raft/README.md"
expect 0 'got \{term:1, vote_granted:true\}' cat "$kit/DEBUGGING.md"
has '\[glossary\]\(raftlab/docs/glossary.md\)'
has_no '<!--'
expect 0 '^ok +headers' student raft doctor
expect 0 '^Hand in raft/handin/raft.zip$' student raft handin
has '^compiled: raft.c$'
echo 'int size = SIZE;' >"$kit/raft/more.c"
expect 2 'SIZE.* undeclared' student raft handin CFLAGS=-DSIZE=1
holds 'so there is nothing to upload' test ! -e "$kit/raft/handin"
rm "$kit/raft/more.c"

# The search finds what it is for.
strip -o "$kit/stripped" build/plain/raft.so
cp "$lab" "$kit/whole"
cp tests/mutants/right/pre-vote.patch "$kit/notes"
cp tester/labs/scenarios/TestStrictLateAppend.json "$kit/schedule"
expect 1 '^raft/raft.c has, of tests/' tools/leaks.sh "$kit"
for file in stripped whole notes schedule; do
    has "^$file has"
done
facts_end
