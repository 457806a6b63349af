/* unset.c - finds the local variable or block that is used before it is set.
 * Layer: tester/debug/follow. See unset.h. */
#include "tester/debug/follow/unset.h"

#include "base/assert.h"
#include "tester/debug/follow/excerpt.h"
#include "tester/debug/follow/uses.h"
#include "tester/debug/variables/leaf_value.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/text.h"

/* Scheduling steps of a trial, unless the run has crashed, or has shown signs
 * of such memory.
 */
enum { GLANCE_STEPS = 20000 };

/* ---- Suspects ------------------------------------------------------------*/

/* NULL: the local is in no function of the solution. */
static const struct code_row *function_of(const struct source_lines *sources,
                                          const struct local *local)
{
    uint32_t rows = code_rows_up_to(sources->code, local->function.low);
    const struct code_row *row = &sources->code->rows[rows - (rows > 0)];
    return rows > 0 && row->line > 0 ? row : NULL;
}

static bool lacks_initializer(const struct source_lines *sources,
                              const struct local *local)
{
    const struct code_row *function = function_of(sources, local);
    if (!function || local->is_argument || local->is_reference ||
        (local->base != LOCAL_AT_CANONICAL &&
         local->base != LOCAL_AT_POINTER) ||
        local->size == 0) {
        return false;
    }

    struct statement declaration =
        statement_at(sources, function->file, local->line);
    return has_word(declaration.text, local->name) &&
           !(use_of(declaration.text, local->name) & USE_ASSIGNS);
}

/* The padding of a struct may reach a message without doing harm, so larger
 * variables count only if the run has shown signs. */
static void keep_suspects(struct locals *all,
                          const struct source_lines *sources, bool has_signs)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct local *local = &all->at[i];
        const struct local *last = &all->at[kept - (kept > 0)];
        bool is_kept = kept > 0 && last->function.low == local->function.low &&
                       last->offset == local->offset;

        if (!is_kept && (has_signs || local->size <= sizeof(uint64_t)) &&
            lacks_initializer(sources, local)) {
            all->at[kept++] = *local;
        }
    }
    all->count = kept;
}

/* ---- Trials --------------------------------------------------------------*/

static bool try_with_junk(struct trial *trial, const struct followed_run *run,
                          struct trial_plan plan, uint32_t junk_count)
{
    struct bytes written;
    struct runner_job job = run->job;
    job.run.fill = plan.with_blocks ? UNSET_BYTE : job.run.fill;
    plan.junk_count = junk_count;

    /* A trial may end early, so only its own hash can be compared. */
    (void)variables_repeat(run->solution, job,
                           (struct repetition){trial_begin, &plan, true},
                           run->hash, &written);
    bool is_whole = written.size == sizeof(*trial) && !*interrupt_watch();
    if (is_whole) {
        memcpy(trial, written.data, sizeof(*trial));
    }

    bytes_free(&written);
    return is_whole && trial->count <= SUSPECTS_MAX;
}

static bool find_culprit(struct suspect *culprit,
                         const struct followed_run *run, struct trial_plan plan)
{
    struct trial zeros, other;
    if (!try_with_junk(&zeros, run, plan, 0) || zeros.count == 0 ||
        !try_with_junk(&other, run, plan, zeros.count) ||
        other.hash == zeros.hash) {
        return false;
    }

    /* Junk in the first `same` suspects changes nothing, and in `differs` does.
     */
    uint32_t same = 0, differs = zeros.count;
    while (same + 1 < differs) {
        uint32_t middle = same + (differs - same) / 2;
        if (!try_with_junk(&other, run, plan, middle)) {
            return false;
        }
        *(other.hash == zeros.hash ? &same : &differs) = middle;
    }
    *culprit = zeros.at[same];

    /* Unless some trial has repeated the first, any two might differ. */
    return same > 0 ||
           (try_with_junk(&other, run, plan, 0) && other.hash == zeros.hash);
}

