/* transfer.c - raft_transfer(), for an adapter that has library_transfer().
 * Layer: hostkit. */
#include "hostkit/inner.h"

void raft_transfer(struct raft *rf, int to)
{
    kit_enter(rf);
    if (rf->is.is_leader) {
        library_transfer(host_id(to));
    }
    kit_leave(rf);
}
