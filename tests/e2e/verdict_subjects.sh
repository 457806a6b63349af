#!/usr/bin/env bash
# needs: mutants/kv/11-*.so
# needs: mutants/services/72-*.so
#
# A verdict names the right place, call and caller.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
data=tests/data/verdicts mutants=build/plain/mutants
mutant=(--impl "$scratch/mutant.so" --no-diagnosis)

# plant <patch of the compact Raft>
plant() {
    patch -s -o "$scratch/raft.c" tests/plugins/compact/raft.c "$data/$1.patch"
    holds "$1 is built" cc "${flags[@]}" -O0 -o "$scratch/mutant.so" "$scratch/raft.c"
}

plant crash-after-delay
shows 1 'crashed in entry_at .*, from ' test TestStrictGapsInAcknowledgements "${mutant[@]}"
has 'delayed, .* in send_append'

plant leaders-keep-falling
shows 1 'agreement: no leader stayed' run "$data/lag.json" "${mutant[@]}"

# The file's only clerk is number 5, so the one that its demand makes is number 6. The
# file also has a delay of zero.
sticks=(--impl "$mutants"/kv/11-*.so)
shows 1 'clerk_put of clerk 6 ' run "$data/clerk-5.json" "${sticks[@]}" --tape "$scratch/5.tape"
has_no 'client [0-9]|clerk 0'
shows 1 'the same run as on the tape' replay "$scratch/5.tape" "${sticks[@]}"
shows 0 '^1 passed' run "$data/clerk-5.json" --judge

rejects 'choose it with --lab shardkv1' list shardkv shardkv1

# The test waits for a write, which begins with a get. A controller has waited longer.
shows 1 'breaks "a call returns": shardkv1_get of clerk [0-9]+ ' test TestPhasesChange --impl "$mutants"/services/72-*.so
has "observed: $(grep -om 1 'clerk [0-9]*' "$out") has waited for shardkv1_get"
facts_end
