/* emit.h - writes the journal (format.h), in the process of the run.
 * Layer: tester/debug/variables, internal. One journal in a process, one OS
 * thread. A journal that cannot be written lacks its end. */
#ifndef TESTER_DEBUG_VARIABLES_EMIT_H
#define TESTER_DEBUG_VARIABLES_EMIT_H

#include <stddef.h>

#include "labrpc/observe.h"
#include "sim/sim.h"
#include "tester/debug/variables/journal.h"

void emit_open(int fd);

/* The records that follow happen at this time. */
void emit_time(sim_ns now);

/* Write a record: EMIT(JOURNAL_SPAWN, turn). */
void emit_numbers(const uint64_t *numbers, size_t count);
#define EMIT(...)                                                              \
    emit_numbers((const uint64_t[]){__VA_ARGS__},                              \
                 sizeof((const uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t))

/* Find the number of a record by a key. True: the caller must write it now. */
bool emit_is_new(enum journal_record kind, const void *key, size_t size,
                 uint32_t *number);

/* These return the number of a record, which they write only once. */
uint32_t emit_text(const char *text);
uint32_t emit_name(const char *name, uint64_t rank, int indexes,
                   bool is_in_node);
uint32_t emit_site(const uint32_t *places, size_t count);

/* Write a request. The event gives its hosts, and the clock its time. */
void emit_sent(const struct labrpc_event *rpc, struct journal_call call);

/* The record of a call of the run; 0: it was sent before the recording. */
uint32_t emit_call(uint64_t call);

/* End the journal. */
void emit_close(sim_ns end, uint32_t block);

#endif
