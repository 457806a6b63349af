/* adapter.c - connects your Raft library to the tester. Fill in the functions.
 * Layer: examples. docs/hosting.md explains them, with libraft.c as its
 * example, and hostkit/hostkit.h is the reference. Each server has its own copy
 * of all global variables, so keep the library's state in some. */
#include "hostkit/hostkit.h"

/* What the library's design lacks or tolerates: raftapi/traits.h. */
const unsigned raft_traits = RAFT_ONE_CHANGE;

/* Replace this by a row for each type of message that the library sends. */
struct vote_request {
    uint64_t term, last_index, last_term;
};
const struct host_message_type library_messages[] = {
    HOST_MESSAGE(RequestVote, 1, struct vote_request, term, last_index,
                 last_term),
    HOST_END};

/* Create the server from host_saved() and host_entries(). Let the library store
 * through host_vote(), host_append() and host_truncate(), wait for its disk
 * with host_write() or host_sync(), and send through host_send(). */
void library_new(uint64_t id)
{
    (void)id;
    host_fail("the adapter is not written yet; begin with library_new()");
}

void library_free(void)
{
}

/* Tell the library that HOST_TICK_MS have passed. */
void library_tick(void)
{
}

/* Build the library's message with host_fields(), and pass it on. */
void library_receive(const struct host_message *m)
{
    (void)m;
}

/* Copy the command into a new entry, or return false. */
bool library_propose(struct bytes command)
{
    (void)command;
    return false;
}

/* Make the library take a snapshot, which it reports with host_compacted(). */
void library_compact(uint64_t index)
{
    (void)index;
}

/* Report the library's term, commit index and role. */
struct library_state library_flush(void)
{
    return (struct library_state){.term = 0, .commit = 0};
}

/* If the library has these features, also define:
 *
 *     bool library_change(uint64_t id, enum host_role role);
 *     void library_transfer(uint64_t id);
 *     bool library_read(uint64_t ticket);
 */
