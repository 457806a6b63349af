/* events.h - histories given as a sequence of events of processes.
 * Layer: lincheck, internal. The time of an event is its line, or later where
 * several events in one line need different times. */
#ifndef LINCHECK_EVENTS_H
#define LINCHECK_EVENTS_H

#include "lincheck/edn.h"

enum event_type {
    EVENT_INVOKE,
    EVENT_OK,
    EVENT_FAIL, /* certainly no effect */
    EVENT_INFO, /* outcome unknown: the operation stays open */
};

struct event {
    uint32_t line;
    uint32_t process;
    bool is_named;     /* the process has a name instead of a number */
    struct bytes name; /* borrowed */
    enum event_type type;
    struct bytes function; /* its name */
    struct edn key;        /* EDN_NONE: absent */
    struct edn value;
    struct edn keyed[2], pair[2]; /* space for [key value], [expected new] */
    struct edn list;              /* and for the text of a list */
    struct edn spelled;           /* and for the process, in a line of text */
    struct edn marked[3];         /* and for value, expected and key: types.h */
};

/* Free the memory of an event; zero it before its first use. */
void event_release(struct event *event);

/* Parse a type, a process number. Return false if it is none. */
bool event_type_named(struct bytes name, enum event_type *type);
bool event_process_named(struct bytes digits, uint32_t *process);

struct process {
    uint64_t id; /* its number, or that of its name in the upper half */
    bool is_used;
    size_t pending; /* its pending operation + 1; 0: none */
    bool knows_key; /* that operation: did its call name the key? */
};

/* Turns events into a history. */
struct events {
    struct reader *reader;
    /* Does :fail of a :cas that repeats its values mean a mismatch? Otherwise
     * it means no effect, as for other functions. */
    bool has_mismatches;
    int64_t at; /* time of the last event */
    /* Do values contain keys? The line that shows it; 0: not known yet. */
    bool has_keys;
    uint32_t keys_line;
    /* Open addressing: the capacity is a power of two, half of it free. */
    struct process *processes;
    size_t count, capacity;
};

void events_init(struct events *events, struct reader *reader,
                 bool has_mismatches);
void events_release(struct events *events);

/* Is this process the fault injector, by its name? */
bool event_is_of_nemesis(const struct event *event);

/* Is this the event of a client? If not, and if the process is not evidently
 * the nemesis, it is counted by reader_skip(). The value is not looked at. */
bool events_concern(struct events *events, const struct event *event);

/* Add a client's event of reader->model. Return false after reader_fail(). */
bool events_add(struct events *events, struct event *event);

#endif
