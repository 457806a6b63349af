/* rawnode_state.h - what a node keeps beside its core.
 * Layer: raftcore; inner. raftcore/SPEC.md §6.2. */
#ifndef RAFTCORE_RAWNODE_STATE_H
#define RAFTCORE_RAWNODE_STATE_H

#include "raftcore/core.h"

struct rc_rawnode {
    struct core *core;

    /* As they were last handed out. */
    struct rc_soft_state soft_state;
    struct rc_hard_state hard_state;

    /* What rc_rawnode_advance() steps, in this order: self-directed responses
     * that had to be persisted first; the acknowledgement of the write, if
     * has_append_response; that the entries up to applied are applied, unless
     * it is 0. Unused with asynchronous writes. */
    struct rc_messages self_responses;
    struct rc_message append_response;
    bool has_append_response;
    uint64_t applied;
    uint64_t applied_bytes;                 /* on the wire */
    uint64_t applied_payload, applied_term; /* counted as uncommitted, then */

    const char *why; /* what was wrong with the last malformed message */
};

/* Return what ended the node, for its caller and rc_rawnode_why(); after a loss
 * with keep_going_after_loss it is only told. */
enum rc_error rawnode_failed(struct rc_rawnode *node) __attribute__((cold));

/* What every call returns: its own outcome, or that the node has ended. */
static inline enum rc_error rawnode_outcome(struct rc_rawnode *node,
                                            enum rc_error error)
{
    return node->core->failure.error == RC_OK ? error : rawnode_failed(node);
}

#endif
