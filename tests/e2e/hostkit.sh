#!/usr/bin/env bash
# needs: build/lib/libraftcore.a
# needs: deps-libraft
#
# The host kit (docs/hosting.md): correct libraries pass on it, and Debian's libraft
# shows the bugs of docs/gallery.md. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
all_pass='^[1-9][0-9]* passed, 0 failed'
kit="$scratch/an adapter"

# host <name> <adapter> <variable...>: builds $scratch/<name>.so without a warning.
host() {
    holds "$1 is built" env MAKEFLAGS= make -s -C "$kit" HOSTED="$scratch/$1.so" ADAPTER="$2" CFLAGS='-O1 -Werror' "${@:3}"
}
with_core=(LIBRARY="$PWD/build/lib/libraftcore.a" LDLIBS='-l:libprotobuf-c.a -Wl,--exclude-libs,ALL')

# ---- raftlab new --host ----

shows 2 'not both' new --host --course "$kit"
shows 0 'adapter.c is yours to write' new --host "$kit"
host empty adapter.c
shows 1 'adapter.c:[0-9]*: library_new: the adapter is not written yet' test TestInitialElection2A --impl "$scratch/empty.so"

# ---- A correct library: snapshots, members, transfers, reads and failing writes ----

host core "$PWD/examples/hostkit/raftcore.c" "${with_core[@]}"
core=(-j 1 --impl "$scratch/core.so")
shows 0 "$all_pass" test 2D TestContractValuesInSnapshots TestStrictGapsInReplication TestOrderlyEnd \
    members transfer reads "${core[@]}"
has '^pass *TestMembersChurn'
has '^pass *TestTransferChurn'
has '^pass *TestReadsChurn'

thorough || facts_exit

shows 0 "$all_pass\$" test TestSwarmThree --seeds 5 --policy mixed --verify "${core[@]}"
shows 0 "$all_pass\$" run tests/data/writes/failed-write.json --log net --tape "$scratch/tape" "${core[@]}"
has 'AppResp #[0-9]* from S[0-9] \{term:1, index:[0-9]*, reject:0, hint:0'
holds 'the run is drawn' "$lab" view "$scratch/tape" -o "$scratch/run.html"
holds 'the picture names the messages' grep -q PreVoteResp "$scratch/run.html"

# ---- New ids ----

host ids "$PWD/tests/plugins/hostkit/new_ids.c" "${with_core[@]}"
shows 0 "$all_pass\$" test TestMembersChurn --seeds 5 --policy mixed -j 1 --impl "$scratch/ids.so"
shows 0 "$all_pass\$" test TestMembersChurn --log host --impl "$scratch/ids.so"
has 'the library starts again with the id 10[1-5]'

# ---- What the kit keeps, across snapshots and restarts ----

host keeps "$PWD/tests/plugins/hostkit/keeps.c" "${with_core[@]}"
shows 0 "$all_pass\$" test TestSnapshotBasic2D TestSnapshotInstallCrash2D TestPersist12C TestOrderlyEnd -j 1 \
    --impl "$scratch/keeps.so"

# ---- Findings ----

hunt=(hunt --seeds 1 -j 1 --shrink-seconds 0)
host fatal "$PWD/tests/plugins/hostkit/one_callback.c" "${with_core[@]}"
fatal=("${hunt[@]}" --impl "$scratch/fatal.so")
shows 1 '^2 findings in' "${fatal[@]}" -o "$scratch/both"
has '^finding 1: crash in on_fatal .E[0-9]*.: first bug: entry # of server# is at #$'
has '^finding 2: crash in on_fatal .E[0-9]*.: log.c:#: second bug in .#.$'
jq 'del(.findings[1])' "$scratch/both/findings.json" >"$scratch/first.json"
shows 1 '^1 new finding and 1 known in' "${fatal[@]}" -o "$scratch/second" --known "$scratch/first.json"
has '^finding 1: .*second bug'
has_no 'without a reason'
# Release 0.5 wrote no reasons, and its rows cover all crashes of a function.
jq '.findings |= [{title: "crash in on_fatal", failures: [.[].failures[] | select(.test != "scenario") | del(.reason)]
    | unique_by(.test)}]' "$scratch/both/findings.json" >"$scratch/old.json"
