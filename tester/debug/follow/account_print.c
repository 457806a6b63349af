/* account_print.c - fits an account into the rows that a screen has left.
 * Layer: tester/debug/follow. See account.h.
 *
 * A scenario's steps get up to half of the rows, and the weightiest sentences
 * half of the rest. The best statements of a few turns fill the screen. Each
 * choice is tried by printing the whole page. */
#include <stdlib.h>
#include <string.h>

#include "tester/debug/follow/account.h"
#include "tester/debug/follow/excerpt.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"

/* ---- Statements, as a compiler quotes code --------------------------------*/

/*           in first_time(), table.h:
 *        41 | if (row == NULL)
 *    > ..48 | if (seq <= row->number) return false;  // number is 3
 *
 * Two dots mark a gap, and the arrow marks the statement that ranks highest of
 * those that have values or to which the sentence leads. */

struct listing {
    const struct facts *facts;
    const struct code_map *code;
    size_t width;
    int function; /* that was named last; -1: none */
};

enum { GUTTER = 12, HANGING = 4, INDENT_MOST = 16, LABEL_BYTES = 28 };

static void put_value(struct text *to, const struct facts *facts,
                      uint32_t write, const char *verb)
{
    char value[VALUE_BYTES];
    const char *label = LABEL_OF(facts, write);
    while (strlen(label) > LABEL_BYTES && strchr(label, '.')) {
        label = strchr(label, '.') + 1;
    }
    text_put(to, "%s %s %s", label, verb, value_of(facts, write, value));
}

static bool has_decided(const struct quote *quote)
{
    return quote->loads[0] > 0 && quote->statement.kind >= STATEMENT_COMPARISON;
}

/* What a statement has stored, or what a decision has read. */
static void put_values(struct text *to, const struct facts *facts,
                       const struct quote *quote)
{
    if (quote->store > 0) {
        put_value(to, facts, quote->store, "becomes");
        return;
    }
    for (size_t i = 0; i < QUOTE_LOADS && quote->loads[i] > 0; i++) {
        text_put(to, "%s", i > 0 ? ", " : "");
        put_value(to, facts, quote->loads[i], "is");
    }
}

/* Print as much of a text as fits, and return the rest. The last row is cut. */
static const char *print_row(const char *gutter, size_t indent,
                             const char *text, size_t width, bool is_last,
                             FILE *to)
{
    size_t room = width - GUTTER - indent, size = strlen(text);
    bool is_cut = size > room && is_last;
    if (size > room) {
        size_t word = size = room - (is_cut ? strlen("...") : 0);
        while (word > room / 2 && text[word] != ' ') {
            word--;
        }
        size = text[word] == ' ' ? word : size;
    }
    fprintf(to, "%*s | %*s%.*s%s\n", GUTTER - 3, gutter, (int)indent, "",
            (int)size, text, is_cut ? "..." : "");
    return text + size + strspn(text + size, " ");
}

/* Only the values of the marked statement may cost a row of their own. */
static void print_quote(const struct listing *listing,
                        const struct quote *quote, size_t indent,
                        bool follows_gap, bool is_marked, FILE *to)
{
    char number[16], gutter[24], row[STATEMENT_BYTES + 2 * CELL_BYTES];
    char values[CELL_BYTES] = "// ";
    size_t width = listing->width;
    snprintf(number, sizeof(number), "%s%u", follows_gap ? ".." : "",
             quote->statement.first % 100000);
    snprintf(gutter, sizeof(gutter), "%c %7s", is_marked ? '>' : ' ', number);
    if (is_marked || quote->store > 0 || has_decided(quote)) {
        put_values(&(struct text){values + 3, values + sizeof(values)},
                   listing->facts, quote);
    }
    bool has_values = values[3] != '\0';
    const char *rest = quote->statement.text;
    for (int i = 1;
         i < (is_marked ? 4 : 2) && GUTTER + indent + strlen(rest) > width;
         i++) {
        rest = print_row(gutter, indent, rest, width, false, to);
        gutter[0] = '\0';
        indent += i == 1 ? HANGING : 0;
    }
    snprintf(row, sizeof(row), "%s  %s", rest, values);
    bool fits = has_values && GUTTER + indent + strlen(row) <= width;
    print_row(gutter, indent, fits ? row : rest, width, true, to);
    if (has_values && !fits && is_marked) {
        print_row("", indent, values, width, true, to);
    }
}

