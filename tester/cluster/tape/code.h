/* code.h - the events of a tape as bytes, in both directions.
 * Layer: tester/cluster/tape, internal: write.h and read.h are for others.
 *
 * ../README.md has the format. code.c has the fields of each kind of event, and
 * reads or writes them by the same lines, so that both agree. */
#ifndef TESTER_CLUSTER_TAPE_CODE_H
#define TESTER_CLUSTER_TAPE_CODE_H

#include "tester/cluster/harness/observe.h"

enum {
    NAMES_MAX = 1024,
    KNOWN_MAX = 512,
    SIMILAR_MAX = 256,   /* places of code_similar() */
    SIMILAR_LEAST = 256, /* bytes */
    ARGS_MAX = 8,        /* of a step */
    SLOTS_MAX = 24,      /* texts and bytes of one event */
    SAVERS_MAX = 64,     /* servers that save */
    TOPICS_MAX = 64,
    BUFFER_BYTES = 1 << 16,
};

/* Memory for some bytes, and then for others. */
struct slot {
    uint8_t *data;
    size_t size, room;
};

struct coder {
    bool reads; /* else it writes */
    uint8_t *at, *end;
    /* Take or bring bytes: afterwards at < end. False: there are no more. */
    bool (*turn)(struct coder *coder);
    /* Reading: why there is no further event; NULL: nothing. cut: because the
     * bytes end within one. */
    const char *wrong;
    bool cut;

    /* What the events so far have said: */
    sim_ns now;
    uint64_t call, number, life; /* life: of a thread's place */
    char *name[NAMES_MAX];
    uint32_t name_count;
    struct known {
        uint16_t size;
        uint8_t data[SIMILAR_LEAST];
    } known[KNOWN_MAX];
    struct slot similar[SIMILAR_MAX], spare; /* the last ones; for the next */
    struct slot line[TOPICS_MAX];            /* of the log */

    /* Writing: */
    uint16_t by_hash[4 * NAMES_MAX]; /* number of a name, plus 1 */
    struct {
        const char *name;
        uint16_t number;
    } by_address[256]; /* where it was found last */
    struct {
        const struct record_type *type;
        char *text;
    } described[256];

    /* Reading: */
    struct record_type *type[NAMES_MAX]; /* that a name describes */
    bool parsed[NAMES_MAX];
    struct slot saved[SAVERS_MAX + 1]; /* the last one is the tester's */
    struct slot slot[SLOTS_MAX];
    size_t slots;

    /* What the event points to: */
    struct step_arg args[ARGS_MAX + 1];
    struct labrpc_event rpc;
    struct persister_event save;
    struct apply_msg msg;
    struct lab_state_report state;
};

/* Write the event, or read one into it: what it points to lies in *coder until
 * the next call. False: there is no event, or only a part of one. */
bool code_event(struct coder *coder, struct event *event);

/* Free what it holds, but not itself. */
void coder_release(struct coder *coder);

/* ---- fields.c: the kinds of fields ----------------------------------------*/

/* Reading: end the tape with a reason; all further fields are zero. */
void refuse(struct coder *coder, const char *why);

uint64_t read_u64(struct coder *coder);

/* Inline, as most of what a tape costs a run is numbers. */
static inline void write_u64(struct coder *coder, uint64_t value)
{
    enum { MOST = 10 }; /* bytes */
    if (coder->end - coder->at < MOST) {
        coder->turn(coder);
    }
    uint8_t *at = coder->at;
    for (; value >= 0x80; value >>= 7) {
        *at++ = (uint8_t)(value | 0x80);
    }
    *at++ = (uint8_t)value;
    coder->at = at;
}

static inline void code_u64(struct coder *coder, uint64_t *value)
{
    if (coder->reads) {
        *value = read_u64(coder);
    } else {
        write_u64(coder, *value);
    }
}

static inline void code_i64(struct coder *coder, int64_t *value)
{
    uint64_t bits = (uint64_t)*value;
    uint64_t zigzag = bits << 1 ^ (0 - (bits >> 63));
    code_u64(coder, &zigzag);
    *value = (int64_t)(zigzag >> 1 ^ (0 - (zigzag & 1)));
}

static inline void code_int(struct coder *coder, int *value)
{
    int64_t wide = *value;
    code_i64(coder, &wide);
    *value = (int)wide;
    if (*value != wide) {
        refuse(coder, "has a number of more than 32 bits");
        *value = 0;
    }
}

/* As the difference to *before, which becomes the value. */
static inline void code_next(struct coder *coder, uint64_t *value,
                             uint64_t *before)
{
    int64_t step = (int64_t)(*value - *before);
    code_i64(coder, &step);
    *before += (uint64_t)step;
    *value = *before;
}

/* One of `count` values of an enum; returns it. */
static inline unsigned code_choice(struct coder *coder, unsigned value,
                                   unsigned count)
{
    uint64_t wide = value;
    code_u64(coder, &wide);
    if (wide >= count) {
        refuse(coder, "has a value that does not exist");
        return 0;
    }
    return (unsigned)wide;
}

/* Large ones as changes of the last ones of the same place, below SIMILAR_MAX.
 */
void code_bytes(struct coder *coder, struct bytes *bytes, unsigned place);
void code_text(struct coder *coder, const char **text);

/* Returns the number of the name; NAMES_MAX: it has none. */
uint32_t code_name(struct coder *coder, const char **name);

/* Bytes without size. Those that are read come behind the first `kept` of a
 * slot, and a zero byte behind them. */
void write_raw(struct coder *coder, const uint8_t *from, size_t size);
void read_raw(struct coder *coder, struct slot *to, size_t kept, size_t size);
void slot_reserve(struct slot *slot, size_t size);

/* ---- similar.c ------------------------------------------------------------*/

/* Bytes whose size is known, as changes of *former, which they become. */
void code_similar(struct coder *coder, struct bytes *bytes,
                  struct slot *former);

#endif
