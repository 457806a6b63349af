/* borrows.c - raftcore as a library that keeps pointing to the data of an entry
 * that changes the members, as hostkit.h allows.
 * Layer: tests. */
#define library_change change_in_raftcore
#define library_flush  flush_in_raftcore
/* NOLINTNEXTLINE(bugprone-suspicious-include): it wraps that adapter */
#include "examples/hostkit/raftcore.c"
#undef library_change
#undef library_flush

static struct host_entry borrowed; /* index 0: none */

bool library_change(uint64_t id, enum host_role role)
{
    bool taken = change_in_raftcore(id, role);
    if (taken) {
        flush_in_raftcore();
        struct host_saved saved = host_saved();
        if (saved.last_index > saved.snapshot.index) {
            borrowed = host_at(saved.last_index);
        }
    }
    return taken;
}

struct library_state library_flush(void)
{
    struct host_saved saved = host_saved();
    if (borrowed.index > saved.snapshot.index &&
        borrowed.index <= saved.last_index) {
        struct host_entry entry = host_at(borrowed.index);
        if (entry.term == borrowed.term &&
            !bytes_equal(entry.data, borrowed.data)) {
            host_fail("the entry is still in the log, but its data is gone");
        }
    }
    return flush_in_raftcore();
}
