/* table.h - the keys of scenario files, with the members of the structs in
 * which their values are kept. Layer: tester/cluster/scenario/format, internal.
 */
#ifndef TESTER_CLUSTER_SCENARIO_FORMAT_TABLE_H
#define TESTER_CLUSTER_SCENARIO_FORMAT_TABLE_H

#include "tester/cluster/scenario/format/scenario.h"

enum key_type {
    KEY_FORMAT,    /* always the same */
    KEY_SIZE,      /* int: how many servers there are */
    KEY_GROUPS,    /* int: how many groups there are */
    KEY_GROUP,     /* int: one of them, from 1 */
    KEY_SHARD,     /* int */
    KEY_CLERKS,    /* int: how many clerks there are */
    KEY_CLERK,     /* int: one of them, from 0 */
    KEY_STEPS,     /* the steps */
    KEY_DO,        /* enum scenario_kind */
    KEY_SERVER,    /* int: the number of a server */
    KEY_SERVERS,   /* uint32_t: a set of them */
    KEY_SET,       /* the same; it may contain the step's own server */
    KEY_MEMBERS,   /* the same, and not empty */
    KEY_LEADER,    /* int: a server; THE_LEADER if it is left out */
    KEY_LINK,      /* enum link_state */
    KEY_DISK,      /* enum scenario_disk */
    KEY_KINDS,     /* int: 1 for requests, 2 for replies */
    KEY_EXPECTED,  /* enum expected */
    KEY_TRIGGER,   /* enum trigger */
    KEY_PART,      /* enum slow_part */
    KEY_SERVICE,   /* enum scenario_service */
    KEY_COMMAND,   /* char[SCENARIO_NAME_BYTES] */
    KEY_POINT,     /* enum scenario_point */
    KEY_POLICY,    /* int */
    KEY_MESSAGE,   /* enum scenario_message */
    KEY_TIME,      /* int64_t, 1 to TIME_MAX: nanoseconds */
    KEY_COUNT,     /* int, 1 to 1,000,000 */
    KEY_MS,        /* the same, of milliseconds */
    KEY_FLAG,      /* bool */
    KEY_TEXT,      /* char *, owned */
    KEY_SEED,      /* uint64_t: digits in a string, as JSON readers round */
    KEY_RANGE,     /* int[2], 1 to LATENCY_US_MAX */
    KEY_NUMBER,    /* int, from least to most */
    KEY_DRIFT,     /* the same, in thousandths of a clock's rate */
    KEY_HOST,      /* int: HOST_SERVER() or HOST_CLERK() */
    KEY_METHOD,    /* char *, owned: a name in C */
    KEY_RECORD,    /* char *, owned: a JSON object */
    KEY_BYTES,     /* struct bytes, owned: text, or 0x and hexadecimal digits */
    KEY_NUMBERS,   /* struct bytes, owned: "1 2" for [1, 2] */
    KEY_ORDER,     /* struct bytes, owned: servers, a byte for each */
    KEY_FAULTS,    /* uint32_t: as in struct disturbance */
    KEY_NETWORK,   /* int: is it reliable? */
    KEY_SWITCH,    /* int: is it on? */
    KEY_DEMAND,    /* enum demand */
    KEY_GROUP_SET, /* uint32_t: groups of the test, and at least one */
    KEY_WHO,       /* enum outage_who */
    KEY_HOW,       /* enum outage_how */
    KEY_MINORITY,  /* enum minority */
    KEY_TRAFFIC,   /* enum flow_kind */
    KEY_FATE,      /* enum flow_fate: FLOW_PASS or FLOW_DROP */
    KEY_UNREACHABLE, /* enum unreachable */
    KEY_OBJECT,      /* a struct with keys of its own */
};

enum { COUNT_MAX = 1000000 };
#define TIME_MAX INT64_C(3000000000000)

/* On a slower network a right Raft may lose its leader, or never agree: see
 * "A stable leader" in tester/cluster/oracle/README.md. */
enum { LATENCY_US_MAX = 3000 };

struct key {
    const char *name; /* NULL: behind the last one */
    enum key_type type;
    size_t offset;
    bool needed;
    const struct key *inner; /* of an object */
    int least, most;
    const char *alias; /* is read in place of the name; NULL: none */
    bool is_argument;  /* an int, which the row's call of the harness takes */
};

enum { STEP_KEYS_MAX = 14 };

struct step_row {
    const char *word, *sentence;
    unsigned traits; /* enum kind_trait */
    struct key keys[STEP_KEYS_MAX + 1];
};

extern const struct step_row step_table[ALL_SCENARIO_KINDS];

/* NULL: a step of this kind has no such key. */
const struct key *step_key(enum scenario_kind kind, const char *name);

/* Read a KEY_BYTES; the caller owns the result. False: it is no string. */
struct json_t;
bool bytes_of_json(const struct json_t *from, struct bytes *to);

/* Write one step as a JSON object, without a newline. */
void step_write(const struct scenario_step *step, FILE *to);

/* Of a file. Keys are read and written in the order of their table. */
extern const struct key file_keys[];

/* The words for the values of a type of key, from the value `first` on. A value
 * below that is left out of a file. */
struct words {
    const char *const *list; /* NULL: its values are no words */
    int first, count;
};
struct words words_of(enum key_type type);

/* The word for a value; NULL: it has none. Static text. */
const char *word_of(enum key_type type, int value);

#define SCENARIO_FORMAT "raftlab-scenario/1"

#endif
