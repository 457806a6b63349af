#!/usr/bin/env bash
# needs: mutants/raft/01-*.so
#
# No command replaces one of its inputs, or a file of another kind than it writes, and a copy
# is as private as its original.
#
# Law: A scenario in `shrunk.json` or `found.json` outlasts the next one.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
umask 022
root=$PWD stock=$scratch/stock
buggy=(--impl "$root"/build/plain/mutants/raft/01-*.so)

draws=$((20 * EFFORT))
for law in repeats complete kinds unnamed inputs streams stories; do
    tally python3 tests/support/drawn_outputs.py "$lab" "$scratch" $law "${SEED:-1}" $draws
done
mkdir "$scratch/user" && cd "$scratch/user" || exit 2

# ---- The last failure is an input that no word names ---------------------------------

cp "$stock/found.json" shrunk.json
cp "$stock/tape" sent.tape
shows 1 'failed' run shrunk.json "${buggy[@]}"
rejects 'raftlab replay sent.tape' replay --tape sent.tape
holds 'the tape is as it was' cmp sent.tape "$stock/tape"
shows 1 'raftlab replay .*shrunk.json' replay --tape new.tape
holds 'a new tape is recorded' test -s new.tape

shows 1 '^picture: shrunk-1.html' shrink
holds 'the input is as it was' cmp shrunk.json "$stock/found.json"
shows 1 '^the earlier shrunk.json is now shrunk-2.json' shrink -o shrunk.json
holds 'with the same content' cmp shrunk-2.json "$stock/found.json"

# A part's name is no input.
for _ in 1 2; do
    shows 0 '^1 passed' test TestInitialElection2A --json TestInitialElection2A
done

# ---- gather replaces only its own copies ---------------------------------------------

mkdir ada
cp "$stock/source" ada/raft.c
shows 0 '^compiled: raft.c$' gather ada -o copy
echo '/* a second upload */' >>ada/raft.c
shows 0 '^compiled: raft.c$' gather ada -o copy
holds 'the copy follows its original' cmp ada/raft.c copy/raft.c
shows 0 '^compiled: raft.c$' gather copy -o again
has_no 'left out'
echo '/* a repair by the staff */' >>copy/raft.c
shows 2 'copy/raft.c is another kind of file' gather ada -o copy
holds 'an edited copy stays' grep -q repair copy/raft.c

# ---- Privacy ----------------------------------------------------------------------

mode_is() { expect 0 "^$1\$" stat -c %a "$2"; }
public=$(mktemp -d /tmp/raftlab-public.XXXXXX) || exit 2
trap 'rm -rf "$scratch" "$public"' EXIT
chmod 755 "$public"
cp -R ada "$public/ada"
shows 0 '^compiled' gather "$public/ada" -o open
mode_is 644 open/raft.c

# In turn, the file itself and each folder above it is closed.
for closed in "$public"/ada/raft.c "$public/ada" "$public"; do
    rm -rf closed closed.zip
    chmod go= "$closed"
    shows 0 '^compiled' gather "$public/ada" -o closed
    shows 0 '^compiled' gather "$public/ada" -o closed.zip
    mode_is 600 closed/raft.c
    mode_is 600 closed.zip
    chmod go=rX "$closed"
done
cp "$stock/plug-in" ada.so
shows 0 '^sweep ' sweep TestInitialElection2A ada.so -o swept --plan-only
mode_is 700 swept

mkdir shared
for folder in term/one term/two/ term/three/. shared; do
    shows 0 'TestInitialElection2A' grade TestInitialElection2A --seeds 1 --impl ada --out $folder
done
for folder in one two three; do
    mode_is 700 term/$folder
done
mode_is 755 term
mode_is 755 shared

# Hidden tests stay private, also in a folder that is open.
echo '{"seeds": 1, "parts": [{"name": "2A", "tests": [{"test": "TestInitialElection2A", "visibility": "hidden"}]}]}' >hidden.json
shows 0 '^total' grade --rubric hidden.json --impl ada --report staff.json
mode_is 600 staff.json
shows 0 '^total' grade --rubric hidden.json --impl ada --out shared
mode_is 640 shared/report.json
mkdir class prepared && cp -R ada class
shows 0 '^1 graded' batch class --rubric hidden.json --out prepared
holds 'all that a batch writes is closed' test -z "$(find prepared -mindepth 1 -maxdepth 1 -perm /007)"
shows 0 '^1 graded' batch class --rubric hidden.json --out fresh
mode_is 700 fresh

# ---- make clean ------------------------------------------------------------------

shows 0 'learner' new learner
mkdir checkout
ln -s "$root"/* checkout && rm -f checkout/{build,raftlab,report.json,compile_commands.json}
for data in learner/build/cluster checkout/build/cluster-data; do
    folder=${data%%/*}
    mkdir -p $data "$folder/build/plain"
    touch $data/{cluster.lock,server-0.journal} "$folder"/build/{plain/raft.o,.hidden}
    holds "make clean in a $folder" make -s -C "$folder" clean
    holds "keeps the cluster's data" test -e $data/server-0.journal
    holds 'and nothing else' test "$(ls -A "$folder/build")" = "${data##*/}"
    rm -r $data
    holds 'without data, it removes the folder' make -s -C "$folder" clean
    holds 'which is gone' test ! -e "$folder/build"
done
holds 'a second Raft is built' make -s -C learner RAFT=election election.so
touch learner/libmine.so
holds 'make clean' make -s -C learner clean
expect 0 '^learner/libmine.so$' sh -c 'echo learner/*.so'
facts_end