/* The chosen quote of a function that comes first after a line; NULL: none. */
static const struct quote *next_in(const struct excerpt *excerpt,
                                   uint16_t function, uint32_t line)
{
    const struct quote *next = NULL;
    for (size_t i = 0; i < excerpt->count; i++) {
        const struct quote *quote = &excerpt->at[i];
        if (quote->is_chosen && quote->function == function &&
            quote->statement.first > line &&
            (!next || quote->statement.first < next->statement.first)) {
            next = quote;
        }
    }
    return next;
}

static void print_function(struct listing *listing,
                           const struct excerpt *excerpt, uint16_t function,
                           const struct quote *marked, FILE *to)
{
    const struct quote *first = next_in(excerpt, function, 0);
    size_t margin = SIZE_MAX;
    for (const struct quote *quote = first; quote;
         quote = next_in(excerpt, function, quote->statement.first)) {
        margin =
            quote->statement.indent < margin ? quote->statement.indent : margin;
    }
    if (first && listing->function != function) {
        fprintf(to, "      in %s(), %s:\n", listing->code->functions[function],
                code_file_name(listing->code, first->statement.file));
        listing->function = function;
    }
    uint32_t last = 0;
    for (const struct quote *quote = first; quote;
         quote = next_in(excerpt, function, quote->statement.first)) {
        size_t indent = quote->statement.indent - margin;
        print_quote(listing, quote, indent < INDENT_MOST ? indent : INDENT_MOST,
                    last > 0 && quote->statement.first > last + 1,
                    quote == marked, to);
        last = quote->statement.last;
    }
}

/* Print the quotes that are marked as chosen, in rows that need no wrapping. */
static void listing_print(struct listing *listing,
                          const struct excerpt *excerpt, FILE *to)
{
    const struct quote *marked = NULL;
    for (size_t i = 0; i < excerpt->count; i++) {
        const struct quote *quote = &excerpt->at[i];
        if (quote->is_chosen &&
            (quote->is_anchor || quote->store > 0 || has_decided(quote)) &&
            (!marked || quote->score > marked->score)) {
            marked = quote;
        }
    }
    for (size_t i = 0; i < excerpt->count; i++) {
        bool is_new = excerpt->at[i].is_chosen;
        for (size_t k = 0; k < i; k++) {
            is_new &= !excerpt->at[k].is_chosen ||
                      excerpt->at[k].function != excerpt->at[i].function;
        }
        if (is_new) {
            print_function(listing, excerpt, excerpt->at[i].function, marked,
                           to);
        }
    }
}

/* ---- The page -------------------------------------------------------------*/

enum { WIDTH_LEAST = 48, ROWS_PER_LISTING = 5, STEP_TAIL = 23 };

struct page {
    const struct account *account;
    struct screen screen;
    size_t line_rows;    /* the most that a step may take */
    size_t first_line;   /* earlier ones are left out, */
    size_t first_detail; /* and so are earlier details */
    bool has_sentence;
    struct shown {
        bool is_shown;
        int weight, quoted;
        struct excerpt excerpt;
    } items[ITEMS_MAX];
};

/* ---- Printing ------------------------------------------------------------*/

/* A text that is too long loses words at its end, or before the last `kept`
 * bytes: a step may end with the server to which it happens. */
static void print_cut(const char *prefix, const char *text, size_t kept,
                      size_t width, size_t most, FILE *to)
{
    char line[SENTENCE_BYTES + 32];
    size_t all = strlen(text), size = all > kept ? all - kept : 0;
    const char *tail = text + size + strcspn(text + size, " ");
    snprintf(line, sizeof(line), "%s%s", prefix, text);
    while (size > 1 && terminal_rows(line, width) > most) {
        while (--size > 1 && text[size] != ' ') {
        }
        snprintf(line, sizeof(line), "%s%.*s ...%s", prefix, (int)size, text,
                 tail);
    }
    fprintf(to, "%s\n", line);
}

