/* functions.c - lists the whole functions that ran in an explanation's items.
 * Layer: tester/debug/follow. See functions.h. */
#include "tester/debug/follow/functions.h"

#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/util/text.h"

enum {
    LINES_MOST = 5000, /* of all functions together */
    HEAD_LINES = 8,    /* between a function's name and its first instruction */
};

struct listing {
    struct listed_code *code;
    const struct source_lines *sources;
    size_t line_count;

    const struct item *item;
    bool is_listed[CODE_FUNCTIONS]; /* for that item */
};

struct extent {
    uint16_t file;
    uint32_t first, last;
};

/* ---- Where a function stands ---------------------------------------------*/

/* As in "Raft::on_vote", which a class may define as "on_vote". */
static const char *own_name(const char *name)
{
    const char *colon = strrchr(name, ':');
    return colon ? colon + 1 : name;
}

/* False: its name is not there, as for a lambda, or a function that a macro has
 * written. The extent then begins at its first instruction. */
static bool find_extent(const struct source_lines *sources,
                        const struct code_row *any, struct extent *extent)
{
    const struct code_map *code = sources->code;
    *extent = (struct extent){.file = any->file};

    /* Inlined code has lines above the function's entry. */
    for (const struct code_row *row = code->rows;
         row < code->rows + code->row_count; row++) {
        if (row->function == any->function && row->file == any->file &&
            row->line > 0) {
            extent->first = extent->first > 0 ? extent->first : row->line;
            extent->last = row->line > extent->last ? row->line : extent->last;
        }
    }

    const char *name = own_name(code->functions[any->function]);
    for (uint32_t line = extent->first;
         line > 0 && extent->first - line < HEAD_LINES; line--) {
        OWNED char *text = source_line(sources, any->file, line);
        if (has_word(text, name)) {
            extent->first = line;
            return true;
        }
    }
    return false;
}

/* ---- What its lines have done --------------------------------------------*/

static struct listed_line *line_in(struct listed_function *function,
                                   uint16_t file, uint32_t line)
{
    bool is_inside = file == function->file_number && line >= function->first &&
                     line - function->first < function->count;
    return is_inside ? &function->lines[line - function->first] : NULL;
}

/* A statement runs as a whole, although some of its lines have no code. */
static void note_runs(const struct listing *in,
                      struct listed_function *function, uint16_t number)
{
    const struct code_map *code = in->sources->code;
    for (uint32_t i = 0; i < code->row_count; i++) {
        const struct code_row *row = &code->rows[i];
        if (row->function != number ||
            !excerpt_has_run(&in->item->excerpt, i)) {
            continue;
        }

        struct statement statement =
            statement_at(in->sources, row->file, row->line);
        for (uint32_t k = statement.first; k <= statement.last; k++) {
            struct listed_line *line = line_in(function, row->file, k);
            if (line) {
                line->has_run = true;
            }
        }
    }
}

/* A line keeps the first values that it gets. */
static void note_values(struct listed_function *function,
                        const struct excerpt *excerpt)
{
    for (size_t i = 0; i < excerpt->count; i++) {
        const struct quote *quote = &excerpt->at[i];
        struct listed_line *line =
            line_in(function, quote->statement.file, quote->statement.last);
        char read[sizeof(quote->values)] = "";
        crash_values_put(&TEXT_IN(read), &excerpt->values, &quote->statement,
                         false);

        const char *values = read[0] != '\0' ? read : quote->values;
        if (line && !line->values && values[0] != '\0') {
            line->values = lab_xstrdup(values);
        }
    }
}

/* ---- The list ------------------------------------------------------------*/

/* `best` is the function's first quote; NULL: it has none. */
static void add_function(struct listing *in, const struct code_row *row,
                         const struct quote *best)
{
    const struct source_lines *sources = in->sources;
    struct extent extent;
    if (in->is_listed[row->function] || sources->files[row->file].count == 0) {
        return;
    }

    in->is_listed[row->function] = true;
    if (!find_extent(sources, row, &extent) && !best) {
        return;
    }

    uint32_t count = extent.last - extent.first + 1;
    if (count > LINES_MOST - in->line_count) {
        in->code->is_cut = true;
        return;
    }

    in->line_count += count;
    struct listed_function *function =
        APPEND_TO(in->code->functions, in->code->count);
    *function = (struct listed_function){
        .step = in->code->step_count - 1,
        .name = lab_xstrdup(sources->code->functions[row->function]),
        .file = lab_xstrdup(code_file_name(sources->code, row->file)),
        .file_number = row->file,
        .is_near = best && best->bearing <= SETS_INPUT,
        .first = extent.first,
        .count = count,
        .lines = lab_xcalloc(count, sizeof(*function->lines))};
    for (uint32_t i = 0; i < count; i++) {
        function->lines[i].text =
            source_line(sources, row->file, extent.first + i);
    }

    note_runs(in, function, row->function);
    note_values(function, &in->item->excerpt);
    note_values(function, &in->item->whole_turn);
}

static void add_step(struct listing *in, const struct item *item)
{
    const struct code_map *code = in->sources->code;
    const struct excerpt *excerpt = &item->excerpt;
    in->item = item;
    memset(in->is_listed, 0, sizeof(in->is_listed));
    *APPEND_TO(in->code->steps, in->code->step_count) =
        item->has_time
            ? text_of("at %.3f s %s", (double)item->at / 1e6, item->sentence)
            : lab_xstrdup(item->sentence);

    for (size_t i = 0; i < excerpt->count; i++) {
        add_function(in, &code->rows[excerpt->at[i].row], &excerpt->at[i]);
    }
    for (uint32_t i = 0; i < code->row_count; i++) {
        if (excerpt_has_run(excerpt, i)) {
            add_function(in, &code->rows[i], NULL);
        }
    }
}

void functions_list(struct explanation *explanation,
                    const struct source_lines *sources)
{
    LAB_ASSERT(explanation->code.step_count == 0);
    struct listing in = {.code = &explanation->code, .sources = sources};
    for (size_t i = 0; i < explanation->item_count; i++) {
        add_step(&in, &explanation->items[i]);
    }
}
