/* listing.c - prints chosen statements as a compiler quotes code.
 * Layer: tester/debug/follow. See listing.h.
 *
 *           in first_time(), table.h:
 *        41 | if (row == NULL)
 *    > ..48 | if (seq <= row->number) return false;  // number is 3
 *
 * Two dots mark a gap, and the arrow marks the statement that ranks highest of
 * those that have values or to which the sentence leads. */
#include "tester/debug/follow/listing.h"

#include <string.h>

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

void listing_print(struct listing *listing, const struct excerpt *excerpt,
                   FILE *to)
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
