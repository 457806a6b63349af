/* background.h - a call that goes on while the test does something else.
 * Layer: tester/labs. */
#ifndef TESTER_LABS_BACKGROUND_H
#define TESTER_LABS_BACKGROUND_H

#include "tester/cluster/harness/clients/clients.h"

/* How long a test must wait to show that a call does not give up. People choose
 * timeouts of up to a minute, and up to 1000 tries with pauses of 100 ms. */
enum { PAST_TIMEOUTS_S = 65, PAST_RETRIES_S = 160 };

/* Long waits cost CPU time. So this is true at only one of any four consecutive
 * seeds, and never on real threads. */
bool waits_long(const struct cluster *c);

struct background {
    const char *what; /* for failures: "a put" */
    void (*call)(struct cluster *c, struct background *self);
    struct client *client; /* for the call, like the argument */
    void *argument;
    struct helper *helper;
    bool returned;
};

void background_start(struct cluster *c, struct background *call);

/* Start it unless it is still running. Returns whether it has started. */
bool background_repeat(struct cluster *c, struct background *call);

/* Nothing hinders the call any more: it must return within 60 s, which allows
 * for elections (tester/cluster/oracle/README.md, "How long a test waits"). A
 * call that was not started counts as finished. */
#define finish(c, call) background_finish(HERE(c), (call))
void background_finish(struct cluster *c, struct background *call);

/* Let a client reach no server; client_connect() undoes that. */
void cut_off(struct cluster *c, struct client *client);

/* Start a call and cut its client off, later with each round from 0, so that
 * the first request, and each reply, is lost in some round. False: the
 * call has returned before, so this round is the last. */
bool interrupt(struct cluster *c, struct background *call, int round);

/* Connect the client again, and finish(). */
#define resume(c, call)                                                        \
    (client_connect((c), (call)->client, NULL), finish((c), (call)))

#endif
