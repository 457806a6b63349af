#!/usr/bin/env bash
# needs: plain-kit
#
# raftlab hunt in labs on labapi/ (docs/hunt.md). Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
export XDG_CACHE_HOME=$scratch/cache
cd "$scratch" || exit 2
quick=(--seeds 1 -j 1 --shrink-seconds 0)

# ---- A shipped lab ----

shows 0 '^0 findings in' hunt --lab pb "${quick[@]}" -o shipped
has 'on the reference, with the tests of the lab pb$'
has "^  faults that the lab's tests do not inject"
has_no 'Raft|the search|lab_state'
rejects "nonsense" hunt --lab nonsense -o never
rejects 'has no server of the lab pb' hunt --lab pb --impl "${lab%/*}/raft.so" "${quick[@]}" -o never
rejects 'which the plug-in does not have' hunt --lab pb --impl "${lab%/*}/kvsrv.so" "${quick[@]}" -o never
holds 'no folder is left behind' test ! -e never

# ---- A course's own lab ----

"$lab" new --course course >/dev/null && "$lab" new --lab sample course >/dev/null
cat >course/labs/sample/tests/more.c <<'END'
#include "labapi/test.h"
LAB_RULE(is_lucky, "A/B", "the seed is lucky", "it is not");
LAB_TEST(TestUnlucky, "no safety rule", .servers = 1, .kinds = {KIND}) { REQUIRE(c, false, is_lucky, "no luck"); }
LAB_TEST(TestBroken, "a wrong test", .servers = 1, .kinds = {KIND}) { (void)lab_random(c, 0); }
END
sed -i "s/KIND/$(grep -ohm 1 'kinds = {"[a-z_]*"' course/labs/sample/tests/*.c | grep -om 1 '".*"')/" course/labs/sample/tests/more.c
mkdir forgetful
grep -v persister_save_state course/labs/sample/solution/sample.c >forgetful/sample.c
own=(hunt --course course --lab sample)

# No solution passes TestUnlucky, so "shows" must not play its scenario on the reference.
expect 1 '^3 findings in 9 runs' "$lab" "${own[@]}" --impl forgetful --seeds 3 -j 1 --shrink-seconds 3600 -o all --junit all.xml
has '^finding 1: .*.SAMPL1.$'
has '^finding .: breaks "is lucky" .A/B.$'
has '^finding .: the test broke down'
holds 'JUnit has the failures' grep -q 'tests="3" failures="3"' all.xml
holds 'the picture is a page' grep -qi '<html' all/1-SAMPL1.html
mapfile -t commands < <(sed -nE '/^finding 1/,/^$/s/^  (scenario|the whole run|no scenario.*the tape): //p' all/report.txt)
counted 'commands of the first finding' "${#commands[@]}" 2
for each in "${commands[@]}"; do expect 1 '^fail ' sh -c "$each"; done

shows 0 '^0 new findings and 2 known in' "${own[@]}" "${quick[@]}" --known all/findings.json -o fixed
has '^gone: .*SAMPL1'
jq '.findings[0].failures[0].rule = "OTHER1"' all/findings.json >other.json
rejects 'the rule "OTHER1" is no code' "${own[@]}" --known other.json
facts_end