/* Print the steps from *next on that had begun at some time. */
static void print_steps(const struct page *page, size_t *next, uint64_t at,
                        FILE *to)
{
    const struct screen *screen = &page->screen;
    for (; *next < screen->line_count && screen->lines[*next].at <= at;
         ++*next) {
        const struct told_line *line = &screen->lines[*next];
        if (*next == 0 && page->first_line > 0) {
            fputs("      (earlier steps are left out)\n", to);
        }
        if (*next >= page->first_line &&
            (!line->is_detail || *next >= page->first_detail)) {
            print_cut("", line->text, STEP_TAIL, screen->width, page->line_rows,
                      to);
        }
    }
}

/* The account's items are sorted. */
static void print_page(const struct page *page, FILE *to)
{
    const struct account *account = page->account;
    size_t width = page->screen.width, next = 0;
    struct listing listing = {account->facts, NULL, width, -1};
    if (account->heading[0] != '\0' && account->item_count > 0) {
        print_cut("", account->heading, 0, width, 2, to);
    }
    for (size_t i = 0; i < account->item_count; i++) {
        const struct item *item = &account->items[i];
        char prefix[32] = "      ";
        if (!page->items[i].is_shown) {
            continue;
        }
        if (page->screen.line_count == 0) {
            snprintf(prefix, sizeof(prefix),
                     account->facts ? "  at %.3f s " : "  ",
                     (double)item->at / 1e6);
        }
        print_steps(page, &next, item->at, to);
        print_cut(prefix, item->sentence, 0, width,
                  item->weight == DECISIVE ? 3 : 2, to);
        listing.code = account->sources->code;
        listing_print(&listing, &page->items[i].excerpt, to);
    }
    print_steps(page, &next, UINT64_MAX, to);
}

static size_t rows_of(const struct page *page)
{
    char *text = NULL;
    FILE *to = text_stream(&text, NULL);
    print_page(page, to);
    fclose(to);
    size_t rows = terminal_rows(text, page->screen.width);
    free(text);
    return rows;
}

/* ---- Choosing ------------------------------------------------------------*/

/* Long steps are cut first. Then details go, unless one step runs a test. */
static void choose_steps(struct page *page)
{
    const struct screen *screen = &page->screen;
    size_t count = screen->line_count, steps = 0;
    for (size_t i = 0; i < count; i++) {
        steps += !screen->lines[i].is_detail;
    }
    /* If steps must be left out anyway, the code gains more from their rows. */
    size_t most = page->account->item_count == 0 ? screen->rows
                  : steps < screen->rows / 2     ? screen->rows * 4 / 9
                                                 : screen->rows / 3;
    most = steps < screen->rows / 2 && most <= steps ? steps + 1 : most;
    page->line_rows = rows_of(page) > most ? 1 : page->line_rows;
    while (steps > 1 && page->first_detail < count && rows_of(page) > most) {
        page->first_detail++;
    }
    while (page->first_line + 1 < count && rows_of(page) > most) {
        page->first_line++;
    }
}

/* Show the sentences of one weight, while the page has at most so many rows.
 * They count in the order in which they were written, and the very first gets
 * more room and more code. */
static void choose_sentences(struct page *page, enum weight weight, size_t most)
{
    const struct account *account = page->account;
    for (size_t number = 0; number < ITEMS_MAX; number++) {
        size_t i = 0;
        while (i < account->item_count && account->items[i].number != number) {
            i++;
        }
        if (i == account->item_count || account->items[i].weight != weight) {
            continue;
        }
        struct shown *item = &page->items[i];
        struct aim aim = account->items[i].aim;
        item->is_shown = true;
        item->is_shown =
            rows_of(page) <= (page->has_sentence ? most : page->screen.rows);
        item->weight = (int)weight + !page->has_sentence;
        page->has_sentence |= item->is_shown;
        if (item->is_shown && aim.turn > 0) {
            excerpt_of(&item->excerpt, account->facts, account->sources, aim);
        } else if (item->is_shown && aim.row) {
            excerpt_around(&item->excerpt, account->sources, aim.row);
        }
    }
}

