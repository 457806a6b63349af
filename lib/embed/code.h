/* code.h - the Raft and the service that a run tests.
 * Layer: embed, internal. Outside of runs, by the thread whose turn it is. */
#ifndef EMBED_CODE_H
#define EMBED_CODE_H

#include "embed/cluster.h"
#include "sim/plugin.h"

enum origin { ORIGIN_NONE, ORIGIN_REFERENCE, ORIGIN_PROGRAM, ORIGIN_PLUGIN };

struct layer {
    enum origin origin;
    struct sim_plugin *plugin;
    const void *address; /* within its code, if that is linked */
};

struct code {
    struct layer raft, service;
    bool hides_commands; /* the service calls its Raft past the harness */
};

static inline bool code_has(const struct code *code, enum origin origin)
{
    return code->raft.origin == origin || code->service.origin == origin;
}

/* ---- code.c --------------------------------------------------------------*/

/* service: the functions of the linked one; NULL: the run has none. Returns
 * NULL, or why there can be no run, which is valid until the next call. */
const char *code_choose(const struct raftlab_options *options,
                        const struct sim_symbol *service, struct code *code);

/* ---- linked_raft.c -------------------------------------------------------*/

/* As in the list of a service, the function that makes it comes first. */
const struct sim_symbol *linked_raft(void);

/* Does the link line lead all calls of a service through the harness? */
bool linked_raft_is_wrapped(void);

/* The function that does so in place of one of raftapi.h; else 0. */
uintptr_t linked_raft_wrapper(const char *name);

/* ---- run.c ---------------------------------------------------------------*/

/* It has the library's prefix, because linked_kv.c is in another archive. */
struct raftlab_result raftlab_inner_run(const struct raftlab_options *options,
                                        const struct sim_symbol *service,
                                        raftlab_body body, void *argument);

#endif
