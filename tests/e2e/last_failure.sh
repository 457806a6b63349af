#!/usr/bin/env bash
# needs: mutants/raft/01-*.so
#
# A grade remembers the failure that it shows, and no other (docs/grading.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
export XDG_CACHE_HOME=$scratch/cache
last=$XDG_STATE_HOME/raftlab/last-failure.json
cp -R course/labs/txn/solution "$scratch/m"
patch -s -p5 -d "$scratch/m" <"$(echo course/labs/txn/mutants/07-*.patch)"
cp build/plain/mutants/raft/01-*.so "$scratch/other.so"

fail_elsewhere() { shows 1 '^fail ' test TestFigure8Unreliable2C --impl "$scratch/other.so"; }

# grades <status> <solution> <members of the first item> [option...]
grades() {
    "$lab" rubric --lab txn | jq ".parts |= [first | .tests = [
        {test: \"TestTxnUnreliable\", points: 1, $3}, {test: \"TestTxnLulls\", points: 1}]]" >"$scratch/rubric.json"
    shows "$1" '^total' grade --lab txn --rubric "$scratch/rubric.json" --impl "$2" --seeds 2 --no-judge \
        --report "$scratch/report.json" "${@:4}"
}

fail_elsewhere
grades 1 "$scratch/m" ''
read -r seed hash < <(jq -r '.tests[0].failure | "\(.seed) \(.hash)"' "$scratch/report.json")
has "^TestTxnUnreliable, seed $seed: "
shows 1 "^fail +TestTxnUnreliable .* $hash$" replay
has " --impl $scratch/m "
shows 1 "^TestTxnUnreliable, seed $seed: fail" shrink -o "$scratch/s.json" --seconds 1

# With --brief, it shows only the most expensive failure.
grades 1 "$scratch/m" '' --brief
json_has "$last" ".test == \"$(sed -n 's/^Next: .* replay \([^ ]*\).*/\1/p' "$out")\""

grades 1 "$scratch/m" 'visibility: "hidden"'
json_has "$scratch/report.json" '.tests[0].failure'
holds 'a hidden test is not remembered' test -z "$(grep -s TestTxnUnreliable "$last")"

fail_elsewhere
grades 0 course/labs/txn/solution ''
rejects 'no failure is remembered' shrink -o "$scratch/s.json"

# A plug-in, too.
shows 1 '^total' grade TestFigure8Unreliable2C --impl "$scratch/other.so" --seeds 1 --no-judge \
    --report "$scratch/report.json"
shows 1 "^fail .* $(jq -r '.tests[0].failure.hash' "$scratch/report.json")$" replay

# Commands name the solution from the working directory, where that is shorter.
cd "$scratch" || exit 2
shows 1 ' --impl other.so ' replay
cd m || exit 2
shows 1 " --impl $scratch/other.so " replay
facts_end
