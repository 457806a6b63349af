#!/usr/bin/env bash
# make check: runs every stage, two at a time. See tools/stages.sh for what it
# prints.
set -u
cd "$(dirname "$0")/.." || exit 2
. tools/stages.sh
stages_begin build/check
# Where there is no terminal, tests of terminals make their own.
export TERM=xterm
parts=(2A 2B 2C 2D)

# The same inputs each time; "make fuzz" looks further.
fuzz() {
    local target seeds runs
    for target in build/fuzz/fuzz_*; do
        # Bytes alone hardly ever become a history, or a term.
        case $target in
            *history) seeds=tests/data/histories ;;
            *core* | *sweep | *traft* | *tape) seeds=tests/fuzz/corpus/${target##*/fuzz_} ;;
            *) seeds= ;;
        esac
        case $target in # one run of these is up to 400 calls, or a report
            *calls | *sweep | *tape | *winnow | *verdict) runs=10000 ;;
            *submission) runs=100 ;; # each is a process
            *) runs=100000 ;;
        esac
        [ ! -x "$target" ] || stage "${target##*/}" "$target" -seed=1 \
            -runs="$runs" -max_len=512 \
            ${seeds:+"-seed_inputs=$(echo "$seeds"/* | tr ' ' ,)"}
    done
}

# units <variant> <folder of tests/unit...>
units() {
    local folder
    for folder in "${@:2}"; do
        stage "$1-$folder" "build/$1/test/$folder"
    done
}

# The address sanitizer searches all memory for leaks when a process ends. With
# a process for each test that would take most of the time, and only tests that
# simulate need one.
units_asan() {
    CK_FORK=no CK_EXCLUDE_TAGS=alone units asan base lincheck raftcore traft
    units asan "${simulating[@]}"
}

labs() {
    stage "labs-$1" ./raftlab test "${parts[@]}" --seed 1 --seeds 5 -j 1 \
        --policy "$1"
}

mapfile -t all < <(cd tests/unit && printf '%s\n' */ | tr -d /)
mapfile -t simulating < <(printf '%s\n' "${all[@]}" |
    grep -vxE 'base|lincheck|raftcore|traft')

# Two lanes of about the same length, each with a last failure of its own.
{
    export XDG_STATE_HOME=$PWD/build/state/lane
    units_asan
    units clang base sim
    units tsan hosts sim
    units plain "${all[@]}"
    fuzz
    labs random
    labs fifo
    stage labs-kv ./raftlab test 3 rsm -j 1
    stage right-rafts tests/e2e/right_rafts.sh
    stage services tests/e2e/services.sh
    stage shards tests/e2e/shards.sh
    stage mutants-kv tests/e2e/mutants_kv.sh
    stage releases tests/e2e/releases.sh
    stage set-up tests/e2e/deps.sh
    stage lincheck tests/e2e/lincheck.sh
    stage edn tests/e2e/edn.sh
    stage unfinished-labs tests/e2e/stages.sh
} &
# These mostly sleep.
stage real tests/e2e/real.sh &
{
    stage lint tools/lint.sh
    stage lint-itself tests/e2e/lint.sh
    stage switch tests/e2e/switch.sh
    stage documents tests/e2e/docs.sh
    stage examples tests/e2e/examples.sh
    stage compile-errors tests/e2e/compile_errors.sh
    stage command-line tests/e2e/cli.sh
    stage remains tests/e2e/remains.sh
    stage cage tests/e2e/cage.sh
    stage judge tests/e2e/judge.sh
    stage determinism tests/e2e/determinism.sh
    stage mutants tests/e2e/mutants_raft.sh
    stage mutants-student tests/e2e/mutants_student.sh
    stage grading tests/e2e/grading.sh
    stage fair-grades tests/e2e/fair_grades.sh
    stage rubric-rules tests/e2e/rubric_rules.sh
    stage not-graded tests/e2e/not_graded.sh
    stage from-source tests/e2e/from_source.sh
    stage unreported tests/e2e/unreported.sh tests/mutants/{raft/01,catalogue/E19}-*.patch
    stage class tests/e2e/class.sh
    stage schedules tests/e2e/schedules.sh
    stage scenarios tests/e2e/scenarios.sh
    stage search tests/e2e/search.sh
    stage sweep tests/e2e/sweep.sh
    stage slurm tests/e2e/slurm.sh
    stage tapes tests/e2e/tapes.sh
    stage shrink tests/e2e/shrink.sh
    stage view tests/e2e/view.sh
    stage years tests/e2e/years.sh
    stage kv tests/e2e/kv.sh
    stage raftcore tests/e2e/raftcore.sh
    stage install tests/e2e/install.sh
    stage handout tests/e2e/handout.sh
    stage similar tests/e2e/similar.sh
    stage doctor tests/e2e/doctor.sh
    stage build tests/e2e/build.sh
    stage race tests/e2e/race.sh
    stage diagnosis tests/e2e/diagnosis.sh
    stage failures tests/e2e/failures.sh
} &
wait
stages_end
