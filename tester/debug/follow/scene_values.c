/* scene_values.c - the values that the statements of an open call have read.
 * Layer: tester/debug/follow. See scene.h.
 *
 * A statement's text only proposes variables. One in memory is shown if the
 * statement has loaded from its address, and with the value that it loaded. No
 * move reports a local variable, so those come from the frame, and only for the
 * unfinished statement, for which the frame is still current. */
#include <inttypes.h>

#include "tester/debug/follow/lvalue.h"
#include "tester/debug/follow/scene.h"
#include "tester/debug/follow/uses.h"
#include "tester/debug/variables/leaf_value.h"
#include "tester/util/text.h"

struct valuation {
    struct crash_values *values;
    const struct source_lines *sources;
    const struct open_call *call;
    const struct execution *execution;
    struct scope scope;
};

static bool is_unfinished(const struct valuation *in)
{
    return in->execution == in->call->at;
}

/* ---- Values --------------------------------------------------------------*/

static void add_value(const struct valuation *in, const struct lvalue *lvalue,
                      enum crash_value_kind kind, const char *text)
{
    struct crash_values *all = in->values;
    struct crash_value value = {.file = in->execution->statement.file,
                                .line = in->execution->statement.first,
                                .kind = kind};
    int length = (int)(lvalue->end - lvalue->begin);
    text_put(&TEXT_IN(value.name), "%.*s", length, lvalue->begin);
    text_put(&TEXT_IN(value.value), "%s", text);

    for (uint32_t i = 0; i < all->count; i++) {
        if (all->at[i].file == value.file && all->at[i].line == value.line &&
            strcmp(all->at[i].name, value.name) == 0) {
            return;
        }
    }
    if (all->count < CRASH_VALUES_MAX && length < CRASH_NAME_BYTES) {
        all->at[all->count++] = value;
    }
}

static void add_count(const struct valuation *in, const struct lvalue *lvalue,
                      enum crash_value_kind kind, size_t count)
{
    char text[CRASH_NAME_BYTES];
    snprintf(text, sizeof(text), "%zu", count);
    add_value(in, lvalue, kind, text);
}

static void add_integer(const struct valuation *in, const struct lvalue *lvalue,
                        enum crash_value_kind kind, uint64_t bytes)
{
    struct value number = leaf_number(lvalue->leaf, (const char *)&bytes);
    const char *word =
        leaf_word(&in->scope.locals->layout, lvalue->leaf, number.bits);
    char text[CRASH_NAME_BYTES];

    if (number.kind == VALUE_SIGNED) {
        snprintf(text, sizeof(text), "%" PRId64, (int64_t)number.bits);
    } else {
        snprintf(text, sizeof(text), "%" PRIu64, number.bits);
    }
    add_value(in, lvalue, kind, word ? word : text);
}

/* ---- What is known to be right -------------------------------------------*/

/* Has the call set a local variable before its unfinished statement? */
static bool is_set(const struct valuation *in, const struct local *local)
{
    const struct statement *own = &in->execution->statement;
    if (local->is_argument) {
        return true;
    }

    /* A loop that declares it has set it once its body has run. */
    if (own->first <= local->line) {
        return in->call->count > 1 &&
               in->call->at[1].statement.first > own->last;
    }

    struct statement declaration =
        statement_at(in->sources, own->file, local->line);
    bool is_set = use_of(declaration.text, local->name) & USE_ASSIGNS;
    for (size_t i = 1; i < in->call->count; i++) {
        const struct statement *earlier = &in->call->at[i].statement;
        is_set |= earlier->first > local->line &&
                  (use_of(earlier->text, local->name) & USE_ASSIGNS);
    }
    return is_set;
}

/* Could the text denote another variable now than when the statement ran? */
static bool may_have_moved(const struct valuation *in,
                           const struct lvalue *lvalue)
{
    for (const char *at = lvalue->begin;
         !is_unfinished(in) && at && at < lvalue->end; at = next_name(at)) {
        for (const struct execution *later = in->call->at;
             later <= in->execution; later++) {
            if (use_of(later->statement.text, at) &
                (USE_ASSIGNS | USE_UPDATES)) {
                return true;
            }
        }
    }
    return false;
}

/* Find the first bytes of a variable as the statement has read them. */
static bool find_read(const struct valuation *in, const struct lvalue *lvalue,
                      size_t size, uint64_t *bytes)
{
    const struct execution *execution = in->execution;
    for (size_t i = 0; i < execution->load_count; i++) {
        const struct load *load = &execution->loads[i];
        if (load->address == lvalue_address(lvalue) && load->size == size) {
            *bytes = load->bits;
            return !may_have_moved(in, lvalue);
        }
    }

    *bytes = 0;
    return lvalue->part && is_unfinished(in) && is_set(in, lvalue->part) &&
           !(use_of(execution->statement.text, lvalue->part->name) &
             USE_TAKES_ADDRESS) &&
           sim_probe_peek(bytes, lvalue_address(lvalue), size);
}

