#!/usr/bin/env bash
# Follows the recipes of CONTRIBUTING.md for a lab test and for an option, with the
# code that they show, in a copy of the checkout.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/checkout.sh
unset MAKEFLAGS MAKELEVEL
root=$PWD old=$lab

# example <title of a recipe>: the first C block after it.
example() {
    awk -v title="**$1.**" 'index($0, title) == 1 { on = 1 }
        on && /^ *```$/ { exit }
        code { print }
        on && /^ *```c$/ { code = 1 }' "$root/CONTRIBUTING.md"
}

copy_checkout "$scratch/checkout" tester course && cd "$scratch/checkout" || exit 2
test=$(example 'A lab test' | sed -n 's/.*LAB_TEST(\([A-Za-z0-9]*\),.*/\1/p')
example 'A lab test' >>tester/labs/strict_votes.c
jq --arg test "$test" 'first(.parts[] | select(.name == "strict").tests[] | select(.total)).test += [$test]' \
    "$root/course/labs/raft/rubric.json" >course/labs/raft/rubric.json

sed -i 's/^    bool json; .*/&\n    bool count;/' tester/run/setup/options.h
sed -i "s/OPT_ALSO(rubric_options)/$(example 'An option') &/" tester/cli/cmd_list.c

# Most of the program includes options.h, so this is compiled without optimization.
holds 'the checkout builds' make -s -o deps build/plain/raftlab EXTRA='-O0 -g0' || facts_exit
cp "$root"/build/plain/*.so build/plain
lab=$PWD/build/plain/raftlab

shows 0 "^$test +S +3 +[0-9.]*[1-9]" list strict
read -r tests _ points _ < <("$old" list strict | tail -n 1)
has "^$((tests + 1)) tests, $points points$"
shows 0 "^pass +$test " grade TestInitialElection2A "$test" --seeds 1
for raft in raft raftcore; do
    shows 0 '^200 passed, 0 failed$' test "$test" --impl build/plain/$raft.so --seeds 200 --policy mixed
done

shows 0 '^ +--count +print only' help list
shows 0 ' tests, ' list 2A --count
expect 0 '--count' tools/docs/manual.sh markdown "$lab"
facts_end
