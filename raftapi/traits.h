/* traits.h - what a Raft can say about its design.
 * Layer: raftapi; public to labs. The manual: docs/hunt.md.
 *
 * Define the variable to declare traits; a Raft without it has none:
 *
 *     const unsigned raft_traits = RAFT_WRITES_MAY_FAIL;
 */
#ifndef RAFTAPI_TRAITS_H
#define RAFTAPI_TRAITS_H

#ifdef __cplusplus
extern "C" {
#endif

enum {
    /* It survives a failed write (persister_next()), so the tests inject some.
     */
    RAFT_WRITES_MAY_FAIL = 1,

    /* The others excuse it from a part of raftapi/members.h. A grade ignores
     * them unless its rubric accepts them. A Raft must still refuse a change
     * that it cannot take: the tests cannot always know its latest members. */

    /* One change adds or removes at most one voter. */
    RAFT_NO_JOINT = 2,
    /* A learner may be elected by a majority of the voters. */
    RAFT_LEARNERS_MAY_LEAD = 4,
    /* A server that has been removed is never added again. */
    RAFT_REMOVED_RETIRE = 8,
    /* One change alters at most one server, voter or learner. This implies
     * RAFT_NO_JOINT. */
    RAFT_ONE_CHANGE = 16,
};

extern const unsigned raft_traits;

#ifdef __cplusplus
}
#endif

#endif
