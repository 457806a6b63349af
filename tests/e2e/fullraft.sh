#!/usr/bin/env bash
# needs: mutants/fullraft/01-*.so
# needs: compact.so mutants/fullraft/07-*.so mutants/fullraft/16-*.so
# needs: mutants/fullraft/25-*.so mutants/fullraft-right/*.so
#
# The lab "fullraft" (docs/labs.md §11): correct Rafts pass, the gallery and the tools
# work on its bugs, and missing work earns nothing.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
parts=(partial members joint transfer reads)
paper=build/plain/compact.so
report=$scratch/report.json
all_pass='^[1-9][0-9]* passed, 0 failed$'

# ---- The gallery ----

for patch in tests/mutants/fullraft/*.patch; do
    bug=${patch##*/} && bug=${bug%%-*}
    holds "bug $bug is in the gallery" grep -qF "| \`$bug\` |" tests/mutants/fullraft/README.md
done
rm -f build/gallery/01.html
expect 0 '^picture: build/gallery/01.html$' make -s -o raftlab -o deps gallery BUG=01
holds 'the picture is there' test -s build/gallery/01.html

shows 0 "$all_pass" run TestMembersChangeBeforeCommit

# A late refusal must not take nextIndex back to matchIndex, or the leader may send its snapshot
# forever. Few runs show that, and the diagnosis of this one needs many listeners.
late=(tests/data/scenarios/late-refusal.json --seed 3555137776729258 --policy pos --impl "$scratch/raft.c")
tests/stages/cut.sh fullraft reads >"$scratch/raft.c"
shows 0 '^1 passed' test "${late[@]}"
sed -i 's/next - 1 <= rf->match\[peer\]/false/' "$scratch/raft.c"
shows 1 '^  observed: .* InstallSnapshot' test "${late[@]}"
has_no 'could not be repeated'

thorough || facts_exit

# This test is not a scenario.
expect 0 '^picture: build/gallery/25.html$' make -s -o raftlab -o deps gallery BUG=25
expect 2 'name a bug .* 06a 06b ' make -s -o raftlab -o deps gallery BUG=99

# ---- Correct Rafts ----

shows 0 "$all_pass" test "${parts[@]}" -j 1
shows 0 '^[1-9][0-9]* passed, 0 failed' test "${parts[@]}" -j 1 --impl build/plain/raftcore.so
for so in build/plain/{fullraft,raftcore}.so tests/mutants/fullraft-right/*.patch; do
    [[ $so == *.so ]] || so=build/plain/mutants/fullraft-right/$(basename "$so" .patch).so
    chosen=("${parts[@]}")
    [[ $so != *single-server* ]] || chosen=(partial members transfer reads)
    shows 0 '^[1-9][0-9]* passed, 0 failed' test "${chosen[@]}" -j 1 --impl "$so" \
        --seed 2 --policy mixed --judge
done
# A Raft that refuses the change never crashes during it, and so has not passed.
shows 3 '^not applicable  *TestJointLeaderDiesBetween' test TestJointLeaderDiesBetween \
    --impl build/plain/mutants/fullraft-right/single-server.so

# ---- The tools ----

bug() { echo build/plain/mutants/fullraft/"$1"-*.so; }
found=$scratch/found.json
shows 0 '^steps tried: elect, change; .*no two elections in a row.* that it leaves out$' search --members --depth 3 -j 1
shows 0 '^steps tried: elect, transfer, read_index;' search --only elect,transfer,read_index \
    --depth 3 -j 1
shows 2 'needs raft_change' search --members --impl $paper
shows 1 '^shrunk to [1-5] steps with 4 servers' shrink TestMembersChangeBeforeCommit --seed 1 \
    --impl "$(bug 01)" --seconds 600 -j 1 -o "$found"
holds 'no majority of all servers is demanded' test "$(grep -c 'had voted for it' "$out")" = 0
shows 0 "$all_pass" run "$found"
shows 0 "$all_pass" sweep TestReadsNoSave -j 1 -o "$scratch/sweep"
shows 1 '^found: 5 steps break a rule' search --members --impl "$(bug 01)" -j 1 -o "$found"
shows 3 'step 4: server 1 did not take the change' run "$found"
shows 1 'no stale read' search --only elect,submit,restart,read_index --depth 5 \
    --impl "$(bug 16)" -j 1 -o "$found"
shows 0 '^nothing found' search --members -j 1
shows 1 '^shrunk to [1-4] steps' shrink TestMembersChurn --seed 1 --impl "$(bug 07)" \
    --seconds 600 -j 1 -o "$found"
holds 'the steps have a change' grep -q '"change"' "$found"
shows 0 "$all_pass" run "$found"

# ---- Rafts without the extensions ----

# verdicts <plug-in>: those of part "partial" with the first seed, one line each.
verdicts() {
    "$lab" test partial -j 1 --impl "$1" --json "$report" >/dev/null
    jq -r '.tests[] | "\(.name | ltrimstr("TestPartial")) \(.runs[0].verdict)"' "$report"
}

# traft has check-quorum and loyal followers, but no pre-vote. Whether it gets past
# ScriptQuorumLoss depends on the seed.
cat >"$scratch/expected" <<'END'
StepDown              fail  pass
Rejoin                fail  fail
Chain                 fail  pass
DeafFollower          fail  pass
DeafLeader            fail  pass
QuorumLoss            pass  fail
Pinned                pass  pass
SlowReplies           pass  pass
ShortLog              fail  fail
HigherTermShorterLog  pass  pass
ScriptChain           fail  pass
ScriptDeafFollower    fail  pass
ScriptDeafLeader      fail  pass
ScriptPinned          pass  pass
ScriptQuorumLoss      pass  any
ScriptRejoin          fail  fail
END
verdicts $paper >"$scratch/paper"
verdicts build/plain/traft.so | sed '/^ScriptQuorumLoss /s/ .*/ any/' | cut -d ' ' -f 2 |
    paste -d ' ' "$scratch/paper" - >"$scratch/seen"
holds "the paper's Raft and traft in part partial" diff -b "$scratch/expected" "$scratch/seen"

shows 3 '^0 passed, 0 failed, 1 not applicable, so nothing was tested$' test TestReadsNoSave --impl $paper
# A plug-in is not checked for races, which have the other 5 points.
shows 1 '^total +0 of +95 ' grade --lab fullraft --seeds 1 -j 1 --impl $paper --report "$report"
json_has "$report" 'any(.tests[]; .name == "TestReadsNoSave" and .failure.code == "E338")'

# The skeletons compile, and earn nothing, in a Raft that has finished "partial".
{
    tests/stages/cut.sh fullraft partial
    printf '#undef raft_%s\n' change transfer read
    sed 's/^#if 0/#if 1/' course/labs/fullraft/rest.c
} >"$scratch/raft.c"
shows 1 '^total +20 of +100 ' grade --lab fullraft --seeds 1 -j 1 --impl "$scratch/raft.c" \
    --report "$report"
# A plug-in is graded in this lab only on request.
"$lab" grade --seeds 1 --search 10 -j 1 --impl $paper --report "$report" >"$out"
json_has "$report" '.score > 0 and all(.tests[]; .name | test("^TestPartial") | not)'
facts_end
