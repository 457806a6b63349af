/* find_log.c - recognizes the log among a solution's variables.
 * Layer: tester/debug/variables. See find_log.h.
 *
 * The log is the array that holds commands longest. Whenever a leader appends
 * one, the same turn writes the term to that slot, and the new length to a
 * scalar.
 */
#include "tester/debug/variables/find_log.h"

#include <stdlib.h>

#include "base/owned.h"

enum { NEARBY = 12 };

static const struct journal_cell *cell_of(const struct journal *journal,
                                          uint32_t write)
{
    return &journal->cells.at[journal->writes.at[write].cell];
}

static int index_count(const struct journal *journal, uint32_t write)
{
    return journal->names.at[cell_of(journal, write)->name].index_count;
}

/* The term in which the command of this write was accepted; 0: it has none. */
static uint64_t term_of(const struct journal *journal, uint32_t write)
{
    struct value value = journal->writes.at[write].value;
    return value.kind == VALUE_COMMAND && value.bits < journal->terms.count &&
                   index_count(journal, write) == 1
               ? journal->terms.at[value.bits]
               : 0;
}

/* How often each name has behaved as a term or a length would. */
struct votes {
    uint32_t term, length[2];
};

static void vote(const struct journal *journal, uint32_t append,
                 struct votes *votes)
{
    const struct journal_cell *slot = cell_of(journal, append);
    for (uint32_t i = append > NEARBY ? append - NEARBY : 1;
         i < journal->writes.count && i <= append + NEARBY; i++) {
        const struct journal_write *write = &journal->writes.at[i];
        const struct journal_cell *cell = cell_of(journal, i);
        uint64_t number = write->value.bits;
        if (write->turn != journal->writes.at[append].turn ||
            cell->server != slot->server ||
            (write->value.kind != VALUE_SIGNED &&
             write->value.kind != VALUE_UNSIGNED)) {
            continue;
        }
        if (index_count(journal, i) == 0) {
            votes[cell->name].length[0] += number == slot->indexes[0] + 1;
            votes[cell->name].length[1] += number == slot->indexes[0];
        } else if (index_count(journal, i) == 1) {
            votes[cell->name].term += cell->indexes[0] == slot->indexes[0] &&
                                      number == term_of(journal, append);
        }
    }
}

/* Of equal votes, the name that is declared nearest to the commands wins. */
static uint64_t distance(const struct journal *journal, uint32_t a, uint32_t b)
{
    return journal->names.at[a].rank ^ journal->names.at[b].rank;
}

static bool beats(const struct journal *journal, uint32_t command,
                  uint32_t name, uint32_t votes, uint32_t holder, uint32_t most)
{
    return votes > most || (votes == most && holder != 0 &&
                            distance(journal, name, command) >> 8 <
                                distance(journal, holder, command) >> 8);
}

static struct found_log log_around(const struct journal *journal,
                                   uint32_t command)
{
    struct found_log log = {.command = command};
    OWNED struct votes *votes =
        lab_xcalloc(journal->names.count, sizeof(*votes));
    OWNED bool *is_appended = lab_xcalloc(journal->terms.count, sizeof(bool));
    uint32_t appends = 0;
    for (uint32_t i = 1; i < journal->writes.count; i++) {
        const struct journal_cell *cell = cell_of(journal, i);
        const struct journal_write *write = &journal->writes.at[i];
        if (cell->name != command || term_of(journal, i) == 0) {
            continue;
        }
        if (!is_appended[write->value.bits] && write->turn > 0) {
            appends++;
            vote(journal, i, votes);
        }
        is_appended[write->value.bits] = true;
    }
    /* A reused slot may hold the right term already. */
    uint32_t terms = appends / 2,
             lengths = appends - appends / 8 - (appends > 0);
    for (uint32_t name = 1; name < journal->names.count; name++) {
        if (beats(journal, command, name, votes[name].term, log.term, terms)) {
            log.term = name;
            terms = votes[name].term;
        }
        for (int adds = 0; adds < 2; adds++) {
            if (beats(journal, command, name, votes[name].length[adds],
                      log.length, lengths)) {
                log.length = name;
                log.adds = adds;
                lengths = votes[name].length[adds];
            }
        }
    }
    return log;
}

/* Messages and queues hold commands too, but only for a moment. */
static uint32_t longest_holder(const struct journal *journal)
{
    OWNED double *held = lab_xcalloc(journal->names.count, sizeof(*held));
    uint32_t best = 0;
    for (uint32_t i = 1; i < journal->cells.count; i++) {
        uint64_t until = journal->end;
        for (uint32_t at = journal->cells.at[i].last; at > 0;
             at = journal->writes.at[at].before) {
            const struct journal_write *write = &journal->writes.at[at];
            if (write->value.kind == VALUE_COMMAND) {
                held[journal->cells.at[i].name] +=
                    (double)(until - write->at + 1);
            }
            until = write->at;
        }
    }
    for (uint32_t name = 1; name < journal->names.count; name++) {
        best = held[name] > held[best] ? name : best;
    }
    return best;
}

struct found_log find_log(const struct journal *journal)
{
    uint32_t command = longest_holder(journal);
    return journal->names.at[command].index_count == 1
               ? log_around(journal, command)
               : (struct found_log){0};
}
