/* variables.h - finds the volatile state of Figure 2 in an unknown struct raft.
 * Layer: tester/run/process; needs libdw. Nothing waits.
 *
 * Members are found by their names in the debug information, in any spelling:
 * next_index[i], peers[i].nextIndex, peers[i]->next_idx. What is not found is
 * not mentioned. */
#ifndef TESTER_RUN_PROCESS_VARIABLES_H
#define TESTER_RUN_PROCESS_VARIABLES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The first two have a value for each peer. */
enum variable {
    NEXT_INDEX,
    MATCH_INDEX,
    COMMIT_INDEX,
    LAST_APPLIED,
    VARIABLES
};

enum { HOPS_MAX = 3 };

/* The way from a struct raft to a number. Each hop adds its offset, and its
 * stride for each peer before the wanted one. All but the last then follow the
 * pointer that is there. */
struct path {
    char name[32]; /* "": not found */
    int hop_count;
    struct hop {
        size_t offset, stride;
    } hops[HOPS_MAX];
    size_t size; /* 1 to 8 bytes */
    bool is_signed;
};

struct variables {
    struct path of[VARIABLES];
};

/* Find the paths in the content of a plug-in. Its author has written the debug
 * information, so use caged_symbolizer_variables() instead. */
struct variables variables_find(const void *file, size_t bytes);

#endif
