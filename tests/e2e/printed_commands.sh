#!/usr/bin/env bash
# needs: compact.so
# needs: mutants/raft/01-*.so mutants/raft/13-*.so mutants/schedule/role-checked-earlier.so
# needs: race/start-appends-without-lock.so
#
# On unchanged code, each command that raftlab prints for a failure breaks the same rule.
# Each setting of a run has a case whose failure depends on that setting.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS SEED SEEDS ARGS V
root=$PWD built=$PWD/build/plain
export XDG_CACHE_HOME=$scratch/cache PATH=$scratch/bin:$PATH
read -ra flags < <("$lab" flags)
mkdir "$scratch/bin" && ln -s "$lab" "$scratch/bin/raftlab" && cd "$scratch" || exit 2
declare -A seen

# Lists the commands in the last output. One that follows "replay it as a failure" or
# "to see what your code printed" may be about another run.
printed() {
    sed -e :a -e '/\\$/{N;s/\\\n//;ba}' "$out" | grep -v '^ *replay it as\|^to see what' |
        sed -nE 's/^(.*: +| +)(([^ ]*raftlab|make) (replay|why|shrink|test|run|race)( .*)?)$/\2/p'
}

# follow <command line>: it breaks $rule, and so does each command that it prints.
follow() {
    local commands next limit=''
    seen[$1]=1

    # What a shrink prints must hold wherever its time runs out.
    [[ $1 != *'raftlab shrink '* ]] || limit=" --seconds $((2 * EFFORT))"
    bash -c "$1$limit" >"$out" 2>&1 </dev/null
    status=$?

    case $1 in
    'make why'* | 'make picture'*) [ $status = 0 ] && ! grep -q 'nothing to explain' "$out" ;;
    make*) [ $status = 2 ] ;;
    *) [ $status = 1 ] ;;
    esac && grep -qE -- "$rule" "$out"
    fact "$1 breaks '$rule'" $?

    mapfile -t commands < <(printed)
    for next in "${commands[@]}"; do
        [ -n "${seen[$next]:-}" ] || follow "$next"
    done
}

# repeats <rule> <command...>: follows a command, which must print at least one other.
repeats() {
    rule=$1 seen=()
    follow "$(printf '%q ' "${@:2}")"
    fact 'and it prints a command' $((${#seen[@]} < 2))
}

# remembers <plug-in>: the last failure and its tape break the rule, too.
remembers() {
    rm -f last.tape
    expect 1 "$rule" raftlab replay --tape last.tape
    expect 1 "$rule" raftlab replay last.tape --impl "$1"
    has 'the same run as on the tape'
}

# depends <rule> <setting> <plug-in> <arguments of test...>
depends() {
    raftlab test --impl "$3" "${@:4}" --no-diagnosis >"$out" 2>&1
    has_no "$1"

    repeats "$1" raftlab test "$2" --impl "$3" "${@:4}"
    follow "$(printf '%q ' raftlab test "$2" --impl "$3" "${@:4}" --brief)"
    remembers "$3"
}

timeout='not ended within its limit of 1 s'
missing=(TestTransferLagging --lab fullraft --impl "$built/compact.so" --seeds 1 --cage=weak)

depends "$timeout" --time-limit=1 "$built/compact.so" TestInitialElection2A

repeats 'a function is missing' raftlab grade "${missing[@]}"
expect 1 "$rule" raftlab grade "${missing[@]}" --verify
remembers "$built/compact.so"
follow 'raftlab why'

thorough || facts_exit

# ---- The other settings ----

votes=01-votes-without-comparing-logs
racy=$built/race/start-appends-without-lock.so

depends 'election safety' --policy=stall-long "$built/mutants/schedule/role-checked-earlier.so" TestSnapshotInstallCrash2D
depends 'data race' --race "$racy" TestConcurrentStarts2B
depends 'is beyond the saved state' --every-access "$racy" TestConcurrentStarts2B
depends 'no committed command is lost' --lab-state=warn "$built/mutants/raft/$votes.so" TestStrictFigure8Committed

branching=(test TestSwarmFive --explore --impl "$built"/mutants/raft/13-*.so)
shows 1 ' --branch [0-9]' "${branching[@]}" --no-diagnosis
repeats 'no leader without a majority' raftlab why
follow "$(printf '%q ' raftlab "${branching[@]}")"

(cd "$root" && cp -r --parents course/labs/fullraft/solution "$scratch") && patch -s -p1 <"$root/tests/data/traits/learners-lead.patch"
printf '#include "raftapi/traits.h"\nconst unsigned raft_traits = RAFT_LEARNERS_MAY_LEAD;\n' >traits.c
holds 'learners is built' cc -iquote . "${flags[@]}" -O0 -o learners.so course/labs/fullraft/solution/*.c traits.c
depends 'only voters are elected' --traits=none ./learners.so TestLearnersAreNotElected
repeats "$rule" raftlab grade TestLearnersAreNotElected --lab fullraft --impl ./learners.so --seeds 1 --cage=weak

holds 'uninitialised is built' cc "${flags[@]}" -o uninitialised.so "$root/tests/plugins/bad/uninitialised.c"
repeats nondeterministic raftlab test TestManyElections2A --impl ./uninitialised.so --verify --brief
follow 'raftlab replay'

# This storm is too small for a test, so only a hunt reports it.
cat >storm.sed <<'END'
/^static void \*ask_for_vote/a\
{\
    static int left = 22000;\
    struct vote_call *call = argument;\
    while (call->rf->config.count == 4 && left-- > 0) {\
        (void)call_RequestVote(call->rf->config.peers[call->peer], &call->args, &(struct vote_reply){0});\
    }\
    void *ask(void *);\
    return ask(argument);\
}\
void *ask(void *argument)
END
sed -f storm.sed "$root/tests/plugins/compact/raft.c" >storm.c
holds 'storm is built' cc "${flags[@]}" -o storm.so storm.c
repeats 'message storm' raftlab hunt --impl ./storm.so --seeds 1 --shrink-seconds 0 -j 1

# ---- A lab's folder ----

raftlab new mine >/dev/null && cd mine || exit 2

# solve_with <mutant>
solve_with() { patch -s -o raft.c "$root/tests/plugins/compact/raft.c" "$root/tests/mutants/$1.patch"; }

solve_with schedule/role-checked-earlier
repeats 'election safety' make test TEST=TestSnapshotInstallCrash2D SEEDS=1 ARGS='--policy=stall-long --lab-state=fail'
repeats "$timeout" make grade PART=TestInitialElection2A SEEDS=1 ARGS='--time-limit=1 --policy=pct --out result'
follow "$(jq -r '.losses[0].command' result/report.json)"

"$root/tests/stages/cut.sh" raft 2A >raft.c
repeats 'a leader accepts commands' make next
facts_end
