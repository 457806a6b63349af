#!/usr/bin/env bash
# needs: lib build/demo/partition
# needs: deps-valgrind
#
# A cluster behaves like a library (docs/embed.md). install.sh builds the examples from an install.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/libraries.sh
cases=$scratch/cases
read -ra check < <(pkg-config --cflags --libs check)

# link_program <program> <sources and options...>: with a link line that was written for 0.7.
link_program() {
    holds "${1##*/} links" "${CC:-cc}" -g -I"$root/build/include" -o "$@" -Wl,--wrap=raft_make \
        "$root"/build/lib/libraftlab-{kvraft,raft,sim,lincheck,base}.a "@$root/build/found/libs" -lm
}

link_program "$cases" tests/programs/cluster_cases.c

# ---- The example ----

expect 0 '^seed 3 passed' make -s -o build/demo/partition demo SEED=3
cp "$out" "$scratch/first"
holds 'all peers apply the same' test "$(grep -c 'applies: one two three$' "$scratch/first")" = 5
holds 'a seed repeats the run' cmp "$scratch/first" <(build/demo/partition 3)
expect 1 differ cmp "$scratch/first" <(build/demo/partition 4)
expect 2 '^usage' build/demo/partition x
holds 'it has at most 80 lines' test "$(wc -l <examples/embed/partition.c)" -le 80

fence=$'\x60\x60\x60'
sed -n "/^${fence}c\$/,/^$fence\$/{/^$fence\$/q; /^$fence/!p}" docs/embed.md >"$scratch/page.c"
link_program "$scratch/page" "$scratch/page.c"
expect 0 '^seed 1 passed' "$scratch/page"

# ---- Correct programs, and mistakes ----

for name in kills snapshots partitions links clerks disconnections pauses traffic carries_state clerk_sides; do
    expect 0 '^30 of 30 passed' "$cases" $name 30
done
has '^warning: the majority behind a commit was not checked'
expect 1 "^misused: .*linker's flags" env IMPL=build/plain/raft.so "$cases" kills
expect 1 '^30 of 31 passed' env RAFTLAB_TAPE="$scratch/saves.tape" "$cases" carries_state 31
shows 1 '^the same run as on the tape' replay "$scratch/saves.tape"
echo 'int mine;' >"$scratch/mine.c"
expect 1 'mine.c is another kind of file' env RAFTLAB_TAPE="$scratch/mine.c" "$cases" carries_state 31
expect 0 '^int mine;$' cat "$scratch/mine.c"
expect 2 '^raftlab: raftlab_heal\(\) was called outside of a run' "$cases" keeps_cluster
expect 2 'outside of a run.* sim_run\(\)' "$cases" no_run
expect 2 '^raftlab: raftlab_fail\(\) was called outside of a run' "$cases" fails_without_run
thorough || facts_exit
expect 0 '^1 of 1 passed' "$cases" crowd

# ---- Thousands of runs ----

for name in clerks gives_up bad_state; do
    "$cases" $name 4000 >"$out" 2>&1
    does_not_grow $name
done
if needs valgrind 'checks of memory' 3; then
    memcheck=(valgrind --quiet --error-exitcode=9)
    holds 'the example is clean' "${memcheck[@]}" build/demo/partition 7
    holds 'without a crash, nothing leaks' "${memcheck[@]}" --leak-check=full "$cases" clerks 3
    holds 'nor with snapshots' "${memcheck[@]}" "$cases" snapshots 2
fi

# ---- A Raft of your own ----

link_program "$scratch/own" examples/embed/kv_suite.c "$compact" "${check[@]}"
expect 0 'Checks: 20, Failures: 0, Errors: 0' "$scratch/own"
holds 'the reference is not linked' test -z "$(nm "$scratch/own" | grep start_due_rpcs)"

# planted <sed expression for the compact Raft> <sources and options...>
planted() {
    edit_raft "$1" "$scratch/raft.c"
    link_program "$scratch/buggy" "$scratch/raft.c" "${@:2}"
}
in_start='s/^    struct raft_start result = {.is_leader = false};/&'
planted 's|rf->config.count / 2|1|; s|rf->count / 2|1|' examples/embed/kv_suite.c "${check[@]}"
expect 1 'seed [0-9]+, at .*: (state machine safety|election safety|leader completeness|no commit without a majority|no leader without a majority): ' "$scratch/buggy"
planted "$in_start *(volatile int *)8 = 1;/" tests/programs/cluster_cases.c
expect 1 '^failed: seed 50, .*crash: segmentation fault' "$scratch/buggy" kills 50
planted "$in_start for (volatile int spins = 1; spins;) {}/" tests/programs/cluster_cases.c
expect 1 '^failed: seed 2, .*endless loop' "$scratch/buggy" kills 2
planted 's/^void raft_kill(struct raft \*rf)$/& { (void)rf; } static void unused(struct raft *rf)/' tests/programs/cluster_cases.c
expect 1 '^failed: .*orderly end' "$scratch/buggy" kills
expect 0 '^1 of 1 passed' "$scratch/buggy" partitions

# A service whose gets are wrong.
mkdir "$scratch/kvraft" && cp kvraft/*.[ch] "$scratch/kvraft"
sed -i 's/^struct bytes clerk_get(/static struct bytes honest_get(/' "$scratch/kvraft/clerk.c"
echo 'struct bytes clerk_get(struct clerk *ck, struct bytes key) { (void)honest_get; return bytes_copy(key); }' \
    >>"$scratch/kvraft/clerk.c"
link_program "$scratch/stale" examples/embed/kv_suite.c "$scratch"/kvraft/*.c "${check[@]}"
expect 1 'seed 1, at .*: linearizability: key "log"' "$scratch/stale"

# ---- Real threads ----

expect 0 '^1 of 1 passed' "$cases" clerks real
expect 1 '^failed: .*that is enough' "$cases" gives_up real
expect 1 '^misuse: .*only one run on real threads' "$cases" own_wiring 2
count=$((20 * EFFORT))
seq $count | xargs -P 20 -I{} "$cases" own_wiring >"$out" 2>&1
counted 'runs in which requests reach a server that is ending' "$(grep -c '^done' "$out")" $count
facts_end
