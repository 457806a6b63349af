/* excerpt.c - the statements that a turn has run, and what each has done.
 * Layer: tester/debug/follow. See excerpt.h. */
#include "tester/debug/follow/excerpt.h"

#include <stdlib.h>

#include "base/assert.h"
#include "tester/debug/follow/nearness.h"
#include "tester/debug/follow/runs.h"
#include "tester/util/text.h"

enum { LABEL_BYTES = 28 };

/* What is known of one call of a function. */
struct activation {
    bool is_on_path; /* it was on the stack at the anchor, or is outermost */
    bool loops, calls, stores;
    size_t latest; /* 1 + the quote that it ran last */
};

/* What is known of one statement. Its callees' loads and stores count too. */
struct tally {
    bool is_anchor, calls, calls_anchor, is_joined, is_blurred;
    bool reads_state, changes_state, uses_field, reads_capacity;
    bool is_of_peer; /* its values are those for the aim's peer, and stay */
};

struct reading {
    const struct facts *facts;
    const struct source_lines *sources;
    struct aim aim;
    struct runs runs;
    struct excerpt *excerpt;
    struct tally tallies[QUOTES_MAX];
    struct activation *frames;
};

/* ---- Quotes --------------------------------------------------------------*/

struct quote quote_at(const struct source_lines *sources,
                      const struct code_row *row, struct statement statement)
{
    struct quote quote = {.statement = statement,
                          .row = (uint32_t)(row - sources->code->rows)};
    text_put(&TEXT_IN(quote.function), "%s",
             sources->code->functions[row->function]);
    text_put(&TEXT_IN(quote.file), "%s",
             code_file_name(sources->code, row->file));
    return quote;
}

static void note_run(struct excerpt *excerpt,
                     const struct source_lines *sources,
                     const struct code_row *row)
{
    size_t number = (size_t)(row - sources->code->rows);
    excerpt->rows_run[number / 8] |= 1U << number % 8;
}

struct quote *excerpt_add(struct excerpt *excerpt,
                          const struct source_lines *sources,
                          const struct code_row *row,
                          struct statement statement)
{
    if (excerpt->count == QUOTES_MAX) {
        return NULL;
    }

    struct quote *quote = &excerpt->at[excerpt->count++];
    *quote = quote_at(sources, row, statement);
    note_run(excerpt, sources, row);
    return quote;
}

static int by_bearing(const void *a, const void *b)
{
    const struct quote *one = a, *other = b;
    if (one->bearing != other->bearing) {
        return one->bearing < other->bearing ? -1 : 1;
    }
    return (one->ran < other->ran) - (one->ran > other->ran);
}

void excerpt_sort(struct excerpt *excerpt)
{
    qsort(excerpt->at, excerpt->count, sizeof(excerpt->at[0]), by_bearing);
}

/* Returns the number of the quote that has a row, or the excerpt's count. */
static size_t find_quote(const struct excerpt *excerpt,
                         const struct code_row *row)
{
    for (size_t i = excerpt->count; i-- > 0;) {
        const struct statement *known = &excerpt->at[i].statement;
        if (known->file == row->file && known->first <= row->line &&
            row->line <= known->last) {
            return i;
        }
    }
    return excerpt->count;
}

/* The quote has last run at this position. */
static void place_quote(const struct reading *in, struct quote *quote,
                        uint32_t position)
{
    const struct run *run = &in->runs.at[position];
    quote->ran = position;
    quote->frame = run->frame;

    if (run->caller > 0) {
        const struct run *caller = &in->runs.at[run->caller - 1];
        quote->caller = (typeof(quote->caller)){
            caller->frame, caller->row->line, caller->row->file};
    }
}

