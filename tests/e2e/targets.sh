#!/usr/bin/env bash
# needs: lib kit zoo recorded-plain build/train/done build/plain/test/persister build/plain/test/traft
# needs: raftcore-queued.so build/plain/bench deps-format
#
# Runs the targets that no other stage does, at their smallest size.
# Of make fast, it needs the training run.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/checkout.sh
unset MAKEFLAGS MAKELEVEL BASE
make=(make -s -o deps -o raftlab)
all_pass='^[1-9][0-9]* passed, 0 failed$'

holds 'the builds succeed' make -s all deps lib kit zoo
expect 0 '^  make check  ' "${make[@]}" help help-all
has '^  make check-release  '
expect 0 'http://' until_served "${make[@]}" play
expect 2 "no one's.json" timeout 60 "${make[@]}" play SCENARIO="no one's.json"
expect 2 'port .*0' timeout 60 "${make[@]}" play ARGS='--port 0'
expect 0 '^Open build/snapshot.html ' "${make[@]}" play STORY=snapshot
STAGES=$scratch expect 0 "$all_pass" "${make[@]}" test S=persister
expect 0 "$all_pass" "${make[@]}" sweep SEEDS=$((2 * EFFORT))
expect 0 '^\| a follower takes over a log only .* 100.00 %' "${make[@]}" traft-rules SEEDS=2
expect 0 "$all_pass" tools/histories.sh tests/data/histories

# Only the benchmarks have clusters of more than 63 servers. No speed is demanded here.
holds 'the benchmarks of the simulator run' build/plain/bench "$scratch/bench.json" sim
json_has "$scratch/bench.json" '.["sim.server_mib"] > 0 and .["bench.calibration_ns"] > 0'

# The sweep of designs fails for one that loses points or cannot be built, and resumes.
printf '%s\n' 'right 0-warmup 0A course/labs/0-warmup/stages/warmup.c' 'wrong 0-warmup 0A course/labs/0-warmup/warmup.c' \
    'absent 0-warmup 0A course/labs/0-warmup/stages/warmup.c -lnothing' >"$scratch/designs"
designs=(env DESIGNS="$scratch/designs" DESIGNS_OUT="$scratch/graded" "${make[@]}" designs)
expect 0 '^1 passed, 0 failed' "${designs[@]}" SECRETS=1 ONLY=right
touch "$scratch/resumed"
expect 2 '^2 passed, 4 failed' "${designs[@]}" SECRETS=2
has '^not ok wrong, secret 2: 0 of'
has '^not ok absent, secret 1: it was not graded'
expect 0 '^ok right, secret 3: ' "${designs[@]}" SECRETS=3-3 ONLY=right
has '^1 passed, 0 failed'
expect 2 'or a range such as' "${designs[@]}" SECRETS=3-2
holds 'a finished grade is kept' test "$scratch"/graded/*/1/right.json -ot "$scratch/resumed"
holds 'each secret has its own seeds' is_true_of_list 'map(.tests[0].runs[0].seed) | .[0] != .[1]' "$scratch"/graded/*/[12]/right.json

# ---- Targets that write in the checkout ----

copy=$scratch/checkout
copy_checkout "$copy" docs tester tests tools .clang-format .gitignore &&
    cp -a --parents -t "$copy" raftlab build/{race-flags,plain/{*.so,raftlab-*}} &&
    cd "$copy" || exit 2
# Of all files, only the source is new.
source=tester/cluster/episode/episode.c old=tester/old.h
commit() { git add "$@" && git -c user.name=a -c user.email=a@localhost commit -qm a; }
echo 'int  old;' >$old && git init -q && commit . ":!$source" && commit $source || exit 2
export NEW_SINCE=HEAD~
make=(make -s -o deps)
mkdir -p build/benches/old && echo 'no rule' >build/benches/old/object.d
holds 'make reads no dependencies of the releases that make bench has built' "${make[@]}" help
holds 'make compile_commands.json' "${make[@]}" compile_commands.json
json_has compile_commands.json 'any(.file | endswith("sim/sim.c"))'

# This edit is badly formatted, and cuts each episode short.
sed -i 's/draw_log(d, EPISODE_OPERATIONS_MAX - OPERATIONS_BASE)/draw_log(d,2)/' $source
if needs clang-format-22 'make format' 2; then
    expect 1 "^$source: format" tools/lint/lint.sh --changed
    holds 'make format succeeds' "${make[@]}" format
    holds 'and repairs that' tools/lint/lint.sh --changed
    holds 'and leaves an older file alone' grep -qx 'int  old;' $old
fi
expect 0 '^Recorded tests/releases/' "${make[@]}" platforms-record release-record
expect 0 '^\+reference TestEpisodeFive 30 ' git diff
has '^\+TestEpisodeFive 30 '
has_no '^-.*TestBackup2B'

holds 'make clean' make -s clean
holds 'leaves nothing that was built' test -z "$(git clean -ndX)"
facts_end
