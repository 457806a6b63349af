#!/usr/bin/env bash
# group: sanitizers
# level: thorough
# covers: tools/check_release.sh tools/compile_commands.sh tools/histories.sh tests/train
# covers: tests/e2e/affected.sh tests/e2e/class_killed.sh tests/e2e/designs.sh
# needs: lib kit zoo plain asan clang tsan recorded-plain build/train/done
# needs: build/switch/native-asm build/switch/native-ucontext deps-qemu-user deps-gdb-multiarch
# needs: build/switch/aarch64-asm build/switch/aarch64-ucontext deps-format
# needs: mutants/right/*.so mutants/field/*.so raftcore-queued.so build/plain/bench
#
# Runs the targets that no other stage does, at their smallest size (tests/targets.txt).
# Of make fast, it needs the training run.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/checkout.sh
unset MAKEFLAGS MAKELEVEL BASE
make=(make -s -o deps -o raftlab)
all_pass='^[1-9][0-9]* passed, 0 failed$'

holds 'the builds succeed' make -s all deps lib kit zoo plain asan clang tsan
expect 0 '^  make check  ' "${make[@]}" help help-all
has '^  make platforms-sid  '
expect 0 'http://' until_served "${make[@]}" play
expect 2 "no one's.json" timeout 60 "${make[@]}" play SCENARIO="no one's.json"
expect 2 'port .*0' timeout 60 "${make[@]}" play ARGS='--port 0'
expect 0 '^Open build/snapshot.html ' "${make[@]}" play STORY=snapshot
STAGES=$scratch expect 0 "$all_pass" "${make[@]}" test S=persister
expect 0 "$all_pass" "${make[@]}" sweep SEEDS=1
expect 0 '^\| a follower takes over a log only .* 100.00 %' "${make[@]}" traft-rules SEEDS=2
# These fail unless their seeds reach each situation that they are about.
for target in cores traft-clusters; do
    expect 0 "$all_pass" "${make[@]}" $target SEEDS=40
done
expect 0 "$all_pass" "${make[@]}" histories
expect 0 "$all_pass" "${make[@]}" crashes CRASHES=1
expect 0 "$all_pass" "${make[@]}" class SUBMISSIONS=4
expect 0 "$all_pass" "${make[@]}" aarch64
has 'aarch64, asm has the same hash'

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
    cp -a --parents -t "$copy" raftlab build/{race-flags,plain/{*.so,zoo/*.so,raftlab-*,mutants/{right,field}/*.so}} &&
    cd "$copy" || exit 2
# Of all files, only the source is new.
source=tester/cluster/episode/episode.c old=tester/old.h
commit() { git add "$@" && git -c user.name=a -c user.email=a@localhost commit -qm a; }
echo 'int  old;' >$old && git init -q && commit . ":!$source" && commit $source || exit 2
export NEW_SINCE=HEAD~
make=(make -s -o deps)
expect 0 '^Nothing has changed' "${make[@]}" check-changed
mkdir -p build/benches/old && echo 'no rule' >build/benches/old/object.d
holds 'make reads no dependencies of the releases that make bench has built' "${make[@]}" help
holds 'make compile_commands.json' "${make[@]}" compile_commands.json
json_has compile_commands.json 'any(.file | endswith("sim/sim.c"))'

# This edit is badly formatted, and cuts each episode short.
sed -i 's/draw_log(d, EPISODE_OPERATIONS_MAX - OPERATIONS_BASE)/draw_log(d,2)/' $source
if needs clang-format-22 'make lint-changed and make format' 2; then
    expect 2 "^$source: format" "${make[@]}" lint-changed
    holds 'make format repairs that' "${make[@]}" -j1 format lint-changed
    holds 'and leaves an older file alone' grep -qx 'int  old;' $old
fi
expect 0 '^Recorded tests/releases/' "${make[@]}" platforms-record release-record
expect 0 '^\+reference TestEpisodeFive 30 ' git diff
has '^\+TestEpisodeFive 30 '
has_no '^-.*TestBackup2B'
cp tools/platforms/hashes.txt build
expect 1 '^#   not ok tests/mutants/field/37-' tests/e2e/affected.sh HEAD
has '^ok .*/zoo/sloth.so .*TestEpisodeFive'
has '^[0-9]+ passed, 1 failed$'

printf 'release %s\n' absent 'help V=1' >tests/targets.txt
expect 2 '^1 passed, 1 failed$' "${make[@]}" check-release
has '^again: make absent$'

holds 'make clean' make -s clean
holds 'leaves nothing that was built' test -z "$(git clean -ndX)"
facts_end
