#!/usr/bin/env bash
# make release-samples: writes this version's stored files with the present build, and packs them.
# release_samples.sh opens them. See tests/releases/README.md.
# Usage: tests/support/write_samples.sh [ARCHIVE]
set -euo pipefail
cd "$(dirname "$0")/../.."

# The samples name the folder /course. It is private, because a real one would mislead the tests
# that open stored batches meanwhile. The host's name, which a sweep records, is private too.
host='course-host'
if [ "$(uname -n)" != $host ]; then
    mounts=()
    for entry in /*; do
        [ "$entry" = /course ] || mounts+=(--dev-bind-try "$entry" "$entry")
    done
    exec bwrap "${mounts[@]}" --tmpfs /course --unshare-uts --hostname $host --die-with-parent \
        tests/support/write_samples.sh "$@"
fi

. tests/support/facts.sh
. tests/support/release_samples.sh
archive=$(realpath -m "${1:-tests/releases/stored/$version.tar.xz}")
PATH=${lab%/*}:$PATH lab=${lab##*/} # reports repeat the name by which the program was called
wrong=(--impl plugins/wrong.so)

refuse() { printf '%s\n' "$@" >&2 && exit 2; }

# ends <status> <command...>: runs it silently, unless it has another status.
ends() {
    local status=0
    "${@:2}" >"$out" 2>&1 </dev/null || status=$?
    [ $status = "$1" ] || refuse "$(tail -n 30 "$out")" "${*:2} has the status $status instead of $1."
}

# runs <status> <arguments of raftlab...>
runs() { ends "$1" "$lab" "${@:2}"; }

# plant <file> <text> <replacement>: gives a solution a bug.
plant() {
    local source
    source=$(<"$1")
    [[ $source == *"$2"* ]] || refuse "$1 no longer has '$2'."
    echo "${source/"$2"/"$3"}" >"$1"
}

# What users write themselves, and keep from one version to the next.
write_inputs() {
    local name
    cp -R "$stored/$newest"/{rubric.json,programs,stories} .
    cp -R "$root"/tests/{zoo/objects/raft.cpp,plugins/with_helpers} "$root/examples/course/hidden/stale-candidate.json" .
    cp -R "$root/examples/course" own-course
    cp -R "$root/tests/data/own/course" own-tests

    mkdir solutions
    for name in gossip mapreduce paxos pb txn; do
        cp -R "$root/course/labs/$name/solution" solutions/$name
    done
}

write_scenarios() {
    runs 1 search "${wrong[@]}" -o found.json
    runs 1 shrink TestEpisodeThree --seed 1 "${wrong[@]}" -o episode.json
    runs 0 run -o faults.json --seed 7 --drop 20% --delay 5-50ms --partition 0,1@2s-5s --crash 3@4s-6s
    runs 0 run -o kv-faults.json --lab kvraft --drop 10% --partition leader@1s-3s --crash leader@4s-5s
    runs 0 run -o expects.json --lab fullraft --cut others-to-leader@2s --expect commits@7s
    runs 0 run -o clerks.json --lab kvraft --clerks 2 --partition follower@2s-4s --expect answers:8s@5s-15s
    runs 0 run -o incident.json --servers 3 --partition leader@2s-5s --crash leader@4s \
        --slow follower:100ms@6s-8s --pause follower@8s-9s --slow-disk 0:20ms
}

# Each row has the name of a tape, the status of its run, a plug-in and a command.
write_tapes() {
    local row
    mkdir tapes
    while read -ra row; do
        runs "${row[1]}" "${row[@]:3}" --impl "plugins/${row[2]}" --tape "tapes/${row[0]}.tape"
        "$lab" view "tapes/${row[0]}.tape" --format json | gzip -9n >"tapes/${row[0]}.jsonl.gz"
    done <<'T'
fail     1 wrong.so    test TestRejoin2B
pass     0 raft.so     test TestPersist12C
stall    0 raft.so     test TestPersist12C --seed 5 --policy stall
members  0 fullraft.so test TestMembersAdd
service  0 kvraft.so   test TestOnePartition3A
scenario 1 wrong.so    run found.json
links    0 raft.so     run stories/chain-partition.json
T
}

write_last_failure() {
    runs 1 test TestRejoin2B "${wrong[@]}"
    cp "$XDG_STATE_HOME/raftlab/last-failure.json" .
}

write_seeds() {
    local test seed hash
    for test in Test{{Initial,Re}Election2A,ManyElections2A,FailAgree2B,UnreliableAgree2C,SnapshotInit2D}; do
        for seed in {1..10}; do
            hash=$(hash_of "$test" "$seed")
            echo "$test $seed $hash"
        done
    done >seeds.txt
}

