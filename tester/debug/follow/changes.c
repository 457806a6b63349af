/* changes.c - the statements behind the changes that a sentence names.
 * Layer: tester/debug/follow. See changes.h. */
#include "tester/debug/follow/changes.h"

#include <stdlib.h>

#include "tester/debug/follow/runs.h"

static struct quote *quote_of_run(struct excerpt *excerpt,
                                  const struct source_lines *sources,
                                  const struct runs *runs, size_t run)
{
    const struct code_row *row = runs->at[run].row;
    for (size_t i = 0; i < excerpt->count; i++) {
        const struct statement *known = &excerpt->at[i].statement;
        if (known->file == row->file && known->first <= row->line &&
            row->line <= known->last) {
            return &excerpt->at[i];
        }
    }

    /* An excerpt ends at its anchor, but the change may have come later. */
    struct statement statement = statement_at(sources, row->file, row->line);
    struct quote *quote = statement.kind == STATEMENT_ROUTINE
                              ? NULL
                              : excerpt_add(excerpt, sources, row, statement);
    if (quote) {
        quote->bearing = LEADS_TO_EVENT;
        quote->began = quote->ran = (uint32_t)run;
        quote->is_below = sources->is_below[row->file];
    }
    return quote;
}

struct quote *quote_of_change(struct excerpt *excerpt,
                              const struct facts *facts,
                              const struct source_lines *sources,
                              uint32_t write)
{
    /* The changes of a make function are found only when it has returned. */
    const struct journal_write *change = write_at(facts, write);
    if (write == 0 || turn_at(facts, change->turn)->kind == TURN_MAKE) {
        return NULL;
    }

    struct runs runs = runs_of(facts, sources, change->turn, 0);
    size_t run = run_behind(&runs, sources, change->order, NULL).run;
    struct quote *quote = run == SIZE_MAX || runs.at[run].is_blurred
                              ? NULL
                              : quote_of_run(excerpt, sources, &runs, run);
    free(runs.at);
    return quote;
}
