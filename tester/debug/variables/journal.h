/* journal.h - the variables of a run, read from its journal (format.h).
 * Layer: tester/debug/variables. Nothing blocks or shares state.
 *
 * The code under test can write to the journal. After journal_read(), every
 * number below that refers to a list is valid, and all texts are printable
 * ASCII. Element 0 of each list is empty and stands for none. Times are virtual
 * microseconds, and an `order` counts the records. */
#ifndef TESTER_DEBUG_VARIABLES_JOURNAL_H
#define TESTER_DEBUG_VARIABLES_JOURNAL_H

#include "base/bytes.h"
#include "tester/debug/variables/format.h"
#include "tester/util/append.h"

enum {
    JOURNAL_SERVERS_MAX = 64,
    JOURNAL_HOSTS_MAX = 1 << 20,
    JOURNAL_LIVES_MAX = 4096,
    JOURNAL_NAMES_MAX = 4096,
    JOURNAL_RECORDS_MAX = 1 << 21, /* in each list */
    VALUE_BYTES = JOURNAL_TEXT_MAX + 1,
    CELL_BYTES = JOURNAL_TEXT_MAX + 11 * JOURNAL_INDEXES_MAX + 1,
};

/* A row of variables, such as "log[].term". */
struct journal_name {
    uint32_t text;
    uint64_t rank;  /* the order of declaration */
    uint32_t field; /* the same for all names of one rank */
    int index_count;
    bool is_in_node; /* one index is a number of arrival, which another life or
                        server need not give to the same node */
};

/* One variable of one server, such as log[3].term. In a trace, each life of
 * the server has its own. */
struct journal_cell {
    int server;
    uint32_t life, field;
    uint32_t name, indexes[JOURNAL_INDEXES_MAX];
    uint32_t last; /* its last write */
};

struct journal_write {
    uint64_t at;
    struct value value;
    uint64_t digest; /* these three as in struct sight */
    uint32_t copies, flags;
    uint32_t cell, site, turn, order;
    uint32_t before; /* the previous write of the cell */
};

struct journal_life {
    int server, group, gid;
    uint32_t role;
    uint32_t make; /* its turn; 0: it began before the trace */
};

/* A call of raft_start() or raft_snapshot(). */
struct handed {
    uint32_t order; /* 0: there was none */
    uint64_t index;
    bool has_value;
};

/* A handler, a make function, the work for one message of apply_take(), or what
 * any other thread does between two waits. Outside a trace, each wait ends one.
 */
struct turn {
    int host;      /* -1: a clerk that has sent nothing yet */
    uint32_t life; /* 0: it runs on a clerk */
    enum turn_cause kind;
    uint32_t thread;   /* a text */
    uint32_t call;     /* that it serves, or whose end has begun it */
    uint64_t index;    /* of an entry or a snapshot */
    uint32_t origin;   /* the turn that has started the entry, made the snapshot
                          or created the thread */
    uint32_t spawned;  /* the order of that creation */
    uint32_t previous; /* on the same thread */
    bool has_value;    /* the entry or snapshot contains the survey's value */

    uint64_t step, thread_id; /* as in JOURNAL_STEP */
    uint64_t at, until;
    uint32_t order, last_order;
    uint32_t breadth; /* roughly, its number of different basic blocks */
    struct handed started, snapshot; /* the last of each */
    bool has_writes;

    bool has_exited;  /* its thread has ended with it */
    uint64_t timeout; /* of its last wait, which began at `until`; 0: none */
    uint32_t blurred; /* from this order on, the line of a write and the value
                         of a load are not known; 0: all are */
};

struct journal_call {
    uint32_t turn; /* that has sent it; 0: the test has */
    int from, to;  /* -1: the test; clerks come after the servers */
    uint32_t method, request;
    uint64_t digest;
    uint32_t flags;
    uint64_t names[CALL_NAMES]; /* hashes of the first texts of a direct call */
    int64_t number;             /* see CALL_HAS_NUMBER */

    uint64_t at;
    uint32_t order;
    uint32_t handler; /* the first turn to answer, or else to begin */
    uint32_t reply;
    uint64_t answered_at;
    uint32_t answered, ended; /* orders; 0: not yet */
    bool has_returned;        /* its reply has arrived */
    uint32_t request_bytes, reply_bytes;
};

struct journal_save {
    uint32_t turn, order;
    uint64_t at;
    uint32_t bytes; /* on the disk now */
};

struct move {
    uint32_t turn, kind, offset;
    uint32_t cell; /* that it loads */
    uint32_t order;
};

/* A site is a store and its callers. */
struct journal_places {
    uint32_t count;
    uint32_t at[JOURNAL_FRAMES_MAX];
};

#define JOURNAL_LIST(type)                                                     \
    struct {                                                                   \
        type *at;                                                              \
        uint32_t count;                                                        \
    }

/* Append an element of zeros to such a list, and return its address. */
#define JOURNAL_ADD(list) APPEND_TO((list).at, (list).count)

struct journal {
    uint64_t begin, end; /* the first write, and the end of the run */
    uint32_t block;      /* where a basic block begins; 0: not known */
    uint64_t hash;       /* of the run at its end */
    uint32_t field_count;
    JOURNAL_LIST(char *) texts;
    JOURNAL_LIST(struct journal_name) names;
    JOURNAL_LIST(struct journal_cell) cells;
    JOURNAL_LIST(struct journal_write) writes;
    JOURNAL_LIST(struct journal_call) calls;
    JOURNAL_LIST(struct journal_places) sites;
    JOURNAL_LIST(uint64_t) terms; /* by command, in which it was accepted */
    JOURNAL_LIST(struct journal_life) lives;
    JOURNAL_LIST(struct turn) turns;
    JOURNAL_LIST(struct move) moves;
    JOURNAL_LIST(struct journal_save) saves;
    JOURNAL_LIST(uint32_t) spawns; /* their orders */
};

/* False: it is damaged, incomplete or too long, and the journal is empty. Free
 * it in any case. */
[[nodiscard]] bool journal_read(struct journal *journal, struct bytes content);
void journal_free(struct journal *journal);

/* The name of a row; borrowed. */
const char *journal_name(const struct journal *journal, uint32_t name);

/* These return their buffer. A value that does not exist is "-". */
const char *journal_value(const struct journal *journal, struct value value,
                          char to[VALUE_BYTES]);
const char *journal_cell_name(const struct journal *journal, uint32_t cell,
                              char to[CELL_BYTES]);

/* The numbers of all names but 0 in the order of declaration, followed by 0.
 * The caller frees them. */
uint32_t *journal_names_in_order(const struct journal *journal);

/* The last write of a cell before this order; 0: there was none. */
uint32_t journal_write_before(const struct journal *journal, uint32_t cell,
                              uint32_t order);

/* Reduce a text from the cage to printable ASCII, and end it in its buffer. */
void journal_make_printable(char *text, size_t size);

#endif
