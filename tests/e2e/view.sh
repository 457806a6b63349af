#!/usr/bin/env bash
# needs: mutants/raft/06-*.so
# needs: mutants/raft/01-*.so mutants/raft/05-*.so mutants/raft/07-*.so
# needs: mutants/raft/11-*.so mutants/kv/06-*.so mutants/student/31-*.so
# needs: mutants/shardkv/18-*.so mutants/shardkv/12-*.so mutants/kv/01-*.so deps-browser
# needs: mutants/kv/09-*.so mutants/services/01-*.so mutants/services/09-*.so
# needs: mutants/services/48-*.so mutants/shardctrler/08-*.so mutants/raft/03-*.so
#
# Pages and exports say what their tapes say. Needs jq; the facts about what a
# page shows need Chromium. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
root=$PWD
cd "$scratch" || exit 2
ln -s "$root"/build/plain/mutants/raft/06-*.so old.so

# draw <name> <arguments...>: record a run, and make its page.
draw() {
    "$lab" "${@:2}" --tape "$1.tape" >/dev/null
    shows 0 "^picture: $1.html" view "$1.tape"
}

# count <condition>: of the events of eight.tape.
count() {
    "$lab" view eight.tape --format json | jq -s "map(select($1)) | length"
}

# Without its mistake, this page opens at the end of the run; mistakes.sh has the other case.
draw eight run TestStrictFigure8 --impl ./old.so --no-diagnosis
shows 2 'is an input of this command' view eight.tape -o ./eight.tape

thorough || facts_exit

ln -s "$root"/build/plain/mutants/raft/01-*.so logs.so
ln -s "$root"/build/plain/mutants/raft/05-*.so unsaved.so
ln -s "$root"/build/plain/mutants/raft/07-*.so vote.so
ln -s "$root"/build/plain/mutants/kv/06-*.so stale.so
ln -s "$root"/build/plain/mutants/raft/11-*.so cuts.so
ln -s "$root"/build/plain/mutants/student/31-*.so busy.so

draw core test TestBasicAgree2B --impl "$root/build/plain/raftcore.so"
draw unsaved test TestSnapshotInstall2D --impl ./unsaved.so
cat >cuts.json <<'END'
{"format": "raftlab-scenario/1", "title": "a late request", "servers": 3, "seed": "1", "watch_saves": true,
 "steps": [
  {"do": "elect", "server": 2, "with": [0]},
  {"do": "submit", "server": 2, "command": "a", "hold": [0]},
  {"do": "submit", "server": 2, "command": "b", "reach": [0]},
  {"do": "release", "from": 2, "to": 0}]}
END
cat >links.json <<'END'
{"format": "raftlab-scenario/1", "title": "links", "servers": 5, "voters": [0, 1, 2], "steps": [
  {"do": "time_out", "server": 0}, {"do": "wait", "ms": 200},
  {"do": "offer", "command": "x", "voters": [0, 1, 2], "learners": [3]},
  {"do": "wait", "ms": 200}, {"do": "read_index"}, {"do": "wait", "ms": 20},
  {"do": "link", "from": 0, "to": 1, "state": "cut", "both": true},
  {"do": "link", "from": 2, "to": 3, "state": "held", "only": "replies"},
  {"do": "transfer", "to": 2}]}
END
draw links run links.json
draw swarm test TestSwarmThree
draw cuts run cuts.json --impl ./cuts.so
draw busy test TestInitialElection2A --time-limit 1 --impl ./busy.so
draw long test TestSnapshotRecoverManyClients3B --seed 7
draw shards test TestShardStaleClerk --impl "$root"/build/plain/mutants/shardkv/18-*.so
draw stale test TestUnreliable3A --impl ./stale.so
while read -r name mutant test; do
    draw "$name" test "$test" --impl "$root/build/plain/mutants/$mutant"-*.so
done <<'T'
lost kv/09 TestOnePartition3A
kvsrv services/01 TestUnreliableKVSrv
lock services/09 TestInterruptedLock
rsm services/48 TestRestartReplayRSM
ctrler shardctrler/08 TestCtrlerUnreliable
T
echo '{"format": "raftlab-scenario/1", "title": "split", "servers": 3, "steps": [
  {"do": "partition", "with": [2]}, {"do": "wait", "ms": 1000}]}' >split.json
