/* library.h - between the host, which knows the labs, and the adapter, which
 * knows a Raft library. Layer: examples. docs/hosting.md.
 *
 * It does not include raftapi.h, so no type of the library can clash with one
 * of the labs. All calls, in both directions, are made with the host's lock
 * held; none may wait. Bytes are borrowed. Indexes are the library's. */
#ifndef EXAMPLES_HOST_LIBRARY_H
#define EXAMPLES_HOST_LIBRARY_H

#include "base/record.h"

enum { HOST_TICK_MS = 10 };

/* What survives a crash. log[0] follows the last entry of the snapshot. */
RECORD(host_entry, U64(term) BOOL(is_command) BYTES(data));
RECORD(host_saved, U64(term) U64(vote) U64(base_index) U64(base_term)
                       U64(base_number) LIST(host_entry, log));

struct host;
struct library;

/* ---- The adapter has these -----------------------------------------------*/

/* Server me of 0 .. count-1. saved stays valid, and up to date. */
struct library *library_new(struct host *host, int me, int count,
                            const struct host_saved *saved);
void library_free(struct library *library);

/* Events. Only a leader gets commands. After library_compact() the library
 * needs no entry up to index any more. */
void library_tick(struct library *library);
void library_receive(struct library *library, struct bytes message);
bool library_propose(struct library *library, struct bytes command);
void library_compact(struct library *library, uint64_t index);

/* Follows the events: tell the host all that it has not been told yet. */
struct library_state {
    uint64_t term, vote, commit; /* the host only stores the vote */
    bool is_leader, is_candidate;
};
struct library_state library_flush(struct library *library);

/* ---- And calls these, in any order: the host saves before it sends -------*/

void host_send(struct host *host, int to, struct bytes message);

/* The log now ends with this entry. */
void host_append(struct host *host, uint64_t index, struct host_entry entry);

/* The saved snapshot, to be sent; the caller frees it. At its receiver it
 * replaces the whole log. */
struct bytes host_snapshot(struct host *host);
void host_install(struct host *host, struct bytes snapshot);

#endif
