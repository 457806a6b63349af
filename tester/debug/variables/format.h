/* format.h - the journal that a run writes about its variables.
 * Layer: tester/debug/variables, internal. It is never stored, so it may change
 * with the program.
 *
 * A record is its kind, followed by numbers in LEB128. Those that others refer
 * to are numbered from 1 within their kind, and 0 stands for none. Places in
 * the code are offsets in the plug-in's file. A *trace* is a journal with all
 * that an explanation needs (recorder.h). */
#ifndef TESTER_DEBUG_VARIABLES_FORMAT_H
#define TESTER_DEBUG_VARIABLES_FORMAT_H

#include <stdint.h>

enum journal_record {
    JOURNAL_TIME,    /* microseconds that have passed since the last one */
    JOURNAL_TEXT,    /* size, bytes */
    JOURNAL_NAME,    /* text, rank in the order of declaration, indexes,
                        is_in_node */
    JOURNAL_CELL,    /* server, life, name, its indexes */
    JOURNAL_WRITE,   /* cell, site, turn, and a struct sight */
    JOURNAL_SENT,    /* turn, from + 1, to + 1, method, request, digest, flags,
                        number, names */
    JOURNAL_REPLY,   /* call, turn, reply, flags */
    JOURNAL_OUTCOME, /* call, whether its reply has reached the caller */

    JOURNAL_SITE,    /* count, the place of a store and of its callers */
    JOURNAL_COMMAND, /* command, the term in which a leader has accepted it */

    JOURNAL_LIFE,   /* server, group, gid, role */
    JOURNAL_TURN,   /* host, life, kind, thread, call, index, origin, previous,
                       has_value, microseconds since it began; a thread's
                       first has its spawn as index */
    JOURNAL_PAUSE,  /* turn, breadth, thread */
    JOURNAL_SPAWN,  /* turn */
    JOURNAL_HANDED, /* turn, whether it is a snapshot, index, has_value */
    JOURNAL_MOVE,   /* turn, enum sim_move or MOVE_FRAME, offset, cell */

    JOURNAL_END, /* the place where some basic block begins, hash of the run */

    /* Only a trace has these. */
    JOURNAL_SIZE, /* call, whether of its reply, bytes */
    JOURNAL_SAVE, /* turn, the bytes that are on the disk now */
    JOURNAL_WAIT, /* turn, whether its thread ends, microseconds of timeout */
    JOURNAL_BLUR, /* turn, whose changes are no longer sought at each move */
    JOURNAL_STEP, /* turn, the scheduler's step at its beginning, thread id */
    JOURNAL_KINDS,
};

enum turn_cause {
    TURN_THREAD,
    TURN_HANDLER,
    TURN_MAKE,
    TURN_ENTRY,
    TURN_SNAPSHOT,
    TURN_KINDS,
};

enum {
    WRITE_IS_BYTES = 1,
    WRITE_IS_RESULT = 2,   /* it equals what the failed get has returned */
    WRITE_IS_CAPACITY = 4, /* of a block beside it, */
    CAPACITY_LEAST = 4,    /* which a smaller number may be by chance */

    CALL_HAS_KEY = 1, /* of the survey, like the value and the subject */
    CALL_HAS_VALUE = 2,
    CALL_IS_ABOUT = 4,
    CALL_IS_DIRECT = 8, /* between the test and a server */
    CALL_REPLY_HAS_VALUE = 16,
    CALL_REPLY_IS_EMPTY = 32, /* all its members are zero */
    CALL_HAS_NUMBER = 64,     /* in the member that holds a subject */
    CALL_LISTS = 128, /* the subject's number, itself or in one of its lists */
    CALL_REPLY_LISTS = 256, /* in one of its lists */
    CALL_IS_ONE_WAY = 512,

    CALL_NAMES = 2,

    MOVE_FRAME = 16, /* a call that the thread made before the turn began */
};

enum {
    JOURNAL_BYTES_MAX = 32 << 20,
    JOURNAL_TEXT_MAX = 255,
    JOURNAL_INDEXES_MAX = 6,
    JOURNAL_FRAMES_MAX = 6,
};

/* The harness names the thread that starts a server after the make function. */
#define JOURNAL_MAKER "_make"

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

/* A variable as it is now. Only a trace has more than the value. */
struct sight {
    struct value value;
    uint64_t digest; /* 0: it is zero or empty, or does not exist */
    uint32_t copies; /* of the survey's value */
    uint32_t flags;
};

static inline int value_equal(struct value a, struct value b)
{
    return a.kind == b.kind && a.bits == b.bits;
}

#endif