draw split run split.json
echo '{"format": "raftlab-scenario/1", "title": "it ends in raft_start()", "servers": 3, "steps": [
  {"do": "elect", "server": 0, "with": [2]}, {"do": "elect", "server": 1, "with": [2]},
  {"do": "submit", "server": 0, "command": "a"}]}' >early.json
draw early run early.json --impl "$root"/build/plain/mutants/raft/03-*.so
shows 1 '^picture: found.html' search --impl ./vote.so -j 1
"$lab" shrink TestFigure8Unreliable2C --seed 1 --impl ./logs.so --seconds 600 >"$out"
shrunk_are_fair

# shrunk <name> <test> <seed> <options...>
shrunk() { shows 1 "^picture: $1.html" shrink "$2" --seed "$3" "${@:4}" -o "$1.json" --seconds 3600; }

export XDG_CACHE_HOME=$scratch/cache
shrunk stuck TestShardBacklog 1 --impl "$root"/build/plain/mutants/shardkv/12-*.so
shrunk retry TestUnreliableOneKey3A 1 --impl "$root"/build/plain/mutants/kv/01-*.so
while read -r name patch test seed; do
    cp -R "$root/course/labs/$name/solution" "$name"
    patch -s -p5 -d "$name" <"$(echo "$root/course/labs/$name/mutants/$patch"-*.patch)"
    shrunk "$name" "$test" "$seed" --lab "$name" --impl "$name"
done <<'T'
pb 19 TestPBEpisodeTwo 30
paxos 01 TestPaxosManyUnreliable 1
mapreduce 07 TestMRRunsTwice 1
T
cp -R "$root/course/labs/gossip/solution" gossip
patch -s -p5 -d gossip <"$root/course/labs/gossip/mutants/07-gives-up.patch"
draw gossip test TestGossipTwentyFive --impl gossip --no-diagnosis
draw single test TestUnreliableOneKeyKVSrv
cp pb.html phone.html
# A leader that assumes that its followers have all that it has.
sed 's/peer->match_index = index;/peer->match_index = last_index(rf) + 1;/' \
    "$root/tests/plugins/compact/raft.c" >match.c
shrunk match TestBasicAgree2B 1 --impl match.c
sed 's/int stored = 1;/int stored = 2;/' "$root/tests/plugins/compact/raft.c" >counts.c
shrunk counts TestFailNoAgree2B 1 --impl counts.c
# A candidate that does not describe its log.
sed '/\.last_log_index = /d; s/\.last_log_term = .*}/}/' "$root/tests/plugins/compact/raft.c" >votes.c
shrunk votes TestRejoin2B 1 --impl votes.c

[ "$(wc -c <eight.html)" -le 250000 ] && [ "$(wc -c <long.html)" -le 2000000 ]
fact "pages are small" $?
"$lab" view eight.tape -o again.page && cmp eight.html again.page
fact "a tape always gives the same page" $?

cat >evil.edn <<'END'
{:process 0, :type :invoke, :f :get, :key "é</script><img src=x><!--", :value nil}
{:process 0, :type :ok, :f :get, :key "é</script><img src=x><!--", :value "<img>"}
END
shows 1 not-linearizable lincheck evil.edn --html evil.html
# Jepsen gives a client a new number after each call that never returns.
printf '{:process %s :type :invoke :value [[:append :old %s]]}\n' {1..40}{,} |
    cat - "$root/tests/data/histories/txn-torn-read-bad.edn" | sed '41,$s/:process /&9/' >open.edn
shows 1 not-linearizable lincheck open.edn --html open.html
shows 2 'html draws one history' lincheck evil.edn evil.edn --html two.html
shows 2 'cannot write /none/x' lincheck evil.edn --html /none/x
shows 2 'cannot write /none/x' view eight.tape -o /none/x
shows 2 "format takes .* not 'pdf'" view eight.tape --format pdf

