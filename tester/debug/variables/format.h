/* format.h - the journal that a run writes about its variables.
 * Layer: tester/debug/variables, internal. It is never stored, so it may change
 * with the program.
 *
 * A record is its kind, followed by numbers in LEB128. Texts, names, sites,
 * paths and steps are numbered from 1 in the order of their records, and 0
 * stands for none. Places in the code are offsets in the plug-in's file. */
#ifndef TESTER_DEBUG_VARIABLES_FORMAT_H
#define TESTER_DEBUG_VARIABLES_FORMAT_H

#include <stdint.h>

enum journal_record {
    JOURNAL_TIME,  /* microseconds that have passed since the last one */
    JOURNAL_TEXT,  /* size, bytes */
    JOURNAL_NAME,  /* text, rank in the order of declaration, indexes */
    JOURNAL_SITE,  /* count, the place of a store and of its callers */
    JOURNAL_PATH,  /* count, places: see struct journal_path */
    JOURNAL_STEP,  /* server, text of the thread's name, microseconds ago */
    JOURNAL_WRITE, /* server, step, site, name, its indexes, value_kind, bits */
    JOURNAL_STEPPED, /* step, path, call, whether it serves that call */
    JOURNAL_SENT,    /* call, from, to, text of the method, of the request */
    JOURNAL_REPLY,   /* call, text of the reply */
    JOURNAL_RETURN,  /* call, whose reply has reached the caller */
    JOURNAL_COMMAND, /* command, the term in which a leader has accepted it */
    JOURNAL_END,     /* the place where some basic block begins */
};

enum {
    JOURNAL_BYTES_MAX = 32 << 20,
    JOURNAL_TEXT_MAX = 255,
    JOURNAL_INDEXES_MAX = 4,
    JOURNAL_FRAMES_MAX = 6,
    JOURNAL_PATH_MAX = 320,
};

/* The harness names the thread that starts a server after the make function. */
#define JOURNAL_MAKER "_make"

/* In a path, this bit marks a place at which a function stood still. */
#define JOURNAL_STOP (UINT32_C(1) << 31)

enum value_kind {
    VALUE_NONE, /* the variable does not exist */
    VALUE_SIGNED,
    VALUE_UNSIGNED,
    VALUE_TEXT,    /* the number of one */
    VALUE_COMMAND, /* given to raft_start(), numbered as the oracle does */
};

struct value {
    enum value_kind kind;
    uint64_t bits;
};

static inline int value_equal(struct value a, struct value b)
{
    return a.kind == b.kind && a.bits == b.bits;
}

#endif
