/* txn_table.c - what transactions read and write, and from which writes a value
 * comes.
 * Layer: lincheck. Values stay escaped as in list.h, as they do in the model.
 */
#include "lincheck/txn_table.h"

#include <stdlib.h>
#include <string.h>

#include "lincheck/list.h"
#include "lincheck/model_registers.h"

/* The ways to spell the first bytes of a value. */
struct txn_split {
    uint32_t ways; /* 2 stands for more, too */
    uint32_t last; /* the last write of one way; TXN_NONE: the initial value */
};

/* ---- Steps ---------------------------------------------------------------*/

/* The steps of one operation that have not been taken yet. */
struct steps {
    struct bytes rest;
    char only_kind; /* of the one step of a get, put or append; else 0 */
};

static struct steps steps_of(const struct lin_history *history,
                             const struct lin_op *op)
{
    static const char kinds[LIN_FUNCTION_COUNT] = {
        [LIN_READ] = 'r', [LIN_WRITE] = 'w', [LIN_APPEND] = 'a'};
    return (struct steps){values_bytes(history->values, op->value),
                          kinds[op->function]};
}

static bool next_step(struct steps *steps, struct list_step *step)
{
    if (!steps->only_kind) {
        return list_next_step(&steps->rest, step);
    }

    *step = (struct list_step){.kind = steps->only_kind,
                               .name = bytes_of_text(""),
                               .value = steps->rest};
    *steps = (struct steps){.rest = bytes_of_text("")};
    return true;
}

/* ---- Reads and writes ----------------------------------------------------*/

/* What the current transaction has done to a register so far. */
struct own_write {
    uint32_t text; /* in values.h; VALUE_NIL: nothing */
    bool replaces;
};

static void add_read(struct txn_table *table, struct values *values,
                     struct txn_read read, struct own_write own)
{
    if (own.text != VALUE_NIL) {
        struct bytes text = values_bytes(values, own.text);
        size_t rest = own.replaces || text.size > read.value.size
                          ? 0
                          : read.value.size - text.size;
        read.contradicts_own_write = !bytes_equal(
            text, bytes_of(read.value.data + rest, read.value.size - rest));
        read.value.size = rest;
    }
    if (read.contradicts_own_write || !own.replaces) {
        table->reads[table->read_count++] = read;
    }
}

static void add_steps(struct txn_table *table,
                      const struct lin_history *history, uint32_t number,
                      struct own_write *by_reg)
{
    struct values *values = history->values;
    struct txn *txn = &table->txns[number];
    struct steps rest = steps_of(history, &history->ops[txn->op]);
    /* A get that returns the empty text has really read it. */
    bool nil_fits_any = history->has_initial && history->model != &lin_kv;
    for (struct list_step step; next_step(&rest, &step);) {
        uint32_t reg = values_intern(table->names, step.name);
        struct own_write *own = &by_reg[reg];
        table->reg_count = reg < table->reg_count ? table->reg_count : reg + 1;
        if (step.kind == 'r') {
            if (txn->ret != LIN_OPEN &&
                !registers_fits_any(nil_fits_any, step.value)) {
                add_read(table, values,
                         (struct txn_read){number, reg, false, step.value},
                         *own);
            }
        } else if (step.kind == 'w' || step.value.size > 0) {
            uint32_t text = values_intern(values, step.value);
            if (own->text == VALUE_NIL) {
                table->writes[table->write_count++].reg = reg;
            } else if (step.kind == 'a') {
                text = values_append(values, own->text, text);
            }
            *own = (struct own_write){text, own->replaces || step.kind == 'w'};
        }
    }
    for (uint32_t w = txn->first_write; w < table->write_count; w++) {
        uint32_t reg = table->writes[w].reg;
        table->writes[w] =
            (struct txn_write){number, reg, by_reg[reg].replaces,
                               values_bytes(values, by_reg[reg].text)};
        by_reg[reg] = (struct own_write){VALUE_NIL, false};
    }
    txn[1].first_read = table->read_count;
    txn[1].first_write = table->write_count;
}

/* ---- The index of writes -------------------------------------------------*/

static size_t group_of(uint32_t reg, bool is_aborted, bool replaces)
{
    return 4 * (size_t)reg + 2u * is_aborted + replaces;
}

static size_t group_of_write(const struct txn_table *table, uint32_t number)
{
    const struct txn_write *write = &table->writes[number];
    return group_of(write->reg, table->txns[write->txn].is_aborted,
                    write->replaces);
}

static int by_text(const void *left, const void *right)
{
    const struct txn_write *const *a = left, *const *b = right;
    return list_compare((*a)->text, (*b)->text);
}

/* A counting sort by group, as in check.c. */
static void sort_writes(struct txn_table *table)
{
    size_t groups = group_of(table->reg_count, false, false);
    uint32_t *start = lab_xcalloc(groups + 2, sizeof(*start));
    table->sorted = lab_xcalloc(table->write_count + 1, sizeof(void *));
    for (uint32_t w = 0; w < table->write_count; w++) {
        start[group_of_write(table, w) + 2]++;
    }
    for (size_t g = 2; g < groups + 2; g++) {
        start[g] += start[g - 1];
    }
    for (uint32_t w = 0; w < table->write_count; w++) {
        table->sorted[start[group_of_write(table, w) + 1]++] =
            &table->writes[w];
    }
    for (size_t g = 0; g < groups; g++) {
        qsort(table->sorted + start[g], start[g + 1] - start[g], sizeof(void *),
              by_text);
    }
    table->group_start = start;
}

