/* persister.h - what a server keeps across a crash: state and snapshot.
 * Layer: persister; public to labs. The tester's side: store.h.
 *
 *     struct bytes state = PACK(saved, &rf->saved);
 *     persister_save_state(rf->persister, state);
 *     bytes_free(&state);
 *     ...
 *     struct bytes state = persister_state(persister);   after a restart
 *     if (state.size > 0 && UNPACK(saved, state, &rf->saved) != LAB_OK) {
 *         ...
 *     }
 *     bytes_free(&state);
 *
 * A save is atomic: after a crash the persister holds all of it or nothing of
 * it, and the state and the snapshot of one call together. It is durable when
 * the call returns; send what depends on it only then (paper, Figure 2).
 *
 * What you pass is copied. What a function returns is yours to free with
 * bytes_free(). Any thread may call, but two saves at once have no order that
 * you can rely on, so save under your lock. Nothing here waits for another
 * thread or fails. A save is a scheduling point: a crash may come before it
 * and after it. */
#ifndef PERSISTER_PERSISTER_H
#define PERSISTER_PERSISTER_H

#include "base/bytes.h"

#ifdef __cplusplus
extern "C" {
#endif

struct persister;

/* Save state and snapshot. An empty snapshot erases the saved one. */
void persister_save(struct persister *ps, struct bytes state,
                    struct bytes snapshot);

/* Save the state and keep the snapshot. */
void persister_save_state(struct persister *ps, struct bytes state);

/* Replace the end of the saved state: keep its first `offset` bytes, put `end`
 * behind them, and keep the snapshot. For logs that grow: the cost is that of
 * `end`, however long the state is. An offset beyond the saved state ends the
 * run with a message. */
void persister_save_end(struct persister *ps, size_t offset, struct bytes end);

/* Return a copy of what was saved last; empty if nothing was. */
struct bytes persister_state(struct persister *ps);
struct bytes persister_snapshot(struct persister *ps);

/* Return the sizes in bytes, without copying. */
size_t persister_state_bytes(struct persister *ps);
size_t persister_snapshot_bytes(struct persister *ps);

/* ---- Writes that end later, or fail ---------------------------------------
 * For Rafts that go on while their disk works; no lab needs them. The manual:
 * docs/hosting.md.
 *
 * Writes end in the order in which they began. Each is atomic, and is durable
 * once persister_next() has returned it as ok. A crash keeps some of the oldest
 * open writes and loses the rest. The functions above read only what is
 * durable, and a save while a write is open ends the run with a message. */

struct persister_write {
    uint64_t tag;     /* yours; persister_next() returns it */
    size_t offset;    /* these two as in persister_save_end(), applied to the */
    struct bytes end; /* state that the earlier writes leave */
    const struct bytes *snapshot; /* NULL: keep the saved one */
};

struct persister_done {
    uint64_t tag;
    bool ok;
};

/* Queue a write. It copies the bytes, and never waits. */
void persister_begin(struct persister *ps, struct persister_write write);

/* Wait until the oldest write ends, or for one to begin first. One thread at a
 * time. False: the server is being shut down, so let the thread end.
 *
 * Writes fail only in a Raft that declares RAFT_WRITES_MAY_FAIL
 * (raftapi/traits.h). A failed write changes nothing. All later ones build on
 * it, so they fail too, up to the next persister_clear_error(). */
bool persister_next(struct persister *ps, struct persister_done *done);

/* Let the writes that begin from now on build on the durable state again. Call
 * it under the lock that orders your writes. Never waits. */
void persister_clear_error(struct persister *ps);

#ifdef __cplusplus
}
#endif

#endif
