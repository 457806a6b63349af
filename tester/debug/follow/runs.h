/* runs.h - the source lines that a turn has run, in their order.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_RUNS_H
#define TESTER_DEBUG_FOLLOW_RUNS_H

#include "tester/debug/follow/facts.h"
#include "tester/debug/follow/statements.h"

/* A line that has run between two moves. */
struct run {
    const struct code_row *row;
    uint32_t frame;  /* numbered by their calls */
    uint32_t caller; /* 1 + the run that has called its function; 0: none */
    uint32_t after, until; /* the orders of those moves */
    uint32_t load;         /* the write that its move reads */
    bool is_store;         /* the move before it stores */
    bool is_stale;         /* it ran before the turn began */
    uint32_t write;        /* the last of state that it has made */
    bool writes_field;
    bool is_blurred; /* see struct turn */
};

struct runs {
    struct run *at; /* the caller frees it */
    uint32_t count, frame_count;
};

/* There are none unless the trace has the turn's moves. `field` is the one that
 * writes_field is about. */
struct runs runs_of(const struct facts *facts,
                    const struct source_lines *sources, uint32_t turn,
                    uint32_t field);

/* The runs of one thread's moves, without loads and writes. */
struct runs runs_of_moves(const struct code_map *code, const struct move *moves,
                          size_t count);

struct author_run {
    size_t run;      /* SIZE_MAX: none is known */
    bool is_certain; /* no other statement can have caused the event */
};

/* The run that has caused the event with this order. A statement with the word
 * counts first, unless that is NULL. */
struct author_run run_behind(const struct runs *runs,
                             const struct source_lines *sources, uint32_t order,
                             const char *word);

#endif
