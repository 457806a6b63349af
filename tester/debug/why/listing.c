/* listing.c - prints chosen statements as a compiler quotes code.
 * Layer: tester/debug/why. See listing.h.
 *
 *           in apply_write(), kvraft.c:
 *        41 | if (seq >= row->number)  // number is 3
 *    > ..48 |     bytes_append(&pair->value, value);
 *
 * Two dots stand for a gap, and the arrow for a statement that did the damage.
 */
#include "tester/debug/why/listing.h"

#include <string.h>

#include "tester/util/text.h"

enum { GUTTER = 12, HANGING = 4, INDENT_MOST = 16, STATEMENT_ROWS = 3 };

/* The quotes of an excerpt that are still to be printed. */
struct choice {
    const struct excerpt *excerpt;
    bool has[QUOTES_MAX];
};

bool quotes_share_function(const struct quote *one, const struct quote *other)
{
    return one->statement.file == other->statement.file &&
           strcmp(one->function, other->function) == 0;
}

/* ---- One statement -------------------------------------------------------*/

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

/* Print a list of values in comments, and break it only after its commas. A
 * value that is too long for a row is left out, since a cut one would be false.
 */
static void print_list(const char *list, size_t indent, size_t width, FILE *to)
{
    size_t room = width - GUTTER - indent - strlen("// ");
    while (*list != '\0') {
        size_t size = 0, next = strcspn(list, ",");
        while (next <= room && size < next) {
            size = next;
            next += list[next] == ',' ? 1 + strcspn(list + next + 1, ",") : 0;
        }

        if (size > 0) {
            fprintf(to, "%*s | %*s// %.*s\n", GUTTER - 3, "", (int)indent, "",
                    (int)size, list);
        }
        list += size > 0 ? size : next;
        list += strspn(list, ", ");
    }
}

/* `read` has the values of a crash, which take as many rows as they need. */
static void print_quote(const struct listing *listing,
                        const struct quote *quote, const char *read,
                        size_t indent, bool follows_gap, FILE *to)
{
    size_t width = listing->width;
    char number[16], gutter[24], values[sizeof(quote->values) + 8];
    char row[STATEMENT_BYTES + sizeof(values) + 2];
    snprintf(number, sizeof(number), "%s%u", follows_gap ? ".." : "",
             quote->statement.first % 100000);
    snprintf(gutter, sizeof(gutter), "%c %7s", quote->is_marked ? '>' : ' ',
             number);
    snprintf(values, sizeof(values), "// %s", read[0] ? read : quote->values);

    const char *rest = quote->statement.text;
    for (int i = 1;
         i < STATEMENT_ROWS && GUTTER + indent + strlen(rest) > width; i++) {
        rest = print_row(gutter, indent, rest, width, false, to);
        gutter[0] = '\0';
        indent += i == 1 ? HANGING : 0;
    }

    snprintf(row, sizeof(row), "%s  %s", rest, values);
    bool has_values = read[0] != '\0' || quote->values[0] != '\0';
    bool fits = has_values && GUTTER + indent + strlen(row) <= width;
    print_row(gutter, indent, fits ? row : rest, width, true, to);

    bool gets_row = quote->is_unreadable || quote == listing->foremost;
    if (read[0] != '\0' && !fits) {
        print_list(read, indent, width, to);
    } else if (gets_row && !fits && has_values) {
        print_row("", indent, values, width, true, to);
    }
}

void listing_print_condition(const struct condition *condition,
                             struct run_counts runs, size_t width, FILE *to)
{
    const struct quote *quote = &condition->quote;
    fprintf(to, "  in %s(), %s: %u of %u failing and %u of %u passing\n",
            quote->function, quote->file, condition->took.failing, runs.failing,
            condition->took.passing, runs.passing);
    print_quote(&(struct listing){.width = width, .foremost = quote}, quote, "",
                0, false, to);
}

/* ---- The values of a crash -----------------------------------------------*/

