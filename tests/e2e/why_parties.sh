#!/usr/bin/env bash
# `why` starts from the party that has failed to act, and takes its hints only from
# comparable runs (docs/variables.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/screens.sh
. tests/support/why.sh

# plant_in_fullraft <bug>
plant_in_fullraft() {
    "$root/tests/stages/cut.sh" fullraft reads >raft.c
    plant_patch "why/$1" "$scratch/raft.c"
}

# explain_incident <code> <options of run...>
explain_incident() {
    shows 1 "$1" run "${@:2}" --impl "$draft" --no-diagnosis -o incident.json
    explain incident.json --seed 1
}

# ---- A hint needs several passing runs with the workload of the failing one

# The skeleton passes a single run.
rm -rf "$draft" && mkdir "$draft" && cp "$root/course/labs/raft/raft.c" "$draft"
explain TestInitialElection2A --seed 1
has_no ' passing'

# This Raft passes the tests of elections, but they give it no command.
rm -rf "$draft" && mkdir "$draft"
sed 's/2 \* have > rf->config.count/have > rf->config.count/' "$root/tests/designs/raft.c" >"$draft/raft.c"
mkdir -p course
"$lab" rubric --lab raft --expand | jq '
    ([.parts[] | {(.name): {visibility: "hidden"}}] | add | .["2A"].visibility = "visible") as $parts |
    {format: "raftlab-course/1", secret: "a secret of this test alone", labs: {raft: {parts: $parts}}}' >course/course.json
explain TestBasicAgree2B --seed 1 --course course
has_no ' passing'

# ---- After a needless election, the party is the former leader

plant_patch why/silent-while-applying tests/designs/raft.c
explain_incident E314 --slow-apply leader:1s@2s-8s --expect no-new-leader@2s-8s
quotes 'if (rf->applying)'
quotes 'rf->applying = true;'
has_no 'in ticker\('
screen_is why/raft-silent-while-applying

thorough || facts_exit

# The former leader wins the election that its silence has caused.
plant_patch why/backs-off-from-follower tests/designs/raft.c
explain_incident E314 --crash follower@2s-22s --expect no-new-leader@2s-26s --unreachable fail
has 'sent nothing to server ([0-9]) .* if \(clock_ms\(\) < rf->retry_ms\[peer\]\) // retry_ms\[\1\] is'
quotes 'rf->retry_ms[peer] = ok ? 0'
screen_is why/raft-backs-off-from-follower

# ---- After a refusal, it is the last raft_start()

plant_in_fullraft refuses-with-open-calls
explain_incident E313 --lab fullraft --pause follower@2s-8s --expect commits:1s@3s-8s
has 'in raft_start\(\), refused a command'
quotes 'if (rf->in_flight[i] >= 16)'
has_no 'in raft_read\('
screen_is why/fullraft-refuses-with-open-calls

plant_in_fullraft transfer-is-prolonged
cp "$root/tests/data/why/long-transfer.json" .
explain long-transfer.json --seed 1
has 'in raft_start\(\), refused a command'
quotes 'rf->heir_until_ms = clock_ms() + PATIENCE_MS;'
screen_is why/fullraft-transfer-is-prolonged

# ---- A scenario's load has reads, which most tests lack

plant_in_fullraft pre-vote-ignores-term
explain_incident E313 --lab fullraft --servers 4 --crash leader@2s-8s --crash leader@5s \
    --expect commits@8s-12s --unreachable fail
has_no 'in raft_read\('
screen_is why/fullraft-pre-vote-ignores-term

# No step of that scenario changes the members.
shows 1 'not checked: majorities' test incident.json --seed 1 --impl "$draft"
has_no 'members may change'

# ---- For a shard that was not deleted, it is the requests about that shard

plant_patch why/late-install-is-stored "$root"/course/labs/{rsm,kvsrv1,shardkv1}/stages/*.c
for kind in '' --lines; do
    read -ra flags < <("$lab" flags $kind)
    holds "it compiles $kind" "${CC:-cc}" "${flags[@]}" -iquote "$root" -DSTAGE=9 -w -o "late$kind.so" "$draft"/*.c
done
cp "$root"/course/stages/*.h "$draft"
impl=late.so explain TestPhasesRecover --seed 1 --lines-impl late--lines.so
has 'requests about shard ([0-9]+) .* reached \{kind:3, [^}]*shard:\1,'
quotes 'if (request->kind == INSTALL && shard->step == DELETE)'
screen_is why/shardkv1-late-install-is-stored

facts_end
