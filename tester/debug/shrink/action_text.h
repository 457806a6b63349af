/* action_text.h - which calls of a script are actions, and their sentences.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_ACTION_TEXT_H
#define TESTER_DEBUG_SHRINK_ACTION_TEXT_H

#include "tester/cluster/calls/calls.h"

/* Others only carry a test: its threads, sleeps and clerks. */
bool is_action(const struct call *call);

/* Does it only offer a command, ask for a state, or call a clerk? */
bool is_workload(const struct call *call);

/* Does it let chance delay, repeat or lose messages, or end that? */
bool is_random_fault(const struct call *call);

/* Give a call_server() the types of its arguments and its reply. */
struct lab_test;
void action_find_types(struct call *call, const struct lab_test *test);

/* Append " {seq: 4}", unless the type is NULL or the record "nothing". */
bool has_fields(const struct record_type *type);
void put_fields(struct text *text, struct record_type *type,
                struct bytes packed);

/* Append "server 0 crashes". A call without a kind is the network that is
 * unreliable from the start. */
void action_say(struct text *text, const struct call *call);

#endif
