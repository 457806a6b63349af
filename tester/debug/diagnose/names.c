/* names.c - proposes a line RAFT_NAMES() for the names that were not read.
 * Layer: tester/debug/diagnose. See witness.h.
 *
 * It guesses from the kinds and the order of the fields. No check relies on a
 * guess unless guess.c has confirmed it, or the author has pasted the line. */
#include "tester/debug/diagnose/witness.h"

#include <stdcountof.h>
#include <string.h>

#include "tester/debug/view/forms.h"

/* The meanings that a number can have, as bits. */
enum { NUMBERS = BIT(FLAG) - 1 };

struct proposal {
    char pairs[DECLARED_BYTES];
    struct text text;
    bool is_for_trial; /* by guess.c, and not for the author to paste */
    bool has_new, has_open, has_packed;
    bool names_messages, names_saves; /* what its new pairs are about */
};

static void propose(struct proposal *to, const char *own, const char *paper)
{
    char pair[160];
    size_t size = (size_t)snprintf(pair, sizeof(pair), " %s=%s ", own, paper);
    if (!strstr(to->pairs, pair) && size < sizeof(pair) &&
        size < (size_t)(to->text.end - to->text.at)) {
        text_put(&to->text, "%s", pair + 1);
        to->has_new = true;
        to->has_open |= paper[0] == '?';
    }
}

static bool says_no(const char *name)
{
    static const char *const words[] = {"reject", "refus", "fail", "den",
                                        "nack"};
    bool found = false;
    for (size_t i = 0; i < countof(words); i++) {
        found |= strcasestr(name, words[i]) != NULL;
    }
    return found;
}

static bool is_unknown_number(const struct layout *layout, size_t field)
{
    return layout->meanings[field] == UNKNOWN &&
           record_member(layout->type, field).kind < RECORD_BOOL;
}

static int unknown_numbers(const struct layout *layout)
{
    int numbers = 0;
    for (size_t i = 0; i < layout->count; i++) {
        numbers += is_unknown_number(layout, i);
    }
    return numbers;
}

/* The numbers to look for, as bits. A spare one in a request is its sender. */
static unsigned numbers_sought(const struct layout *layout, unsigned also)
{
    static const unsigned senders[FORMS] = {[VOTE] = BIT(CANDIDATE),
                                            [APPEND] = BIT(HARMLESS),
                                            [SNAPSHOT] = BIT(HARMLESS)};
    unsigned sought = (missing(layout) | (also & ~layout->has)) & NUMBERS;
    bool has_spare = unknown_numbers(layout) > __builtin_popcount(sought) &&
                     !has(layout, CANDIDATE) && !has(layout, HARMLESS);
    return has_spare ? sought | senders[layout->form] : sought;
}

static void propose_fields(struct proposal *to, struct record_type *type,
                           enum form form, unsigned also)
{
    const struct layout layout = *layout_of(type, form);
    /* No name can stand for a field that the record does not have. */
    if (unknown_numbers(&layout) <
        __builtin_popcount(missing(&layout) & NUMBERS)) {
        to->has_packed |= record_count_kind(type, RECORD_BYTES) > 0 &&
                          layout.count == 1 && form != ENTRY;
        return;
    }
    unsigned sought = numbers_sought(&layout, also);
    bool wants_flag = !has(&layout, FLAG) &&
                      record_count_kind(type, RECORD_BOOL) == 1 &&
                      (form == BALLOT || form == RECEIPT || form == INSTALLED);
    bool reads_all = form == VOTE || form == APPEND || form == SNAPSHOT ||
                     (form == INSTALLED && !has(&layout, FLAG) && !wants_flag);
    for (size_t i = 0; i < layout.count; i++) {
        struct record_member member = record_member(type, i);
        char flag[32];
        if (is_unknown_number(&layout, i) && sought != 0) {
            propose(to, member.name,
                    name_for(form, (enum meaning)__builtin_ctz(sought)));
            sought &= sought - 1;
        } else if (layout.meanings[i] != UNKNOWN) {
            continue;
        } else if (member.kind == RECORD_BOOL && wants_flag) {
            snprintf(flag, sizeof(flag), "%s%s",
                     says_no(member.name) ? "!" : "", name_for(form, FLAG));
            propose(to, member.name, flag);
        } else if (member.kind == RECORD_BOOL && form == VOTE &&
                   !has(&layout, FLAG)) {
            /* It may mark a pre-vote or a transfer. A trial ignores it, and
             * fits only if it was never set. */
            propose(to, member.name, to->is_for_trial ? "other" : "?");
        } else if (reads_all) {
            propose(to, member.name, "other");
        }
    }
    if (has(&layout, ENTRIES)) {
        propose_fields(to, layout.members[ENTRIES].element, ENTRY, 0);
    }
}

/* What a method looks like, whatever its name. */
static enum request_kind shape_of(const struct labrpc_method *method)
{
    bool has_list = record_count_kind(method->args, RECORD_LIST) > 0;
    bool has_bytes = record_count_kind(method->args, RECORD_BYTES) > 0;
    bool answers = record_count_kind(method->reply, RECORD_BOOL) > 0;
    if (!record_member(method->args, 2).name || (has_list && has_bytes) ||
        !record_member(method->reply, !has_bytes).name) {
        return ASKS_OTHER;
    }
    return has_bytes  ? ASKS_SNAPSHOT
           : !answers ? ASKS_OTHER
           : has_list ? ASKS_APPEND
                      : ASKS_VOTE;
}