/* Like find_quote(), but it adds a missing statement if that can be quoted. */
static size_t quote_of(struct reading *in, size_t run)
{
    const struct code_row *row = in->runs.at[run].row;
    size_t number = find_quote(in->excerpt, row);
    if (number < in->excerpt->count) {
        return number;
    }

    struct statement statement =
        statement_at(in->sources, row->file, row->line);
    struct quote *quote =
        statement.kind == STATEMENT_ROUTINE
            ? NULL
            : excerpt_add(in->excerpt, in->sources, row, statement);
    if (quote) {
        quote->began = (uint32_t)run;
        quote->is_below = in->sources->is_below[row->file];
        place_quote(in, quote, (uint32_t)run);
    }
    return number;
}

/* ---- What each statement has done ----------------------------------------*/

static const struct field_facts *field_of(const struct facts *facts,
                                          uint32_t write)
{
    return &facts->fields[cell_of(facts, write)->field];
}

static bool is_number(const struct journal_write *write)
{
    return write->value.kind != VALUE_NONE && !(write->flags & WRITE_IS_BYTES);
}

static void count_load(struct reading *in, size_t number, uint32_t load)
{
    const struct facts *facts = in->facts;
    const struct field_facts *field = field_of(facts, load);
    struct tally *tally = &in->tallies[number];
    uint32_t *loads = in->excerpt->at[number].loads;

    tally->uses_field |= cell_of(facts, load)->field == in->aim.field;
    tally->reads_capacity |= field->is_capacity;

    uint32_t writer = write_at(facts, load)->turn;
    bool is_constant =
        !field->changes &&
        (writer == 0 || turn_at(facts, writer)->kind == TURN_MAKE);
    if (!is_constant && !field->is_capacity &&
        is_number(write_at(facts, load)) &&
        write_at(facts, loads[0])->cell != write_at(facts, load)->cell) {
        loads[loads[0] != 0] = load;
    }
}

static bool has_read_peer(const struct reading *in, const struct quote *quote)
{
    const struct journal_cell *cell = cell_of(in->facts, quote->loads[0]);
    return in->facts->trace->names.at[cell->name].index_count == 1 &&
           cell->indexes[0] + 1 == in->aim.peer;
}

/* A statement that runs again shows only its last values, or those for the
 * aim's peer. */
static void count_run(struct reading *in, size_t number, uint32_t position)
{
    const struct run *run = &in->runs.at[position];
    struct quote *quote = &in->excerpt->at[number];
    struct tally *tally = &in->tallies[number];
    struct activation *frame = &in->frames[run->frame];

    if (frame->latest != number + 1) {
        tally->is_of_peer = has_read_peer(in, quote);
        quote->store = 0;
    }
    if (frame->latest != number + 1 && !tally->is_of_peer) {
        memset(quote->loads, 0, sizeof(quote->loads));
    }
    frame->latest = number + 1;
    frame->loops |= quote->statement.kind == STATEMENT_LOOP ||
                    text_begins_with(quote->statement.text, "while");

    quote->began = quote->frame == run->frame ? quote->began : position;
    place_quote(in, quote, position);
    quote->changes_state |= run->write > 0;
    tally->uses_field |= run->writes_field;
    tally->is_blurred |= run->is_blurred;

    /* Only after a store is it certain which line has made the change. */
    if (run->is_store && is_number(write_at(in->facts, run->write))) {
        quote->store = run->write;
    }
    if (run->load > 0 && !tally->is_of_peer) {
        count_load(in, number, run->load);
    }
}

/* Credit a run's load and store to its own statement and to all its callers. */
static void count_callers(struct reading *in, uint32_t position)
{
    const struct run *own = &in->runs.at[position];
    const struct field_facts *loaded = field_of(in->facts, own->load);
    bool reads =
        loaded->is_state && (loaded->is_replicated || !in->aim.is_execution);

    for (uint32_t at = position + 1; at > 0; at = in->runs.at[at - 1].caller) {
        const struct run *run = &in->runs.at[at - 1];
        struct activation *frame = &in->frames[run->frame];
        size_t number = find_quote(in->excerpt, run->row);

        frame->calls |= run != own;
        frame->stores |= own->write > 0 || own->is_store;
        frame->is_on_path |=
            run->caller == 0 || in->runs.at[run->caller - 1].is_stale;
        if (number < in->excerpt->count) {
            in->tallies[number].calls |= run != own;
            in->tallies[number].reads_state |= reads;
            in->tallies[number].changes_state |= own->write > 0;
        }
    }
}

