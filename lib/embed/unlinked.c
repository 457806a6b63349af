/* unlinked.c - lets a program link that has only plug-ins to test.
 * Layer: embed. It is the library raftlab-plugins. code.c recognizes this
 * function, and refuses a run that would call it. */
#include <stdlib.h>

void raftlab_inner_unlinked(void);

void raftlab_inner_unlinked(void)
{
    abort();
}

/* Weak, because a program may have a Raft of its own below a loaded service. */
#define UNLINKED(name)                                                         \
    [[gnu::weak, gnu::alias("raftlab_inner_unlinked")]] void name(void)

UNLINKED(raft_make);
UNLINKED(raft_start);
UNLINKED(raft_get_state);
UNLINKED(raft_snapshot);
UNLINKED(raft_kill);
UNLINKED(raft_rpcs);

UNLINKED(kv_make);
UNLINKED(kv_kill);
UNLINKED(kv_rpcs);
UNLINKED(clerk_make);
UNLINKED(clerk_free);
UNLINKED(clerk_get);
UNLINKED(clerk_put);
UNLINKED(clerk_append);