/* ---- Statements ----------------------------------------------------------*/

/* Lengths are those of the end, so they hold only for the last statement. */
static void add_extent(const struct valuation *in, const struct lvalue *lvalue,
                       const char *pointer)
{
    const struct layout *layout = &in->scope.locals->layout;
    const struct leaf *leaf = lvalue->leaf;
    struct sim_extent extent = sim_probe_extent(pointer, sim_server());

    if (extent.where == SIM_IN_FREED) {
        add_value(in, lvalue, IS_READ, "freed");
    } else if (leaf->kind == LEAF_POINTER && *lvalue->end == '[' &&
               extent.where == SIM_IN_BLOCK && extent.block == pointer) {
        add_count(in, lvalue, IS_ROOM,
                  extent.room / layout->shapes[leaf->target].size);
    }
}

/* The compiler loads neither end of a vector in the solution's own code. */
static void add_length(const struct valuation *in, const struct lvalue *lvalue)
{
    const struct leaf *leaf = lvalue->leaf;
    size_t size = in->scope.locals->layout.shapes[leaf->target].size;
    uintptr_t words[2];

    if (sim_probe_peek(words, lvalue_address(lvalue), sizeof(words))) {
        add_count(in, lvalue, IS_LENGTH,
                  leaf->kind == LEAF_LIST ? words[1]
                                          : (words[1] - words[0]) / size);
    }
}

static void add_link(const struct valuation *in, const struct lvalue *lvalue)
{
    const struct leaf *leaf = lvalue->leaf;
    bool is_last = in->call->is_innermost && is_unfinished(in);
    uint64_t pointer;

    if (leaf->kind == LEAF_LIST || leaf->kind == LEAF_VECTOR) {
        if (is_last && (*lvalue->end == '[' || *lvalue->end == '.')) {
            add_length(in, lvalue);
        }
    } else if (leaf->kind == LEAF_ARRAY) {
        if (is_last && *lvalue->end == '[' && leaf->count > 0) {
            add_count(in, lvalue, IS_ROOM, leaf->count);
        }
    } else if (find_read(in, lvalue, sizeof(void *), &pointer)) {
        if (pointer == 0) {
            add_value(in, lvalue, IS_READ, "NULL");
        } else if (is_last) {
            add_extent(in, lvalue, (const char *)(uintptr_t)pointer);
        }
    }
}

/* A variable that is assigned is not read, and one that is counted up or down
 * has two values. */
static void add_lvalue(const struct valuation *in, const struct lvalue *lvalue)
{
    const struct leaf *leaf = lvalue->leaf;
    unsigned use =
        use_at(in->execution->statement.text, lvalue->begin, lvalue->end);
    uint64_t bytes;
    if (!leaf || leaf->bits > 0 || (use & (USE_ASSIGNS | USE_COUNTS))) {
        return;
    }

    if (leaf->kind >= LEAF_TEXT) {
        add_link(in, lvalue);
    } else if (leaf_is_integer(leaf) &&
               find_read(in, lvalue, leaf->size, &bytes)) {
        add_integer(in, lvalue, IS_READ, bytes);
    }
}

static void add_statement(const struct valuation *in)
{
    const char *text = in->execution->statement.text;
    for (const char *at = first_name(text); at; at = next_name(at)) {
        struct lvalue lvalue;
        for (bool more = lvalue_begin(&lvalue, &in->scope, at); more;
             more = lvalue_extend(&lvalue, &in->scope)) {
            add_lvalue(in, &lvalue);
        }
    }
}

static struct valuation valuation_of(struct crash_values *values,
                                     const struct scene_plan *plan,
                                     const struct open_call *call,
                                     size_t number)
{
    const struct execution *execution = &call->at[number];
    return (struct valuation){
        .values = values,
        .sources = plan->sources,
        .call = call,
        .execution = execution,
        .scope = {plan->locals, &call->frame, execution->row->offset,
                  execution->statement.last},
    };
}

void scene_add_current(struct crash_values *values,
                       const struct scene_plan *plan,
                       const struct open_call *call)
{
    struct valuation in = valuation_of(values, plan, call, 0);

    for (uint32_t i = 0; i < plan->locals->count; i++) {
        const struct local *local = &plan->locals->at[i];
        struct lvalue lvalue;
        uint64_t bytes = 0;
        if (local->is_argument && range_has(local->scope, in.scope.offset) &&
            lvalue_begin(&lvalue, &in.scope, local->name) &&
            lvalue.part == local && lvalue.leaf &&
            leaf_is_integer(lvalue.leaf) &&
            sim_probe_peek(&bytes, lvalue_address(&lvalue),
                           lvalue.leaf->size)) {
            add_integer(&in, &lvalue, IS_ARGUMENT, bytes);
        }
    }
    add_statement(&in);
}

void scene_add_earlier(struct crash_values *values,
                       const struct scene_plan *plan,
                       const struct open_call *call, size_t number)
{
    struct valuation in = valuation_of(values, plan, call, number);
    add_statement(&in);
}