static void count_anchor(struct reading *in, struct author_run anchor)
{
    for (size_t at = anchor.run + 1; at > 0; at = in->runs.at[at - 1].caller) {
        size_t number = quote_of(in, at - 1);
        bool is_own = at == anchor.run + 1;

        in->frames[in->runs.at[at - 1].frame].is_on_path = true;
        if (number < in->excerpt->count) {
            in->tallies[number].is_anchor |= is_own;
            in->tallies[number].calls_anchor |= !is_own;
            in->excerpt->at[number].is_marked |=
                is_own && anchor.is_certain && in->aim.is_damage;
        }
    }
}

/* An early exit reads best beside its condition. */
static void join_jumps(struct reading *in)
{
    struct excerpt *excerpt = in->excerpt;
    for (size_t i = 0; i < excerpt->count; i++) {
        struct statement *condition = &excerpt->at[i].statement;
        for (size_t k = 0;
             condition->kind >= STATEMENT_DISPATCH && k < excerpt->count; k++) {
            const struct statement *jump = &excerpt->at[k].statement;
            if (jump->kind == STATEMENT_JUMP && jump->file == condition->file &&
                jump->first == condition->last + 1 &&
                text_ends_with(condition->text, ")") &&
                excerpt->at[k].ran > excerpt->at[i].ran) {
                size_t size = strlen(condition->text);
                text_put(&(struct text){condition->text + size,
                                        condition->text + STATEMENT_BYTES},
                         " %s", jump->text);
                condition->last = jump->last;
                in->tallies[k].is_joined = true;
            }
        }
    }
}

/* ---- Bearings ------------------------------------------------------------*/

/* Does the text assign to a member of a message such as {term:2, ok:true}? */
static bool fills_member(const char *text, const char *message)
{
    char name[CELL_BYTES];
    for (const char *at = message; at && (at = strpbrk(at, "{ "));) {
        at++;
        snprintf(name, sizeof(name), ".%.*s%s", (int)strcspn(at, ": "), at,
                 text_begins_with(text, "LIST_") ? ", " : " = ");
        const char *found = strstr(text, name + 1);
        if (found && found > text && strchr(".>", found[-1])) {
            return true;
        }
    }
    return false;
}

/* The changes of a make function are found only when it has returned, so only
 * its text shows which statements are about the aim's variable. */
static bool names_field(const struct reading *in, const char *text)
{
    const struct journal *trace = in->facts->trace;
    bool is_make = turn_at(in->facts, in->aim.turn)->kind == TURN_MAKE;

    for (uint32_t i = 1; is_make && i < trace->names.count; i++) {
        if (in->aim.field > 0 && trace->names.at[i].field == in->aim.field) {
            const char *name = journal_name(trace, i),
                       *dot = strrchr(name, '.');
            return has_word(text, dot ? dot + 1 : name);
        }
    }
    return false;
}

/* Calls of the labs' interfaces that every solution makes in the same way. */
static bool is_boilerplate(const struct reading *in, const char *text)
{
    bool is_entry = turn_at(in->facts, in->aim.turn)->kind == TURN_ENTRY;
    return strstr(text, "free(") || strstr(text, "pthread_") ||
           strstr(text, "raft_make(") ||
           (is_entry &&
            (strstr(text, "is_snapshot") || strstr(text, "max_raft_state") ||
             strstr(text, "persister_")));
}

