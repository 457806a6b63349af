/* operations.h - finds the operation of a clerk that a failure is about.
 * Layer: tester/debug/follow; in the process of the run, and all of it lives as
 * long. The diagnosis and the survey both ask here, so they agree. */
#ifndef TESTER_DEBUG_FOLLOW_OPERATIONS_H
#define TESTER_DEBUG_FOLLOW_OPERATIONS_H

#include "base/text.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/observe.h"

/* One call of a clerk by the test. A time is SIM_FOREVER until it has come. */
struct order {
    enum { GETS, PUTS, APPENDS, DOES_OTHER } kind;
    int client;
    struct bytes key, value, result;
    const char *function;
    sim_ns called_at, returned_at;
    sim_ns visible_at; /* each later get must reflect this write */

    /* Only the ledger of a diagnosis sets these. */
    sim_ns reached_at; /* when it last sent on a working link */
    struct exchange *first, *last;
};

/* Keep an EVENT_CALL or EVENT_RETURN, and return its order; NULL: it is not a
 * clerk's. */
struct order *operations_hear(const struct event *event);

/* All orders so far, by the time of their calls. */
struct order **operations_all(size_t *count);

/* Is it a write to the key of the read, and called before that returned? */
bool may_precede(const struct order *write, const struct order *read);

/* The order that a check has named or refuted, or else the last to return,
 * except a test's query of shardkv1. NULL: there is none. */
const struct order *operations_last(bool only_on_keys);

/* The writes that a read's result lacks or repeats, whatever the order of the
 * concurrent operations was. */
struct wrong_write {
    const struct order *lost_put; /* NULL, or where the damage began */
    const struct order *append;   /* NULL: none is wrong */
    enum flaw flaw;               /* of that append */
    bool is_told;                 /* the failure's headline has said the same */
};
struct wrong_write operations_wrong_write(const struct order *read);

/* Add name("k", "v"). */
void put_call(struct text *text, const char *name, const struct order *order);

/* Fill in the question, its operations and its needles. The run has ended at
 * this microsecond, by this rule or by "". */
struct survey;
void operations_ask(struct survey *survey, uint64_t end, const char *rule);

#endif