# ---- Exports -----------------------------------------------------------------

arrived=$(count '.what == "delivered" or .what == "returned"')
for format in perfetto:-c shiviz:-Rs etcd:-s; do
    "$lab" view eight.tape --format "${format%:*}" | jq "${format#*:}" \
        -L "$root/tests/support" "include \"exports\"; ${format%:*}" >"$out" 2>&1
    [ "$(cat "$out")" = "$arrived" ]
    fact "the export for ${format%:*} is valid, and has all $arrived messages" $?
done
shows 0 ':process :nemesis, :f :crash, :value \{:server 0' view eight.tape --format edn
"$lab" view stale.tape --format edn -o stale.edn
shows 1 ': not-linearizable' lincheck stale.edn
"$lab" test TestUnreliableOneKey3A --tape right.tape >/dev/null
"$lab" view right.tape --format edn -o right.edn
shows 0 ': linearizable' lincheck right.edn

# ---- In a browser ------------------------------------------------------------

needs chromium "what the pages show" 70 || facts_exit
for page in eight core unsaved cuts busy long shards stale found shrunk evil links swarm \
    stuck retry pb paxos mapreduce single phone match counts lost kvsrv lock rsm ctrler split votes gossip open early; do
    echo "<script>$(cat "$root/tests/support/page_check.js")</script>" >>$page.html
    case $page in
    links | stuck | retry | pb | paxos | mapreduce | lost | kvsrv | lock | rsm | ctrler | votes | gossip) size='width=1280 height=720' ;;
    phone) size='width=360 height=700' ;;
    *) size='width=1400 height=900' ;;
    esac
    echo "<iframe src=$page.html $size></iframe>"
done >all.html
"$root/tools/browser.sh" --enable-logging=stderr --dump-dom \
    "file://$scratch/all.html" >/dev/null 2>console