write_reports() {
    mkdir reports
    runs 1 test Test{BasicAgree,Rejoin,Backup}2B --seeds 3 "${wrong[@]}" --json reports/test.json
    "$lab" list --json >reports/list.json
    "$lab" rubric --expand rubric.json >reports/rubric-expanded.json
    ends 1 env -C "$root" "$lab" lincheck --json tests/data/histories/json-{kv,versioned}-bad.jsonl
    cp "$out" reports/lincheck.json
    options >options.txt
}

write_batch() {
    mkdir submissions && cp "$root/tests/plugins/compact/raft.c" submissions/ada.c
    plant submissions/ada.c 'is_up_to_date(rf, args)) {' '(is_up_to_date(rf, args) || true)) { /* the planted bug */'
    write_key key
    runs 0 batch submissions --rubric rubric.json --submitted 'on time' --seal key --out grades
    rm -r key grades/programs
}

write_term() { write_recorded_term . >"$out"; }

write_sweep() {
    runs 1 sweep Test{BasicAgree,Rejoin}2B plugins/{raft,wrong}.so --seeds 4 --shard-seeds 2 -o sweep
    rm -r sweep/{bin,plugins}
}

write_hunt() {
    runs 1 hunt "${wrong[@]}" --seeds 1 -o hunt
    mv hunt/findings.json .
}

# write_like_of <lab> <test> <text of its solution> <replacement>
write_like_of() {
    cp -R "solutions/$1" like
    plant "like/$1/$1.c" "${@:3}"
    runs 1 shrink "$2" --seed 1 --impl "like/$1" -o "like/$1.json"
    runs 1 run "like/$1.json" --impl "like/$1" --seeds 1 --tape "like/$1.tape"
}

write_like() {
    mkdir like
    write_like_of gossip TestGossipAlone 'g->log.all[i].id == rumour->id' false
    write_like_of paxos TestPaxosDeaf 'round->best.accepted > 0' false
}

write_learners() {
    runs 0 new learner
    cp "$root/tests/plugins/compact/raft.c" learner
    runs 0 new --lab paxos paxos-learner
    cp solutions/paxos/* paxos-learner
    rm -r {,paxos-}learner/.raftlab
}

write_protocol() {
    runs 0 new --protocol vote
    ends 2 make -C vote hunt RAFTLAB="$lab" BUG=1 HUNT="-o $scratch/hunt"
    cp "$scratch"/hunt/1-*.json vote/scenarios/split-vote.json
    rm -r vote/{.raftlab,build}
}

write_own_labs() {
    local name
    runs 0 new --course own-labs
    for name in sample pb txn; do
        runs 0 new --lab $name own-labs
    done
    rm -f own-labs/seal.key
}

# The appended values are long enough for a snapshot.
write_cluster() {
    local job i
    start_cluster --history cluster-history.json
    for i in {1..40}; do
        printf 'append log %s%02000d,\nset key%s "value %s"\n' "$i" 0 "$i" "$i"
    done | in_cluster >"$out"
    kill "$job"
    wait "$job"
    [ -s cluster/stopped ] || refuse "$(<said)" 'The cluster has not stopped cleanly.'
    rm said cluster/*.log
}

write_wire() {
    local row
    mkdir wire
    for row in "${wire_files[@]}"; do
        builds "$PWD/programs/${row%:*}"
        "$scratch/program" write >"${row#*:}"
    done
}

# contents <file>: what it holds, also if that is compressed.
contents() {
    case $1 in
    *.gz) zcat "$1" ;;
    *.zip) unzip -p "$1" ;;
    *.tape) cat "$1" && "$lab" view "$1" --format json ;;
    *) cat "$1" ;;
    esac
}

# Prints each file that is compiled, or that tells of this machine.
strays() {
    local file compiler_prefix
    compiler_prefix=$(realpath "$(cc -print-file-name=include)") compiler_prefix=${compiler_prefix%%/lib*}
    find . -type l -printf '%p: a link\n'
    find . -type f | while read -r file; do
        contents "$file" >"$out" || echo "$file: unreadable"
        grep -aoF -e $'\x7fELF' -e "$root" -e "$scratch" -e /tmp/ -e "$HOME/" -e "$compiler_prefix/" "$out" |
            sort -u | sed "s|^|$file: |" || true
    done
}

if [ $# = 0 ] && git rev-parse -q --verify "refs/tags/v$version" >/dev/null; then
    refuse "Version $version has been released, so its samples must stay as they are."
fi

cd /course
add_plugins "$version"
for kind in inputs scenarios tapes last_failure seeds reports batch term sweep hunt like learners protocol own_labs cluster wire; do
    echo "Writing: $kind"
    "write_$kind"
done

# No command reads a page.
find . -name '*.html' -delete
rm -r plugins
found=$(strays)
[ -z "$found" ] || refuse "$found" 'These files must not be stored.'
"$root/tools/samples.sh" pack . "$archive"
echo "Wrote ${archive#"$root/"}."
