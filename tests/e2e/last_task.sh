#!/usr/bin/env bash
# needs: mutants/raft/02-*.so
#
# At a lab's last task, make next begins with the test that failed last time. Only a whole
# grade may say that the lab is finished.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
root=$PWD
cd "$scratch" || exit 2

again='fails again' finished='^You have finished'

# racy <source>: prints it with a data race, which only the grade looks for.
racy() {
    printf '%s\n' '#include <pthread.h>' 'static volatile int unlocks;' \
        '#define pthread_mutex_unlock(mutex) (pthread_mutex_unlock(mutex), unlocks++)'
    cat "$1"
}

# climbs <lab> <name of its source> <a solution>
climbs() {
    local next=(make -s -C "$1" next) report=$1/build/report.json
    holds "a folder for $1" "$lab" new --lab "$1" "$1"

    racy "$3" >"$1/$2"
    expect 2 '^total ' "${next[@]}"
    has_no "$again"
    json_has "$report" '[.tests[] | select(.failed > 0).kind] == ["races"]'
    cp "$report" first.json

    echo '/* This edit repairs nothing. */' >>"$1/$2"
    for arguments in '' --verbose '-j 1 --seeds 1'; do
        rm "$1/build/raftlab/last-failure.json"
        expect 2 "$again" "${next[@]}" ARGS="$arguments"
        has_no "^total |$finished"
        json_has "$1/build/raftlab/last-failure.json" '.race'
    done
    holds 'the report is still that of the whole grade' cmp first.json "$report"

    cp "$3" "$1/$2"
    expect 0 '^total ' "${next[@]}" SEEDS=1
    has_no "$again|$finished"

    cp first.json "$report"
    expect 0 "$finished" "${next[@]}"
    json_has "$report" ".score == $(jq .max_score first.json)"
}

"$root/tests/stages/cut.sh" 0-warmup 0D >warmup.c
climbs 0-warmup warmup.c warmup.c

# ---- grade --failed-first ----

wrong=("$root"/build/plain/mutants/raft/02-*.so)
grade=(grade --no-judge --brief --failed-first --rubric rubric.json)

# rubric <row>
rubric() { echo "{\"points\": 1, \"parts\": [{\"name\": \"all\", \"tests\": [$1]}]}" >rubric.json; }

rubric '{"search": 2000}'
shows 1 '^total ' "${grade[@]}" --impl "${wrong[@]}"
shows 1 "$again" "${grade[@]}" --impl "${wrong[@]}"

# This rubric lacks the item of that report.
rubric '{"test": "TestInitialElection2A"}'
shows 1 '^total ' "${grade[@]}" --impl "$root/course/labs/raft/raft.c" --seed 700 --policy surw

# The very run comes first, although this grade has neither its seed nor its policy.
shows 1 "$again" "${grade[@]}" --impl "$root/course/labs/raft/raft.c" --seeds 1
json_has "$XDG_STATE_HOME/raftlab/last-failure.json" '.seed == "700" and .policy_name == "surw"'

# An interrupted grade leaves only its last failure.
rm report.json
shows 1 "$again" "${grade[@]}" --impl "$root/course/labs/raft/raft.c"
holds 'it writes no report' test ! -e report.json

# A hidden test cannot be repeated on sources, so an older failure must not stand in for it.
jq '.parts[0].visibility = "hidden"' rubric.json >hidden.json
shows 1 "$again" grade --no-judge --brief --failed-first --rubric hidden.json --impl "$root/course/labs/raft/raft.c"
holds 'the older failure is forgotten' test ! -e "$XDG_STATE_HOME/raftlab/last-failure.json"

echo 'int typo(' >broken.c
shows 1 '^total +0 ' "${grade[@]}" --impl broken.c
for damaged in '' '{"command": "grade", "status": "graded", "losses": [7, {}], "tests": {"name": 1}}'; do
    printf %s "$damaged" >report.json
    shows 0 '^total +1 of +1 ' "${grade[@]}"
done
echo '[]' >report.json
rejects 'report.json is another kind of file' "${grade[@]}"
rejects '--failed-first' "${grade[@]}" --out folder

thorough || facts_exit

climbs mapreduce mapreduce.c "$root/course/labs/mapreduce/solution/mapreduce.c"
facts_end
