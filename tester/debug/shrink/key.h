/* key.h - when two runs fail in the same way.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_KEY_H
#define TESTER_DEBUG_SHRINK_KEY_H

#include <stdio.h>

#include "tester/cluster/harness/verdict.h"

enum { KEY_REASON_BYTES = 200 };

struct failure_key {
    enum verdict_kind kind;
    char rule[sizeof(((struct verdict *)0)->rule)];
    /* Where the code crashed, waits or races, "in on_Append"; the kind of a
     * wrong answer; or "". */
    char detail[128];
    /* The detail only tells failures apart: that function has merely allocated
     * or freed the block, or the answer may be wrong in another way. */
    bool may_mislead;
    /* Of a crash: the failed assertion, the exception or the text of
     * host_fail(), with "#" for numbers; or "". */
    char reason[KEY_REASON_BYTES];
    bool after_test; /* the same crash in raft_kill() is another story */
};

/* The detail, borrowed from the key; "" if it may mislead. */
const char *key_headline(const struct failure_key *key);

/* End a heading with that detail and the time: " in f() at 1.250 s". */
void key_print_ending(const struct failure_key *key, sim_ns now, FILE *to);

/* Does the key of this verdict need its texts from explain()? */
bool key_needs_places(const struct verdict *verdict);

struct failure_key key_of(const struct verdict *verdict);
bool key_equal(const struct failure_key *a, const struct failure_key *b);

/* Is it the failure of an "expect" with a time? Only its author knows under
 * which faults a repaired solution meets it, so none of them may be left out.
 */
bool key_is_own_demand(const struct failure_key *key);

#endif
