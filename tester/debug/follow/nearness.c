/* nearness.c - orders the statements of a turn by what they have decided.
 * Layer: tester/debug/follow. See nearness.h.
 *
 * This is a short dynamic slice: from one statement to the conditions on which
 * it depended, and from those to where their inputs came from. */
#include "tester/debug/follow/nearness.h"

#include <stdio.h>
#include <string.h>

#include "tester/util/text.h"

enum { NAME_BYTES = 64 };

static struct quote *end_of(struct excerpt *excerpt)
{
    return excerpt->at + excerpt->count;
}

static void bring_near(struct quote *quote, enum bearing bearing)
{
    if (quote && quote->bearing > bearing && quote->bearing != IS_INCIDENTAL) {
        quote->bearing = bearing;
    }
}

/* ---- The subject ---------------------------------------------------------*/

/* Where no statement is the event itself, the last change of state is. */
static enum bearing claim_of(const struct quote *quote, bool is_about_data)
{
    bool changes = quote->changes_state && !is_about_data &&
                   quote->bearing > SUPPLIES_DATA &&
                   quote->bearing <= LEADS_TO_EVENT;
    return changes ? GUARDS_EVENT : quote->bearing;
}

/* NULL: the turn has done nothing that is in question. */
static struct quote *subject_of(struct excerpt *excerpt, bool is_about_data)
{
    struct quote *best = NULL;
    enum bearing least = GUARDS_EVENT;
    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        enum bearing claim = claim_of(quote, is_about_data);
        if (claim < least ||
            (claim == least && (!best || quote->ran > best->ran))) {
            best = quote;
            least = claim;
        }
    }
    return best;
}

/* ---- Control -------------------------------------------------------------*/

/* Comparing a request with a constant just chooses the kind of work. */
static bool is_guard(const struct quote *quote)
{
    enum statement_kind kind = quote->statement.kind;
    enum bearing worst =
        kind == STATEMENT_DISPATCH ? USES_STATE : LEADS_TO_EVENT;
    return kind == STATEMENT_LOOP ||
           (statement_decides(&quote->statement) && quote->bearing <= worst);
}

/* An excerpt ends with its event, so all of these have run before that. */
static void find_guards(struct excerpt *excerpt, const struct quote *guarded,
                        enum bearing bearing)
{
    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        if (quote->frame == guarded->frame && is_guard(quote)) {
            bring_near(quote, bearing);
        }
    }
}

static bool calls(const struct quote *caller, const struct quote *callee)
{
    const struct statement *own = &caller->statement;
    return callee->caller.frame == caller->frame &&
           callee->frame > caller->frame && callee->caller.file == own->file &&
           own->first <= callee->caller.line &&
           callee->caller.line <= own->last;
}

static struct quote *caller_of(struct excerpt *excerpt,
                               const struct quote *callee)
{
    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        if (calls(quote, callee)) {
            return quote;
        }
    }
    return NULL;
}

/* The first argument is the server itself, and a mere name says nothing. */
static bool computes_argument(const struct quote *call,
                              const struct quote *callee)
{
    const char *name = strstr(call->statement.text, callee->function);
    const char *rest = strchr(name ? name : call->statement.text, ',');
    return rest && strcspn(rest, "(+-.[") < strcspn(rest, ")");
}

static void find_callers(struct excerpt *excerpt, const struct quote *subject)
{
    struct quote *call = caller_of(excerpt, subject);
    if (call && computes_argument(call, subject)) {
        bring_near(call, PASSES_ARGUMENTS);
    }

    for (; call; call = caller_of(excerpt, call)) {
        find_guards(excerpt, call, GUARDS_CALL);
    }
}

/* An accessor returns a member or a sum, and a test returns a verdict, perhaps
 * that of its own helper. */
static bool returns_verdict(struct excerpt *excerpt, const struct quote *quote)
{
    const char *text = strstr(quote->statement.text, "return ");
    if (!text || strchr(text, '?')) {
        return false;
    }

    bool returns = quote->statement.kind == STATEMENT_COMPARISON ||
                   !strpbrk(text, "([.>") || strstr(text, " > ");
    for (struct quote *callee = excerpt->at; callee < end_of(excerpt);
         callee++) {
        returns = returns ||
                  (calls(quote, callee) && returns_verdict(excerpt, callee));
    }
    return returns;
}

