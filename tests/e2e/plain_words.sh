#!/usr/bin/env bash
# A failure says only what is true and helpful, in words that a learner knows.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache

# ---- Repeated requests ----

# executes <condition>: a service that executes a repeated write if this holds.
executes() {
    tests/stages/cut.sh kvraft 3A | sed "s/first_time(&kv->clerks/$1 || &/" >"$scratch/kv.c"
    rm -f "$scratch/kv.so"
}

# The service may skip any copy of a request, so all are named, and none as applied.
executes 'request.kind == APPEND'
shows 1 'delivered to the service at index [0-9]+, index [0-9]+ and index [0-9]+$' \
    test TestUnreliableOneKey3A --seed 1 --brief --impl "$scratch/kv.c"
has_no 'was applied at'

executes 'request.kind == PUT'
shows 1 ' of [0-9]+: a repeated request is executed once' next --lab kvraft --impl "$scratch/kv.c"

# ---- Advice that cannot help is not given ----

patch -s -o "$scratch/opaque.c" tests/plugins/compact/raft.c tests/data/learner/raft-opaque-votes.patch
shows 1 'a message that is packed into bytes cannot be checked' \
    test TestStrictTwoVotes --seed 1 --impl "$scratch/opaque.c"
has_no RAFT_NAMES

# ---- Our own terms ----

mine=$scratch/mine
"$lab" new "$mine" >/dev/null
student() { make -s -C "$mine" "$@" 2>&1; }
for text in README.md DEBUGGING.md; do
    expect 0 '\[glossary\]\(' cat "$mine/$text"
done

# What a learner reads: the texts without the targets of their links, and three failures.
# A folder with several changed versions has no default, so the first failure comes before them.
{ student next; student why; } >"$scratch/failures"
sed 's/rf->term == request.term/true/' "$mine/election.c" >"$mine/late.c"
sed 's/rf->voted_for = args->candidate_id;//' "$mine/election.c" >"$mine/twice.c"
for name in late twice; do
    student next RAFT=$name
    student why RAFT=$name
done >>"$scratch/failures"
counted failures "$(grep -cE '^Next(: make why|, after you have written)' "$scratch/failures")" 3
{
    sed 's/\]([^)]*)/]/g' "$mine"/{README.md,DEBUGGING.md,raft.c} "$scratch/failures"
    jq -r '.steps[].name' course/labs/raft/lab.json
} | tr -s ' \n' ' ' >"$scratch/read"

# The terms that a learner met in release 0.5, and the labels that replace some of them.
while read -r term; do
    ! grep -qP -- "$term" "$scratch/read" || echo "$term"
done >"$out" <<'T'
\bseed
[vV]irtual time
[sS]tep \d+:|\*steps\*
(Step|Task) \d+ of
forbidden step|first step that| step: | mistake:
scheduling step
\bscenario
\bcontract\b
\b[RB]\d+\b
\b[EW]\d{3}\b
[bB]asic test
[fF]urther test
\bstrict\b
\bswarm\b
\bepisode
`search`|a search of
not applicable
not run
safety cap
\bbudget
\bjudge
\bpolicy
plug-in
\b(a|the|empty) record\b
\bgroups?\b
\b(an|its|each) end\b
\bpicture
\bplayground
\bshrunk
1-minimal
(?<!mutex |lock |locks |to be )\bheld\b
\bc\d+\b
\b(seen|observed):
(`|fix this )first:
also found:
\bmisuse
orderly end
\bverdict
\bdiagnosis
T
terms=$(wc -l <"$out")
fact "a learner meets $terms of our own terms, which is at most 19" $((terms > 19))

facts_end
