#!/usr/bin/env bash
# needs: plain-kit
#
# make, --impl, the playground and a grade all compile the same files (docs/submissions.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC RAFTLAB
export PYTHONDONTWRITEBYTECODE=1 SEEDS=1
root=$PWD whole=$PWD/tests/plugins/compact/raft.c litter=$PWD/tests/support/litter.py
cd "$scratch" || exit 2
at() { make -s -C "$@"; }

# chooses <upload> <jq expression about the account>
chooses() {
    "$lab" gather "$1" --lab raft --json -o gathered.zip >account.json 2>/dev/null
    json_has account.json "$2"
}

"$lab" new fresh >/dev/null && at fresh lab NAME=kvraft >/dev/null || exit 2
tally "$litter" "$lab" fresh raft 3

# ---- Our own output never competes ----

cp -R fresh mine && cp "$whole" mine/raft.c
holds 'a draft is handed in' at mine handin
mkdir -p mine/build/handin/raft && cp "$whole" mine/build/handin/raft # as 0.6 left it
sed -i '1i #error edited' mine/raft.c
shows 2 'raft.c:1:.*edited' test TestInitialElection2A --impl mine
cp "$root/course/labs/raft/raft.c" mine
chooses mine '.compiled == ["raft.c"] and .unchanged and .alternative == "handin/raft.zip"'
rm mine/{raft,election}.c
chooses mine '.compiled == ["build/handin/raft/raft.c"]'

# A student may keep receipts and earlier hand-ins beside the zip.
cp -R fresh keeper && cp "$whole" keeper/raft.c
mkdir keeper/handin && echo receipt >keeper/handin/receipt.txt
holds 'work is handed in' at keeper handin
echo '#error edited' >>keeper/raft.c
expect 2 edited at keeper handin
holds 'a failure leaves no zip to upload' test ! -e keeper/handin/raft.zip
holds 'the folder is cleaned' at keeper clean
expect 0 receipt cat keeper/handin/receipt.txt

# ---- The work is in a copy ----

cp -R fresh copied && cp "$whole" 'copied/raft - Copy.c'
chooses copied '.compiled == ["raft - Copy.c"]'
expect 0 '^left out: raft.c ' at copied
{ cat copied/election.c && echo 'int edited;'; } >copied/raft.c
chooses copied '.compiled == ["raft.c"] and .alternative == "raft - Copy.c"'
expect 0 '^left out: raft - Copy.c ' at copied

# ---- An error in raft.c does not let a copy or the example take its place ----

sed '0,/^}/{/^}/d}' "$whole" >copied/raft.c
expect 2 '^raft.c:.* error: ' at copied
rm 'copied/raft - Copy.c'
shows 1 '^raft.c:.* error: ' grade TestInitialElection2A --seeds 1 --impl copied --report broken.json
json_has broken.json '.score == 0 and .intake.compiled == ["raft.c"]'
thorough || facts_exit

mv copied/{raft,node}.c
expect 2 '^node.c:.* error: ' at copied
rm copied/node.c && : >copied/raft.c
chooses copied '.compiled == ["raft.c"]'
echo 'int broken(void) {' >copied/raft.c
expect 2 '^\.\./raft.c:.* error: ' at copied/kvraft

mkdir split && cp "$whole" split/node.c && echo 'int helper(void) { return 1; }' >split/raft.c
chooses split '.compiled == ["node.c", "raft.c"] and .alternative == null'
mkdir failed && : >failed/raft.c && cp "$whole" 'failed/raft (1).c'
holds 'an empty raft.c costs no points' \
    "$lab" grade TestInitialElection2A --seeds 1 --impl failed --report second.json

# ---- What make cannot settle ----

cp -R fresh unclear && cp "$whole" unclear/a.c && { cat "$whole" && echo 'int more;'; } >unclear/b.c
expect 2 "'a.c' and 'b.c'" at unclear
holds 'which does not keep make from checking the machine' at unclear doctor
expect 0 '^cc -c a.c$' at unclear FILES=a.c
has_no 'cc -c b.c'
expect 2 'typo.c: No such file' at unclear RAFT=typo
sed -i '1i FILES = b.c' unclear/Makefile
expect 0 '^cc -c \.\./b.c$' at unclear/kvraft
has_no 'cc -c \.\./a.c'

# ---- Links, and C++ ----

cp -R fresh linked && mkdir elsewhere && rm linked/raft.c
{ echo '#include "shared/size.h"' && cat "$whole"; } >elsewhere/raft.c && echo '#define SIZE 1' >elsewhere/size.h
ln -s ../elsewhere/raft.c linked/raft.c && ln -s ../elsewhere linked/shared && ln -s nowhere linked/gone.c
holds 'linked files are handed in' at linked handin
chooses linked/handin/raft.zip '.compiled == ["raft.c"] and .included == ["shared/size.h"]'
if needs c++; then
    "$lab" new --c++ cxx >/dev/null && echo 'int helper() { return 1; }' >"cxx/my \$log (#1).cpp"
    holds 'C++ may have such names too' at cxx
    echo 'int helper() { return 2; }' >"cxx/my \$log (#1).cpp"
    expect 0 "^g\+\+ -c 'my .log" at cxx
    has_no 'raft.cpp'
fi

# ---- More litter, in both kinds of folder ----

"$lab" handout handout --labs 'raft kvraft' --machines native >/dev/null || exit 2
for folder in fresh handout; do
    for name in raft kvraft; do
        tally "$litter" "$lab" $folder $name "$EFFORT"
    done
done
facts_end
