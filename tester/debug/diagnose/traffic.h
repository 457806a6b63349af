/* traffic.h - who called whom before a run ended, and with what.
 * Layer: tester/debug/diagnose, internal. In the process of one run.
 *
 * It needs no names: each field is shown with the range of its values. */
#ifndef TESTER_DEBUG_DIAGNOSE_TRAFFIC_H
#define TESTER_DEBUG_DIAGNOSE_TRAFFIC_H

#include "tester/debug/diagnose/witness.h"

/* Before the run, which will end at this time, and after the witness has begun
 * to listen. It counts the calls since the test last changed the network, and
 * at most those of the last 10 s. Unless `is_long`, a short wait is described
 * by its last 1.5 s, when the cluster has settled. */
void traffic_follow(const struct witness *w, sim_ns end, bool is_long);

/* After it: add a few lines. Calls within a group are told only `with_raft`,
 * and only if there are no others. */
void put_traffic(struct text *text, bool with_raft, bool with_clients);

/* Add " {term: 2, entries: 3 items}" for one message. */
void put_record(struct text *text, struct record_type *type,
                struct bytes content);

/* A number that is equal for messages whose BOOL fields are. */
uint64_t flags_of(struct record_type *type, struct bytes content);

#endif
