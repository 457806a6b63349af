#!/usr/bin/env bash
# needs: compact.so
# needs: raftcore-queued.so zoo/drip.so zoo/pigeon.so zoo/sloth.so mutants/right/retry-at-once.so
#
# raftlab hunt (docs/hunt.md): findings come with files that work, correct Rafts
# have none, and nothing untested reads as passed. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
root=$PWD built=$PWD/build/plain
# Results depend on the machine's speed if shrinking runs out of time.
unhurried=(--shrink-seconds 3600) quick=(--seeds 1 -j 1 --shrink-seconds 0)

# mutant <name> <patch>
mutant() { holds "$2 is built" tools/mutants/mutant_build.sh tests/mutants/"$2"*.patch "$scratch/$1.so" cc "${flags[@]}"; }
mutant figure8 student/12-

# planted <name> <statement>: the compact Raft, which executes that in raft_start().
planted() {
    sed "/^struct raft_start raft_start(/,/^{/s/^{/{ $2/" tests/plugins/compact/raft.c >"$scratch/$1.c"
    holds "$1 is built" cc "${flags[@]}" -include assert.h -o "$scratch/$1.so" "$scratch/$1.c"
}
if thorough; then
    mutant votes raft/01-
    planted asserts 'static int calls; assert(++calls < 3);'
    planted edited $'\\n\\nstatic int calls; assert(++calls < 3);'
    planted reads 'volatile char *p = calloc(1, 16); (void)p[16]; free((void *)p); if (rf->config.count == 3) abort(); return (struct raft_start){.is_leader = true};'
    planted loops 'for (;;) {}'
    holds 'the chatter is built' cc "${flags[@]}" -w -o "$scratch/chatter.so" tests/data/hunt/made_types.c
fi
cd "$scratch" || exit 2

# ---- Findings ----

shows 1 '^finding 1: ' hunt --impl ./figure8.so --seeds 1 -j 1 "${unhurried[@]}"
has '^    TestStrictFigure8Small: 1 of 1 runs$'
has_no 'raftlab test' # without --impl, that command would test the reference
sed -n '/^raftlab /,$p' "$out" >printed
expect 0 'finding 1: ' tail -n 10 printed
holds 'the report has the findings that were printed' diff <(sed -n '/^finding 1/,$p' printed) <(sed -n '/^finding 1/,$p' hunt-1/report.txt)
holds 'only the report names the many tests that do not apply' \
    test "$(grep -c TestJointOpenElection printed) $(grep -c TestJointOpenElection hunt-1/report.txt)" = '0 1'
mapfile -t commands < <(sed -nE 's/^  (scenario|the whole run|no scenario.*the tape): //p' hunt-1/report.txt)
mapfile -t pictures < <(sed -n 's/^  picture: //p' hunt-1/report.txt)
findings=$(grep -c '^finding ' hunt-1/report.txt)
holds 'each finding has two commands and a picture' test "${#commands[@]} ${#pictures[@]}" = "$((2 * findings)) $findings"
for each in "${commands[@]}"; do expect 1 '^fail ' sh -c "$each"; done
holds 'the pictures are pages' grep -qi '<html' "${pictures[@]}"
if thorough; then
    shows 1 'the report is hunt-2/report.txt' hunt --impl ./figure8.so --seeds 1 -j 2 "${unhurried[@]}"
    holds 'the report does not depend on -j' diff hunt-1/report.txt <(sed s/hunt-2/hunt-1/ hunt-2/report.txt)
    holds 'nor do the findings' diff hunt-1/findings.json hunt-2/findings.json
fi

# ---- No findings ----

mkdir empty
shows 0 '^0 findings in' hunt --impl "$built/compact.so" --seeds 1 -j 1 -o empty
has '^  not applicable: the solution does not define raft_change'
has '^  ended early with "a leader without a quorum steps down"'
has '^  ended early with "the members make progress"'
has '^  writes that end later or fail'
has 'membership changes: the plug-in has no raft_change'

thorough || facts_exit

shows 1 '^finding 1: crash in raft_start' hunt --impl ./asserts.so --seeds 1 -j 1 -o asserted "${unhurried[@]}"
has 'calls < 3'
has '^1 finding in'

