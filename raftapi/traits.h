/* traits.h - what a Raft can say about its design.
 * Layer: raftapi; public to labs. The manual: docs/hosting.md.
 *
 * Define the variable to declare traits; a Raft without it has none:
 *
 *     const unsigned raft_traits = RAFT_WRITES_MAY_FAIL;
 */
#ifndef RAFTAPI_TRAITS_H
#define RAFTAPI_TRAITS_H

enum {
    /* It survives a failed write (persister_next()), so the tests inject some.
     */
    RAFT_WRITES_MAY_FAIL = 1,
};

extern const unsigned raft_traits;

#endif