/* Does it only search for an equal element, or return a value to its caller? */
static bool is_lookup(const struct activation *frame,
                      const struct statement *statement)
{
    const char *text = statement->text;
    if (frame->is_on_path || frame->stores) {
        return false;
    }
    if (text_begins_with(text, "return ")) {
        return !statement_decides(statement) || strchr(text, '?') ||
               frame->loops;
    }

    bool is_choice = text_begins_with(text, "if") &&
                     (strstr(text, "&&") || strstr(text, "||") ||
                      strstr(text, " < ") || strstr(text, " > "));
    return frame->loops && !frame->calls && !is_choice;
}

static enum bearing bearing_of(const struct reading *in, size_t number)
{
    const struct tally *tally = &in->tallies[number];
    const struct quote *quote = &in->excerpt->at[number];
    const struct activation *frame = &in->frames[quote->frame];
    const char *text = quote->statement.text;
    bool is_data = in->aim.style == AIM_DATA;
    /* The line that hands data on says less than those that have prepared it.
     */
    bool hands_on = in->aim.message || (is_data && in->aim.field > 0);
    bool decides = statement_decides(&quote->statement);
    bool packs = is_data && strstr(text, in->aim.message ? " PACK(" : "PACK(");

    if (quote->is_marked ||
        (packs && restores(turn_at(in->facts, in->aim.turn))) ||
        (tally->is_anchor && in->aim.style != AIM_GUARDS && !hands_on)) {
        return MAKES_EVENT;
    }
    if (tally->is_joined || tally->reads_capacity ||
        quote->statement.kind == STATEMENT_UNLOCK) {
        return IS_INCIDENTAL;
    }
    bool changes_for_step = in->aim.shows_changes && frame->is_on_path &&
                            tally->changes_state && !tally->calls_anchor;
    if (tally->uses_field || names_field(in, text) || packs ||
        changes_for_step ||
        (!tally->changes_state && fills_member(text, in->aim.message))) {
        return SUPPLIES_DATA;
    }
    if (in->aim.shows_changes && quote->changes_state) {
        return SETS_INPUT;
    }
    if (is_boilerplate(in, text) || is_lookup(frame, &quote->statement)) {
        return RAN_BESIDE;
    }
    /* The changes of a make function are found only when it has returned. */
    bool is_make = turn_at(in->facts, in->aim.turn)->kind == TURN_MAKE;
    bool moves_data = tally->reads_state || tally->changes_state ||
                      (is_make && tally->calls && frame->is_on_path);
    bool prepares_step = in->aim.row && frame->is_on_path && quote->store > 0;
    if (is_data ? moves_data
                : (decides && tally->reads_state) || prepares_step) {
        return USES_STATE;
    }
    if (decides) {
        return DECIDES;
    }
    if (tally->changes_state || tally->calls_anchor || tally->is_anchor) {
        return LEADS_TO_EVENT;
    }
    return RAN_BESIDE;
}

/* ---- Values --------------------------------------------------------------*/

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

/* What a statement has stored, or what a decision has read. */
static void write_values(const struct reading *in, size_t number)
{
    const struct tally *tally = &in->tallies[number];
    struct quote *quote = &in->excerpt->at[number];
    struct text to = TEXT_IN(quote->values);

    if (tally->is_blurred) {
        return;
    }
    if (quote->store > 0) {
        put_value(&to, in->facts, quote->store, "becomes");
        return;
    }

    bool matters = statement_decides(&quote->statement) ||
                   quote->bearing <= SETS_INPUT || in->aim.has_all_values;
    for (size_t i = 0; matters && i < QUOTE_LOADS && quote->loads[i] > 0; i++) {
        text_put(&to, "%s", i > 0 ? ", " : "");
        put_value(&to, in->facts, quote->loads[i], "is");
    }
}

/* ---- The part of the turn ------------------------------------------------*/

/* The first run from `first` on that has one of two words; SIZE_MAX: none has.
 */
