#!/usr/bin/env bash
# A failure names its cause, and a picture shows what happened, for variants of
# the compact Raft (tests/plugins/causes). Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
read -ra flags < <("$lab" flags)

# build <name> [sed script]: applies the patch, then the script, and compiles.
build() {
    so=$scratch/$1.so
    patch -s -o - tests/plugins/compact/raft.c "tests/plugins/causes/$1.patch" |
        sed "${2:-}" >"$scratch/$1.c"
    holds "$1 compiles" cc "${flags[@]}" -O0 -o "$so" "$scratch/$1.c"
}

build private-mutex-blamed
shows 1 'explain E302$' test TestRejoin2B --impl "$so"
! grep -q 'mutex held over' "$out"
fact "a mutex for which no thread waited is not blamed" $?
for seeds in 1 2; do
    shows 0 'with warnings, as in TestBasicAgree2B' \
        test TestBasicAgree2B TestFailAgree2B TestCount2B --seeds $seeds --impl "$so"
    [ "$(grep -c 'mutex held over a call' "$out")" = 1 ]
    fact "a warning is printed once" $?
done

build silent-leader
shows 1 'the leader, server [0-2], has sent nothing since its election [0-9]+ ms ago' \
    test TestInitialElection2A --impl "$so"
has 'the rule: .*R5'
build silent-leader 's|rf->heartbeat_at_ms = UINT64_MAX; /\* until|send_to_all(rf); &|'
shows 1 'the leader, server [0-2], has sent nothing to server [0-2] for [0-9]+ ms' \
    test TestInitialElection2A --impl "$so"

# The only term is 1, so the entries in the page are [1,1], [1,2] and [1,3].
for change in '' 's/I64(term) BYTES/INT(term) BYTES/; s/{\.term = term, \.command/{.term = (int)term, .command/'; do
    build signed-entry-term "$change"
    shows 0 '^pass' test TestBasicAgree2B --impl "$so" --tape "$scratch/t.tape"
    holds "the page is made" "$lab" view "$scratch/t.tape" -o "$scratch/t.html"
    grep -qF '[[1,3],1]' "$scratch/t.html" && ! grep -qF '[[2,3],1]' "$scratch/t.html"
    fact "a signed term is read correctly" $?
done
facts_end