static bool is_quoted(const struct page *page, const struct statement *own)
{
    for (size_t i = 0; i < page->account->item_count; i++) {
        const struct excerpt *excerpt = &page->items[i].excerpt;
        for (size_t k = 0; page->items[i].quoted > 0 && k < excerpt->count;
             k++) {
            const struct statement *other = &excerpt->at[k].statement;
            if (excerpt->at[k].is_chosen && other->file == own->file &&
                other->first <= own->last && own->first <= other->last) {
                return true;
            }
        }
    }
    return false;
}

/* An item's first statement is worth most, and further ones less and less. One
 * in a function that is not named yet costs a row more, and so it must be a
 * good one. */
static int worth_of(const struct shown *item, const struct quote *quote)
{
    enum { DECAY = 16, NEW_FUNCTION = 3 };
    bool is_named = item->quoted == 0 && quote->score >= SCORE_LEAST;
    for (size_t i = 0; i < item->excerpt.count; i++) {
        is_named |= item->excerpt.at[i].is_chosen &&
                    item->excerpt.at[i].function == quote->function;
    }
    if (quote->score < (is_named ? 0 : SCORE_LEAST)) {
        return 0;
    }
    int square = item->weight * item->weight;
    int worth =
        (quote->score + 1 - (is_named ? 0 : NEW_FUNCTION)) * square * square;
    return item->quoted == 0 ? 2 * worth
                             : worth * DECAY / (DECAY + item->quoted);
}

/* False: no statement with at least this score is left to try. */
static bool try_quote(struct page *page, int least)
{
    const struct account *account = page->account;
    struct shown *owner = NULL;
    struct quote *best = NULL;
    size_t listings = 0;
    int most = 0;
    for (size_t i = 0; i < account->item_count; i++) {
        listings += page->items[i].quoted > 0;
    }
    for (size_t i = 0; i < account->item_count; i++) {
        struct shown *item = &page->items[i];
        bool may = item->quoted > 0 || listings < 2 || !account->facts ||
                   listings < page->screen.rows / ROWS_PER_LISTING;
        for (size_t k = 0; may && k < item->excerpt.count; k++) {
            struct quote *quote = &item->excerpt.at[k];
            int worth = worth_of(item, quote);
            if (worth > most && quote->score >= least && !quote->is_too_long &&
                !quote->is_chosen &&
                !(account->facts && is_quoted(page, &quote->statement))) {
                owner = item;
                best = quote;
                most = worth;
            }
        }
    }
    if (best) {
        best->is_chosen = true;
        best->is_too_long = rows_of(page) > page->screen.rows;
        best->is_chosen = !best->is_too_long;
        owner->quoted += best->is_chosen;
    }
    return best != NULL;
}

/* A lesser sentence is there for its code, and gives way if it has got none. */
static void drop_asides(struct page *page)
{
    for (size_t i = 0; i < page->account->item_count; i++) {
        struct shown *item = &page->items[i];
        if (item->quoted == 0 && page->account->items[i].needs_code) {
            item->is_shown = false;
            item->excerpt.count = 0;
        }
        for (size_t k = 0; k < item->excerpt.count; k++) {
            item->excerpt.at[k].is_too_long = false;
        }
    }
}

size_t account_print(const struct account *account, struct screen screen,
                     FILE *to)
{
    struct page *page = lab_xcalloc(1, sizeof(*page));
    page->account = account;
    page->screen = screen;
    page->screen.width =
        screen.width > WIDTH_LEAST ? screen.width : WIDTH_LEAST;
    page->line_rows = 3;
    choose_steps(page);
    size_t used = rows_of(page);
    size_t most = used + (screen.rows > used ? screen.rows - used : 0) * 2 / 5;
    choose_sentences(page, DECISIVE, most + (screen.rows < 13 ? 2 : 1));
    choose_sentences(page, PROMOTED, most);
    choose_sentences(page, LIKELY, most);
    while (try_quote(page, SCORE_LEAST)) {
    }
    drop_asides(page);
    choose_sentences(page, ASIDE, screen.rows * 7 / 8);
    while (try_quote(page, SCORE_LEAST)) {
    }
    drop_asides(page);
    while (try_quote(page, 0)) {
    }
    print_page(page, to);
    size_t rows = rows_of(page);
    free(page);
    return rows;
}
