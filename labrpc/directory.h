/* directory.h - ends to servers that a configuration mentions by name.
 * Layer: labrpc; public to labs. Any thread. */
#ifndef LABRPC_DIRECTORY_H
#define LABRPC_DIRECTORY_H

#include <string.h>

#include "labrpc/labrpc.h"

/* One caller's ends to all servers. Copy it by assignment: what it points to
 * never changes, and lives as long as that caller. */
struct directory {
    int count;
    const char *const *names;
    struct labrpc_end *const *ends;
};

/* Return the end to the server of this name; NULL: there is no such server. */
static inline struct labrpc_end *
directory_find(const struct directory *directory, const char *name)
{
    for (int i = 0; i < directory->count; i++) {
        if (strcmp(directory->names[i], name) == 0) {
            return directory->ends[i];
        }
    }
    return NULL;
}

#endif