static bool is_known(const struct labrpc_method *method)
{
    return method_kind(method->name) != ASKS_OTHER ||
           is_aside(&(struct labrpc_event){.method = method->name});
}

static void propose_method(struct proposal *to,
                           const struct labrpc_method *const *methods,
                           const struct labrpc_method *method)
{
    static const char *const names[ASKS] = {[ASKS_VOTE] = "RequestVote",
                                            [ASKS_APPEND] = "AppendEntries",
                                            [ASKS_SNAPSHOT] =
                                                "InstallSnapshot"};
    bool known = is_known(method);
    enum request_kind kind =
        known ? method_kind(method->name) : shape_of(method);
    int rivals = 0;
    if (kind == ASKS_OTHER) {
        return;
    }
    for (; *methods; methods++) {
        rivals += kind == (is_known(*methods) ? method_kind((*methods)->name)
                                              : shape_of(*methods));
    }
    if (!known) {
        propose(to, method->name, rivals == 1 ? names[kind] : "?");
    }
    propose_fields(to, method->args, form_of(kind, false), 0);
    propose_fields(to, method->reply, form_of(kind, true), 0);
}

/* The only record with a LIST that is no message; NULL: there is none. */
static struct record_type *
likely_saved(const struct labrpc_method *const *methods)
{
    struct record_type *found = NULL, *any = (*methods)->args;
    for (struct record_type *const *type = any->first; type < any->last;
         type++) {
        bool fits = record_count_kind(*type, RECORD_LIST) == 1 &&
                    record_member(*type, 2).name;
        for (size_t i = 0; methods[i]; i++) {
            fits &= strcmp(methods[i]->args->name, (*type)->name) != 0;
        }
        if (fits && found && strcmp(found->name, (*type)->name) != 0) {
            return NULL;
        }
        found = fits ? *type : found;
    }
    return found;
}

void names_declare(struct witness *w, int server)
{
    struct sim_image *image = w->lab->servers[server].impl.image;
    const char *pairs =
        image ? sim_image_symbol(image, "raft_declared_names") : NULL;
    if (pairs || w->guess) {
        forms_declare(
            pairs ? pairs : "", w->guess ? w->guess : "",
            &(struct text){w->misdeclared, w->misdeclared + CLAIM_BYTES});
    }
}

/* Returns where the new pairs begin. */
static const char *propose_all(const struct witness *w, struct proposal *to)
{
    const struct labrpc_method *const *methods = w->lab->servers[0].impl.rpcs;
    const char *before = forms_declared();
    to->text = (struct text){to->pairs, to->pairs + sizeof(to->pairs)};
    text_put(&to->text, " %s%s", before, before[0] ? " " : "");
    const char *new_pairs = to->text.at - 1;

    for (size_t i = 0; methods[i]; i++) {
        propose_method(to, methods, methods[i]);
    }
    to->names_messages = to->has_new;

    const char *of_messages = to->text.at;
    struct record_type *saved =
        w->format.type ? w->format.type : likely_saved(methods);
    if (saved) {
        bool has_base = w->lacks_base || record_member(saved, 4).name;
        propose_fields(to, saved, SAVED,
                       has_base && (w->lacks_base || !w->format.type)
                           ? BIT(INDEX) | BIT(INDEX_TERM)
                           : 0);
    }
    to->names_saves = to->text.at > of_messages;
    return new_pairs;
}

void put_proposal(const struct witness *w, struct text *text,
                  struct text *guess)
{
    const struct labrpc_method *const *methods = w->lab->servers[0].impl.rpcs;
    struct proposal trial = {.is_for_trial = true}, to = {.has_new = false};
    const char *before = forms_declared();
    if (!methods || !*methods) {
        return;
    }

    const char *new_pairs = propose_all(w, &trial);
    if (trial.has_new && !trial.has_open && w->misdeclared[0] == '\0') {
        text_put(guess, "%s", new_pairs);
    }

    propose_all(w, &to);
    if (to.has_packed) {
        text_put(text,
                 "a message that is packed into bytes cannot be checked\n");
    }

    /* No name turns on a check that is off for another reason. */
    bool messages = to.names_messages && w->lacks_names;
    bool saves =
        to.names_saves && !knows(w, OF_SAVES) && !w->lab->queues_writes;
    if (messages || saves) {
        text_put(text,
                 "to check %s, %s this guess%s and %s: "
                 "RAFT_NAMES(\"%.*s\");\n",
                 !saves      ? "the messages"
                 : !messages ? "the saved state"
                             : "the messages and the saved state",
                 to.has_open ? "complete" : "check",
                 to.has_open ? " (docs/diagnosis.md)" : "",
                 before[0] ? "replace your line" : "add it to your code",
                 (int)strlen(to.pairs) - 2, to.pairs + 1);
    }
}
