/* reading.h - reads the messages and the saved state of an unknown Raft.
 * Layer: tester/debug/view, also for diagnose. Nothing waits.
 *
 * forms.h recognizes methods and fields by their names. What it does not
 * recognize is not read. */
#ifndef TESTER_DEBUG_VIEW_READING_H
#define TESTER_DEBUG_VIEW_READING_H

#include "base/record_fields.h"
#include "base/text.h"
#include "labrpc/labrpc.h"
#include "labrpc/observe.h"

struct logged {
    uint64_t term;
    uint64_t command; /* command_mark() */
};

/* Equal commands have equal marks, and others rarely do;
 * 0 stands for an empty one. */
uint64_t command_mark(struct bytes command);

enum request_kind { ASKS_OTHER, ASKS_VOTE, ASKS_APPEND, ASKS_SNAPSHOT, ASKS };

struct request {
    enum request_kind kind; /* a pre-vote is ASKS_OTHER */
    uint64_t term;
    bool has_candidate;
    int64_t candidate; /* the id in a request for votes */
    bool has_log;      /* else all that follows is zero */
    /* The candidate's last entry, the entry before the new ones, or the last
     * entry of the snapshot: */
    uint64_t index, index_term;
    uint64_t count, commit; /* of an append */
    struct logged first, last;
    bool has_plain_entries;     /* they hold only a term and a command */
    bool in_chunks, unfinished; /* of a snapshot */
    uint64_t data_index;        /* oracle_snapshot_index() of its bytes */
};
struct request read_request(const struct labrpc_event *rpc);

/* The next entry of an append with has_log. *at begins as 0. False: no more. */
bool read_next_entry(const struct labrpc_event *rpc, size_t *at,
                     struct logged *entry);

/* What the name of a method says, even if its fields are not understood. */
enum request_kind method_kind(const char *method);

/* Is this a pre-vote, by the name of its method or by a flag? */
bool is_pre_vote(const struct labrpc_event *rpc);

/* Is it a pre-vote or an order to stand? They carry no vote and no entry. */
bool is_aside(const struct labrpc_event *rpc);

/* The number of the field that holds the term, from 1; 0: none does. */
size_t term_field_of(struct record_type *type);

/* The highest index that a follower has once it accepts the request. */
static inline uint64_t request_end(const struct request *request)
{
    return request->index + request->count;
}

struct answer {
    bool readable;  /* else the rest is zero */
    bool yes;       /* true, too, if the reply to a snapshot is only a term */
    bool says_more; /* another field is not zero */
    uint64_t term;
};
struct answer read_answer(const struct labrpc_event *rpc);

/* For a message that was not read, or lacks has_log: add a clause that names
 * it, and the methods or fields that are not recognized. */
void put_unread(struct text *text, const struct labrpc_event *rpc);

/* What a server has saved. Begins with zeros; the owner frees `log`. */
struct disk {
    bool readable;
    bool has_vote, has_base, has_base_term;
    uint64_t term;
    int64_t vote; /* negative: none */
    uint64_t base, base_term;
    struct logged *log; /* log[0] has index base + 1 */
    size_t count, room;
};

/* How a Raft saves. Begins with zeros. */
struct disk_format {
    struct record_type *type; /* NULL: none was recognized */
    bool placeholder;         /* the log begins with an entry for index base */
};

/* How many members of that kind a record has. */
size_t record_count_kind(struct record_type *type, enum record_kind kind);

/* Find the record with a term, a vote and a log in the plug-in of these
 * methods. NULL: it has none, or two that differ. */
struct record_type *find_disk_type(const struct labrpc_method *const *methods);

/* If that has found none: add a clause that says why. */
void put_disk_gaps(struct text *text,
                   const struct labrpc_method *const *methods);

void read_disk(struct disk *disk, struct disk_format *format,
               struct bytes state);

static inline uint64_t disk_last(const struct disk *disk)
{
    return disk->base + disk->count;
}

/* NULL: the log has no such entry. */
static inline const struct logged *disk_entry(const struct disk *disk,
                                              uint64_t index)
{
    return index > disk->base && index <= disk_last(disk)
               ? &disk->log[index - disk->base - 1]
               : NULL;
}

#endif
