/* shadow.h - finds the variables of a server that have changed.
 * Layer: tester/debug/variables, internal; in the process of the run, on one OS
 * thread. It keeps a copy of each array that a root leads to. */
#ifndef TESTER_DEBUG_VARIABLES_SHADOW_H
#define TESTER_DEBUG_VARIABLES_SHADOW_H

#include "tester/debug/variables/format.h"
#include "tester/debug/variables/layout.h"

/* One variable has a new value. All is borrowed. */
struct change {
    int server;
    uint32_t name; /* emit_name() */
    const uint32_t *indexes;
    int index_count;
    struct value value;
};

/* Where a server's variables are. NULL: they do not exist. */
struct shadow_roots {
    const void *made[LAYOUT_ROOTS];
    const char *image; /* the base of its copy of the plug-in */
};

/* The layout is borrowed until the process ends. */
void shadow_begin(const struct layout *layout,
                  void (*changed)(const struct change *change));

/* Report all changes on a server. Only a thorough look also follows each
 * pointer to bytes in a long array. */
void shadow_look(int server, const struct shadow_roots *roots, bool thorough);

/* May a store to this address change a variable? */
bool shadow_covers(int server, const void *address);

/* Report the changes that a store to these bytes has made. */
void shadow_look_at(int server, const void *address, size_t size);

#endif