# Two findings follow the same bad read, at different times.
shows 1 '^finding 2: ' hunt --impl ./reads.so --seeds 1 -j 1 -o read "${unhurried[@]}"
expect 0 '^1$' grep -c '^also found: ' read/report.txt

# The timer of --shrink-seconds also stops a recording. This mock lets it expire at once.
cat >expired.c <<'END'
#include <signal.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>
int setitimer(int which, const struct itimerval *next, struct itimerval *old)
{
    return next->it_value.tv_sec == 3600 ? raise(SIGALRM) : syscall(SYS_setitimer, which, next, old);
}
END
holds 'the mock is built' cc -shared -fPIC -o expired.so expired.c
expect 1 '^  no time was left to shrink it' env LD_PRELOAD="$PWD/expired.so" ASAN_OPTIONS="${ASAN_OPTIONS:-}:verify_asan_link_order=0" \
    "$lab" hunt --impl ./reads.so --seeds 1 -j 1 -o late "${unhurried[@]}"
has_no 'picture|interrupted'

# ---- Known findings ----

# The assertion has moved by two lines, and the file is split as if by two hunts.
jq '.findings[0] |= (.note = "ticket 7" | .failures |= .[:3] + map(select(.test == "scenario")))' asserted/findings.json >first.json
jq '.findings[0].failures |= .[2:]' asserted/findings.json >second.json
shows 0 '^0 new findings and 2 known in' hunt --impl ./edited.so "${quick[@]}" -o merged --known first.json --known second.json
json_has merged/findings.json '.findings[0].note == "ticket 7"'
failures() { jq -c '[.findings[].failures[] | select(.test != "scenario")] | sort' "$1"; }
holds 'the merged file has each failure once' diff <(failures asserted/findings.json) <(failures merged/findings.json)

# ---- More runs without findings ----

# A message arrives after its sender was reset, but before its constructors run.
shows 1 '^timeout ' test TestSwarmFour --seed 23 --policy stall-long --time-limit 35 --impl ./chatter.so

shows 0 '^0 findings in' hunt --impl "$built/fullraft.so" --seeds 1 -j 1
has '^  the search of membership changes: schedules longer than [1-9]'

# ---- Bad input ----

echo mine >empty/report.txt
shows 2 'cannot write into empty: Directory not empty' hunt --impl ./figure8.so -o empty
holds 'its files are untouched' grep -qx mine empty/report.txt
shows 2 'Not a directory' hunt --impl ./figure8.so -o empty/report.txt
shows 2 'hunt needs a Raft' hunt
shows 2 'either --seconds or --seeds' hunt --impl ./figure8.so --seconds 1 --seeds 1
shows 2 'has no Raft' hunt --impl "$built/kvsrv.so" -o never
shows 2 'nowhere.so' hunt --impl ./nowhere.so -o never
refused() { # <message> <jq filter for a good file>
    jq "$2" asserted/findings.json >bad.json
    rejects "bad.json: $1" hunt --impl ./figure8.so --known bad.json -o never
}
refused '.*not raftlab-findings/2; upgrade' '.format = "raftlab-findings/2"'
refused 'it lacks "format"' '.findings[0].scenario'
refused 'findings.0..failures.1.: the rule "crash" is no code' '.findings[0].failures[1].rule = "crash"'
refused 'findings.0..failures.0.: .*sight' '.findings[0].failures[0].sight = "in f"'
refused 'findings.0.: scenario.*servers' '.findings[0].scenario.servers = 99'
rejects 'nowhere.json' hunt --impl ./figure8.so --known nowhere.json -o never
rejects 'cannot write nowhere/junit.xml' hunt --impl ./figure8.so --junit nowhere/junit.xml
holds 'no folder is left behind' test ! -e never

shows 1 'stopped at its first failure, searched/search.json' hunt --impl ./votes.so --seeds 3 -j 1 -o searched \
    --shrink-seconds 0
shows 1 '^fail ' run searched/search.json --impl ./votes.so
# Each run takes a second of CPU time, so no machine gets far.
"$lab" hunt --impl ./loops.so --seconds 1 -j 1 >"$out" 2>&1
has '^  not reached in the time'
has 'restarts: not reached'

