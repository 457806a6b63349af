/* fit.c - fits steps and an explanation into the rows that a screen has left.
 * Layer: tester/debug/why. See fit.h.
 *
 * choose() has the order in which the rows are spent. Each addition is tried by
 * printing the whole page. */
#include "tester/debug/why/fit.h"

#include <string.h>

#include "base/assert.h"
#include "tester/debug/why/listing.h"
#include "tester/util/terminal.h"

enum {
    WIDTH_LEAST = 48,
    SENTENCE_ROWS = 3,
    STEP_TAIL = 23,
    ROWS_PER_ITEM =
        5, /* with more items, each would get only one line of code */
};

enum { FEW = 3 }; /* quotes of an item */
enum { BEST_CONDITION = 1, ALL_CONDITIONS = (1 << CONDITIONS_MAX) - 1 };

enum form { LEFT_OUT, BRIEF, WHOLE }; /* of a remark */

struct page {
    const struct remarks *remarks;
    const struct retold *steps;
    const struct explanation *explanation;
    struct room room;

    size_t step_rows;    /* the most that one step may take */
    size_t first_detail; /* of the steps; earlier ones are left out */
    bool joins_steps;    /* into paragraphs */
    bool has_heading;    /* not if it would cost the only item its code */
    bool quotes_below;   /* the lab's own files have had their rows */
    enum form forms[REMARKS_MAX];
    bool has_condition[CONDITIONS_MAX];
    struct shown {
        bool is_shown;
        size_t sentence_rows, quoted;
        bool chosen[QUOTES_MAX];
    } items[ITEMS_MAX];
};

/* ---- Printing ------------------------------------------------------------*/

/* A text that is too long loses words at its end, or before the last `kept`
 * bytes: a step may end with the server to which it happens. */
static void print_cut(const char *prefix, const char *text, size_t kept,
                      struct room room, FILE *to)
{
    char line[SENTENCE_BYTES + 32];
    size_t all = strlen(text), size = all > kept ? all - kept : 0;
    const char *tail = text + size + strcspn(text + size, " ");

    snprintf(line, sizeof(line), "%s%s", prefix, text);
    while (size > 1 && terminal_rows(line, room.width) > room.rows) {
        while (--size > 1 && text[size] != ' ') {
        }
        snprintf(line, sizeof(line), "%s%.*s ...%s", prefix, (int)size, text,
                 tail);
    }
    fputs(line, to);
}

/* Print the steps from *next on that had begun at some time. */
static void print_steps(const struct page *page, size_t *next, uint64_t at,
                        FILE *to)
{
    const struct retold *steps = page->steps;
    bool has_begun = false;

    for (; *next < steps->count && steps->lines[*next].at <= at; ++*next) {
        const char *text = steps->lines[*next].text;
        if (steps->lines[*next].is_detail && *next < page->first_detail) {
            continue;
        }

        if (has_begun) {
            fputs(page->joins_steps ? "; " : "\n", to);
            text += page->joins_steps ? strspn(text, " ") : 0;
        }
        print_cut("", text, STEP_TAIL,
                  (struct room){page->step_rows, page->room.width}, to);
        has_begun = true;
    }
    fputs(has_begun ? "\n" : "", to);
}

/* Stores the shown items in the order of the run, and returns their number. */
static size_t sort_shown(const struct page *page, size_t sorted[ITEMS_MAX])
{
    const struct item *items = page->explanation->items;
    size_t count = 0;

    for (size_t i = 0; i < page->explanation->item_count; i++) {
        if (!page->items[i].is_shown) {
            continue;
        }
        size_t place = count++;
        for (; place > 0 && items[sorted[place - 1]].order > items[i].order;
             place--) {
            sorted[place] = sorted[place - 1];
        }
        sorted[place] = i;
    }
    return count;
}

static void print_conditions(const struct page *page, struct passages *to)
{
    const struct conditions *all = &page->explanation->conditions;
    const char *heading = "a hint from other seeds or tests, not a proof: "
                          "branches typical of failing runs\n";

    for (size_t i = 0; i < all->count; i++) {
        if (page->has_condition[i]) {
            fputs(heading, passage_begin(to, PASSAGE_PROSE));
            heading = "";
            listing_print_condition(&all->at[i], all->runs, page->room.width,
                                    passage_begin(to, PASSAGE_LISTING));
        }
    }
}