static int by_call(const void *left, const void *right)
{
    const struct txn *a = left, *b = right;
    return a->call != b->call ? (a->call > b->call) - (a->call < b->call)
                              : (a->op > b->op) - (a->op < b->op);
}

void txn_table_init(struct txn_table *table, const struct lin_history *history,
                    const uint32_t *ops, size_t count)
{
    *table = (struct txn_table){
        .txns = lab_xcalloc(count + 1, sizeof(*table->txns)),
        .count = (uint32_t)count,
        .names = values_new(),
        .initial = history->model == &lin_kv
                       ? values_bytes(history->values, history_initial(history))
                       : registers_initial(history),
    };
    size_t steps = 0, reads = 0, longest = 0;
    for (size_t i = 0; i < count; i++) {
        const struct lin_op *op = &history->ops[ops[i]];
        table->txns[i] =
            (struct txn){op->call, op->ret, ops[i], op->withdrawn, 0, 0};
        struct steps rest = steps_of(history, op);
        for (struct list_step step; next_step(&rest, &step); steps++) {
            reads += step.kind == 'r';
            longest = step.value.size > longest ? step.value.size : longest;
        }
    }
    qsort(table->txns, count, sizeof(*table->txns), by_call);
    table->reads = lab_xcalloc(reads + 1, sizeof(*table->reads));
    table->writes = lab_xcalloc(steps - reads + 1, sizeof(*table->writes));
    table->splits = lab_xcalloc(longest + 1, sizeof(*table->splits));
    table->sources = lab_xcalloc(longest + 1, sizeof(*table->sources));
    struct own_write *by_reg =
        lab_xcalloc(VALUE_EMPTY + 1 + steps, sizeof(*by_reg));
    for (uint32_t i = 0; i < count; i++) {
        add_steps(table, history, i, by_reg);
    }
    free(by_reg);
    sort_writes(table);
}

void txn_table_release(struct txn_table *table)
{
    values_free(table->names);
    free(table->txns);
    free(table->writes);
    free(table->reads);
    free(table->sorted);
    free(table->group_start);
    free(table->splits);
    free(table->sources);
}

/* ---- The sources of a value ----------------------------------------------*/

/* The texts from low to high agree before `depth`. Return the first one that
 * has a byte there of at least `byte`. */
static uint32_t lower_bound(const struct txn_table *table, uint32_t low,
                            uint32_t high, size_t depth, unsigned byte)
{
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        struct bytes text = table->sorted[middle]->text;
        if (text.size > depth && text.data[depth] >= byte) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

/* Continue the ways to spell the value up to `from` with each write of the
 * group that fits there. Return the number of bytes compared. */
static int64_t extend(struct txn_table *table, size_t group, struct bytes value,
                      size_t from, uint32_t ways)
{
    uint32_t low = table->group_start[group];
    uint32_t high = table->group_start[group + 1];
    size_t depth = 0;
    for (; low < high; depth++) {
        struct txn_split *split = &table->splits[from + depth];
        for (; low < high && split->ways < 2 &&
               table->sorted[low]->text.size == depth;
             low++) {
            split->ways = split->ways + ways > 1 ? 2 : 1;
            split->last = (uint32_t)(table->sorted[low] - table->writes);
        }
        if (from + depth == value.size) {
            break;
        }
        unsigned byte = value.data[from + depth];
        low = lower_bound(table, low, high, depth, byte);
        high = lower_bound(table, low, high, depth, byte + 1);
    }
    return (int64_t)depth;
}

static struct txn_sources trace_back(struct txn_table *table, size_t size)
{
    uint32_t *end = table->sources + size + 1, *first = end;
    while (table->splits[size].last != TXN_NONE) {
        *--first = table->splits[size].last;
        if (table->writes[*first].replaces) {
            break;
        }
        size -= table->writes[*first].text.size;
    }
    return (struct txn_sources){SOURCES_UNIQUE, first, (size_t)(end - first)};
}

struct txn_sources txn_sources_of(struct txn_table *table,
                                  const struct txn_read *read,
                                  bool with_aborted, int64_t *budget)
{
    struct bytes value = read->value, initial = table->initial;
    struct txn_split *splits = table->splits;
    memset(splits, 0, (value.size + 1) * sizeof(*splits));
    if (initial.size <= value.size &&
        bytes_equal(initial, bytes_of(value.data, initial.size))) {
        splits[initial.size] = (struct txn_split){1, TXN_NONE};
    }
    for (int aborted = 0; aborted <= with_aborted; aborted++) {
        extend(table, group_of(read->reg, aborted, true), value, 0, 1);
    }
    for (size_t at = 0; at < value.size && *budget >= 0; at++) {
        for (int aborted = 0; splits[at].ways > 0 && aborted <= with_aborted;
             aborted++) {
            *budget -= extend(table, group_of(read->reg, aborted, false), value,
                              at, splits[at].ways);
        }
    }
    if (*budget < 0 || splits[value.size].ways > 1) {
        return (struct txn_sources){.kind = SOURCES_AMBIGUOUS};
    }
    return splits[value.size].ways == 1
               ? trace_back(table, value.size)
               : (struct txn_sources){.kind = SOURCES_NONE};
}
