# shellcheck shell=bash disable=SC2154 # releases.sh sets the variables
# Opens the files that one release wrote. Sourced by tests/e2e/releases.sh.

# keeps <old JSON> <new JSON>: every value is unchanged; members may be added.
keeps() {
    jq -en --slurpfile old "$1" --slurpfile new "$2" '
        [range($old | length) as $i | $old[$i] | select(. != $new[$i])
         | tostream | select(length == 2) | .[0] |= [$i] + . | . as [$path, $value]
         | select(($new | getpath($path)) != $value)]
        | if . == [] then $old != [] and ($old | length) == ($new | length)
          else .[:9], false end' -c
}

# Each member's path and type.
shape() {
    jq -r 'paths as $p | "\($p | map(strings)) \(getpath($p) | type)"' | sort -u
}

# same_members <old report> <new report>. Which parts of the cage have a version
# depends on the kernel.
same_members() {
    holds "every member of $1 is still written" \
        includes <(shape <"$2") <(shape <"$1" | grep -vF '"cage","version"')
}

open_plugins() {
    local pair
    for pair in raft:2B kvraft:TestOnePartition3A kvsrv:TestBasicKVSrv kvsrv1:lock \
        kvraft1:TestBasicKVRaft1 shardkv:TestShardJoinLeave shardkv1:TestJoinBasic5A; do
        shows 0 '^[1-9][0-9]* passed, 0 failed' test "${pair#*:}" --impl "plugins/${pair%:*}.so"
    done
    shows 0 '^3 passed, 0 failed' test 2A --race --impl plugins/raft-race.so
    shows 1 "^  $(jq -r .breaks.rule found.json):" run found.json --impl plugins/wrong.so
}

same_seeds() {
    local test seed hash
    while read -r test seed hash; do
        "$lab" test "$test" --seed "$seed" --policy mixed --impl plugins/raft.so |
            grep "$hash" || return
    done <seeds.txt
}

open_tapes() {
    local tape verdict='input | {verdict, rule}'
    for tape in tapes/*.tape; do
        zcat "${tape%.tape}.jsonl.gz" >events
        holds "$tape shows all its events" keeps events <("$lab" view "$tape" --format json)
        rm -f again
        "$lab" replay "$tape" --impl "plugins/$(jq -rn input.impl events)" --trace again >"$out"
        holds "and replays to its verdict" keeps <(jq -n "$verdict" events) <(jq -n "$verdict" again)
    done
}

open_last_failure() {
    sed "s|/course|$PWD|" last-failure.json >"$XDG_STATE_HOME/raftlab/last-failure.json"
    shows 1 "^$(jq -r '"\(.test), seed \(.seed)"' last-failure.json): " replay
    if [ "$made_by" = "raftlab $version" ]; then
        holds "the same version has the same hashes" same_seeds
    else
        has "$made_by found this failure, and this is $version"
        shows 0 "$made_by recorded it, and this is $version" replay tapes/pass.tape \
            --impl "${lab%/*}/raftcore.so"
    fi
}

open_grades() {
    local file report=reports/ada/report.json points='[.score, (.tests[] | {name, points_earned})]'
    (umask 077 && seq 32 >key)
    for file in grades/reports/ada/{,student/}{report.json,case-*.tar}; do
        shows 0 '^confirmed' appeal "$file" --seal key --rubric rubric.json --impl submissions/ada.c
    done
    "$lab" batch submissions --out regraded --rubric rubric.json --seal key >"$out" 2>&1
    holds "the rubric gives the same points" \
        keeps <(jq "$points" grades/$report) <(jq "$points" regraded/$report)
    same_members grades/$report regraded/$report
    shows 0 '^ada is graded again: another build' batch submissions --out grades --rubric rubric.json
    holds "its report is kept" test -s grades/earlier/ada/1/report.json
}

open_reports() {
    local words
    mv sweep/report.json merged.json
    "$lab" merge sweep >"$out" 2>&1
    holds "the sweep merges to the same report" keeps merged.json sweep/report.json
    mapfile -t words < <(jq -r '.tests[].name, "--seeds", .seeds' reports/test.json)
    "$lab" test "${words[@]}" --impl plugins/wrong.so --json test.json >"$out"
    same_members reports/test.json test.json
    same_members reports/list.json <("$lab" list --json)
    same_members reports/rubric-expanded.json <("$lab" rubric --expand rubric.json)
    mapfile -t words < <(jq -r '.[].file' reports/lincheck.json)
    same_members reports/lincheck.json <(cd "$root" && "$lab" lincheck --json "${words[@]}")
    holds "no option is lost" includes "$scratch/names" \
        <(awk '{ for (i = 2; i <= NF; i++) print "option", $1, $i }' options.txt | sort)
}

open_programs() {
    local source wire
    for source in programs/*.c; do
        holds "$source builds" builds "$PWD/$source"
        case $source in
        */core_wire.c) wire=wire/raftcore-message.bin ;;
        */traft_saved.c) wire=wire/traft-saved.bin ;;
        *) wire=/dev/null ;;
        esac
        "$scratch/program" <$wire >"$out" && cmp "$out" $wire
        fact "and runs, reproducing its input" $?
    done
}

# open_samples <folder>: works on a copy.
open_samples() {
    local made_by kind
    cd "$(mktemp -d -p "$scratch")" && cp -R --no-preserve=mode "$1/." . || exit 2
    made_by=$(jq -r .program reports/test.json)
    for kind in plugins tapes last_failure grades reports programs; do
        "open_$kind"
    done
}