static void print_remarks(const struct page *page, FILE *to)
{
    for (size_t i = 0; i < page->remarks->count; i++) {
        const struct remark *remark = &page->remarks->at[i];
        if (page->forms[i] != LEFT_OUT) {
            fputs(page->forms[i] == WHOLE ? remark->whole : remark->brief, to);
        }
    }
}

/* The quote behind an item's first or second change; count: none is known. */
static size_t find_change(const struct excerpt *excerpt, size_t change)
{
    size_t i = 0;
    while (i < excerpt->count && !excerpt->at[i].makes_change[change]) {
        i++;
    }
    return i;
}

/* A sentence names no change whose statement is left out. */
static void write_sentence(char to[SENTENCE_BYTES], const struct item *item,
                           const struct shown *shown)
{
    size_t second = find_change(&item->excerpt, 1);
    struct clause span = item->second_change;

    if (second < item->excerpt.count && !shown->chosen[second]) {
        snprintf(to, SENTENCE_BYTES, "%.*s and more%s", (int)span.begin,
                 item->sentence, item->sentence + span.end);
    } else {
        memcpy(to, item->sentence, SENTENCE_BYTES);
    }
}

static void print_page(const struct page *page, struct passages *passages)
{
    const struct explanation *explanation = page->explanation;
    struct listing listing = {.width = page->room.width,
                              .foremost = &explanation->items[0].excerpt.at[0]};
    size_t sorted[ITEMS_MAX], count = sort_shown(page, sorted), next_step = 0;

    FILE *to = passage_begin(passages, PASSAGE_PROSE);
    print_remarks(page, to);
    if (page->has_heading && explanation->heading[0] != '\0' && count > 0) {
        fprintf(to, "%s\n", explanation->heading);
    }

    for (size_t i = 0; i < count; i++) {
        const struct item *item = &explanation->items[sorted[i]];
        size_t rows = page->items[sorted[i]].sentence_rows;
        char prefix[32] = "      ", sentence[SENTENCE_BYTES];
        write_sentence(sentence, item, &page->items[sorted[i]]);
        if (page->steps->count == 0) {
            snprintf(prefix, sizeof(prefix),
                     item->has_time ? "  at %.3f s " : "  ",
                     (double)item->at / 1e6);
        }

        to = passage_begin(passages, PASSAGE_PROSE);
        print_steps(page, &next_step, item->at, to);
        print_cut(prefix, sentence, 0, (struct room){rows, listing.width}, to);
        fputc('\n', to);
        listing_print(&listing, &item->excerpt, page->items[sorted[i]].chosen,
                      passage_begin(passages, PASSAGE_LISTING));
    }
    print_steps(page, &next_step, UINT64_MAX,
                passage_begin(passages, PASSAGE_PROSE));
    print_conditions(page, passages);
}

static void note_quotes(const struct page *page, struct passages *to)
{
    for (size_t i = 0; i < page->explanation->item_count; i++) {
        const struct excerpt *excerpt = &page->explanation->items[i].excerpt;
        for (size_t k = 0; page->items[i].is_shown && k < excerpt->count; k++) {
            const struct statement *own = &excerpt->at[k].statement;
            if (page->items[i].chosen[k]) {
                passages_note_quote(
                    to,
                    (struct quoted_lines){i, own->file, own->first, own->last});
            }
        }
    }
}

static size_t rows_of(const struct page *page)
{
    struct passages trial;
    passages_open(&trial);
    print_page(page, &trial);

    size_t rows = terminal_rows(passages_text(&trial), page->room.width);
    passages_close(&trial);
    return rows;
}

static bool fits(const struct page *page)
{
    return rows_of(page) <= page->room.rows;
}

/* ---- Choosing ------------------------------------------------------------*/

/* No step is ever left out. To leave room for the items, they lose the remarks
 * below them, and then share their rows. */
