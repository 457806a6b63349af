/* facts.h - what follows from a trace: kinds of fields, causes and effects.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. Turns,
 * calls and writes are given by their numbers, and 0 stands for none. */
#ifndef TESTER_DEBUG_FOLLOW_FACTS_H
#define TESTER_DEBUG_FOLLOW_FACTS_H

#include <string.h>

#include "tester/debug/follow/survey.h"
#include "tester/debug/variables/journal.h"

struct field_facts {
    bool changes;       /* after the make function */
    bool is_capacity;   /* of a block */
    bool is_replicated; /* one entry changes it on several servers */
    bool is_routine;    /* one variable that almost every entry or snapshot
                           changes,    or in a Raft, a timer or a count of replies
                         */

    bool grows;    /* it gains elements, as a log does, or has very many */
    bool is_state; /* it changes, and is no capacity and not routine */
};

/* What one turn has done to one cell in all. */
struct effect {
    uint32_t before, after; /* writes */
};

struct facts {
    const struct survey *survey;
    const struct journal *trace;
    int servers;
    bool has_log, has_groups, is_of_raft;
    uint32_t replies; /* turns that handle one */
    struct field_facts *fields;
    JOURNAL_LIST(struct effect) effects; /* in the order of their last writes */
};

/* It borrows the survey and the trace. */
void facts_open(struct facts *facts, const struct survey *survey,
                const struct journal *trace, int servers);
void facts_close(struct facts *facts);

static inline const struct turn *turn_at(const struct facts *facts,
                                         uint32_t turn)
{
    return &facts->trace->turns.at[turn];
}

static inline const struct journal_call *call_at(const struct facts *facts,
                                                 uint32_t call)
{
    return &facts->trace->calls.at[call];
}

static inline const struct journal_write *write_at(const struct facts *facts,
                                                   uint32_t write)
{
    return &facts->trace->writes.at[write];
}

static inline const struct journal_cell *cell_of(const struct facts *facts,
                                                 uint32_t write)
{
    return &facts->trace->cells.at[write_at(facts, write)->cell];
}

static inline const struct journal_life *life_of(const struct facts *facts,
                                                 uint32_t turn)
{
    return &facts->trace->lives.at[turn_at(facts, turn)->life];
}

static inline const char *text_at(const struct facts *facts, uint32_t text)
{
    return facts->trace->texts.at[text];
}

/* Is it in the last seconds of the trace? */
static inline bool is_recent(const struct facts *facts, uint64_t at)
{
    return at + (facts->is_of_raft ? 1000000 : 4000000) >= facts->trace->end;
}

/* The name of a write's variable, until the end of the enclosing block. */
#define LABEL_OF(facts, write)                                                 \
    journal_cell_name((facts)->trace, write_at(facts, write)->cell,            \
                      (char[CELL_BYTES]){0})

/* The value of a write, or "nothing". */
static inline const char *value_of(const struct facts *facts, uint32_t write,
                                   char to[VALUE_BYTES])
{
    struct value value = write_at(facts, write)->value;
    return value.kind == VALUE_NONE ? strcpy(to, "nothing")
                                    : journal_value(facts->trace, value, to);
}

static inline bool is_in_node(const struct facts *facts, uint32_t write)
{
    return facts->trace->names.at[cell_of(facts, write)->name].is_in_node;
}

/* The other server that is the only index of a write's variable; -1: none. */
static inline int peer_of(const struct facts *facts, uint32_t write)
{
    const struct journal_cell *cell = cell_of(facts, write);
    bool is_peer = facts->trace->names.at[cell->name].index_count == 1 &&
                   !facts->fields[cell->field].grows &&
                   !is_in_node(facts, write) &&
                   cell->indexes[0] < (uint32_t)facts->servers &&
                   cell->indexes[0] != (uint32_t)cell->server;
    return is_peer ? (int)cell->indexes[0] : -1;
}

/* Are they the same variable, perhaps of different lives? */
static inline bool are_namesakes(const struct journal_cell *one,
                                 const struct journal_cell *other)
{
    return one->field == other->field &&
           memcmp(one->indexes, other->indexes, sizeof(one->indexes)) == 0;
}

/* A round is one request that a server sends to several others. */
static inline bool is_in_round(const struct journal_call *call,
                               const struct journal_call *last)
{
    return call->from == last->from && call->method == last->method &&
           call->digest == last->digest;
}

/* Such a call has no reply, and its sender does not wait. */
static inline bool is_one_way(const struct journal_call *call)
{
    return call->flags & CALL_IS_ONE_WAY;
}

static inline bool handles_reply(const struct turn *turn)
{
    return turn->kind == TURN_THREAD && turn->call > 0;
}

/* Does it install a snapshot, at a start or from apply_take()? */
static inline bool restores(const struct turn *turn)
{
    return turn->kind == TURN_MAKE || turn->kind == TURN_SNAPSHOT;
}

/* The effect that a write ends; none if its turn has undone it or written
 * again. */
struct effect effect_of(const struct facts *facts, uint32_t write);

/* Is it a request for this operation, to a server that stores keys? */
bool is_request_of(const struct facts *facts, uint32_t call,
                   const struct clerk_op *op);

/* The last such request, or the last whose reply has arrived. */
uint32_t last_request(const struct facts *facts, const struct clerk_op *op,
                      bool with_reply);

/* The turn in which its server has taken the index that a handler had got from
 * raft_start(). It may be another's entry. */
uint32_t entry_at_index(const struct facts *facts, uint32_t handler);

/* The handler's own entry, if it ran before the reply; else the handler. */
uint32_t worker_of(const struct facts *facts, uint32_t call);

/* The turn that has started an entry; any other turn itself. */
uint32_t starter_of(const struct facts *facts, uint32_t turn);

/* The call that a turn serves or whose reply it uses, or that of its starter.
 */
uint32_t cause_of(const struct facts *facts, uint32_t turn);

/* The turn at the other end of that call, if it ran on a server. */
uint32_t partner_of(const struct facts *facts, uint32_t turn);

/* The turn that has started a thread which has changed nothing, but has sent
 * this call at once. */
uint32_t asker_of(const struct facts *facts, uint32_t call);

/* The turn of the caller that went on when the call had ended. */
uint32_t resumer_of(const struct facts *facts, uint32_t call);

/* The server's next life; 0: there is none. */
uint32_t life_after(const struct facts *facts, uint32_t life);

bool changes_state(const struct facts *facts, uint32_t turn);

#endif
