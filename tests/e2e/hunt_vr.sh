#!/usr/bin/env bash
# needs: plain-kit
#
# The default hunt finds the published bug in the state transfer of Viewstamped Replication, and leaves
# a short scenario that mostly fails, and that the repair passes.
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CXX CFLAGS CXXFLAGS CPPFLAGS SEEDS HUNT
export XDG_CACHE_HOME=$scratch/cache
where=(--impl build/servers.so --course build --lab protocol)
example=$PWD/examples/vr
older=${RAFTLAB_TESTDATA:+$(realpath -m "$RAFTLAB_TESTDATA/cases/0.6/newcomer/vr")}

# enter <name> <sources>: makes a protocol's folder with these sources, and goes there.
enter() {
    "$lab" new --protocol "$scratch/$1" >"$out"
    cd "$scratch/$1" || exit 2
    rm election.*
    cp "$2"/*.[ch] . && cp "$2"/tests/*.c tests
}

# finds <first seed>. Only the deadline of shrinking differs from the default, for slow machines.
finds() {
    local scenario=from-$1/1-SAME.json
    expect 2 '^1 finding in' make hunt BUG=1 HUNT="--seed $1 --shrink-seconds 3600 -o from-$1"
    grep -E '^  shrunk|^1 finding' "$out" | sed 's/^ */# /'
    json_has "$scenario" '.steps | length <= 15 and all(.do | IN("test", "disturb") | not)'

    shows 1 'same operations' run "$scenario" --seed 500001 --seeds 100 --brief --json bug.json "${where[@]}"
    json_has bug.json '.failed >= 50'
    jq -r '"# \(.failed) of 100 other seeds fail"' bug.json

    holds 'the repair builds' make
    shows 0 '^100 passed, 0 failed$' run "$scenario" --seeds 100 "${where[@]}"
}

enter example "$example"
finds 1

# ---- The run that the report names ----

holds 'the bug builds' make BUG=1
read -ra run < <(sed -n 's/^  the whole run: .* replay \(.*\) --log all$/\1/p' from-1/report.txt)
shows 1 'same operations' replay "${run[@]}" --tape run.tape
shows 1 'the same run as on the tape' replay run.tape "${where[@]}"
shows 1 'same operations' test "${run[@]}" --judge

# In a round by kind, which sets bit 13 of its faults, the one-way messages of a kind have one fate.
"$lab" view run.tape --format json | jq -s '
    reduce (.[] | select(.name | IN("disturb_messages", "struck")) | [.name, .args[].value]) as $step ([];
        if $step[0] == "struck" then .[-1].struck += [$step[1:]] else . + [{faults: $step[2], struck: []}] end) |
    map(select(.faults % 16384 >= 8192) | .struck | group_by([.[0, 1, 3]])[] | map([.[2, 5]]))' >fates.json
json_has fates.json 'any(length > 2) and all(unique | length == 1)'

# Whether or not a second suffices, the rate is measured.
shows 1 'fails at [0-9]+ of [0-9]*[05] seeds' shrink "${run[@]}" --seconds 1 -j 1

# A hunt with other rounds must not take the known runs for repaired.
shows 0 '^0 new findings and 1 known' hunt TestThree TestFour TestFive --seeds 1 --no-by-kind \
    --known from-1/findings.json -o again "${where[@]}"
holds 'all of them remain' cmp from-1/findings.json again/findings.json

for ((i = 1; i < EFFORT; i++)); do
    finds $((i * 100000 + 1))
done

# This one was written for 0.6, so it has only the usual rounds, and no limit on failures.
if [ -d "$older" ]; then
    enter older "$older"
    for ((i = 0; i < EFFORT; i++)); do
        finds $((i * 100000 + 1))
    done
else
    skip 'a protocol that was written for 0.6' 'no test data (RAFTLAB_TESTDATA)' $((6 * EFFORT))
fi
facts_end
