/* traits.h - the names of the traits in raftapi/traits.h.
 * Layer: tester/cluster/harness. Thread-safe. */
#ifndef TESTER_CLUSTER_HARNESS_TRAITS_H
#define TESTER_CLUSTER_HARNESS_TRAITS_H

#include <string.h>

#include "base/text.h"
#include "raftapi/traits.h"

enum {
    /* These excuse a Raft from something, so a grade may ignore them. */
    TRAITS_EXCUSING = RAFT_NO_JOINT | RAFT_LEARNERS_MAY_LEAD |
                      RAFT_REMOVED_RETIRE | RAFT_ONE_CHANGE,
    TRAITS_KNOWN = TRAITS_EXCUSING | RAFT_WRITES_MAY_FAIL,
};

/* The name of one known trait. */
static inline const char *trait_name(unsigned trait)
{
    static const char *const names[] = {
        "RAFT_WRITES_MAY_FAIL", "RAFT_NO_JOINT", "RAFT_LEARNERS_MAY_LEAD",
        "RAFT_REMOVED_RETIRE", "RAFT_ONE_CHANGE"};
    return names[__builtin_ctz(trait)];
}

/* The trait with the name in these bytes; 0: there is none. */
static inline unsigned trait_named(const char *name, size_t length)
{
    for (unsigned trait = 1; trait & TRAITS_KNOWN; trait <<= 1) {
        if (strlen(trait_name(trait)) == length &&
            memcmp(trait_name(trait), name, length) == 0) {
            return trait;
        }
    }
    return 0;
}

/* The names of the known traits in a set, separated by commas, or "none". */
struct traits_text {
    char text[128];
};
static inline struct traits_text traits_text(unsigned traits)
{
    struct traits_text list = {"none"};
    struct text to = {list.text, list.text + sizeof(list.text)};
    for (unsigned trait = 1; trait & TRAITS_KNOWN; trait <<= 1) {
        if (traits & trait) {
            text_put(&to, "%s%s", to.at > list.text ? "," : "",
                     trait_name(trait));
        }
    }
    return list;
}

#endif
