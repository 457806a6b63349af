/* server_text.h - the state of a server, in words.
 * Layer: tester/run/process. Nothing blocks. */
#ifndef TESTER_RUN_PROCESS_SERVER_TEXT_H
#define TESTER_RUN_PROCESS_SERVER_TEXT_H

#include "base/text.h"
#include "tester/cluster/harness/verdict.h"

/* Append "up, leader in term 2, ...", without the saved sizes. */
void put_server_state(struct text *text, const struct server_state *state);

/* Write verdict->servers from its states, which verdict_take() has checked. */
void describe_servers(struct verdict *verdict);

#endif
