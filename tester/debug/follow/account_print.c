/* account_print.c - fits an account into the rows that a screen has left.
 * Layer: tester/debug/follow. See account.h.
 *
 * The weightiest sentences get up to half of the rows. The rest goes to the
 * best statements of their turns, each of which is quoted once. */
#include <stdlib.h>
#include <string.h>

#include "tester/debug/follow/account.h"

enum {

    LABEL_BYTES = 28,
    QUOTE_INDENT = 6,
    HANGING = 4, /* the further indentation of a continued row */
    SENTENCE_ROWS = 3,
    QUOTE_ROWS = 2,
    ROW_BYTES = 2 * STATEMENT_BYTES + SENTENCE_BYTES,
};

struct page {
    const struct account *account;
    const struct code_map *code;
    size_t width, left;
    bool has_section[SECTIONS_MAX];
    struct shown {
        bool is_shown;
        int quoted;
        bool has_quote[QUOTES_MAX];
        struct excerpt excerpt;
    } items[ITEMS_MAX];
};

/* Break a text at spaces into at most so many rows, and return their number.
 * to: NULL only counts. */
static size_t wrap(const char *text, size_t indent, size_t width, size_t most,
                   FILE *to)
{
    size_t rows = 0;
    for (; *text != '\0' && rows < most; rows++) {
        size_t margin = indent + (rows > 0 ? HANGING : 0);
        size_t room = width - margin, size = strlen(text);
        bool is_cut = size > room && rows + 1 == most;
        if (size > room) {
            size = room - (is_cut ? strlen("...") : 0);
            size_t word = size;
            while (word > room / 2 && text[word] != ' ') {
                word--;
            }
            size = text[word] == ' ' ? word : size;
        }
        if (to) {
            fprintf(to, "%*s%.*s%s\n", (int)margin, "", (int)size, text,
                    is_cut ? "..." : "");
        }
        text += size;
        text += strspn(text, " ");
    }
    return rows;
}

static void put_load(struct text *to, const struct facts *facts, uint32_t write)
{
    char value[VALUE_BYTES];
    const char *label = LABEL_OF(facts, write);
    while (strlen(label) > LABEL_BYTES && strchr(label, '.')) {
        label = strchr(label, '.') + 1;
    }
    text_put(to, "%s is %s", label, value_of(facts, write, value));
}

/* The first value that a decision has read may cost a further row. */
static size_t print_quote(const struct page *page, const struct quote *quote,
                          FILE *to)
{
    char row[ROW_BYTES] = "";
    struct text text = {row, row + sizeof(row)};
    text_put(&text, "%s:%u %s: %s",
             code_file_name(page->code, quote->statement.file),
             quote->statement.first, page->code->functions[quote->function],
             quote->statement.text);
    size_t rows = QUOTE_ROWS;
    for (size_t i = 0; i < QUOTE_LOADS && quote->loads[i] > 0 &&
                       quote->statement.kind >= STATEMENT_COMPARISON;
         i++) {
        char *end = text.at;
        text_put(&text, i == 0 ? "  // " : ", ");
        put_load(&text, page->account->facts, quote->loads[i]);
        if (wrap(row, QUOTE_INDENT, page->width, QUOTE_ROWS + 1, NULL) > rows) {
            *end = '\0';
            break;
        }
        rows = wrap(row, QUOTE_INDENT, page->width, QUOTE_ROWS, NULL);
    }
    return wrap(row, QUOTE_INDENT, page->width, QUOTE_ROWS, to);
}

static void choose_sentences(struct page *page)
{
    const struct account *account = page->account;
    size_t kept = page->left / 2;
    for (int weight = DECISIVE; weight >= ASIDE; weight--) {
        for (size_t i = 0; i < account->item_count; i++) {
            const struct item *item = &account->items[i];
            size_t rows =
                wrap(item->sentence, 2, page->width, SENTENCE_ROWS, NULL);
            if (!page->has_section[item->section]) {
                rows += wrap(account->headings[item->section], 0, page->width,
                             SENTENCE_ROWS, NULL);
            }
            if ((int)item->weight == weight &&
                rows + (weight == DECISIVE ? kept * 2 / 3 : kept) <=
                    page->left) {
                page->left -= rows;
                page->items[i].is_shown = page->has_section[item->section] =
                    true;
            }
        }
    }
}

