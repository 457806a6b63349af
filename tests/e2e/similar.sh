#!/usr/bin/env bash
# raftlab similar finds a copy in disguise, and takes neither the skeleton nor
# idioms nor independent Rafts for one. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
compact=$root/tests/plugins/compact/raft.c
skeleton=$root/course/labs/raft/raft.c
cd "$scratch" || exit 2
mkdir -p now/{ada,bob} old lazy many odd/eve empty
cp "$compact" now/ada
cp -r "$root/raft" now/cy
# Other names, numbers, comments and lines, in two files, behind padding.
sed -E 's/\brf\b/self/g; s/term/epoch/g; s/[0-9]+/7/g; s/\b(static|const) //g
    s|;$|; // my own|; s/, /,\n/g' "$compact" >disguised
sed '/---- Followers/,$d' disguised >now/bob/z.inc
sed -n '/---- Followers/,$p' disguised | cat "$root"/lib/lincheck/s*.c - >now/bob/a.c
echo '#include "z.inc"' >>now/bob/a.c

shows 0 '^ +1 +[0-9]+ +(9[0-9]|100) % of now/ada, raft.c:[0-9]+-[0-9]+$' similar now
has '^ +[0-9]+ % of now/bob, z.inc:[0-9]+-[0-9]{3}$'
has '^ +[23] +[0-9]+ +1?[0-9] % of now/ada'
has 'compared: 3. This is a hint'

mv now/bob old
tar czf old/dan.tar.gz old/bob
shows 0 '% of old/dan' similar now --against old/
! grep -qE '^ +[0-9]+ +[0-9]+ +[0-9]+ % of old' "$out"
fact "old ones are not compared with each other" $?

cp "$skeleton" lazy/a.c
cp "$skeleton" lazy/b.c
shows 0 '100 % of lazy/b.c' similar lazy
shows 0 '^No two' similar lazy --base "$skeleton"
for i in {1..11}; do cp "$skeleton" "many/$i.c"; done
shows 0 '^No two' similar many

ln -s "$compact" odd/eve/link.c
mkfifo odd/eve/pipe.c
truncate -s 1T odd/eve/huge.c
cp "$compact" odd/$'\033[2J\n.c'
shows 0 'odd/eve is left out' similar odd --against now
has "'huge.c' could not be used"
has '100 % of odd/\?\[2J\?\.c'

shows 2 'takes one folder' similar
shows 2 'takes one folder' similar now old
shows 2 'takes one folder' similar now --against
shows 2 'missing: No such file' similar now --against missing
shows 2 'empty has no submission' similar empty
mkdir alone && echo 'int one;' >alone/ada.c
shows 2 'alone has only one submission, so nothing was compared' similar alone
shows 2 'base empty: must be' similar now --base empty
facts_end
