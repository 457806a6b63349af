/* new_ids.c - raftcore as a library that cannot add a removed id again.
 * Layer: tests. */
#define library_change change_in_raftcore
/* NOLINTNEXTLINE(bugprone-suspicious-include): it wraps that adapter */
#include "examples/hostkit/raftcore.c"
#undef library_change

const bool library_needs_new_ids = true;

bool library_change(uint64_t id, enum host_role role)
{
    static uint64_t removed, removed_at, removed_in; /* the latest by us */
    uint64_t term = host_saved().term;
    if (id == removed && term == removed_in && applied >= removed_at) {
        host_fail("an id that was removed is used again");
    }
    if (id != host_id(host_server(id))) {
        host_fail("host_id() and library_change() disagree");
    }
    bool taken = change_in_raftcore(id, role);
    if (taken && role == HOST_ABSENT) {
        removed = id;
        removed_at = host_saved().last_index + 1;
        removed_in = term;
    }
    return taken;
}
