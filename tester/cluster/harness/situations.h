/* situations.h - which situations of the protocol has a run reached?
 * Layer: tester/cluster/harness. docs/faults.md.
 *
 * They are read off the events that a tape has (observe.h), in constant time
 * for each message, and without knowing what messages look like: by what sender
 * and receiver have last said by lab_state(). They judge nothing. */
#ifndef TESTER_CLUSTER_HARNESS_SITUATIONS_H
#define TESTER_CLUSTER_HARNESS_SITUATIONS_H

#include <stdint.h>

enum situation {
#define SITUATION(name, text, definition) SITUATION_##name,
#include "tester/cluster/harness/situations.def"
#undef SITUATION
    SITUATIONS
};
enum { SITUATIONS_SERVERS = 9 }; /* at most */

struct event;
struct situations;

/* Follow one run, and set bit 1 << situation in *reached for each that it
 * reaches. The caller frees the result with free(). */
struct situations *situations_new(int servers, uint64_t *reached);

/* A listener (observe.h), with that as its context. */
void situations_hear(void *situations, const struct event *event);

#endif
