/* store.h - the tester's side of persisters.
 * Layer: persister; includes base and sim. Any thread. */
#ifndef PERSISTER_STORE_H
#define PERSISTER_STORE_H

#include <stddef.h>

#include "persister/persister.h"

/* Create a persister that holds nothing, in the framework's heap: it outlives
 * the crashes of its server. */
struct persister *persister_new(void);

/* Create a persister with the same content. A later save into either does not
 * show in the other: after a crash the next instance gets a copy, so that it
 * never sees what its predecessor still writes. */
struct persister *persister_copy(struct persister *ps);

/* Free a persister that no server uses any more. */
void persister_free(struct persister *ps);

/* Let each save into this persister and its later copies take this much virtual
 * time; at first 0. It becomes durable after half of that: a crash before loses
 * all of it, a later one none. In simulated runs. */
void persister_slow(struct persister *ps, uint64_t save_ns);

/* ---- Observing -----------------------------------------------------------*/

/* A save, seen when it is durable. */
struct persister_event {
    int server;         /* whose thread saves; -1: the tester */
    struct bytes state; /* all that is saved now, */
    size_t same;        /* of which this prefix is unchanged */
    bool has_snapshot;  /* a snapshot was saved, too: */
    struct bytes snapshot;
};

/* Call observer with each save of every persister; NULL: stop. The event is
 * borrowed. It runs as framework code and must not wait or use the persister.
 * It changes nothing: the run has the same hash with and without it, and while
 * there is none a save costs one branch more. Set it before threads exist. */
void persister_observe(void (*observer)(const struct persister_event *event));

/* Call saved with the server whose thread saves, at each save, when it is
 * durable; NULL: stop. For those who need not see what is saved: it costs next
 * to nothing. Otherwise as an observer. */
void persister_count(void (*saved)(int server));

/* Are these bytes, one at least, in the saved state or snapshot? In simulated
 * runs; takes no lock, so observers may call it. */
bool persister_contains(const struct persister *ps, struct bytes part);

/* The saved state, until the next save. Likewise. */
struct bytes persister_borrow_state(const struct persister *ps);

/* Return the number of saves into this object so far. */
uint64_t persister_saves(const struct persister *ps);

/* Return the number of bytes that persister_save() and persister_save_state()
 * were given, with those of the persisters that this one is a copy of.
 * Async-signal-safe. */
uint64_t persister_whole_bytes(const struct persister *ps);

#endif
