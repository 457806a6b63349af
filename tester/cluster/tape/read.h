/* read.h - reads a tape: which run it has, and its events, one after the other.
 * Layer: tester/cluster/tape; includes the events of
 * tester/cluster/harness/observe.h.
 *
 *     struct tape *tape = tape_open("run.tape", error, sizeof(error));
 *     for (const struct event *event; (event = tape_next(tape));) {
 *         ...
 *     }
 *     if (tape_wrong(tape, error, sizeof(error))) { ... }
 *     tape_close(tape);
 *
 * Events have the same form as in a run, so what listens to a run can also read
 * a tape. Messages have a type, unless it is very large: record_print_packed()
 * prints them, record_unpack() reads them; both can fail. A save has all of the
 * state.
 *
 * A tape may come from anywhere. Whatever its bytes are, the reader returns
 * events or one message. It takes memory for one event, the servers' states and
 * names, however long the tape is. What code under test has chosen is passed on
 * as it is: texts, topics, numbers of servers. */
#ifndef TESTER_CLUSTER_TAPE_READ_H
#define TESTER_CLUSTER_TAPE_READ_H

#include "tester/cluster/harness/observe.h"
#include "tester/cluster/tape/head.h"

struct tape;

/* Open a tape. NULL: error has a message that begins with the path. */
struct tape *tape_open(const char *path, char *error, size_t size);

/* The same for an open file, which the caller closes later. */
struct tape *tape_read(FILE *file, const char *name, char *error, size_t size);

/* Which run it is. Valid until tape_close(). */
const struct tape_head *tape_head(const struct tape *tape);

/* The next event, valid until the next call; NULL: there are no more. The last
 * one is EVENT_END, unless the process of the run was killed. */
const struct event *tape_next(struct tape *tape);

/* Was the tape damaged behind the last event? Then error says where. */
bool tape_wrong(const struct tape *tape, char *error, size_t size);

/* May be NULL. */
void tape_close(struct tape *tape);

#endif
