/* explain_places.c - quotes the places of a crash, a deadlock or a bad access.
 * Layer: tester/debug/follow. See account.h. The places are known without a
 * trace, so the lines before each are those of the source, run or not. */
#include "tester/debug/follow/account.h"

static void tell_place(struct account *account, enum weight weight,
                       const struct code_site *site, const char *deed)
{
    const struct code_map *code = account->sources->code;
    const struct code_row *row = code_row_of(code, site->function, site->line);
    for (size_t i = 0; row && i < account->item_count; i++) {
        row = account->items[i].aim.row == row ? NULL : row;
    }
    if (row) {
        struct text text =
            account_item(account, weight, 0, 0, (struct aim){.row = row});
        text_put(&text, "%s here:", deed);
    }
}

void explain_places(struct account *account)
{
    const struct inquiry *inquiry = account->inquiry;
    tell_place(account, DECISIVE, inquiry->place, "the bad access was");
    for (uint32_t i = 0; i < inquiry->sites->count; i++) {
        const struct code_site *site = &inquiry->sites->at[i];
        tell_place(account, account->item_count == 0 ? DECISIVE : LIKELY, site,
                   site->deed);
    }
    if (inquiry->sites->count == 0) {
        tell_place(account, LIKELY, &inquiry->sites->end, "the run ended");
    }
}

void excerpt_around(struct excerpt *excerpt, const struct source_lines *sources,
                    const struct code_row *row)
{
    enum { BEFORE = 12 };
    excerpt->count = 0;
    for (uint32_t line = row->line; line > 0 && excerpt->count < BEFORE;) {
        struct statement statement = statement_at(sources, row->file, line);
        bool is_first = line == row->line;
        if (!is_first && statement.indent == 0 && statement.text[0] != '\0') {
            return; /* the function begins */
        }
        if (is_first || strlen(statement.text) > 1) {
            int score = 2 * BEFORE - (int)excerpt->count;
            excerpt->at[excerpt->count++] = (struct quote){
                statement, row->function, is_first ? 8 * BEFORE : score,
                .is_anchor = is_first};
        }
        line = statement.first - 1;
    }
}