/* ---- The item ------------------------------------------------------------*/

/* The values of a crash may be junk, which differs between the two builds. */
static struct item *add_first_item(struct explanation *to)
{
    for (size_t i = 0; i < to->item_count; i++) {
        to->items[i].excerpt.values.count = 0;
    }

    to->item_count -= to->item_count == ITEMS_MAX;
    memmove(&to->items[1], &to->items[0],
            to->item_count++ * sizeof(to->items[0]));

    memset(&to->items[0], 0, sizeof(to->items[0]));
    to->items[0].part = WENT_WRONG;
    return &to->items[0];
}

static struct quote *quote_line(struct item *item,
                                const struct source_lines *sources,
                                const struct code_row *row, uint32_t line)
{
    struct quote *quote = excerpt_add(&item->excerpt, sources, row,
                                      statement_at(sources, row->file, line));
    LAB_ASSERT(quote);
    return quote;
}

static void tell_local(struct explanation *to,
                       const struct source_lines *sources,
                       const struct local *local)
{
    struct item *item = add_first_item(to);
    text_put(&TEXT_IN(item->sentence),
             "uninitialized memory: the variable %s is read before %s set, and "
             "the run changes with the bytes that it happens to hold:",
             local->name,
             local->size > sizeof(uint64_t) ? "all of it is" : "it is");
    quote_line(item, sources, function_of(sources, local), local->line);
}

/* The trial comes from the cage. NULL: the number is that of no row. */
static const struct code_row *row_numbered(const struct code_map *code,
                                           uint32_t number)
{
    return number - 1 < code->row_count && code->rows[number - 1].line > 0
               ? &code->rows[number - 1]
               : NULL;
}

static void tell_block(struct explanation *to,
                       const struct source_lines *sources, struct suspect block)
{
    const struct code_row *row = row_numbered(sources->code, block.row);
    const struct code_row *caller = row_numbered(sources->code, block.caller);
    if (!row) {
        return;
    }

    struct item *item = add_first_item(to);
    text_put(&TEXT_IN(item->sentence),
             "uninitialized memory: a block from this line is read before all "
             "of it is set, and the run changes with the bytes that it happens "
             "to hold:");
    quote_line(item, sources, row, row->line)->began = 1;
    if (caller) {
        quote_line(item, sources, caller, caller->line)->bearing =
            LEADS_TO_EVENT;
    }
}

void explain_unset(struct explanation *to, const struct followed_run *run,
                   const struct inquiry *inquiry,
                   const struct source_lines *sources, struct locals *locals)
{
    bool is_erratic = inquiry->fenced.is_erratic;
    bool has_signs = is_erratic || run->variables->unrepeated_block > 0;
    uint64_t steps = inquiry->verdict->run.steps;
    bool is_whole = has_signs || inquiry->kind == INTO_CRASH ||
                    inquiry->kind == INTO_PASS || steps < GLANCE_STEPS;
    keep_suspects(locals, sources, has_signs);

    struct suspect culprit;
    struct trial_plan plan = {
        .sources = sources,
        .locals = locals,
        .with_blocks = is_erratic,
        .junk = UNSET_BYTE,
        .last_step = is_whole ? steps : GLANCE_STEPS,
    };
    if ((locals->count == 0 && !plan.with_blocks) ||
        run->job.run.settings.race) {
        return;
    }

    /* A comparison may treat a negative number like 0, so try the other sign if
     * the run has given cause. */
    bool is_found = find_culprit(&culprit, run, plan);
    if (!is_found && (has_signs || inquiry->kind == INTO_PASS)) {
        plan.junk = (uint8_t)~UNSET_BYTE;
        is_found = find_culprit(&culprit, run, plan);
    }

    if (is_found && culprit.local - 1 < locals->count) {
        tell_local(to, sources, &locals->at[culprit.local - 1]);
    } else if (is_found) {
        tell_block(to, sources, culprit);
    }
}