# patched <name> <patch of tests/data/hunt>...: fullraft with these bugs.
patched() {
    mkdir -p "$1/course/labs/fullraft" && cp -r "$root/course/labs/fullraft/solution" "$_"
    for each in "${@:2}"; do patch -s -p1 -d "$1" <"$root/tests/data/hunt/$each.patch"; done
    holds "$1 is built" cc "${flags[@]}" -O0 -o "$1.so" "$1"/course/labs/fullraft/solution/*.c
}
patched sole sole-voter
patched both sole-voter second-vote
patched deadlocks pre-vote

# One bug shows in the tests of members and in those of transfers.
shows 1 '^1 finding in' hunt --impl ./sole.so --seeds 3 -j 1 -o one "${unhurried[@]}"
has '^found: election safety .E101., with transfers'
json_has one/findings.json '.findings[0].failures | tostring | contains("TestTransferChurn")'
holds 'it has one story' test "$(echo one/[0-9]*)" = 'one/1-E101.html one/1-E101.json'

# A second bug breaks the same rule.
shows 1 '^1 new finding and 1 known in' hunt --impl ./both.so "${quick[@]}" --known one/findings.json -o two --junit two/junit.xml
has '^    TestTransferRivals: 1 of 1 runs'
json_has two/findings.json '.findings | length == 2'
holds 'JUnit fails the new test, and skips a known one' python3 -c '
import xml.etree.ElementTree as xml
suite = xml.parse("two/junit.xml").find("testsuite")
names = lambda tag: [case.get("name") for case in suite if case.find(tag) is not None]
assert names("failure") == ["TestTransferRivals"] and suite.get("failures") == "1"
assert "TestMembersTwoToOne" in names("skipped") and "TestMembersAdd" not in names("skipped")'

# Both are fixed, but now a connected majority elects nobody.
shows 1 '^finding 1: .*E330' hunt --impl ./deadlocks.so "${quick[@]}" --known two/findings.json -o three
has '^    TestPartialHigherTermShorterLog: 1 of 1 runs'
has '^gone: election safety .E101., with transfers'
has '^    three/known-1.json passes'
json_has three/findings.json '[.findings[] | [(.failures | length), has("scenario")]] == [[1, false], [0, true]]'

# A fixed bug returns. Its scenario says so, even if all of its tests are excused.
jq -s '.[0].findings += (.[1].findings | map(del(.scenario) | .failures |= map(select(.test != "scenario")))) | .[0]' \
    three/findings.json one/findings.json >excused.json
shows 1 '^    again/known-2.json: 1 of 1 runs' hunt --impl ./sole.so "${quick[@]}" --known excused.json -o again

sed 's/^static void \*ask_for_vote.*/&\n{ struct vote_call *c = argument; struct vote_reply r = {0};\
    while (c->rf->config.count == 4 \&\& call_RequestVote(c->rf->config.peers[c->peer], \&c->args, \&r)) r.term = r.vote_granted = 0;\
    void *ask(void *); return ask(argument); }\nvoid *ask(void *argument)/' "$root/tests/plugins/compact/raft.c" >storms.c
holds 'storms is built' cc "${flags[@]}" -o storms.so storms.c
shows 1 '^finding 1: message storm' hunt --impl ./storms.so "${quick[@]}"
has '^  20[0-9]{3} messages were sent between'
has '^  the last was Raft.RequestVote'
# Every other run ends a storm too, at ten times that limit.
shows 1 '^  (message storm: )?20[0-9]{4} messages were sent between' test TestContractEvenCluster --impl ./storms.so
# Repeating a lost request at once is correct, and stays far from the limit.
shows 0 '^20 passed, 0 failed' test TestStrictCrashBetweenSaves --seeds 20 -j 1 --report retries.json \
    --impl "$built/mutants/right/retry-at-once.so"
json_has retries.json '[.. | .storm_percent? // 0] | max <= 10'

for each in "$built"/{raftcore-queued,zoo/{drip,pigeon,sloth}}.so; do
    shows 0 '^0 findings in' hunt --impl "$each" --seeds 1 -j 1
    ! grep 'not searched' "$out"
    fact "and it was searched" $?
done
facts_end