static void print_heading(const struct excerpt *excerpt,
                          const struct quote *any, size_t width, FILE *to)
{
    char arguments[sizeof(any->values)] = "";
    struct text text = TEXT_IN(arguments);
    for (size_t i = 0; i < excerpt->count; i++) {
        if (quotes_share_function(&excerpt->at[i], any)) {
            crash_values_put(&text, &excerpt->values, &excerpt->at[i].statement,
                             true);
        }
    }

    int used = fprintf(to, "      in %s(), %s:", any->function, any->file);
    bool fits = (size_t)used + strlen("  // ") + strlen(arguments) <= width;
    if (fits && arguments[0] != '\0') {
        fprintf(to, "  // %s", arguments);
    }
    fputc('\n', to);
    print_list(fits ? "" : arguments, 0, width, to);
}

/* ---- One function --------------------------------------------------------*/

/* The first chosen quote after a line, in the function of another; or NULL. */
static const struct quote *next_in(const struct choice *choice,
                                   const struct quote *other, uint32_t line)
{
    const struct quote *next = NULL;
    for (size_t i = 0; i < choice->excerpt->count; i++) {
        const struct quote *quote = &choice->excerpt->at[i];
        if (choice->has[i] && quotes_share_function(quote, other) &&
            quote->statement.first > line &&
            (!next || quote->statement.first < next->statement.first)) {
            next = quote;
        }
    }
    return next;
}

/* Without the unlock, two lines would seem to be in one critical section. */
static void add_unlocks(struct choice *choice)
{
    for (size_t i = 0; i < choice->excerpt->count; i++) {
        const struct quote *quote = &choice->excerpt->at[i];
        uint32_t line = quote->statement.first;
        if (quote->statement.kind == STATEMENT_UNLOCK &&
            next_in(choice, quote, line)) {
            choice->has[i] |= next_in(choice, quote, 0)->statement.first < line;
        }
    }
}

static void print_function(struct listing *listing, struct choice *choice,
                           const struct quote *any, FILE *to)
{
    const struct quote *first = next_in(choice, any, 0);
    size_t margin = SIZE_MAX;
    for (const struct quote *quote = first; quote;
         quote = next_in(choice, any, quote->statement.first)) {
        margin =
            quote->statement.indent < margin ? quote->statement.indent : margin;
    }

    if (!listing->named || !quotes_share_function(listing->named, any)) {
        print_heading(choice->excerpt, any, listing->width, to);
        listing->named = any;
    }

    uint32_t last = 0;
    for (const struct quote *quote = first; quote;
         quote = next_in(choice, any, quote->statement.first)) {
        size_t indent = quote->statement.indent - margin;
        char read[sizeof(quote->values)] = "";
        crash_values_put(&TEXT_IN(read), &choice->excerpt->values,
                         &quote->statement, false);
        print_quote(listing, quote, read,
                    indent < INDENT_MOST ? indent : INDENT_MOST,
                    last > 0 && quote->statement.first > last + 1, to);
        last = quote->statement.last;
    }

    for (size_t i = 0; i < choice->excerpt->count; i++) {
        choice->has[i] &= !quotes_share_function(&choice->excerpt->at[i], any);
    }
}

/* ---- An excerpt ----------------------------------------------------------*/

static const struct quote *earliest(const struct choice *choice)
{
    const struct quote *first = NULL;
    for (size_t i = 0; i < choice->excerpt->count; i++) {
        const struct quote *quote = &choice->excerpt->at[i];
        if (choice->has[i] && (!first || quote->began < first->began)) {
            first = quote;
        }
    }
    return first;
}

void listing_print(struct listing *listing, const struct excerpt *excerpt,
                   const bool chosen[QUOTES_MAX], FILE *to)
{
    struct choice choice = {.excerpt = excerpt};
    memcpy(choice.has, chosen, sizeof(choice.has));
    add_unlocks(&choice);

    for (const struct quote *quote; (quote = earliest(&choice));) {
        print_function(listing, &choice, quote, to);
    }
}
