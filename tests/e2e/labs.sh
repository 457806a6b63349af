#!/usr/bin/env bash
# needs: plain-kit
#
# Each shipped lab works without a course, and the labs of a course do not disturb each other.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache
root=$PWD cases=$PWD/tests/data/abd paxos=$PWD/course/labs/paxos/solution
cd "$scratch" || exit 2

shows 0 '^shardkv +A sharded key/value service; parts shardkv; needs raft shardctrler$' labs
counted labs "$(wc -l <"$out")" "$(find "$root/course/labs" -mindepth 1 -maxdepth 1 -type d | wc -l)"
rejects "there is no lab 'paxo'; labs: .* paxos" test --lab paxo
shows 0 '^part peers +55 of +55' grade peers --lab paxos --seeds 1 --impl "$paxos/paxos.c"
rejects "'TestViewFirst' belongs to the lab pb, but 'TestPaxosSingle' to paxos" test TestViewFirst TestPaxosSingle
rejects "no test or part 'TestViewFirts'; nearest: TestViewFirst" test TestViewFirst TestViewFirts
for command in mutants test; do
    rejects "no lab 'abd'; labs: .* paxos.*; a lab of your own needs --course DIR$" $command --lab abd
done

# A handout that hides all steps of a lab must not describe it with an empty list.
expect 0 '^\{"name":"abd"\}$' jq -cn -L "$root/tools/kit" \
    'include "kit"; {name: "abd", steps: [{name: "all", tests: ["hard"]}]} | public_description(["basic"]; [])'

# A lab that names no parts has those of its rubric, as the course has changed it.
cp -R "$cases/course" parts
shows 0 '^abd +Registers; parts basic hard$' labs --course parts
for change in '"hard": null, "more": {"tests": [{"test": "hard"}]}|basic more' '"basic": null, "more": {"tests": []}|more'; do
    jq ".labs.abd = {parts: {${change%|*}}}" "$cases/course/course.json" >parts/course.json
    shows 0 "^abd +Registers; parts ${change#*|}$" labs --course parts
done
jq '.labs.abd = "other.json"' "$cases/course/course.json" >parts/course.json
echo '{"parts": [{"name": "all", "tests": [{"test": "abd"}]}]}' >parts/other.json
shows 0 '^abd +Registers; parts all$' labs --course parts

thorough || facts_exit

# ---- Every shipped lab ----

"$lab" labs --json | jq -r '.[] | [.name, .parts[0], .skeleton[0], (.needs | length)] | @tsv' >all
while read -r name part skeleton needs; do
    folder=$name
    [ "$needs" = 0 ] || folder+=/$name
    shows 0 "^Begin with: cd $name && make next$" new --lab "$name" "$name"
    holds "$name has its skeleton" cmp "$folder/$skeleton" "$root/course/labs/$name/$skeleton"
    expect 0 '^Hand in ' make -s -C "$folder" handin
    has_no 'warning:'
    shows 0 '^[1-9][0-9]* tests, [1-9][0-9.]* points$' list "$part" --lab "$name"
    expect 0 "^tools/grade_reference.sh --lab $name$" make -n -C "$root" -o raftlab grade LAB="$name"
done <all
shows 0 '^You write messages.h, coordinator.cpp and participant.cpp,' new --lab txn --c++ objects
holds 'a lab that needs no Raft has none' test -z "$(find paxos lock -name raft.c)"
shows 0 '^pass +TestInterruptedLock' test --lab lock
has_no KVSrv1
shows 0 '^pass +TestViewFirst' test --lab pb
has_no '2A|Paxos'
shows 0 '^TestViewFirst' list --lab pb
has_no '2A|Paxos'

# A test, a rule, a tape and the last failure each lead to their lab.
shows 1 'peers decide' test TestPaxosSingle --impl paxos --tape failure.tape
shows 1 '^TestPaxosSingle, seed 1: fail' replay
shows 1 'the same run as on the tape' replay failure.tape --impl paxos
shows 0 'PX6 peers decide' explain last
shows 0 'PX6 peers decide' explain PX6
"$lab" rubric --lab paxos | jq '.parts[0].tests |= [last | .total = 7]' >mine.json
shows 0 '^part peers +7 of +7' grade peers --rubric mine.json --lab paxos --seeds 1
read -ra flags < <("$lab" flags --lab paxos)
holds 'a solution compiles by hand' cc "${flags[@]}" -o peers.so "$paxos/paxos.c"
shows 1 '^part peers +55 of +55' grade --lab paxos --seeds 1 --impl peers.so
has '^part store +0 of'
has 'needs kvpaxos_make\(\)'
has_no 'cap'
shows 0 '^part views +([0-9]+) of +\1' grade views --lab pb --seeds 1 --impl "$root/course/labs/pb/solution/viewservice.c"
mkdir -p split/more && sed 's/^int paxos_max(/int highest(/' "$paxos/paxos.c" >split/paxos.c
echo 'struct paxos; int highest(struct paxos *px); int paxos_max(struct paxos *px) { return highest(px); }' >split/more/max.c
shows 0 '^compiled: more/max.c, paxos.c' build split --lab paxos --load -o split.so
holds 'none of that has linked a program' test ! -e cache

