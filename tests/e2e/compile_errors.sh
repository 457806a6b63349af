#!/usr/bin/env bash
# needs: deps-clang
#
# What gcc and clang say to a mistake in the use of RECORD, RPC and their kin,
# with the flags of "raftlab flags": the first error says what is wrong, at the
# line with the mistake, and few others follow. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
read -ra flags < <(./raftlab flags)
export LC_ALL=C

# says <compiler> <errors at most> <regular expression>: of $scratch/mistake.c.
says() {
    local compiler=$1 most=$2 wanted=$3
    needs "$compiler" || return
    "$compiler" "${flags[@]}" -fsyntax-only "$scratch/mistake.c" \
        >"$out" 2>&1
    grep -E ':[0-9]+: (error|warning): ' "$out" >"$scratch/errors"
    [ "$(wc -l <"$scratch/errors")" -le "$most" ] && {
        [ "$most" = 0 ] || head -n 1 "$scratch/errors" |
            grep -qE -- "mistake.c:[0-9]+:.*$wanted"
    }
    fact "$compiler: at most $most errors, first: $wanted" $? "$(<"$scratch/mistake.c")"
}

# mistake <code> <errors at most> <gcc's first error> [<clang's>]
mistake() {
    cat >"$scratch/mistake.c" <<T
#include "raftapi/raftapi.h"
RECORD(entry, U64(term) BYTES(command));
RECORD(other, INT(number));
$1
T
    says "${CC:-gcc}" "$2" "$3"
    says "${CLANG:-clang}" "$2" "${4:-$3}"
}

in_function() {
    echo "void f(struct entry *entry, struct other *other, struct bytes from);
void f(struct entry *entry, struct other *other, struct bytes from)
{
    (void)entry; (void)other; (void)from;
    $1
}"
}

# No mistake: no message.
mistake 'RECORD(log, LIST(entry, entries) BOOL(full) LIST(other, more));
RPC(Ask, entry, other);
RPCS(&rpc_Ask);' 0 none

no_comma='"RECORD\(vote, ...\): write no comma between fields: RECORD\(vote, U64\(term\) INT\(server\)\);"'
mistake 'RECORD(vote, U64(term), INT(server), BOOL(granted));
bool g(struct vote *vote);
bool g(struct vote *vote) { return vote->granted; }' 1 "$no_comma"

kinds='"RECORD\(vote, ...\): a field is one of U64\(x\), I64\(x\), INT\(x\), BOOL\(x\), TEXT\(x\), BYTES\(x\), LIST\(record, x\)"'
mistake 'RECORD(vote, U64(term) STRING(name));' 4 "$kinds"
mistake 'RECORD(vote, LIST(entry, log) u64(term));' 4 "$kinds"

# The name of the constant that is missing is the message.
mistake 'RECORD(vote, U64(term) LIST(int, votes));' 4 \
    "needs_an_earlier_RECORD_named_int'"
mistake 'RECORD(vote, U64(term) LIST(entri, log));' 2 \
    "needs_an_earlier_RECORD_named_entri'"
mistake 'RECORD(vote, U64(term) LIST(vote, more));' 2 \
    "needs_an_earlier_RECORD_named_vote'"
mistake 'RPC(Ask, entri, other);' 4 "needs_an_earlier_RECORD_named_entri'"

# A missing semicolon, before whatever follows.
for code in $'RECORD(vote, U64(term))\nRECORD(more, U64(term));' \
    $'RECORD(vote, U64(term))\nRPC(Ask, entry, other);' \
    $'RECORD(vote, U64(term))\nstruct raft { int me; };' \
    $'RPC(Ask, entry, other)\nRPCS(&rpc_Ask);' \
    $'RPCS(NULL)\nstatic inline int f(void) { return 1; }'; do
    mistake "$code" 1 "expected ',' or ';' before " "expected ';' after"
done

mistake "$(in_function 'bytes_free(&(struct bytes[1]){PACK(entry, other)}[0]);')" 1 \
    '"PACK\(entry, ...\) takes a pointer to a struct entry"'
mistake "$(in_function 'if (UNPACK(entry, from, other) == LAB_OK) { return; }')" 1 \
    '"UNPACK\(entry, ...\) takes a pointer to a struct entry"'
mistake "$(in_function 'FREE(entry, other);')" 1 \
    '"FREE\(entry, ...\) takes a pointer to a struct entry"'
mistake "RPC(Ask, entry, other);
$(in_function '(void)call_Ask(NULL, other, other);')" 1 \
    "passing argument 2 of 'call_Ask' from incompatible pointer type" \
    "passing 'struct other \*' to parameter of type 'const struct entry \*'"
mistake "RPC(Ask, entry, other);
$(in_function '(void)call_Ask(NULL, entry, entry);')" 1 \
    "passing argument 3 of 'call_Ask' from incompatible pointer type" \
    "passing 'struct entry \*' to parameter of type 'struct other \*'"
mistake "$(in_function 'call_Ask(NULL, entry, other);')" 1 \
    "(implicit declaration of|call to undeclared) function 'call_Ask'"

facts_end
