#!/usr/bin/env bash
# needs: mutants/raft/03-*.so plugins/missing.so plugins/segfault.so
#
# raftlab sweep and raftlab merge, with the local driver; sweep_drivers.sh tests the
# others. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# A disk that can fill up needs mounts of our own.
for how in --mount '--mount --map-current-user --keep-caps'; do
    # shellcheck disable=SC2086 # a list of words
    if [ $# = 0 ] && unshare $how mount -t tmpfs none tests 2>/dev/null; then
        exec unshare $how tests/e2e/sweep.sh with-mounts
    fi
done
. tests/support/facts.sh
. tests/support/sweep_faults.sh
right=build/plain/raft.so
wrong=build/plain/mutants/raft/03-commits-one-replica-short.so
tests=(TestInitialElection2A TestBasicAgree2B)
what=("${tests[@]}" "$right" "$wrong" --seed 5 --seeds 3 --policy 'mixed,pct' --shard-seeds 2)
calm=$scratch/calm s=$scratch/s

copy() { rm -rf "$s" && cp -r "$calm" "$s"; }

# ---- Wrong usage --------------------------------------------------------------

shows 0 '^usage: raftlab sweep' help sweep
shows 0 '^usage: raftlab merge' merge --help
shows 2 'needs a folder' sweep 2A
shows 2 'needs the folder' merge
shows 2 'holds no sweep' sweep -o "$s"
shows 2 'holds no sweep' merge "$s"
shows 2 'needs tests' sweep "$right" -o "$s"
shows 2 'no scenario files' sweep examples/what-if.json -o "$s"
shows 2 'name the tests' sweep --seeds 5 -o "$s"
shows 2 "policy '': must be" sweep 2A --policy pct, -o "$s"
shows 2 'must be local, parallel, slurm' sweep 2A --driver pbs -o "$s"
shows 2 'parallel needs --hosts' sweep 2A --driver parallel -o "$s"
shows 2 'at most 1000000 shards' sweep 2A --seeds 1000001 --shard-seeds 1 -o "$s"
shows 2 'holds other files' sweep 2A -o "$scratch"
shows 2 'none.so: No such file' sweep 2A none.so build/plain/plugins/missing.so -o "$s"
has 'missing.so: '
test ! -e "$s"
fact "wrong usage leaves no folder" $?

# ---- Nothing is lost, or counted twice ----------------------------------------

total=$(for impl in "$right" "$wrong"; do
    for policy in mixed pct; do
        XDG_STATE_HOME=$scratch/elsewhere "$lab" test "${tests[@]}" --seed 5 --seeds 3 \
            --impl "$impl" --policy $policy | tail -n 1
    done
done | awk '{ p += $1; f += $3 } END { print "^" p " passed, " f " failed$" }')
shows 1 "$total" sweep "${what[@]}" -o "$calm" -j 2
has '^sweep [0-9a-f]{8}: 24 runs in 8 shards$'
has '^  TestBasicAgree2B, 3 of 3 seeds: breaks "no commit without a majority"'
has 'replay TestBasicAgree2B --seed 5 .* --policy pct$'
read -r -a replay < <(sed -n 's/^ *replay: //p' "$out")
shows 2 . replay # the sweep has left no "last failure"
lab=${replay[0]} shows 1 'no commit without a majority' "${replay[@]:1}"
holds "each plug-in and policy has runs of its own" \
    is_true '[.results[].digest] | unique | length == 4' "$calm/report.json"

shows 1 'in 4 shards' sweep "${what[@]}" --shard-seeds 3 -o "$scratch/other" -j 1
holds "the size of shards does not change results" \
    is_true_of_list '.[0].results == .[1].results' {"$calm","$scratch/other"}/report.json

copy
shows 1 "$total" sweep "${what[@]}" -o "$s" --driver /bin/false
rm "$s"/shards/[1-7].json
shows 3 '^4 passed, 0 failed, 20 missing$' merge "$s"
holds "the report names the missing shards" \
    is_true '.missing_shards == [range(1; 8)] and .missing == 20' "$s/report.json"
shows 1 "$total" merge "$s" "$calm" "$s"
same "$s" "from folders that overlap"
shows 2 'the driver .* has failed' sweep -o "$s" --driver /bin/false
shows 2 'has the shards 0 to 7' sweep -o "$s" --shard 8
lab=flock shows 2 'a sweep is running' "$s" "$PWD/raftlab" sweep -o "$s"

copy
truncate -s 100 "$s/shards/0.json"
sed -i 's/"warned":0/"warned":1/' "$s/shards/2.json"
shows 1 '^2 of 8 shards are missing' merge "$s"
has 'shard 2: its file is damaged'
ln -s "$s" "$scratch/my sweep"
shows 1 "to run them: .* sweep -o '$scratch/my sweep'$" merge "$scratch/my sweep"
shows 1 '^resuming with 2 of 8' sweep -o "$s"
same "$s" "after damaged results"

# ---- Mismatches ---------------------------------------------------------------

shows 2 'differs in "seeds"' sweep "${what[@]}" --seeds 4 -o "$s"
shows 2 'differs in "judge"' sweep "${what[@]}" --judge -o "$s"
shows 2 'differs in "shard_seeds"' merge "$s" "$scratch/other"
cp "$s/shards/4.json" "$s/shards/0.json"
shows 2 '0.json is the result of another shard' merge "$s"
cp "$scratch/other/shards/0.json" "$s/shards"
shows 2 '0.json is the result of another plan' sweep -o "$s"
rm "$s/shards/0.json"
for file in bin/kvraft.so plugins/0.so bin/raftlab; do
    echo >>"$s/$file"
    lab=$s/run-shard shows 1 "but the sweep began with .* as $file" 600 0
done
shows 2 'bin/raftlab has the hash' sweep -o "$s"

# ---- Faults -------------------------------------------------------------------

killed_worker --driver local
endless_shard --driver local
if [ $# = 1 ]; then
    mkdir "$scratch/small" && mount -t tmpfs -o size=48m none "$scratch/small"
    full_disk --driver local
    umount -l "$scratch/small"
else
    skip "a full disk" "cannot mount in a user namespace"
fi

faulty "$s" hang 0
shows 3 '^0 passed, 0 failed, 24 missing$' sweep -o "$s" -j 1 --seconds 1
faulty "$s" hang 2
until_shown '\] 8/24  [1-4] failed  [0-9]+/s  [0-9:]+ left' "./raftlab sweep -o '$s' -j 1"
faulty "$s" hang 2
shows 1 ' [1-4] failed, 16 missing$' sweep -o "$s" -j 1 --fail-fast

what=(TestFigure8Unreliable2C --seeds 12 --shard-seeds 12)
faulty "$s" kill-run 0
shows 0 '^12 passed, 0 failed$' sweep -o "$s"
shows 1 '^0 passed, 1 failed$' sweep TestManyElections2A build/plain/plugins/segfault.so \
    -o "$scratch/crash"
facts_end
