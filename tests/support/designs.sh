#!/usr/bin/env bash
# make designs: does a correct solution ever lose points? Gives every correct design of
# every lab a whole, judged grade under each of several secrets. With the same build it
# goes on where it ended. A design passes with full points, no undecided run, and no run
# that has used more than a third of the limit on messages.
# Usage: tests/support/designs.sh [SECRETS [PATTERN]]; SECRETS is a count or a range such as
# 3-5, and PATTERN chooses designs by name.
# JOBS grades run at once, ARGS adds options of grade, such as --no-judge, and DESIGNS may
# name a table to use in place of ours.
set -u
cd "$(dirname "$0")/../.." || exit 2
secrets=${1:-5} pattern=${2:-.}
if [[ $secrets =~ ^(([1-9][0-9]*)-)?([1-9][0-9]*)$ && ${BASH_REMATCH[2]:-1} -le ${BASH_REMATCH[3]} ]]; then
    first=${BASH_REMATCH[2]:-1} last=${BASH_REMATCH[3]}
else
    echo "SECRETS=$secrets: must be a positive number, or a range such as 3-5" >&2 && exit 2
fi

# Each row has a name, a lab, the parts that the design implements ("-" for all, or
# "no-PART"), and either a plug-in, a patch, or sources with their options. The reference
# needs none of these.
table() {
    local lab patch name parts source options labs=course/labs learner=tests/plugins/learner
    local text=tests/designs
    for lab in $(basename -s .json build/gen/rubrics/*.json | grep -vx 0-warmup) $(tools/manifest.sh labapi); do
        echo "$lab-reference $lab -"
    done
    cat <<T
0-warmup-stage 0-warmup - $labs/0-warmup/stages/warmup.c
raft-stage raft - $labs/raft/stages/raft.c
raft-stage-silent raft - $labs/raft/stages/raft.c -DNO_LAB_STATE -DSAVE_TAIL
raft-compact raft - tests/plugins/compact/raft.c
raft-with-helpers raft - tests/plugins/with_helpers/raft.c
raft-learner raft - $learner/raft.c
raft-objects raft - tests/zoo/objects/raft.cpp
raft-raftcore raft - build/plain/raftcore.so
raft-raftcore-one-way raft - build/plain/raftcore-one-way.so
raft-raftcore-queued raft - build/plain/raftcore-queued.so
raft-traft raft - build/plain/traft.so
fullraft-stage fullraft - $labs/fullraft/stages/raft.c
fullraft-raftcore fullraft - build/plain/raftcore.so
kvraft-stage kvraft - $labs/kvraft/stages/kvraft.c $labs/rsm/stages/rsm.c
kvraft-learner kvraft 3A,3B $learner/kvraft.c $learner/raft.c
kvraft-objects kvraft 3A,3B tests/plugins/cxx/kv.cpp
kvraft1-stage kvraft1 - $labs/kvraft1/stages/kvraft1.c $labs/rsm/stages/rsm.c
kvsrv-stage kvsrv - $labs/kvsrv/stages/kvsrv.c
kvsrv1-stage kvsrv1 - $labs/kvsrv1/stages/kvsrv1.c $labs/lock/stages/lock.c
shard-stage shard - $labs/shardkv/stages/shardkv.c $labs/shardctrler/stages/shardctrler.c
shard-pulling shard no-challenges build/plain/pulling.so
raft-plain raft - $text/raft.c
shard-parcels shard - $text/shardkv/shardkv.c $text/shardkv/shardctrler.c $text/raft.c
shardkv1-batches shardkv1 - $text/shardkv1/shardkv1.c $text/shardkv1/rsm.c $text/shardkv1/kvsrv1.c $text/raft.c
shardkv1-stage shardkv1 - $labs/shardkv1/stages/shardkv1.c $labs/rsm/stages/rsm.c $labs/kvsrv1/stages/kvsrv1.c
gossip-from-text gossip - $text/gossip/gossip.c $text/gossip/pncounter.c
T
    while read -r name source options; do
        [ "$source" != actor ] || echo "raft-$name raft -" tests/zoo/actor/*.c "-D${options// / -D}"
    done <tests/zoo/designs.txt
    for patch in tests/mutants/*right/*.patch course/labs/*/mutants/right/*.patch; do
        name=$(basename "$patch" .patch) parts=-
        case $patch in
        course/*) lab=$(cut -d/ -f3 <<<"$patch") ;;
        */right/*) lab=raft ;;
        */fullraft-right/single-server*) lab=fullraft parts=partial,members,transfer ;; # reads needs joint
        */fullraft-right/*) lab=fullraft ;;
        */shardctrler-*) lab=shard parts=shardctrler ;;
        */shardkv-*) lab=shard ;;
        *) lab=${name%%-*} ;;
        esac
        echo "$lab-${name#"$lab"-} $lab $parts $patch"
    done
}

