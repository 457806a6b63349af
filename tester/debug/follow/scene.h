/* scene.h - repeats a crash, and looks at its thread as a debugger would.
 * Layer: tester/debug/follow, internal. The functions that take a plan run in
 * the process of the instrumented build's run, on its one OS thread.
 *
 * scene_watch.c follows the threads until one ends the run, scene.c finds the
 * statements of that thread's open calls, and scene_values.c their values. */
#ifndef TESTER_DEBUG_FOLLOW_SCENE_H
#define TESTER_DEBUG_FOLLOW_SCENE_H

#include "sim/heap/fence.h"
#include "tester/debug/follow/crash_facts.h"
#include "tester/debug/follow/statements.h"
#include "tester/debug/variables/locals.h"

enum { SCENE_FRAMES = SITE_CALLERS + 1, SCENE_LINES = 24 };

/* It holds no pointers, so that it can pass between processes. */
struct scene {
    struct in_hand in_hand;

    /* The open calls of the solution's functions, the innermost first. */
    uint32_t frame_count;
    struct scene_frame {
        /* Rows of the code map, one for each statement that this call has run,
         * the latest first. So the first is that of the unfinished one. */
        uint32_t count, rows[SCENE_LINES];
    } frames[SCENE_FRAMES];
    struct crash_values values;
};

/* All is borrowed until the process ends. */
struct scene_plan {
    const struct source_lines *sources;
    const struct locals *locals;
    uint64_t first_step; /* of the scheduler; earlier statements are left out */
    bool is_fenced;
    enum sim_fence side;
};

/* For a struct repetition: write a scene if a thread ends the run early. */
void scene_begin(const void *plan, int fd);

/* Take a scene from the cage: bound its numbers, and reduce its texts to
 * printable ASCII. False: it is none. */
[[nodiscard]] bool scene_read(struct scene *scene, struct bytes written,
                              const struct code_map *code);

/* ---- Between these files -------------------------------------------------*/

/* What a move has loaded. */
struct load {
    const char *address;
    size_t size; /* 0: nothing, or no number or pointer */
    uint64_t bits;
};

/* A thread's latest moves. Each has its own number as its order. */
struct path {
    struct move *moves;
    struct load *loads; /* one for each move */
    uint32_t count;     /* there is room for one more */
};

/* Fill in the frames and values of the running thread. It changes the path. */
void scene_take(struct scene *scene, const struct scene_plan *plan,
                struct path *path);

enum { LOADS_MAX = 32 };

/* The last execution of a statement in an open call. */
struct execution {
    const struct code_row *row;
    struct statement statement;
    size_t load_count;
    struct load loads[LOADS_MAX]; /* the latest first */
};

struct open_call {
    struct sim_frame frame;
    bool is_innermost;
    size_t count;
    struct execution at[SCENE_LINES]; /* as in struct scene_frame */
};

/* Add the integer arguments of a call, and what its unfinished statement reads.
 */
void scene_add_current(struct crash_values *values,
                       const struct scene_plan *plan,
                       const struct open_call *call);

/* Add what one of its earlier statements has read from memory. */
void scene_add_earlier(struct crash_values *values,
                       const struct scene_plan *plan,
                       const struct open_call *call, size_t number);

#endif
