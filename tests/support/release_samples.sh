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

all_pass='^[1-9][0-9]* passed, 0 failed'

# with_plugins <what> <count>: true if the release's plug-ins are here; otherwise skips.
with_plugins() {
    [ -d plugins ] && return
    skip "$1" "no test data (RAFTLAB_TESTDATA) with plug-ins for this processor" "$2"
    return 1
}

# is_new <file>: it exists, and no release that was opened before has the same.
declare -A opened
is_new() {
    local sum
    [ -e "$1" ] && sum=$(cksum <"$1") && [ -z "${opened[$sum]-}" ] && opened[$sum]=yes
}

open_plugins() {
    local so tests
    with_plugins 'the plug-ins' 9 || return
    for so in plugins/*.so; do
        case ${so#plugins/} in
        raft.so) tests=(2B) ;;
        raft-race.so) tests=(2A --race) ;;
        kvraft.so) tests=(TestOnePartition3A) ;;
        kvsrv.so) tests=(TestBasicKVSrv) ;;
        kvsrv1.so) tests=(lock) ;;
        kvraft1.so) tests=(TestBasicKVRaft1) ;;
        shardkv.so) tests=(TestShardJoinLeave) ;;
        shardkv1.so) tests=(TestJoinBasic5A) ;;
        fullraft.so) tests=(TestMembersAdd) && thorough && tests=(partial members joint transfer reads) ;;
        cxx.so) tests=(2A) && thorough && tests=(2 contract strict swarm) ;;
        writes.so) tests=(TestSwarmThree) && thorough && tests=(swarm) ;;
        wrong.so) continue ;;
        *) tests=('no test is chosen for this plug-in') ;;
        esac
        shows 0 "$all_pass" test "${tests[@]}" -j 1 --impl "$so"
    done
    shows 1 "^  $(jq -r .breaks.rule found.json):" run found.json --impl plugins/wrong.so
}

open_scenarios() {
    local file impl=()
    shows 3 'not applicable' run found.json
    [ -d stories ] || return 0
    ! with_plugins "the stories on the release's Raft" 1 || impl=(--impl plugins/raft.so)
    for file in stories/*.json; do
        shows 0 '^1 passed, 0 failed' run "$file" "${impl[@]}"
    done
}

open_solutions() {
    thorough || return 0
    if is_new with_helpers/raft.c; then
        shows 0 '^total +([0-9]+) of +\1 ' grade --impl with_helpers/raft.c --no-judge --seeds 1 -j 1
    fi
    if is_new raft.cpp && needs c++; then
        shows 0 "$all_pass" test 2 contract strict swarm -j 1 --impl raft.cpp
    fi
}

open_course() {
    [ -d own-course ] || return 0
    shows 0 '^ours +5 .*stale-candidate.json' rubric --course own-course --lab raft
    ! thorough || shows 0 'none is there' handout handed-out --course own-course --machines native
}

# A finding's files are named after the code of its rule.
open_hunt() {
    local file code
    [ -d hunt ] || return 0
    for file in hunt/*.tape; do
        holds "$file is readable" "$lab" view "$file" --format json
    done
    with_plugins 'the findings of a hunt' 2 || return
    for file in hunt/*.json hunt/*.tape; do
        code=${file#*-} code=${code%.*}
        shows 1 "explain $code" "$([[ $file == *.json ]] && echo run || echo replay)" "$file" --impl plugins/wrong.so
    done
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
        with_plugins 'the replays of tapes' 1 || continue
        rm -f again
        "$lab" replay "$tape" --impl "plugins/$(jq -rn input.impl events)" --trace again >"$out"
        holds "and replays to its verdict" keeps <(jq -n "$verdict" events) <(jq -n "$verdict" again)
    done
}

open_last_failure() {
    if [ "$made_by" != "raftlab $version" ]; then
        shows 0 "$made_by recorded it, and this is $version" replay tapes/pass.tape \
            --impl "${lab%/*}/raftcore.so"
    fi
    with_plugins 'the last failure' 2 || return
    sed "s|/course|$PWD|" last-failure.json >"$XDG_STATE_HOME/raftlab/last-failure.json"
    shows 1 "^$(jq -r '"\(.test), seed \(.seed)"' last-failure.json): " replay
    if [ "$made_by" = "raftlab $version" ]; then
        holds "the same version has the same hashes" same_seeds
    else
        has "$made_by found this failure, and this is $version"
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
    if [ "$(jq .build grades/$report)" = "$(jq .build regraded/$report)" ]; then
        shows 0 '^0 graded, 1 kept' batch submissions --out grades --rubric rubric.json
    else
        shows 0 '^ada is graded again: another build' batch submissions --out grades --rubric rubric.json
        holds "its report is kept" test -s grades/earlier/ada/1/report.json
    fi
}

open_reports() {
    local words
    mv sweep/report.json merged.json
    "$lab" merge sweep >"$out" 2>&1
    holds "the sweep merges to the same report" keeps merged.json sweep/report.json
    if with_plugins "the members of a test's report" 1; then
        mapfile -t words < <(jq -r '.tests[].name, "--seeds", .seeds' reports/test.json)
        "$lab" test "${words[@]}" --impl plugins/wrong.so --json test.json >"$out"
        same_members reports/test.json test.json
    fi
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

# open_samples <folder> <folder of its plug-ins>: works on a copy.
open_samples() {
    local made_by kind
    cd "$(mktemp -d -p "$scratch")" && cp -R --no-preserve=mode "$1/." . || exit 2
    rm -rf plugins
    [ ! -d "$2" ] || [ "$(uname -m)" != x86_64 ] || cp -R --no-preserve=mode "$2" plugins || exit 2
    made_by=$(jq -r .program reports/test.json)
    for kind in plugins scenarios solutions course hunt tapes last_failure grades reports programs; do
        "open_$kind"
    done
}
