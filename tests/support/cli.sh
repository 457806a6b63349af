# shellcheck shell=bash disable=SC2034 # the scripts use the variables
# For tests/e2e/cli_*.sh, which tell standard output from standard error. Their
# argument is the directory of the program.
build=$(realpath "${1:-build/plain}") || exit 2
lab=$build/raftlab
bait=$build/plugins
. tests/support/facts.sh
export TMPDIR=$scratch/tmp # whatever the program leaves there, we see
mkdir "$TMPDIR" || exit 2
unset NO_COLOR
err=$scratch/err

run() {
    "$@" >"$out" 2>"$err" </dev/null
    status=$?
}

# usage <regular expression> <arguments...>: exit status 2, nothing on
# standard output, one line on standard error that matches.
usage() {
    local wanted=$1
    shift
    run "$lab" "$@"
    [ $status = 2 ] &&
        [ ! -s "$out" ] &&
        [ "$(wc -l <"$err")" = 1 ] &&
        grep -q "^raftlab: " "$err" &&
        grep -qE -- "$wanted" "$err"
    fact "wrong: raftlab $*" $?
}

# prints <status> <regular expression> <arguments...>
prints() {
    local wanted_status=$1 wanted=$2
    shift 2
    run "$lab" "$@"
    [ $status = "$wanted_status" ] &&
        grep -qE -- "$wanted" "$out"
    fact "raftlab $* shows '$wanted'" $?
}

last_line() {
    tail -n 1 "$out"
}

# verdicts: verdict, name, virtual time and hash of each run.
verdicts() {
    sed -nE 's/^([a-z ]*[a-z]) +(Test[^ ]+) +([0-9.]+) s .* ([0-9a-f]+)$/\1 \2 \3 \4/p' \
        "$out"
}

cli_end() {
    [ -z "$(find "$TMPDIR" -mindepth 1)" ]
    fact "no temporary files are left behind" $?
    [ -z "$(find "$scratch" -maxdepth 1 -name '*.json.*')" ]
    fact "no half-written reports either" $?

    facts_end
}