static size_t find_run(const struct reading *in, size_t first, const char *word,
                       const char *other)
{
    for (size_t i = first; i < in->runs.count; i++) {
        const struct run *run = &in->runs.at[i];
        struct statement statement =
            statement_at(in->sources, run->row->file, run->row->line);
        if (!run->is_stale &&
            (strstr(statement.text, word) || strstr(statement.text, other))) {
            return i;
        }
    }
    return SIZE_MAX;
}

/* A make function restores between its first look at the persister and the
 * start of its Raft or threads. An entry's own work ends with that look, and
 * the making of a snapshot follows. Returns the first run that counts. */
static size_t narrow(const struct reading *in, size_t *end)
{
    const struct turn *turn = turn_at(in->facts, in->aim.turn);
    size_t disk = turn->kind == TURN_MAKE || turn->snapshot.order > 0
                      ? find_run(in, 0, "persister_", "max_raft_state")
                      : SIZE_MAX;
    if (disk >= *end) {
        return 0;
    }

    if (turn->kind == TURN_MAKE) {
        disk = find_run(in, disk, "persister_snapshot", "persister_read");
        size_t start = find_run(in, disk, "raft_make(", "pthread_create(");
        *end = start < *end ? start : *end;
        return disk < *end ? disk : 0;
    }

    *end = in->aim.anchor > 0 ? *end : disk + 1;
    return in->aim.anchor == turn->snapshot.order ? disk : 0;
}

static struct author_run find_anchor(const struct reading *in)
{
    const struct code_row *row = in->aim.row;
    for (size_t i = in->runs.count; row && i-- > 0;) {
        const struct code_row *own = in->runs.at[i].row;
        if (own->file == row->file && own->line == row->line) {
            return (struct author_run){i, .is_certain = true};
        }
    }

    /* A blurred change is found only at the turn's end, whichever line made it.
     */
    struct author_run found =
        run_behind(&in->runs, in->sources, in->aim.anchor, in->aim.word);
    if (found.run != SIZE_MAX && in->runs.at[found.run].is_blurred &&
        in->aim.is_write) {
        found.run = SIZE_MAX;
    }
    return found;
}

static void read_turn(struct reading *in)
{
    struct author_run anchor = find_anchor(in);
    size_t end = anchor.run != SIZE_MAX ? anchor.run + 1 : in->runs.count;
    size_t first = narrow(in, &end);
    LAB_ASSERT(first <= end && end <= in->runs.count);

    for (size_t i = first; i < end; i++) {
        const struct run *run = &in->runs.at[i];
        if (run->is_stale || run->until < in->aim.from) {
            continue;
        }

        size_t number = quote_of(in, i);
        if (number < in->excerpt->count) {
            count_run(in, number, (uint32_t)i);
            count_callers(in, (uint32_t)i);
        }
    }

    if (anchor.run != SIZE_MAX) {
        count_anchor(in, anchor);
    }
}

void excerpt_of(struct excerpt *excerpt, const struct facts *facts,
                const struct source_lines *sources, struct aim aim)
{
    struct reading in = {
        .facts = facts,
        .sources = sources,
        .aim = aim,
        .runs = runs_of(facts, sources, aim.turn, aim.field),
        .excerpt = excerpt,
    };
    in.frames = lab_xcalloc(in.runs.frame_count + 1, sizeof(*in.frames));
    excerpt->count = excerpt->values.count = 0;

    memset(excerpt->rows_run, 0, sizeof(excerpt->rows_run));
    for (uint32_t i = 0; i < in.runs.count; i++) {
        if (!in.runs.at[i].is_stale) {
            note_run(excerpt, sources, in.runs.at[i].row);
        }
    }

    read_turn(&in);
    join_jumps(&in);
    for (size_t i = 0; i < excerpt->count; i++) {
        excerpt->at[i].bearing = bearing_of(&in, i);
    }

    nearness_assign(excerpt, aim.style == AIM_DATA || aim.shows_changes);
    for (size_t i = 0; i < excerpt->count; i++) {
        write_values(&in, i);
    }
    excerpt_sort(excerpt);

    free(in.frames);
    free(in.runs.at);
}
