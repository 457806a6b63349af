/* print_restart.c - what a server has lost or changed in a restart.
 * Layer: tester/debug/variables. See views.h.
 *
 * The recorder notes a crash, and the values that a make function leaves, as
 * writes of no step: the first kind removes each variable, the second adds it.
 */
#include "tester/debug/variables/views.h"

#include <stdlib.h>
#include <string.h>

#include "tester/debug/variables/layout.h"

enum {
    SERVICES = (1 << LAYOUT_ROOTS) - 2, /* the bits of their roots */
    LINE_WIDTH = 110,
    ITEM_BYTES = CELL_BYTES + 2 * VALUE_BYTES + 48
};

/* Numbers of writes: the first removal, and the first and last addition. */
struct restart {
    int server;
    uint32_t crash, first, last; /* first 0: there is no restart */
    uint64_t roots;              /* a bit for each that has appeared again */
};

/* The Raft, a service or a global: see rank_of() in shadow.c. */
static uint64_t root_bit(const struct journal *journal, uint32_t name)
{
    return UINT64_C(1) << (journal->names.at[name].rank >> 56) % 64;
}

static uint64_t distance_of(const struct journal *journal,
                            struct restart restart, struct blame blame)
{
    uint64_t at = journal->writes.at[restart.first].at;
    uint64_t from = blame.server >= 0 ? blame.at : journal->end;
    return at > from ? at - from : from - at;
}

static struct restart find_restart(const struct journal *journal,
                                   struct blame blame)
{
    struct restart latest[JOURNAL_SERVERS_MAX] = {{0}}, best = {.first = 0};
    for (uint32_t i = 1; i < journal->writes.count; i++) {
        const struct journal_write *write = &journal->writes.at[i];
        int server = journal->cells.at[write->cell].server;
        struct restart *own = &latest[server];
        uint64_t root = root_bit(journal, journal->cells.at[write->cell].name);
        if (write->step != 0 || (blame.server >= 0 && server != blame.server)) {
            continue;
        }
        if (write->value.kind == VALUE_NONE) {
            *own = own->crash && !own->first
                       ? *own
                       : (struct restart){server, i, 0, 0, 0};
        } else if (own->crash &&
                   (!(own->roots & root) ||
                    journal->writes.at[own->last].at == write->at)) {
            /* A service appears only when its make function returns, after its
             * Raft. */
            own->roots |= root;
            own->first = own->first ? own->first : i;
            own->last = i;
            if (!best.first || distance_of(journal, *own, blame) <=
                                   distance_of(journal, best, blame)) {
                best = *own;
            }
        }
    }
    return best;
}

/* The first variable of a row that differs, and how many do. */
struct difference {
    uint32_t cell, count;
    struct value before, after;
};

/* By row, for the caller to free. */
static struct difference *compare(const struct journal *journal,
                                  struct restart restart)
{
    struct difference *cells =
        lab_xcalloc(journal->cells.count, sizeof(*cells));
    struct difference *rows = lab_xcalloc(journal->names.count, sizeof(*rows));
    for (uint32_t i = 1; i <= restart.last; i++) {
        const struct journal_write *write = &journal->writes.at[i];
        cells[write->cell].after = write->value;
        if (i < restart.crash) {
            cells[write->cell].before = write->value;
        }
    }
    for (uint32_t i = 1; i < journal->cells.count; i++) {
        struct difference *row = &rows[journal->cells.at[i].name];
        if (journal->cells.at[i].server == restart.server &&
            !journal->names.at[journal->cells.at[i].name].is_in_node &&
            !value_equal(cells[i].before, cells[i].after) &&
            row->count++ == 0) {
            *row = (struct difference){i, 1, cells[i].before, cells[i].after};
        }
    }
    free(cells);
    return rows;
}

static void format_item(const struct journal *journal,
                        const struct difference *row, char item[ITEM_BYTES])
{
    char name[CELL_BYTES], before[VALUE_BYTES], after[VALUE_BYTES];
    struct text text = {item, item + ITEM_BYTES};
    text_put(&text, "%s: %s -> %s", journal_cell_name(journal, row->cell, name),
             journal_value(journal, row->before, before),
             journal_value(journal, row->after, after));
    if (row->count > 1) {
        text_put(&text, " (and %u more)", row->count - 1);
    }
}

void variables_print_restart(const struct variables *variables,
                             struct blame blame, size_t lines, FILE *to)
{
    const struct journal *journal = &variables->journal;
    struct restart restart = find_restart(journal, blame);
    size_t column = 0, left_out = 0;
    if (restart.first == 0) {
        return;
    }
    /* Unless a step of the Raft is blamed, its volatile state is only noise. */
    if (blame.server < 0 && (restart.roots & SERVICES)) {
        restart.roots &= SERVICES;
    }
    struct difference *rows = compare(journal, restart);
    uint32_t *order = journal_names_in_order(journal);
    fprintf(to,
            "what differs after server %d's restart at %.3f s from before its "
            "crash:",
            restart.server, (double)journal->writes.at[restart.first].at / 1e6);
    for (const uint32_t *name = order; *name != 0; name++) {
        char item[ITEM_BYTES];
        if (rows[*name].count == 0 ||
            !(restart.roots & root_bit(journal, *name))) {
            continue;
        }
        format_item(journal, &rows[*name], item);
        bool breaks = column == 0 || column + strlen(item) > LINE_WIDTH;
        if (left_out > 0 || (breaks && lines == 1)) {
            left_out++;
            continue;
        }
        lines -= breaks;
        fprintf(to, "%s%s", breaks ? "\n  " : "; ", item);
        column = (breaks ? 0 : column) + strlen(item) + 2;
    }
    if (left_out > 0) {
        fprintf(to, "; %zu more rows", left_out);
    }
    fputs(column == 0 ? " nothing\n" : "\n", to);
    free(order);
    free(rows);
}