static void choose_steps(struct page *page)
{
    size_t rows = page->room.rows;
    size_t share =
        page->explanation->item_count > 0 && rows > 1 ? rows / 2 - 1 : rows;

    page->step_rows = SENTENCE_ROWS;
    while (page->first_detail < page->steps->count && rows_of(page) > share) {
        page->first_detail++;
    }
    page->joins_steps = rows_of(page) > share;
    page->step_rows = fits(page) ? SENTENCE_ROWS : 1;
    page->has_heading = rows_of(page) + ROWS_PER_ITEM < rows;
}

static bool is_quoted(const struct page *page, const struct statement *own)
{
    for (size_t i = 0; i < page->explanation->item_count; i++) {
        const struct excerpt *excerpt = &page->explanation->items[i].excerpt;
        for (size_t k = 0; page->items[i].is_shown && k < excerpt->count; k++) {
            const struct statement *other = &excerpt->at[k].statement;
            if (page->items[i].chosen[k] && other->file == own->file &&
                other->first <= own->last && own->first <= other->last) {
                return true;
            }
        }
    }
    return false;
}

static bool has_function(const struct shown *shown,
                         const struct excerpt *excerpt,
                         const struct quote *quote)
{
    for (size_t i = 0; i < excerpt->count; i++) {
        if (shown->chosen[i] && quotes_share_function(&excerpt->at[i], quote)) {
            return true;
        }
    }
    return false;
}

/* A lower lab's statement waits, unless it is marked, or the first wrong moment
 * lies wholly in such labs. */
static bool must_wait(const struct page *page, const struct item *item,
                      const struct quote *quote)
{
    bool has_own = false;
    for (size_t i = 0; i < item->excerpt.count; i++) {
        const struct quote *other = &item->excerpt.at[i];
        has_own |= !other->is_below && other->bearing <= LEADS_TO_EVENT;
    }
    return quote->is_below && !quote->is_marked && !page->quotes_below &&
           (has_own || item->part != WENT_WRONG);
}

/* Quote an item's next statement that fits, up to this bearing. */
static bool add_quote(struct page *page, size_t number, enum bearing last)
{
    const struct excerpt *excerpt = &page->explanation->items[number].excerpt;
    struct shown *shown = &page->items[number];
    bool is_turn = page->explanation->items[number].has_time;
    LAB_ASSERT(shown->is_shown && last < IS_INCIDENTAL);

    for (size_t i = 0; i < excerpt->count && excerpt->at[i].bearing <= last;
         i++) {
        const struct quote *quote = &excerpt->at[i];
        bool may_repeat = quote->is_marked || !is_turn;
        if (shown->chosen[i] ||
            must_wait(page, &page->explanation->items[number], quote) ||
            (!may_repeat && is_quoted(page, &quote->statement)) ||
            (last == RAN_BESIDE && shown->quoted > 0 &&
             !has_function(shown, excerpt, quote))) {
            continue;
        }

        shown->chosen[i] = true;
        if (fits(page)) {
            shown->quoted++;
            return true;
        }
        shown->chosen[i] = false;

        /* The callers of a crash must have no gap. */
        if (!is_turn && last < RAN_BESIDE) {
            return false;
        }
    }
    return false;
}

/* Give each shown item one more statement in turn, until it has `most`. */
static void add_quotes(struct page *page, enum bearing last, size_t most)
{
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (size_t i = 0; i < page->explanation->item_count; i++) {
            if (page->items[i].is_shown && page->items[i].quoted < most) {
                has_grown |= add_quote(page, i, last);
            }
        }
    }
}

/* The same, but no item gets a statement while another has a nearer one. */
static void add_near_quotes(struct page *page, enum bearing last, size_t most)
{
    for (enum bearing bearing = GUARDS_EVENT; bearing <= last; bearing++) {
        add_quotes(page, bearing, most);
    }
}

/* A crash has no turns, and each of its places takes few rows. */
static bool has_room_for_turn(const struct page *page)
{
    size_t turns = 0;
    for (size_t i = 0; i < page->explanation->item_count; i++) {
        const struct item *item = &page->explanation->items[i];
        turns += page->items[i].is_shown && item->has_time &&
                 !item->is_of_read && item->excerpt.count > 0;
    }
    return turns < 2 || turns < page->room.rows / ROWS_PER_ITEM;
}

