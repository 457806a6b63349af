/* shadow.h - finds the variables of a server that have changed.
 * Layer: tester/debug/variables, also for follow; in the process of the run, on
 * one OS thread. It keeps a copy of each array and each node that a root leads
 * to, and emits the records of names, cells and writes. */
#ifndef TESTER_DEBUG_VARIABLES_SHADOW_H
#define TESTER_DEBUG_VARIABLES_SHADOW_H

#include "base/bytes.h"
#include "tester/debug/variables/layout.h"

/* The digest of a struct sight. 0 stands for no bytes. */
uint64_t hash_or_zero(struct bytes bytes);

/* What a trace seeks in the values. */
struct sought {
    struct bytes value;     /* whose copies are counted */
    uint64_t result_digest; /* for WRITE_IS_RESULT */
    bool in_untyped;        /* also in memory whose type is not known */
};

/* Who has made a change: numbers in the journal. */
struct author {
    uint32_t site, turn;
};

/* All is borrowed until the process ends. `author` is asked before each write.
 * With `sought`, the journal is a trace: values are compared whole, lists may
 * have any length, and neither a crash nor a pointer to the Raft is shown. */
void shadow_begin(const struct layout *layout, const struct sought *sought,
                  struct author (*author)(void));

/* Has a make function returned, or the server crashed, since the last look? */
bool shadow_has_new_roots(int server);

/* Emit all changes on a server, in this life of a trace, and return the work
 * that it took, in variables. Only a thorough look also follows each pointer to
 * bytes in a long array. */
size_t shadow_look(int server, uint32_t life, bool thorough);

/* May a store to this address change a variable? */
bool shadow_covers(int server, const void *address);

/* Emit the changes that a store to these bytes has made. */
void shadow_look_at(int server, const void *address, size_t size);

/* The cell that was at this address at the last look; 0: none. */
uint32_t shadow_cell_at(int server, const void *address);

/* Look no more at the variable at file scope that has this address, if any. */
void shadow_ignore(int server, const void *address);

#endif