/* A helper answers with its last decision, which may be its return itself. */
static void find_answer(struct excerpt *excerpt, const struct quote *test)
{
    for (struct quote *answer = excerpt->at; answer < end_of(excerpt);
         answer++) {
        if (!calls(test, answer) || !returns_verdict(excerpt, answer)) {
            continue;
        }

        struct quote *last = NULL;
        for (struct quote *quote = excerpt->at; quote < end_of(excerpt);
             quote++) {
            if (quote->frame == answer->frame &&
                statement_decides(&quote->statement) &&
                (!last || quote->ran > last->ran)) {
                last = quote;
            }
        }
        bring_near(last,
                   test->bearing == GUARDS_CALL ? GUARDS_CALL : ANSWERS_TEST);
    }
}

/* ---- Data ----------------------------------------------------------------*/

/* As in "uint64_t next = ...;", "next = ...;" and "copy.count = ...;". The
 * result of a call to a server is in the item's sentence already, and an
 * address says nothing. */
static bool sets_local(const struct statement *statement, char name[NAME_BYTES])
{
    const char *text = statement->text, *end = strstr(text, " = ");
    if (!end || strstr(text, "= call_") || strpbrk(text, "*(-[=") < end ||
        text_ends_with(text, "= {};")) {
        return false;
    }

    const char *begin = end;
    while (begin > text && !strchr(" &", begin[-1])) {
        begin--;
    }
    snprintf(name, NAME_BYTES, "%.*s", (int)strcspn(begin, ". "), begin);
    return name[0] != '\0';
}

static bool sets_local_of(const struct quote *quote, const struct quote *user)
{
    char name[NAME_BYTES];
    return quote->frame == user->frame && quote->began < user->ran &&
           sets_local(&quote->statement, name) &&
           has_word(user->statement.text, name);
}

static bool stores_input_of(const struct quote *quote, const struct quote *user)
{
    bool stores = false;
    for (size_t i = 0; i < QUOTE_LOADS; i++) {
        stores |= quote->store > 0 && quote->store == user->loads[i];
    }
    return stores;
}

/* A local variable cannot be read, so its definition follows its user, but gets
 * no better bearing than `best`. */
static void find_inputs(struct excerpt *excerpt, const struct quote *user,
                        enum bearing best)
{
    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        if (sets_local_of(quote, user)) {
            bring_near(quote, user->bearing > best ? user->bearing : best);
        } else if (user->bearing <= SETS_INPUT &&
                   stores_input_of(quote, user)) {
            bring_near(quote, SETS_INPUT);
        }
    }
}

/* ---- The whole -----------------------------------------------------------*/

static void find_control(struct excerpt *excerpt, struct quote *subject,
                         bool is_about_data)
{
    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        if (quote->bearing == SUPPLIES_DATA && !is_about_data) {
            quote->bearing = SETS_INPUT;
        } else if (quote->bearing == USES_STATE && is_about_data &&
                   !statement_decides(&quote->statement)) {
            quote->bearing = GUARDS_EVENT; /* it moves some of that data */
        }
    }
    if (subject->bearing != SUPPLIES_DATA) {
        subject->bearing = MAKES_EVENT;
    }

    find_guards(excerpt, subject, GUARDS_EVENT);
    find_callers(excerpt, subject);
}

/* If the step is missing, any decision may have prevented it. Those on the
 * server's state, and then those of the turn's outermost call, are the
 * likeliest. */
static void find_decisions(struct excerpt *excerpt)
{
    uint32_t outermost = UINT32_MAX;
    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        outermost = quote->frame < outermost ? quote->frame : outermost;
    }

    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        if (quote->bearing == USES_STATE) {
            quote->bearing = GUARDS_EVENT;
        } else if (quote->bearing == DECIDES) {
            quote->bearing =
                quote->frame == outermost ? SETS_INPUT : GUARDS_CALL;
        }
    }
}

void nearness_assign(struct excerpt *excerpt, bool is_about_data)
{
    struct quote *subject = subject_of(excerpt, is_about_data);
    if (subject) {
        find_control(excerpt, subject, is_about_data);
    } else {
        find_decisions(excerpt);
    }

    /* A helper comes after its caller, and a definition before its user. */
    for (struct quote *quote = excerpt->at; quote < end_of(excerpt); quote++) {
        if (quote->bearing <= GUARDS_CALL) {
            find_answer(excerpt, quote);
        }
    }

    enum bearing best = is_about_data ? SUPPLIES_DATA
                        : subject     ? SETS_INPUT
                                      : GUARDS_EVENT;
    for (size_t i = excerpt->count; i-- > 0;) {
        find_inputs(excerpt, &excerpt->at[i], best);
    }
}
