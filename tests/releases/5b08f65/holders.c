/* holders.c - reads reference counts by their name and type in that release.
 * Layer: tests. */
#include <assert.h>

#include "raftcore/rawnode.h"

_Static_assert(offsetof(struct entry_block, holders) == 0 &&
                   offsetof(struct entry_block, used) == sizeof(size_t),
               "the layout is that of the library");

int main(void)
{
    struct payload *payload = payload_new(1);
    struct snapshot *snapshot = snapshot_new();
    assert(payload && snapshot);
    payload_share(payload);
    assert(atomic_load(&payload->holders) == 2);
    assert(atomic_load(&snapshot->holders) == 1);
    payload_drop(payload);
    payload_drop(payload);
    snapshot_drop(snapshot);
    return 0;
}
