/* scene_quotes.c - chooses the statements that explain where a thread is.
 * Layer: tester/debug/follow. See places.h. */
#include "base/assert.h"
#include "tester/debug/follow/excerpt.h"
#include "tester/debug/follow/places.h"
#include "tester/debug/follow/uses.h"
#include "tester/util/text.h"

enum {
    ACCESSOR_STATEMENTS = 5,
    NEAR_DECISIONS = 2, /* of the subject, which come before its caller */
};

static const struct code_row *row_of(const struct source_lines *sources,
                                     const struct scene_frame *frame,
                                     uint32_t number)
{
    return &sources->code->rows[frame->rows[number]];
}

static struct statement statement_of(const struct source_lines *sources,
                                     const struct code_row *row)
{
    return statement_at(sources, row->file, row->line);
}

/* ---- Without a run -------------------------------------------------------*/

/* Given that a statement has run in the block that this row begins, has the
 * statement before that block run too? It has if it is the same, or if it is
 * the condition that guards the block. */
static bool follows_from(const struct source_lines *sources,
                         const struct code_row *row,
                         const struct statement *own)
{
    struct statement head = statement_of(sources, row - 1);
    return head.first == own->first ||
           (row->follows_test && head.kind >= STATEMENT_DISPATCH &&
            text_ends_with(head.text, ")") && head.last < own->first &&
            head.indent < own->indent);
}

/* What precedes a statement in its basic block has run. */
static void recall_block(struct scene_frame *frame,
                         const struct source_lines *sources,
                         const struct code_row *row)
{
    const struct code_row *rows = sources->code->rows;
    struct statement own = statement_of(sources, row);
    frame->rows[frame->count++] = (uint32_t)(row - rows);

    while (frame->count < SCENE_LINES && row > rows && row[-1].line > 0 &&
           row[-1].function == row->function &&
           (!row->ends_block || follows_from(sources, row, &own))) {
        struct statement statement = statement_of(sources, --row);
        if (!row->inherits && statement.last < own.first) {
            frame->rows[frame->count++] = (uint32_t)(row - rows);
            own = statement;
        }
    }
}

bool scene_of_site(struct scene *scene, const struct source_lines *sources,
                   const struct code_site *site)
{
    const struct code_row *row =
        code_row_of(sources->code, site->function, site->line);
    memset(scene, 0, sizeof(*scene));
    if (!row) {
        return false;
    }

    recall_block(&scene->frames[scene->frame_count++], sources, row);
    for (size_t i = 0; i < SITE_CALLERS; i++) {
        row = code_row_of(sources->code, site->callers[i].function,
                          site->callers[i].line);
        if (row) {
            recall_block(&scene->frames[scene->frame_count++], sources, row);
        }
    }
    return true;
}

/* ---- The subject ---------------------------------------------------------*/

/* It has few statements and no loop, and either returns a value or has only one
 * statement besides its assertions. */
static bool is_accessor(const struct source_lines *sources,
                        const struct code_row *own)
{
    const struct code_map *code = sources->code;
    uint32_t last = 0, statements = 0;
    bool returns = false;

    for (const struct code_row *row = code->rows;
         row < code->rows + code->row_count; row++) {
        if (row->function != own->function || row->line <= last) {
            continue;
        }

        struct statement statement = statement_of(sources, row);
        if (has_word(statement.text, "for") ||
            has_word(statement.text, "while")) {
            return false;
        }
        last = statement.last;
        statements += statement.kind != STATEMENT_ROUTINE;
        returns |= strstr(statement.text, "return ") != NULL;
    }
    return statements <= (returns ? ACCESSOR_STATEMENTS : 1);
}

uint32_t scene_subject(const struct scene *scene,
                       const struct source_lines *sources)
{
    uint32_t subject = 0;
    while (subject + 1 < scene->frame_count &&
           is_accessor(sources, row_of(sources, &scene->frames[subject], 0))) {
        subject++;
    }
    return subject;
}

/* ---- Quotes --------------------------------------------------------------*/

/* Does a statement set a variable that the later ones in `users` have used? */
static bool supplies(const char *text, const struct quote *users, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *user = users[i].statement.text;
        bool matters = i == 0 || (users[i].bearing != RAN_BESIDE &&
                                  !statement_decides(&users[i].statement));
        for (const char *at = first_name(user); matters && at;
             at = next_name(at)) {
            if (use_of(text, at) & (USE_ASSIGNS | USE_UPDATES)) {
                return true;
            }
        }
    }
    return false;
}

/* The bearing of a finished statement, whose frame has `later` quotes so far.
 * `distance` counts the calls from the subject outward. */
static enum bearing bearing_of(const struct statement *statement,
                               const struct quote *later, size_t count,
                               int distance)
{
    size_t decisions = 0;
    for (size_t i = 1; i < count; i++) {
        decisions += statement_decides(&later[i].statement);
    }

    bool is_input = supplies(statement->text, later, count);
    bool decides = statement_decides(statement);
    bool ends_section = count == 1 && statement->kind == STATEMENT_UNLOCK;
    if (distance <= 0 && is_input) {
        return USES_STATE;
    }
    if (distance == 0 && decides) {
        return decisions < NEAR_DECISIONS ? USES_STATE : LEADS_TO_EVENT;
    }
    return ends_section || (distance == 1 && (is_input || decides))
               ? LEADS_TO_EVENT
               : RAN_BESIDE;
}

static void quote_frame(struct excerpt *excerpt,
                        const struct source_lines *sources,
                        const struct scene_frame *frame, uint32_t callees,
                        int distance)
{
    struct quote *first = &excerpt->at[excerpt->count];
    size_t count = 0;
    uint32_t top = UINT32_MAX; /* the first line of a loop's current round */
    bool has_wrapped = false;

    for (uint32_t i = 0; i < frame->count; i++) {
        const struct code_row *row = row_of(sources, frame, i);
        struct statement statement = statement_of(sources, row);
        if (i > 0 && statement.kind == STATEMENT_ROUTINE &&
            !text_ends_with(statement.text, ");")) {
            continue;
        }

        /* An earlier round would read as a part of the current one. */
        has_wrapped |= i > 0 && statement.first > first->statement.first;
        if (!has_wrapped && statement.first < top) {
            top = statement.first;
        }
        if (has_wrapped && statement.first > top &&
            !supplies(statement.text, first, count)) {
            continue;
        }

        struct quote *quote = excerpt_add(excerpt, sources, row, statement);
        LAB_ASSERT(quote);
        quote->bearing = i > 0 ? bearing_of(&statement, first, count, distance)
                         : callees == 0  ? MAKES_EVENT
                         : distance <= 0 ? SUPPLIES_DATA
                         : distance == 1 ? DECIDES
                                         : LEADS_TO_EVENT;

        /* The subject's statements count as the latest, and a caller's as later
         * than those of its own callers. */
        uint32_t rank =
            distance == 0 && i > 0 ? SCENE_FRAMES + 1 : SCENE_FRAMES - callees;
        quote->began = SCENE_FRAMES - callees;
        quote->ran = (rank + 1) * SCENE_LINES - i;
        count++;
    }
}

void scene_quote(struct excerpt *excerpt, const struct scene *scene,
                 const struct source_lines *sources)
{
    uint32_t subject = scene_subject(scene, sources);
    LAB_ASSERT(excerpt->count == 0 && scene->frame_count > 0);

    for (uint32_t i = 0; i < scene->frame_count; i++) {
        quote_frame(excerpt, sources, &scene->frames[i], i,
                    (int)i - (int)subject);
    }
    excerpt->values = scene->values;
    excerpt_sort(excerpt);
}