# build <plug-in> <an option of raftlab flags, or ""> <a patch, or sources and options...>
# All secrets share the plug-in, so it gets its name only when it is complete.
build() {
    [ ! -e "$1" ] || return 0
    local out=${1%.so}-$$.so compiler=${CC:-cc} language=() flags
    [[ $3 != *.cpp ]] || compiler=${CXX:-c++} language=(--c++)
    read -ra flags < <(./raftlab flags "${language[@]}" ${2:+"$2"}) || return
    if [[ $3 == *.patch ]]; then
        tools/mutants/mutant_build.sh "$3" "$out" "$compiler" "${flags[@]}" -O1
    else
        "$compiler" "${flags[@]}" -O1 -w -Icourse -DSTAGE=99 -o "$out" "${@:3}"
    fi && mv "$out" "$1"
}

# grade <secret> <row...>: the report appears only when the grade is complete.
grade() {
    local secret=$1 name=$2 lab=$3 parts=${4#-} impl=() out=$folder/$1/$2
    shift 4
    [ ! -e "$out.json" ] || return 0
    exec >"$out.txt" 2>&1
    if [[ ${1-} == *.so ]]; then
        impl=(--impl "$1")
    elif [ $# != 0 ]; then
        build "$folder/$name.so" '' "$@" && build "$folder/$name-race.so" --race "$@" || return 0
        impl=(--impl "$folder/$name.so" --race-impl "$folder/$name-race.so")
    fi
    local rubric=build/gen/rubrics/$lab.json
    [ -e "$rubric" ] || rubric=course/labs/$lab/rubric.json impl+=(--lab "$lab")
    # Each version has other secrets, so that no release repeats the runs of the last one.
    # The candidates of traft never share a term, which rules out ten more scripts.
    jq --arg secret "secret $secret for the designs of $(./raftlab --version)" --arg name "$name" \
        --arg parts "$parts" '.secret = $secret | del(.parts[] | select("no-" + .name == $parts)) |
        if $name == "raft-traft" then .excused_tests += 10 else . end' \
        "$rubric" >"$out.rubric" || return 0
    [[ $parts != no-* ]] || parts=
    # shellcheck disable=SC2086 # lists of parts and options
    ./raftlab grade ${parts//,/ } ${ARGS-} --rubric "$out.rubric" "${impl[@]}" -j 1 --no-diagnosis --report "$out.json"
    return 0
}

# verdict <report>: prints what is wrong with the grade, and fails, or else prints a summary.
verdict() {
    jq -r '([.. | .storm_percent? // 0] | max) as $storm |
        (.status == "graded" and .score == .max_score and .score > 0 and .provisional == null and
         .failed + .not_judged + .not_run + (.replaced // 0) == 0 and $storm <= 33) as $ok |
        "\(.score) of \(.max_score); \(.passed) runs passed, \(.failed) failed, " +
        "\(.not_judged + (.replaced // 0)) undecided; \($storm) % of the limit on messages" +
        if any(.tests[]; .verdict == "not checked") then "; races not checked" else "" end +
        if .judged == false then "; without the judge" else "" end,
        if $ok then empty else "" | halt_error(1) end' "$1"
}

all=$(if [ -n "${DESIGNS-}" ]; then cat "$DESIGNS"; else table; fi)
rows=$(awk -v pattern="$pattern" '$1 ~ pattern' <<<"$all")
[ -n "$rows" ] || { echo "no design matches '$pattern'" >&2 && exit 2; }
mapfile -t inputs < <(grep -oE '[^ ]+\.(c|cpp|so|patch)\b' <<<"$all" | sort -u)
sum=$(cat - build/plain/{raftlab,raftlab-*,*.so} "${inputs[@]}" {course/stages,tests/zoo/actor}/*.h "$0" <<<"${ARGS-} $all" | cksum)
export folder=${DESIGNS_OUT:-build/designs}/${sum% *} XDG_STATE_HOME=$PWD/build/state
export -f build grade

for secret in $(seq "$first" "$last"); do
    mkdir -p "$folder/$secret"
    echo "Grading $(wc -l <<<"$rows") designs under secret $secret of $last, in $folder/$secret"
    xargs -L 1 -P "${JOBS:-$(nproc)}" bash -c 'grade "$@"' - "$secret" <<<"$rows" || exit 2
done

passed=0 failed=0
for secret in $(seq "$first" "$last"); do
    while read -r name _; do
        out=$folder/$secret/$name
        if said=$(verdict "$out.json" 2>&1); then
            passed=$((passed + 1)) && echo "ok $name, secret $secret: $said"
        else
            [ -e "$out.json" ] || said='it was not graded'
            failed=$((failed + 1)) && echo "not ok $name, secret $secret: $said; see $out.txt"
        fi
    done <<<"$rows"
done
echo "$passed passed, $failed failed"
[ $failed = 0 ]