! grep CONSOLE console | grep -v '"@' >"$out"
fact "no script complains" $?
sed -n 's/^[^@]*"@\(.*\)@".*/\1/p' console >"$out"
[ "$(grep -cE 'bad numbers: false$|elements: 3$' "$out")" = 64 ]
fact "each page is drawn, and no text has become an element" $?
has '^eight head: .*state machine safety.* is broken.*server 0 applied x[,;].*The rule: '
has '^early logs: a t1$'
has_no '^[a-z]+ overlaps: .'
has_no '^[a-z]+ labels: .*\|([LC][0-9]+|[0-9]+ [a-z][0-9]*|[0-9]+ [a-z]+_[a-z]+)\|'
has_no '^(eight|lost|pb|paxos|votes) small print: [1-9]'
has_no '^[a-z]+ opens: .* is broken'
for page in eight stale lost kvsrv lock rsm ctrler stuck pb paxos mapreduce; do has "^$page red in sight: true$"; done
has '^lost opens: Server . has answered clerk ..s put\(1, 15\), but that command was never applied'
has '^lost red calls: .*✕ put "15"'
has '^lost red entries: put\(1, 14\)'
has '^kvsrv opens: Clerk .*append .*no order of the calls explains its result'
has '^lock opens: .*the test fails when this call returns'
has '^lock red calls: ✕ acquire\(l\)'
has '^rsm opens: Server . answers the test.s call of rsm_submit'
has '^ctrler opens: Clerk [0-9]+: query\(-1\)'
has '^votes opens: .* It sent the request in ask_for_vote .*just after it had run .*stand_for_election'
has '^split bands: .*cut off'
has '^split timeline: start.1\. partition.2\. wait$'
has '^eight breaks: [0-9]+ ms pass'
has '^eight lanes: 5$'
has '^eight red: .*broken.server 4 applies y at index 2.server 0 applies x at index 2$'
has '^eight logs: (first t1.x t1.){2}(first t1.y t2.?){3}$'
has '^eight story: .*commits index 2 in term 3: x, of term 1, saved on 3 of 5 .*replaces x by y'
has '^eight second: Server 0 stands for election in term 1'
has "^eight arrows: $(count '.what == "sent"')$"
has "^eight applied: $(count '.what == "taken by tester"')$"
has "^eight filtered: $(count '.what == "sent" and .method == "Raft.RequestVote" and .to == 1')$"
has '^core logs: (c1 t[0-9]+.c2 t[0-9]+.c3 t[0-9]+.?){3}$'
has '^unsaved story: .*makes a snapshot up to index 9.*from index 10 on, but no snapshot'
has '^unsaved red: .*applies a snapshot up to index 9$'
has '^cuts red: .*server 0 removes b at index 2'
! grep -qE '^cuts story: (.*gets AppendEntries){3}' "$out"
fact "a heartbeat stays hidden if its save has nothing new" $?
has '^busy details: .*Warnings.*invalid time: .* in ticker'
has '^long report: Left out .* [0-9]+ heartbeats'
has '^long brushed: true$'
has '^stale red: clerk .* get .*; no order of the calls explains its result$'
has '^shards groups: controller.group 1.group 2.group 3$'
has '^shards lanes: [5-7]$'
has '^shards bands: .*6 cut off'
has '^shards arrow labels: .*to server 6'
has '^shards owners: .*group 3.✕shard 0$'
has '^shards opens: Configuration [0-9]+ moves shard 0 from group . to group 3'
has '^shards shards: controller configuration .*group 3 shards ✕0'
has '^shards story: .*configuration 5 .* shard 0 .*to group 3.* gets Install \{.*\} from'
has '^shards red: clerk [0-9]+, key d0: get [^|]*; no order of the calls explains its result$'
has '^stuck opens: Configuration [0-9]+ moves shard 0 '
has '^stuck red: clerk [0-9]+, key d0: get .never returned.$'
has '^stuck story: .*all faults end'
has '^retry logs: .*append\(x, a\) t[0-9].get\(x\) t'
has '^retry story: .*; clerk . retries'
has '^retry ring: . ↔ .: loses its messages in this step'
has '^pb bands: viewservice.pbserver'
has '^pb members: viewservice.pbserver.pbserver$'
has '^pb arrow labels: .*Transfer'
has '^pb opens: Clerk 1, key p\\x00b: get'
has '^pb story: .*gets Ping \{server: ., number: .\} from server ., and replies \{number: '
has_no '^pb story: .*in 1000 messages'
has '^paxos red: .*the test gets a call from server .: Learned'
has '^paxos story: .*the test calls server .: Start'
has '^mapreduce members: coordinator.(worker|down)'
for page in pb paxos mapreduce single; do
    has "^$page of Raft: false$"
    has "^$page shown: (cluster)?$"
done
for page in stuck retry pb paxos; do has "^$page in sight: true$"; done
has '^gossip lanes in sight: 25$'
has '^gossip opens: Server 0 answers'
has '^open labels: .*[|]client 91[|]client 90[|]client 1[|]'
has '^open opens: .*the tab Report says why'
has '^phone head fits: true$'
has "^match own match: ◆ The leader's peers\[.\].match_index is [0-9]+, but that follower has acknowledged"
has '^counts own match: $'
has '^found red: .*its second vote in this term'
has '^found fields: RequestVote term.*candidate_id'
has '^shrunk head: .* run shrunk.json'
has '^shrunk opens: At .* more up to date .*In your code: .*\.c:[0-9]+'
has '^shrunk red: .*becomes leader of term 2$'
has '^shrunk tab: Whole run.* replay TestFigure8Unreliable2C '
has '^links ring: 0 ↔ 1: cut.2 → 3: held for replies$'
has '^links members: .*learner.no member$'
has '^links story: .*grants server 0 a pre-vote .for term.1.*votes for server 0 .term.1'
has '^links story: .*a change to voters 0, 1, 2 and learners 3.*a read with index 1.*to server 2'
has '^links in sight: true$'
has '^links playing: true$'
has '^swarm cuts: [1-9]'
has '^evil red: client 0, key é</script><img src=x><!--: get .*<img>'
what_if=$(sed -n 's/^found what if: //p' "$out")
PATH=${lab%/*}:$PATH sh -c "$what_if" >"$out" 2>&1
has 'is elected leader by servers . and .$'
facts_end