# ---- The labs of a course ----

cp -R "$cases/course" c
cat "$root/tests/plugins/compact/raft.c" "$cases/extra/worker.inc" >raft.c
# The program of MapReduce knows both, as that of a handout may.
for name in raft mapreduce; do
    shows 0 '^1 passed' test TestInitialElection2A --impl raft.c --course c --lab $name
done

mkdir class && cp c/labs/abd/solution/abd.c class/one.c
batch=(batch class --course c --lab abd --out grades)
shows 0 '^1 graded' "${batch[@]}"
sed -i 's/"total": 2/"total": 4/' c/labs/abd/rubric.json
CC=none shows 0 'has changed from 100 to 102' "${batch[@]}"
for name in chain1 chain2; do
    shows 0 'now one of the labs' new --lab $name c
done
shows 0 '^2 passed' test chain1 chain2 --course c
echo typo | tee -a c/labs/chain1/{chain1.h,rubric.json,lab.json,solution/chain1.c} >>c/labs/chain1/tests/tickets.c
shows 0 '^0 graded, 1 kept' "${batch[@]}"
shows 0 '^1 passed' test TestAbdBasic --course c
shows 0 '^1 passed' test TestInitialElection2A --course c
has_no building
shows 2 'chain1.*error' test chain1 --course c

mkdir c/tests && cp "$cases/extra/more2b.c" c/tests
sed -i 's|"labs": {|"tests": ["tests/*.c"], &|; s/"raft": {}/"raft": {"parts": {"2B": {"TestMore2B": 2}}}/' c/course.json
shows 0 '^2B +2 .* TestMore2B' rubric --course c --lab raft
shows 0 '^0 graded, 1 kept' "${batch[@]}"

# A lab may use a function of the course's tests.
echo 'int shared_rounds(void) { return 10; }' >c/tests/shared.c
sed -i 's/.crashes = 1/&, .rounds = shared_rounds()/; s/^static uint64_t highest;/&\nint shared_rounds(void);/' c/labs/chain2/tests/tickets.c
shows 0 '^1 passed' test --course c --lab chain2

# ---- The description of a course's own lab ----

shows 0 '^4 tasks pass' next --course c --lab abd
describe() { echo "{\"format\": \"raftlab-lab/1\", $1}" >c/labs/abd/lab.json; }
describe '"steps": [{"name": "all of it", "tests": ["basic", "hard"]}]'
shows 1 '^Task 1 of 2: all of it' next --course c --lab abd --impl c/labs/abd/abd.c
describe '"steps": [{"name": "once", "tests": ["basic"]}, {"name": "again", "tests": ["basic"]}]'
shows 0 '^  untested +2  again$' next --list --course c --lab abd --seeds 1
while IFS='|' read -r members message; do
    describe "$members"
    rejects "^raftlab: c/labs/abd/lab.json: $message" labs abd --course c
done <<'T'
"part": []|\.part: unknown member
"skeleton": ["solution/abd.c"]|\.skeleton: must be
"skeleton": ["adb.c"]|\.skeleton: there is no file c/labs/abd/adb.c
"steps": [{"name": "one"}]|\.steps\[0\]\.tests: must be
"steps": []|\.steps: must be a list of at least one step
"needs": ["raft"]|\.needs: only a built-in lab
T

# ---- The cache keeps eight programs, and one that is running ----

mkdir cache/raftlab/{a,b}{0..9}
cp "$(command -v bash)" cache/raftlab/a0/raftlab
touch -d '1 hour ago' cache/raftlab/{a,b}[0-9] && touch -d '2 hours ago' cache/raftlab/a0
echo >>c/labs/abd/tests/basic.c
expect 0 'building' cache/raftlab/a0/raftlab -c '"$@"; exit' - "$lab" list --course c --lab abd
counted programs "$(find cache/raftlab -mindepth 1 -maxdepth 1 -type d | wc -l)" 9
holds 'the running one is among them' test -e cache/raftlab/a0
facts_end
