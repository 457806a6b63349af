/* account_print.c - fits an account into the rows that a screen has left.
 * Layer: tester/debug/follow. See account.h.
 *
 * A scenario's steps get up to half of the rows, and the weightiest sentences
 * half of the rest. The best statements of a few turns fill the screen. Each
 * choice is tried by printing the whole page. */
#include <stdlib.h>
#include <string.h>

#include "tester/debug/follow/account.h"
#include "tester/debug/follow/listing.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"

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