/* Show an item with its first statement, even if that shortens its sentence.
 * If it names a change, it needs the statement behind that on the page.
 */
static void add_item(struct page *page, size_t number)
{
    enum { ROWS_LEAST = 2 };
    const struct item *item = &page->explanation->items[number];
    struct shown *shown = &page->items[number];
    size_t most = number == 0                ? SENTENCE_ROWS + 1
                  : item->part == WENT_WRONG ? SENTENCE_ROWS
                                             : ROWS_LEAST;

    size_t change = find_change(&item->excerpt, 0);
    bool adds_change = change < item->excerpt.count &&
                       !is_quoted(page, &item->excerpt.at[change].statement);

    /* That statement does not use up the item's share, unless it is the best.
     */
    shown->is_shown = true;
    if (adds_change) {
        shown->chosen[change] = true;
        shown->quoted = change == 0;
    }

    for (size_t rows = most; rows >= ROWS_LEAST; rows--) {
        shown->sentence_rows = rows;
        if (fits(page) &&
            (shown->quoted > 0 || add_quote(page, number, LEADS_TO_EVENT))) {
            return;
        }
    }

    shown->sentence_rows = most;
    shown->sentence_rows = fits(page) ? most : ROWS_LEAST;
    if (!fits(page) || (item->needs_code && !adds_change)) {
        *shown = (struct shown){.is_shown = false};
    }
}

/* A read shows its result and each condition that has let it return. */
static void add_first_item(struct page *page)
{
    if (page->explanation->item_count == 0) {
        return;
    }

    add_item(page, 0);
    if (page->items[0].is_shown && page->explanation->items[0].is_of_read) {
        add_quotes(page, MAKES_EVENT, FEW);
    }
}

static void add_items(struct page *page, enum part part)
{
    for (size_t i = 0; i < page->explanation->item_count; i++) {
        const struct item *item = &page->explanation->items[i];
        if (item->part == part && !page->items[i].is_shown &&
            (item->excerpt.count == 0 || has_room_for_turn(page))) {
            add_item(page, i);
        }
    }
}

/* Has an event or one of its conditions on the page read this write? */
static bool shows_value(const struct page *page, uint32_t write)
{
    bool shows = false;
    for (size_t i = 0; i < page->explanation->item_count; i++) {
        const struct excerpt *excerpt = &page->explanation->items[i].excerpt;
        for (size_t k = 0; k < excerpt->count; k++) {
            const struct quote *quote = &excerpt->at[k];
            shows |= page->items[i].chosen[k] &&
                     quote->bearing <= GUARDS_EVENT &&
                     (quote->loads[0] == write || quote->loads[1] == write);
        }
    }
    return shows;
}

static void add_input(struct page *page)
{
    for (size_t i = 0; i < page->explanation->item_count; i++) {
        uint32_t input = page->explanation->items[i].input;
        if (input > 0 && !page->items[i].is_shown && shows_value(page, input)) {
            add_item(page, i);
            return;
        }
    }
}

/* Is a condition's way clearly more common in failing runs? */
static bool is_clear(const struct conditions *all, size_t number)
{
    enum { PERCENT = 180 };
    struct run_counts took = all->at[number].took;
    return PERCENT * took.passing * all->runs.failing <=
           100 * took.failing * all->runs.passing;
}

static bool quotes_function(const struct page *page, const struct quote *quote)
{
    for (size_t i = 0; i < page->explanation->item_count; i++) {
        if (has_function(&page->items[i], &page->explanation->items[i].excerpt,
                         quote)) {
            return true;
        }
    }
    return false;
}

/* The conditions that come before earlier moments, as bits: those that are
 * clear, and in a function that the page does not show yet. */
static unsigned urgent_conditions(const struct page *page)
{
    const struct conditions *all = &page->explanation->conditions;
    unsigned urgent = 0;
    for (size_t i = 0; i < all->count; i++) {
        if (is_clear(all, i) && !quotes_function(page, &all->at[i].quote)) {
            urgent |= 1U << i;
        }
    }
    return urgent;
}

