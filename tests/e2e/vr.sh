#!/usr/bin/env bash
# needs: plain-kit
#
# Viewstamped Replication has the two bugs of examples/vr/README.md, and only with their switches.
# It also takes one-way messages through the judge, a tape, the shrinker and a picture.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS CPPFLAGS SEEDS
export XDG_CACHE_HOME=$scratch/cache
mkdir -p "$scratch/examples/vr" && cp -R examples/vr/{Makefile,*.[ch],tests,scenarios} "$scratch/examples/vr" &&
    ln -s "$PWD/course" "$lab" "$scratch" && cd "$scratch/examples/vr" || exit 2
where=(--impl build/servers.so --course build --lab protocol)

# ---- Repaired ----

expect 0 '^5 passed, 0 failed' make test SEEDS=30
has_no 'warning|not applicable'
shows 0 '^9 passed, 0 failed$' test --judge --seeds 3 --policy mixed "${where[@]}"
shows 0 '^9 passed, 0 failed$' test --verify --seeds 3 --policy mixed "${where[@]}"
expect 0 '^5 passed, 0 failed' make test SEEDS=2 RACE=1

# ---- As published ----

# only_fails <bug> <its scenario> <the other scenario>
only_fails() {
    holds "BUG=$1 builds" make BUG="$1"
    shows 0 '^20 passed, 0 failed' run "scenarios/$3.json" "${where[@]}"
    shows 1 '^0 passed, 20 failed' run "scenarios/$2.json" "${where[@]}"
    has SAME
}
only_fails 2 recovery state-transfer
only_fails 1 state-transfer recovery

# ---- One-way messages in the tools ----

failing=(scenarios/state-transfer.json --seed 1 "${where[@]}")
shows 1 'NewState #[0-9]+ to .* fails' replay "${failing[@]}" --log all --tape run.tape
has_no 'Prepare #[0-9]+ reply'
shows 1 SAME replay run.tape "${where[@]}"
shows 1 '^picture: short.html' shrink "${failing[@]}" --seconds 3600 -o short.json
holds 'the picture has the messages' grep -q DoViewChange short.html
holds 'and the line that cuts the log' grep -qE 'state_transfer\.c:[0-9]+' short.html
expect 0 'state_transfer\.c:[0-9]+' make why BUG=1 TEST=scenarios/state-transfer.json SEED=1 ARGS='--var log_count'
facts_end
