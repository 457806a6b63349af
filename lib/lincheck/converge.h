/* converge.h - checks a history of a grow-only set or a counter, as it grows.
 * Layer: lincheck; not installed. labapi/test_convergence.h states the rules.
 * One thread at a time may use a history. Nothing waits.
 *
 * Times are nanoseconds above 0, and events are recorded in their order. An
 * event precedes another only if its time is less. */
#ifndef LINCHECK_CONVERGE_H
#define LINCHECK_CONVERGE_H

#include "base/text.h"

struct convergence;

/* noun names a set's elements, and is copied. NULL: it is a counter. */
struct convergence *converge_new(int servers, const char *noun);
void converge_free(struct convergence *history);

struct converge_call {
    int server;
    uint64_t called, returned; /* 0: it has not returned */
};

struct converge_update {
    uint64_t id;          /* equal ids are one update, even in a counter */
    struct bytes content; /* of an element */
    int64_t amount;       /* in a counter */
};

struct converge_finding {
    enum converge_kind {
        CONVERGE_FINE,
        CONVERGE_INVENTED, /* no client has added this id, or these amounts */
        CONVERGE_CHANGED,  /* an element has another content */
        CONVERGE_TWICE,
        CONVERGE_LOST,      /* the witness is the server itself */
        CONVERGE_BEHIND,    /* it is another */
        CONVERGE_DIFFERENT, /* two counters are both possible, but not equal */
        CONVERGE_UNDECIDED, /* the search for a sum gave up */
    } kind;
    int server;
    int64_t value, expected; /* of a counter; see converge_explain() */
    size_t open_count;       /* amounts that it may have beside `expected` */
    size_t size;             /* of a changed content */

    bool has_update; /* the rest is set; a wrong sum need not point to one */
    struct converge_update update; /* its content is borrowed */
    struct converge_call origin;   /* its first call */
    size_t lacked_count;           /* updates, with this one */
    int witness;                   /* who has acknowledged or shown it, */
    uint64_t witnessed;            /* and when */
    bool was_acknowledged;
};

/* Record an update when it is called. False: its id had another content, or the
 * absolute amounts reach 2^63. */
[[nodiscard]] bool converge_update(struct convergence *history,
                                   struct converge_call call,
                                   struct converge_update update);

/* The call of such an update has returned. */
void converge_acknowledge(struct convergence *history,
                          struct converge_call call, uint64_t id);

/* Record and check a read that has returned. After a finding other than
 * CONVERGE_FINE, record no more. */
struct converge_finding
converge_read_set(struct convergence *history, struct converge_call call,
                  const struct converge_update *elements, size_t count);
struct converge_finding converge_read_sum(struct convergence *history,
                                          struct converge_call call,
                                          int64_t value);

/* Have the last reads of these servers converged? Each has a bit in the set. */
struct converge_finding converge_compare(struct convergence *history,
                                         uint32_t servers);

/* Append a finding as one or two lines, in the clients' terms. */
void converge_explain(const struct convergence *history,
                      const struct converge_finding *finding, struct text *to);

#endif