shows 0 '^0 new findings and 1 known in' "${fatal[@]}" -o "$scratch/old" --known "$scratch/old.json"
has '^known without a reason, so it may hide other crashes'
json_has "$scratch/old/findings.json" 'all(.findings[].failures[]; has("reason") | not)'

# Without elections, the tests of members fail before they ask for a change.
sed -e '/^bool library_change/,/^}/d' -e '/^void library_transfer/,/^}/d' \
    -e 's/^    rc_rawnode_tick(node);/if (host_saved().term == 0 || rc_rawnode_basic_status(node).soft_state.state == RC_LEADER)\n&/' \
    examples/hostkit/raftcore.c >"$scratch/idle.c"
host idle "$scratch/idle.c" "${with_core[@]}"
shows 1 '^finding 1: ' "${hunt[@]}" --impl "$scratch/idle.so" -o "$scratch/idle"
has_no '^(found|finding).*, with (membership changes|transfers)'

# ---- Borrowed entries, with every access of the kit and the adapter watched ----

host borrows "$PWD/tests/plugins/hostkit/borrows.c" "${with_core[@]}" RACE=1
shows 0 "$all_pass\$" test TestMembersGrowFromOne TestMembersJoinBySnapshot TestTransferBasic TestReadsNewLeader \
    TestOrderlyEnd TestSwarmThree --race -j 1 --impl "$scratch/borrows.so"

# ---- A library with its own threads ----

host threads "$PWD/examples/hostkit/threads.c" RACE=1
shows 0 "$all_pass\$" test 2A --seeds 5 --race -j 1 --impl "$scratch/threads.so"
shows 0 "$all_pass\$" test TestReElection2A --log call,faults --impl "$scratch/threads.so"
has ' answer after [0-9] ms'
sed -n '/faults  end/q; s/.*no answer after \([0-9]*\) ms/\1/p' "$out" | sort -n >"$scratch/waits"
[[ $(head -n 1 "$scratch/waits") == 15? && $(tail -n 1 "$scratch/waits") == 1[56]? ]]
fact 'a call without an answer ends within a tick after its 150 ms' $? "$(uniq "$scratch/waits")"

host flushing "$PWD/tests/plugins/hostkit/flushing.c" "${with_core[@]}"
shows 0 "$all_pass\$" test TestBasicAgree2B TestPersist12C --seeds 10 -j 1 --impl "$scratch/flushing.so"

# Synchronous writes fail only after the disk has.
host careful "$PWD/tests/plugins/hostkit/failing.c" "${with_core[@]}"
shows 0 'a synchronous write fails' run tests/data/writes/failed-write.json --log host --impl "$scratch/careful.so"
shows 0 "$all_pass\$" test TestBasicAgree2B --log host --impl "$scratch/careful.so"
has_no 'a synchronous write fails'

sed 's/^    me = id;/&usleep(1000);/' examples/hostkit/threads.c >"$scratch/sleeps.c"
host sleeps "$scratch/sleeps.c"
shows 1 'raft_make waits for time to pass, but the test has stopped its clock' \
    test TestStrictOwnVote --impl "$scratch/sleeps.so"

# ---- A library in C++ ----

echo '#include <string>
    const char *excuse() { static std::string text = "made " + std::to_string(1); return text.c_str(); }' >"$kit/library.cpp"
sed 's/"the adapter is not written yet.*"/excuse()/; s/^#include.*/&\nconst char *excuse();/' "$kit/adapter.c" >"$kit/adapter.cpp"
host objects adapter.cpp LIBRARY=library.cpp CXXFLAGS=-Werror
shows 1 'adapter.cpp:[0-9]*: library_new: made 1' test TestInitialElection2A --impl "$scratch/objects.so"
sed 's/host_fail(excuse())/throw std::range_error(excuse())/; s/^#include.*/&\n#include <stdexcept>/' "$kit/adapter.cpp" >"$kit/throws.cpp"
host throws throws.cpp LIBRARY=library.cpp
shows 1 'did not catch its std::range_error: made 1' test TestInitialElection2A --impl "$scratch/throws.so"

# ---- Debian's libraft ----

if [ "$(pkg-config --modversion raft 2>/dev/null)" != 0.15.0 ]; then
    skip 'the bugs of libraft' 'needs libraft-dev 0.15.0, as in Debian 12' 30
    facts_exit
