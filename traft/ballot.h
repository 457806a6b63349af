/* ballot.h - the name of a leadership: a term and the leader's id.
 * Layer: traft. Any thread; values. docs/traft.md.
 *
 * Terms are compared first, then ids. So several leaders can follow each other
 * in one term, by ascending id: a vote is never split between two candidates,
 * because whoever voted for the smaller ballot may still vote for the greater.
 * {0, 0} is before every ballot. */
#ifndef TRAFT_BALLOT_H
#define TRAFT_BALLOT_H

#include <stdbool.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

struct tr_ballot {
    int64_t term, id;
};

/* Return -1, 0 or 1: a is smaller than b, equal, greater. */
static inline int tr_ballot_compare(struct tr_ballot a, struct tr_ballot b)
{
    if (a.term != b.term) {
        return a.term < b.term ? -1 : 1;
    }
    return (a.id > b.id) - (a.id < b.id);
}

static inline bool tr_ballot_equal(struct tr_ballot a, struct tr_ballot b)
{
    return tr_ballot_compare(a, b) == 0;
}

#ifdef __cplusplus
}
#endif

#endif
