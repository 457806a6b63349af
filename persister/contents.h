/* contents.h - what a persister holds, for persister.c and writes.c alone.
 * Layer: persister. Call the functions between sim_enter() and sim_leave(). */
#ifndef PERSISTER_CONTENTS_H
#define PERSISTER_CONTENTS_H

#include "persister/store.h"
#include "sim/sim.h"

/* Saved bytes. The buffer is used again if it is large enough. */
struct saved {
    uint8_t *data;
    size_t size, capacity;
};

/* What belongs to the machine, and so outlives a crash. */
struct disk {
    enum disk_state state;
    uint64_t begun; /* writes, in all lives of the server */
};

struct persister {
    struct sim_mutex mutex;
    struct saved state, snapshot;
    uint64_t saves;
    uint64_t whole_bytes; /* in saves of all of the state */
    sim_ns save_ns;       /* how long a save takes */

    struct disk disk;
    int server;              /* that has begun the writes */
    struct open_write *open; /* oldest first */
    struct sim_queue waiter; /* the thread in persister_next() */
    bool awaited;            /* there is one */
    bool ending;             /* and it has reached the first stop point */
    bool broken; /* a write has failed, and the error is not cleared */
    bool closed;
};

/* Make a write durable, and show it as a save of this server. */
void persister_store(struct persister *ps, int server, size_t offset,
                     struct bytes end, const struct bytes *snapshot);

/* Free the open writes. */
void persister_drop_writes(struct persister *ps);

#endif