fi
# The commands of the manual, up to the hunt.
# shellcheck disable=SC2016 # these are fences
sed -n '/^```bash$/,/^```$/p' docs/hosting.md | sed -e '/^```/d' -e '/ hunt /,$d' >"$scratch/manual.sh"
expect 0 "$all_pass\$" env -C "$scratch" MAKEFLAGS= PATH="${lab%/*}:$PATH" sh -e manual.sh
libraft=(-j 1 --impl "$scratch/libraft/hosted.so")
shows 0 "$all_pass\$" test TestMembersNewcomerIsHeard TestMembersReplaceAll TestTransferBasic "${libraft[@]}"
shows 0 "$all_pass\$" test TestBasicAgree2B --brief "${libraft[@]}"
has_no 'not checked|RAFT_NAMES'

# The manual's way from a first hunt to a green run of CI, with less work.
in_ci() {
    env -C "$scratch/libraft" MAKEFLAGS= ADAPTER=libraft.c LIBRARY=-l:libraft.a \
        HUNT='--seeds 1 -j 1 --shrink-seconds 0' sh -c "$1"
}
expect 0 '^0 new findings and [1-9][0-9]* known' in_ci "$(sed -n '/^## Guarding/,/^## Writing/s/^    //p' docs/hosting.md)"
has '^[1-9][0-9]* findings in'
holds 'an unchanged library leaves the file unchanged' cmp "$scratch"/libraft/{.,hunt-2}/findings.json
# In this adapter, all logs that end in the same term look equally long to a voter.
json_has "$scratch/libraft/findings.json" 'any(.findings[].failures[]; .rule == "E104")'
sed 's/^    on_message(r.io, &m);/if (m.type == RAFT_IO_REQUEST_VOTE) m.request_vote.last_log_index = 99999;\n&/' \
    examples/hostkit/libraft.c >"$scratch/libraft/planted.c"
expect 2 '^finding [0-9]: leader completeness .E104.' in_ci 'make hunt ADAPTER=planted.c HOSTED=planted.so'
holds 'JUnit has the new failure' grep -q '<failure message="leader completeness' "$scratch/libraft/hunt.xml"

played=0
# bug <scenario or test> <its first line>: libraft fails, and raftcore does not.
bug() {
    local run=(test "$1")
    [[ $1 == Test* ]] || run=(run "examples/hostkit/bugs/$1.json") played=$((played + 1))
    holds "the gallery has $1" grep -qF "${run[1]##*/}" docs/gallery.md
    shows 1 "^  .*$2" "${run[@]}" "${libraft[@]}"
    has_no 'not checked|RAFT_NAMES'
    "$lab" "${run[@]}" "${core[@]}" >"$out" 2>&1
    status=$?
    [[ $status == [03] ]]
    fact "raftcore does not fail $1" $?
}
bug old-term 'leader completeness'
bug stale-suffix 'no commit without a majority'
bug sole-voter 'election safety'
bug TestMembersChangeBeforeCommit 'state machine safety'
bug TestTransferRivals 'election safety'
bug no-leader 'sends AppendEntriesResult to the id 0'
# Closing the library with open writes crashes in the same function, but is another story.
shows 1 '^ +then: .*AppendEntriesResult to the id 0' shrink TestSwarmWholeLogs --seed 11 "${libraft[@]}" \
    --seconds 3600 -o "$scratch/shrunk.json"
shows 1 'AppendEntriesResult to the id 0' replay "$scratch/shrunk.tape" --impl "$scratch/libraft/hosted.so"
has_no 'after the test'
bug rollback 'null (or corrupt )?pointer at configurationDecode'
bug late-first-entry 'No log entries found at index 1'
bug TestContractSteadyCommands 'commands of a stable leader are applied'
bug TestTransferLagging 'a transfer elects its target'
bug TestTransferUnderLoad 'a transfer elects its target'
bug TestPartialHigherTermShorterLog 'no leader was elected'
bug TestLearnersVoteWhenAsked 'no leader was elected'
bug TestMembersLeavingLeaderRestarts 'no leader was elected'
counted "scenarios of libraft's bugs" $played "$(find examples/hostkit/bugs -name '*.json' | wc -l)"
facts_end
