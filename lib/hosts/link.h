/* link.h - when a host calls another server.
 * Layer: hosts. Needs the lock of the crew unless it says otherwise.
 *
 * Messages wait for the next call, which brings all of them. Usually there is
 * one call at a time: while it is outstanding further messages wait. But after
 * LINK_PATIENCE_MS the next is made beside it: so a server is never silent for
 * longer, however its calls hang, and a burst of messages does not become a
 * burst of calls.
 *
 *     static void call(void *peer)            the host's: one call
 *     {
 *         ... take the messages that wait ...
 *         link_called(&peer->link);
 *         ... unlock, call, lock ...
 *         link_returned(&peer->link, answered);
 *         ... process the answer ...
 *     }
 *
 *     peer->link = (struct link){.crew = &crew, .call = call, .peer = peer};
 *     peer->link.waits = true;                a message waits
 *     link_start(&peer->link);
 */
#ifndef HOSTS_LINK_H
#define HOSTS_LINK_H

#include "hosts/crew.h"

#define LINK_PATIENCE_MS 100

/* The most calls to one server at a time; one can hang for seven seconds. */
#define LINK_CALLS_MAX 100

struct link {
    /* Never change. */
    struct crew *crew;
    void (*call)(void *peer); /* makes one call; gives up the lock meanwhile */
    void *peer;
    bool lingers; /* a thread waits for a while for the next call to be due */
    pthread_cond_t wanted; /* if so, the host runs crew_cond_init() on this */

    bool waits;       /* there is something to send */
    uint64_t sent_ns; /* when the last call began */
    bool outstanding; /* that call */
    bool starting;    /* a thread for the next was started */
    bool idle;        /* a thread lingers */
    int calls;        /* outstanding */
};

/* Return the time from which on link_start() would make a call; FOREVER_NS: not
 * before something else happens. */
uint64_t link_due_ns(const struct link *link);

/* Start a thread that calls as long as that is due, if it is. */
void link_start(struct link *link);

/* A call takes along all that waits; it has returned. */
void link_called(struct link *link);
void link_returned(struct link *link, bool answered);

#endif
