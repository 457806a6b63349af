#!/usr/bin/env bash
# group: none
#
# The last stage of make check-changed. It builds and runs the mutants and correct
# solutions that tools/affected.py chooses. It compares with the commit's record, so a
# regression still shows after make platforms-record.
# Usage, after the stage hashes: tests/e2e/affected.sh COMMIT [STAGE THAT HAS RUN...]
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
base=$1 ran=" ${*:2} "
export JOBS=${JOBS:-$(nproc)}

choose() {
    [ -e build/hashes.txt ] || { echo 'The stage hashes has no results.' && return 1; }
    git show "$base:tools/platforms/hashes.txt" >"$scratch/record" &&
        tools/changed.sh --paths "$base" >"$scratch/paths" &&
        tools/affected.py "$scratch/record" build/hashes.txt <"$scratch/paths" >"$scratch/chosen"
}
chosen() { sed -n "s/^$1 //p" "$scratch/chosen"; }

holds 'the affected tests are known' choose || facts_exit

mapfile -t patches < <(chosen mutant)
if [[ ${#patches[@]} != 0 && $ran != *' mutants-all '* ]]; then
    tests/e2e/mutants.sh "${patches[@]}" >"$scratch/judged" 2>&1
    status=$?
    fact "the tests still catch all ${#patches[@]} affected mutants" $status \
        'If the change has weakened a test, repair it. If the bug only shows at another seed now,' \
        'find that with ./raftlab mutants --patch FILE, and update the line Test: of the patch.'
    [ $status = 0 ] || sed '$d' "$scratch/judged"
fi

# Each solution has a seed of its own, which also chooses the policy.
mapfile -t solutions < <(chosen correct | cut -d' ' -f1)
if [ ${#solutions[@]} != 0 ] && holds 'the correct solutions are built' make -s "${solutions[@]}"; then
    seed=0
    while read -r -a words; do
        "$lab" test --policy mixed --seed $((++seed)) --impl "${words[@]}" >"$out" 2>&1 </dev/null
        status=$?
        if [ $status = 3 ]; then
            skip "the tests of ${words[0]}" 'none of those that have changed applies to it'
        else
            fact "${words[*]} pass" $status
        fi
    done < <(chosen correct)
    counted 'correct solutions' $seed ${#solutions[@]}
fi

for stage in $(chosen stage); do
    [[ $ran == *" $stage-all "* ]] || tally make -s "check-$stage-all" EXHAUSTIVE=
done
facts_end
