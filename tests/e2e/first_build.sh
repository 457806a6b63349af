#!/usr/bin/env bash
# needs: kit optimized
# needs: compact.so
#
# The first "make grade" builds only what Raft needs, and raftlab builds the rest on demand.
# No goal compiles an object again, and what leaves the checkout is fully optimized.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/checkout.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS CPPFLAGS LDFLAGS PKG_CONFIG_PATH ZYDIS HIREDIS PGO LAB
root=$PWD

# ---- The labs on labapi/ share one file, and each name shows one lab ----

for name in $(tools/manifest.sh labapi); do
    holds "raftlab-$name is a link" test "build/plain/raftlab-$name" -ef build/plain/labs-program
done

# Before the first build is finished, only a lab whose tests mention a word is asked about it.
words_of() { { "$1" list --json && "$1" explain --json; } | jq -r '.[] | .name, .part, .code | strings' | sort -u; }
words_of "$lab" >"$scratch/built-in"
for name in $(tools/manifest.sh labapi); do
    cat "course/labs/$name/tests"/* | tr _ ' ' >"$scratch/text"
    words_of "build/plain/raftlab-$name" | comm -23 - "$scratch/built-in" | tr _ ' ' >"$scratch/words"
    while read -r word; do
        grep -qiF -- "$word" "$scratch/text" || echo "$word"
    done <"$scratch/words" >"$out"
    [[ -s $scratch/words && ! -s $out ]]
    fact "the tests of $name mention each of its names" $?
done
expect 0 '^TestPaxos' build/plain/raftlab-paxos list
has_no '^Test(Txn|PB)'
shows 0 '^3 passed, 0 failed' sweep TestPaxosSingle --lab paxos --seeds 3 -o "$scratch/swept"

# ---- What a fresh checkout would build ----

mkdir "$scratch/fresh" && cd "$scratch/fresh" || exit 2
for entry in "$root"/*; do
    [[ $entry == */build || $entry == */raftlab ]] || ln -s "$entry" .
done
commands() { make -n V=1 "$@" | sed -z 's/\\\n//g'; }
expect 0 '-O0 .*-c tester/cli/main\.c' commands grade
has_no 'shardkv\.so|-o build/plain/labs-program|cluster-host|build/optimized'
has_no '-O0 .*-c (base|sim|labrpc|lincheck|raft|raftcore|traft)/'

# compilations <arguments of make...>: without the flags of DEV, which change no code.
compilations() { commands "$@" | grep -e ' -c .* -o build/plain/' | sed 's|-Werror -isystem tools/c23||' | sort; }
compilations grade DEV= >"$scratch/first"
for more in all check handout 'install DEV=1'; do
    # shellcheck disable=SC2086 # several arguments
    compilations $more | comm -13 - "$scratch/first" >"$out"
    [[ -s $scratch/first && ! -s $out ]]
    fact "make $more compiles each object as make grade does" $?
done

expect 0 '-o build/plain/labs-program' commands grade LAB=paxos
expect 0 '-o build/plain/labs-program' commands check handout
has_no build/optimized

# ---- What make grade prints in a pipe ----

ln -s "$lab" raftlab
expect 0 '^total +([1-9][0-9]*) of +\1 points$' tools/grade_reference.sh 2A --seeds 1
has '^part 2A '
has '^  \./raftlab new '
has_no '^pass |.{81}'
tail -n 1 "$out" | grep -qE '^[1-9][0-9]* passed, 0 failed$'
fact 'and it ends with its count' $?
expect 1 '^total +0 of ' tools/grade_reference.sh TestBasicAgree2B --seeds 1 --impl "$root/course/labs/raft/raft.c"
has_no 'try next'

# ---- What leaves the checkout ----

cd "$root" || exit 2

# levels <file>: the last -O of each object in it, as gcc has recorded it.
levels() {
    readelf --debug-dump=info --dwarf-depth=1 "$1" | sed -n 's/.*DW_AT_producer.* \(-O[0-9gs]\).*/\1/p' | sort -u
}
expect 0 '^-O0$' levels build/plain/raftlab
tar -xzf build/optimized/kit.tar.gz -C "$scratch" ./framework.a ./tests.a
for file in build/optimized/{raftlab,labs-program} "$scratch"/{framework,tests}.a; do
    expect 0 '^-O2$' levels "$file"
    has_no '^-O0$'
done
shows 0 . autograder "$scratch/autograder" --tests TestInitialElection2A
# The other bundle may lose its debug information, to fit its platform.
unzip -q "$scratch/autograder/gradescope.zip" raftlab/raftlab -d "$scratch/unzipped"
expect 0 '^-O2$' levels "$scratch/unzipped/raftlab/raftlab"
has_no '^-O0$'

thorough || facts_exit

# ---- A checkout after its first build ----

copy=$scratch/checkout
copy_checkout "$copy" README.md && cp -a --parents -t "$copy" raftlab build/{race-flags,plain/*.so} &&
    cd "$copy" || exit 2
lab=./raftlab
expect 0 '^rm -f build/plain/unfinished' commands grade # the other labs stay up to date

# lacks <file of build/plain...>
lacks() { (cd build/plain && touch unfinished && rm -f "$@"); }
building='^raftlab: building the other labs'
lacks kvsrv.so
while read -ra words; do
    shows "${words[0]}" . "${words[@]:1}"
    has_no "$building"
done <<T
0 test TestInitialElection2A
0 grade TestContractTimeouts
0 grade 2A --seeds 1 --impl $root/tests/plugins/compact/raft.c
0 grade --seeds 1 --search 10 --no-judge --impl $root/build/plain/compact.so
2 test TestContractTimeuots
2 grade TestPaxosSingel
2 explain E999
0 explain last
T
CFLAGS=-nonsense shows 0 '^1 passed' test TestBasicKVSrv
has "$building"
shows 0 '^1 passed' test TestBasicKVSrv
has_no "$building"
lacks kvsrv.so
shows 0 "$building" grade --lab kvsrv --seeds 1
lacks fullraft.so
shows 0 "$building" grade --lab fullraft TestMembersAdd --seeds 1
lacks raftlab-paxos
shows 0 '^1 passed' test TestPaxosSingle
lacks raftcore.so
shows 0 '^1 passed' test TestInitialElection2A --impl build/plain/raftcore.so
lacks kvsrv.so
mkdir "$scratch/bin" && printf '#!/bin/sh\necho "make $*"; exit 1\n' >"$scratch/bin/make" && chmod +x "$scratch/bin/make"
PATH=$scratch/bin:$PATH shows 2 '^raftlab: the other labs could not be built; run make in' test TestBasicKVSrv

# The first make's settings apply to what is built later, and the caller's do not.
holds 'make notes its settings' make -s build/plain/settings CFLAGS="-DNAME='a b'"
CFLAGS=-nonsense PATH=$scratch/bin:$PATH shows 2 "^make .* rest .* CFLAGS=-DNAME='a b' " test TestBasicKVSrv
holds 'and notes the next ones' make -s build/plain/settings

# A handout gets the other labs, and needs no object again.
touch "$scratch/before"
shows 0 "$building" handout "$scratch/handout" --labs 0-warmup --machines native
holds 'no object is new' test -z "$(find build -name '*.o' -newer "$scratch/before")"
PATH=$scratch/bin:$PATH shows 2 '^make -s build/optimized/kit.tar.gz ' autograder "$scratch/graders"
facts_end