static bool lacks_remark(const struct page *page)
{
    bool lacks = false;
    for (size_t i = 0; i < page->remarks->count; i++) {
        lacks |= page->remarks->at[i].weight < LIES_BESIDE &&
                 page->forms[i] == LEFT_OUT;
    }
    return lacks;
}

/* No hint appears while a fact about the failure has found no room. */
static void add_conditions(struct page *page, unsigned wanted)
{
    wanted = lacks_remark(page) ? 0 : wanted;
    for (size_t i = 0; i < page->explanation->conditions.count; i++) {
        if (!page->has_condition[i] && (wanted >> i & 1)) {
            page->has_condition[i] = true;
            page->has_condition[i] = fits(page);
        }
    }
}

/* They yield to whatever has decided the wrong moments, and also to its inputs
 * unless no passing run has gone their way. */
static void add_urgent_conditions(struct page *page)
{
    if (urgent_conditions(page) == 0) {
        return;
    }

    add_near_quotes(page, ANSWERS_TEST, QUOTES_MAX);
    if (page->explanation->conditions.at[0].took.passing == 0) {
        add_conditions(page, urgent_conditions(page) & BEST_CONDITION);
    }

    add_quotes(page, SETS_INPUT, FEW);
    add_conditions(page, urgent_conditions(page));
}

/* Show the remarks of one weight in this form, as far as they fit. */
static void add_remarks(struct page *page, enum weight weight, enum form form)
{
    for (size_t i = 0; i < page->remarks->count; i++) {
        enum form before = page->forms[i];
        if (page->remarks->at[i].weight == weight && before < form) {
            page->forms[i] = form;
            page->forms[i] = fits(page) ? form : before;
        }
    }
}

/* Join the steps if that makes room for a better statement of the first item.
 */
static void add_first_quotes(struct page *page)
{
    struct page joined = *page;
    joined.joins_steps = true;
    add_near_quotes(&joined, ANSWERS_TEST, FEW);
    add_near_quotes(page, ANSWERS_TEST, FEW);

    for (size_t i = 0; i < QUOTES_MAX; i++) {
        if (page->items[0].chosen[i] != joined.items[0].chosen[i]) {
            *page = joined.items[0].chosen[i] ? joined : *page;
            return;
        }
    }
}

static void choose(struct page *page)
{
    choose_steps(page);
    add_remarks(page, NAMES_CAUSE, BRIEF);
    add_first_item(page);
    add_remarks(page, CONCERNS_FAILURE, BRIEF);

    add_items(page, WENT_WRONG);
    add_first_quotes(page);
    add_urgent_conditions(page);

    add_quotes(page, SETS_INPUT, FEW);
    add_quotes(page, LEADS_TO_EVENT, FEW);
    add_items(page, CAME_BEFORE);
    add_near_quotes(page, SETS_INPUT, QUOTES_MAX);
    add_input(page);
    add_quotes(page, GUARDS_CALL, QUOTES_MAX);

    add_remarks(page, NAMES_CAUSE, WHOLE);
    add_remarks(page, LIES_BESIDE, BRIEF);
    add_conditions(page, ALL_CONDITIONS);
    add_quotes(page, LEADS_TO_EVENT, QUOTES_MAX);
    add_items(page, BACKGROUND);
    add_quotes(page, RAN_BESIDE, QUOTES_MAX);

    page->quotes_below = true;
    add_quotes(page, LEADS_TO_EVENT, QUOTES_MAX);
    add_remarks(page, CONCERNS_FAILURE, WHOLE);
    add_remarks(page, LIES_BESIDE, WHOLE);
}

void fit_print(const struct remarks *remarks, const struct retold *steps,
               const struct explanation *explanation, struct room room,
               struct passages *to)
{
    struct page page = {.remarks = remarks,
                        .steps = steps,
                        .explanation = explanation,
                        .room = room};
    page.room.width = room.width > WIDTH_LEAST ? room.width : WIDTH_LEAST;

    choose(&page);
    print_page(&page, to);
    note_quotes(&page, to);
}
