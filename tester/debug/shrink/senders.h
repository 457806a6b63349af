/* senders.h - lists which server has sent which kind of request in a run.
 * Layer: tester/debug/shrink. Nothing shares state. */
#ifndef TESTER_DEBUG_SHRINK_SENDERS_H
#define TESTER_DEBUG_SHRINK_SENDERS_H

#include "tester/cluster/scenario/format/scenario.h"
#include "tester/debug/shrink/prober.h"

enum { SENDERS_MAX = 128 };

struct sender {
    char method[64]; /* without its service, as in a scenario */
    int server;
    sim_ns last; /* when the last such request arrived */
};

struct senders {
    struct sender list[SENDERS_MAX];
    size_t count;
};

/* Read a tape of probe_tape(), which stays the caller's. The latest request
 * comes first, and the earliest are dropped from a full list. If the tape is
 * NULL or unreadable, the list is empty. */
void senders_read(struct senders *senders, FILE *file);

/* Store the servers in the order in which they first sent a request, at the
 * start of this run, and return how many they are. nth: 0 counts only the
 * method that appeared last, 1 the one before. The caller keeps the file. */
size_t senders_first_order(FILE *file, size_t nth,
                           uint8_t order[LIKE_SERVERS_MAX]);

#endif