static bool is_quoted(const struct page *page, const struct statement *own)
{
    for (size_t i = 0; i < page->account->item_count; i++) {
        const struct shown *item = &page->items[i];
        for (size_t k = 0; item->quoted > 0 && k < item->excerpt.count; k++) {
            const struct statement *other = &item->excerpt.at[k].statement;
            if (item->has_quote[k] && other->file == own->file &&
                other->first == own->first) {
                return true;
            }
        }
    }
    return false;
}

static int quotes_for(int weight)
{
    return weight == DECISIVE ? 10 : weight == LIKELY ? 6 : 2;
}

/* An item's further statements are worth less and less. False: none fits. */
static bool choose_quote(struct page *page)
{
    enum { DECAY = 12 };
    struct shown *best = NULL;
    size_t number = 0;
    int most = 0;
    for (size_t i = 0; i < page->account->item_count; i++) {
        struct shown *item = &page->items[i];
        int weight = (int)page->account->items[i].weight;
        for (size_t k = 0; k < item->excerpt.count; k++) {
            const struct quote *quote = &item->excerpt.at[k];
            int worth =
                quote->score * weight * weight * DECAY / (DECAY + item->quoted);
            if (quote->score >= SCORE_LEAST && worth > most &&
                item->quoted < quotes_for(weight) &&
                !is_quoted(page, &quote->statement) &&
                print_quote(page, quote, NULL) <= page->left) {
                best = item;
                number = k;
                most = worth;
            }
        }
    }
    if (best) {
        best->has_quote[number] = true;
        best->quoted++;
        page->left -= print_quote(page, &best->excerpt.at[number], NULL);
    }
    return best != NULL;
}

/* A lesser sentence is there for its code, and gives way if it has got none. */
static void drop_asides(struct page *page)
{
    const struct account *account = page->account;
    for (size_t i = 0; i < account->item_count; i++) {
        struct shown *item = &page->items[i];
        if (item->is_shown && item->quoted == 0 &&
            account->items[i].needs_code) {
            item->is_shown = false;
            item->excerpt.count = 0;
            page->left += wrap(account->items[i].sentence, 2, page->width,
                               SENTENCE_ROWS, NULL);
        }
    }
}

static void print_section(struct page *page, size_t section, FILE *to)
{
    const struct account *account = page->account;
    wrap(account->headings[section], 0, page->width, SENTENCE_ROWS, to);
    for (;;) {
        size_t next = ITEMS_MAX;
        for (size_t i = 0; i < account->item_count; i++) {
            if (page->items[i].is_shown &&
                account->items[i].section == section &&
                (next == ITEMS_MAX ||
                 account->items[i].order < account->items[next].order)) {
                next = i;
            }
        }
        if (next == ITEMS_MAX) {
            return;
        }
        struct shown *item = &page->items[next];
        item->is_shown = false;
        wrap(account->items[next].sentence, 2, page->width, SENTENCE_ROWS, to);
        for (size_t k = 0; k < item->excerpt.count; k++) {
            if (item->has_quote[k]) {
                print_quote(page, &item->excerpt.at[k], to);
            }
        }
    }
}

size_t account_print(const struct account *account, size_t rows, size_t width,
                     FILE *to)
{
    enum { WIDTH_LEAST = 40 };
    struct page *page = lab_xcalloc(1, sizeof(*page));

    page->account = account;
    page->code = account->sources->code;
    page->width = width > WIDTH_LEAST ? width : WIDTH_LEAST;
    page->left = rows;

    choose_sentences(page);
    for (size_t i = 0; i < account->item_count; i++) {
        if (page->items[i].is_shown) {
            excerpt_of(&page->items[i].excerpt, account->facts,
                       account->sources, account->items[i].aim);
        }
    }
    while (choose_quote(page)) {
    }
    drop_asides(page);
    while (choose_quote(page)) {
    }
    for (size_t i = 0; i < account->section_count; i++) {
        if (page->has_section[i]) {
            print_section(page, i, to);
        }
    }
    rows -= page->left;

    free(page);
    return rows;
}
