#!/usr/bin/env bash
# needs: needs-of-every-script
#
# Every stage that uses the program fails when the program does nothing. The stages run in a copy
# of the checkout, each up to its first failure. More effort tries more exit statuses.
# Usage: tests/e2e/idle_program.sh [STAGE...]
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset STAGES MAKEFLAGS MAKELEVEL
tree=$scratch/tree

# These test something else. A new stage is tried unless it is here.
without_program=(c_names commands_run deps edn idle_program lint make_screens runner slurm switch workflow)

# These first read the program's file, or start it in a sandbox, where it cannot leave a note.
without_note=' atomics cage layouts site '

stages=("$@")
if [ $# = 0 ]; then
    # shellcheck disable=SC2016 # for make
    mapfile -t stages < <(make -s -f Makefile -f <(echo 'listed: ; @echo commands $(SCRIPTS)') listed |
        xargs -n 1 | grep -vxFf <(printf '%s\n' "${without_program[@]}"))
fi

# It notes which stage has started it.
cat >"$scratch/idle.c" <<'C'
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    const char *stage = getenv("STAGE_LOG");
    char path[4096];
    if (stage) {
        snprintf(path, sizeof(path), "%s.started", stage);
        fopen(path, "w");
    }
    return STATUS;
}
C

# Other stages build meanwhile, which tar reports with status 1. The dates are kept exactly, so make rebuilds nothing.
copy_checkout() {
    mkdir "$tree" || return
    tar -c --format=posix --ignore-failed-read --anchored --exclude=./build/{check,cross,benches,asan,fuzz} . |
        tar -x -C "$tree"
    ((PIPESTATUS[0] <= 1 && PIPESTATUS[1] == 0))
}

# replace_programs <exit status>
replace_programs() {
    local program
    cc -DSTATUS="$1" -o "$scratch/idle" "$scratch/idle.c" || return

    for program in "$tree"/build/*/{raftlab,labs-program}; do
        [ -f "$program" ] || continue
        touch -r "$program" "$scratch/idle" && cp -p "$scratch/idle" "$program" || return
    done
}

# fails_by_program <stage>: a stage that never started the program has failed for another reason.
fails_by_program() {
    local log=$tree/build/check/$1 failures
    tail -n 20 "$log"
    if [[ ! -e $log.started && $without_note != *" $1 "* ]]; then
        echo 'It has not started the program.'
        return 1
    fi

    read -r _ failures _ <"$log.tally" && [ "$failures" != 0 ]
}

holds 'the checkout is copied' copy_checkout || facts_exit

for ending in 0 1 2; do
    in_turn 3 || continue
    holds "the program only exits with $ending" replace_programs $ending || facts_exit

    rm -rf "$tree/build/check"
    FAIL_FAST=1 SUM_LATER=yes make -k -C "$tree" "${stages[@]/#/check-}" >"$scratch/made" 2>&1
    fact 'make has started every stage' $? "$(<"$scratch/made")"

    for stage in "${stages[@]}"; do
        holds "$stage fails" fails_by_program "$stage"
    done
done
facts_end
