/* guess.c - checks a guess of RAFT_NAMES() against how the fields behave.
 * Layer: tester/debug/diagnose. See witness.h. */
#include <string.h>

#include "tester/debug/diagnose/witness.h"
#include "tester/debug/view/forms.h"
#include "tester/debug/view/map.h"
#include "tester/util/wire_field.h"

/* What the records of one form have shown of a field. */
struct evidence {
    unsigned refuted; /* the meanings that it cannot have, as bits */
    unsigned differs; /* the fields that have had another value */
    int64_t highest;
    uint64_t senders;
    int64_t last[LAB_SERVERS_MAX]; /* of each of these */
};

struct trial {
    struct layout layout; /* no type: there was no such record */
    struct evidence fields[FORM_FIELDS_MAX];
    enum { UNTRIED, SAYS_YES, SAYS_NO } flag; /* where it had to say yes */
};

/* Sets of numbers have a bit for each, modulo 64. */
static struct {
    const struct witness *w;
    struct trial trials[FORMS];
    struct reported {
        uint64_t terms, commits, lasts; /* the last ones, as a candidate */
    } servers[LAB_SERVERS_MAX];
    uint64_t entry_terms, snapshots, last_index; /* that the test has seen */
    struct map *commands; /* with each index and term that they got */
    bool has_applied, is_refuted;
} guess;

static uint64_t bit_of(uint64_t number)
{
    return UINT64_C(1) << number % 64;
}

/* ---- Commands -----------------------------------------------------------*/

static void note_command(uint64_t command, enum meaning meaning,
                         uint64_t number)
{
    uint64_t key[] = {command, meaning, number};
    map_at(&guess.commands, KEY(key), 1);
}

/* Can raft_start() have returned this INDEX or TERM for the command? */
static bool may_have(uint64_t command, enum meaning meaning, uint64_t number)
{
    uint64_t key[] = {command, meaning, number};
    return command == 0 || guess.w->starting > 0 ||
           map_find(guess.commands, KEY(key));
}

/* ---- Fields -------------------------------------------------------------*/

/* One record of a server. */
struct sample {
    enum form form;
    int server;
    struct request request; /* if it is one */
};

static bool may_be_index(const struct sample *of, uint64_t value)
{
    const struct request *request = &of->request;
    uint64_t lasts = guess.servers[of->server].lasts;
    if (of->form == SAVED || of->form == SNAPSHOT) {
        return value == 0 ? of->form == SAVED : guess.snapshots & bit_of(value);
    }
    return value <= guess.last_index + (uint64_t)guess.w->starting &&
           (of->form == VOTE ? lasts == 0 || lasts & bit_of(value)
                             : may_have(request->last.command, INDEX,
                                        value + request->count));
}

static bool may_be_term(const struct sample *of, const struct evidence *field,
                        int64_t value)
{
    const struct disk *disk = &guess.w->servers[of->server].disk;
    uint64_t terms = guess.servers[of->server].terms;
    if (of->form != SAVED) {
        return value > 0 && (terms == 0 || terms & bit_of((uint64_t)value));
    }
    /* It may be saved before it is reported. */
    return value >= field->last[of->server] &&
           (disk->count == 0 ||
            (uint64_t)value >= disk->log[disk->count - 1].term);
}

static bool may_be_id(const struct sample *of, const struct evidence *field,
                      int64_t value, bool is_unique)
{
    for (int i = 0; i < guess.w->count; i++) {
        bool is_same = field->last[i] == value;
        if ((field->senders >> i & 1) &&
            (i == of->server ? !is_same : is_same && is_unique)) {
            return false;
        }
    }
    return true;
}

static bool may_mean(const struct sample *of, const struct evidence *field,
                     enum meaning meaning, int64_t value)
{
    uint64_t number = (uint64_t)value;
    uint64_t commits = guess.servers[of->server].commits;
    switch (meaning) {
    case TERM:
        return may_be_term(of, field, value);
    case INDEX:
        return may_be_index(of, number);
    case INDEX_TERM:
        return value <= 0 ||
               ((guess.w->starting > 0 || guess.entry_terms & bit_of(number)) &&
                (of->form != SAVED || guess.snapshots != 0));
    case COMMIT:
        return number <= guess.last_index &&
               (commits == 0 || commits & bit_of(number));
    case CANDIDATE:
        return of->form == SAVED ? value >= -1 && value <= guess.w->count
                                 : may_be_id(of, field, value, true);
    default: /* the sender of a request, or a field that is not used */
        return number <= (of->request.kind == ASKS_OTHER
                              ? 0
                              : (uint64_t)guess.w->count) &&
               may_be_id(of, field, value, false);
    }
}

static void try_record(struct sample of, struct record_type *type,
                       struct bytes content)
{
    struct trial *trial = &guess.trials[of.form];
    const struct layout *layout = &trial->layout;
    int64_t values[FORM_FIELDS_MAX] = {0};
    struct wire_field wire;
    if (!layout->type) {
        trial->layout = *layout_of(type, of.form);
    }
    for (size_t at = 0;
         layout->guessed && wire_take_field(content, &at, &wire);) {
        if (wire.number - 1 < layout->count) {
            enum record_kind kind = record_member(type, wire.number - 1).kind;
            bool is_signed = kind == RECORD_INT || kind == RECORD_I64;
            values[wire.number - 1] =
                (int64_t)(is_signed ? wire.value >> 1 ^ (0 - (wire.value & 1))
                                    : wire.value);
        }
    }
    for (size_t i = 0; layout->guessed && i < layout->count; i++) {
        struct evidence *field = &trial->fields[i];
        for (int meaning = TERM; meaning <= COMMIT; meaning++) {
            bool may = may_mean(&of, field, (enum meaning)meaning, values[i]);
            field->refuted |= may ? 0 : BIT(meaning);
        }
        for (size_t k = 0; k < layout->count; k++) {
            field->differs |= (unsigned)(values[i] != values[k]) << k;
        }
        field->highest =
            values[i] > field->highest ? values[i] : field->highest;
        field->senders |= UINT64_C(1) << of.server;
        field->last[of.server] = values[i];
    }
}

/* ---- Events -------------------------------------------------------------*/

static void hear_request(const struct passage *p,
                         const struct labrpc_event *rpc)
{
    enum form form = form_of(method_kind(rpc->method), false);
    struct logged entry;
    try_record((struct sample){form, p->from, p->request}, rpc->type,
               rpc->content);
    if (form == APPEND && p->request.has_log &&
        entry_layout(layout_of(rpc->type, form))->guessed != 0) {
        for (size_t at = 0; read_next_entry(rpc, &at, &entry);) {
            guess.is_refuted |= !may_have(entry.command, TERM, entry.term);
        }
    }
}

/* Nothing speaks against the first request that presupposes no entry and finds
 * its receiver in the same term, unless that one stands for election itself. */
static void hear_reply(const struct passage *p, const struct labrpc_event *rpc)
{
    enum form form = form_of(method_kind(rpc->method), true);
    struct trial *trial = &guess.trials[form];
    struct answer answer = read_answer(rpc);
    try_record((struct sample){.form = form, .server = p->to}, rpc->type,
               rpc->content);
    if (trial->flag == UNTRIED && answer.readable &&
        answer.term == p->request.term &&
        (form == INSTALLED || p->request.index == 0) &&
        (form != BALLOT || guess.w->servers[p->to].stood != answer.term)) {
        trial->flag = answer.yes ? SAYS_YES : SAYS_NO;
    }
}

static void hear_rpc(const struct labrpc_event *rpc)
{
    const struct passage *p = &guess.w->calls[rpc->call % CALLS_KEPT];
    if (p->call != rpc->call || !is_peer(guess.w, p->from, p->to) ||
        method_kind(rpc->method) == ASKS_OTHER) {
        return;
    }
    if (rpc->what == LABRPC_SENT) {
        hear_request(p, rpc);
    } else if (rpc->what == LABRPC_ANSWERED && rpc->is_reply) {
        hear_reply(p, rpc);
    }
}

static void hear_call(const struct event_call *call, bool has_returned)
{
    if (strcmp(call->function, "raft_snapshot") == 0 && !has_returned) {
        guess.snapshots |= bit_of(call->index);
    } else if (strcmp(call->function, "raft_start") == 0 && has_returned &&
               call->yes) {
        note_command(command_mark(call->value), INDEX, call->index);
        note_command(command_mark(call->value), TERM, call->term);
        guess.entry_terms |= bit_of(call->term);
        raise_to(&guess.last_index, call->index);
    }
}

static void hear(void *, const struct event *event)
{
    const struct witness *w = guess.w;
    if (w->lab->body_done) {
        return;
    }
    if (event->kind == EVENT_RPC) {
        hear_rpc(event->rpc);
    } else if (event->server < 0 || event->server >= w->count) {
        return;
    } else if (event->kind == EVENT_STATE) {
        const struct lab_state_report *state = event->state;
        struct reported *reported = &guess.servers[event->server];
        reported->terms |= bit_of(state->term);
        reported->commits |= bit_of(state->commit_index);
        reported->lasts |=
            state->role == LAB_CANDIDATE ? bit_of(state->last_index) : 0;
    } else if (event->kind == EVENT_SAVE && w->format.type) {
        try_record((struct sample){.form = SAVED, .server = event->server},
                   w->format.type, event->save->state);
    } else if (event->kind == EVENT_CALL || event->kind == EVENT_RETURN) {
        hear_call(&event->call, event->kind == EVENT_RETURN);
    }
    guess.has_applied |= event->kind == EVENT_APPLY;
}

void guess_follow(const struct witness *w)
{
    guess.w = w;
    observe(hear, NULL);
}

/* ---- The verdict --------------------------------------------------------*/

static bool is_refuted(const struct trial *trial, size_t field,
                       enum meaning meaning)
{
    const struct evidence *evidence = &trial->fields[field];
    return (evidence->refuted & BIT(meaning)) ||
           (meaning == TERM &&
            (uint64_t)evidence->highest > guess.w->groups[0].highest_term);
}

/* A flag that always refuses might say the opposite, so its yes must also have
 * had an effect. A flag in a request might turn it into anything. */
static bool flag_fits(const struct trial *trial, size_t field)
{
    enum form form = trial->layout.form;
    bool is_reply = form == BALLOT || form == RECEIPT || form == INSTALLED;
    if (!is_reply || trial->layout.meanings[field] != FLAG) {
        return trial->fields[field].highest == 0;
    }
    return trial->flag == SAYS_YES &&
           (form == BALLOT ? guess.trials[APPEND].layout.type != NULL
                           : guess.has_applied || guess.last_index == 0);
}

/* Another order of the numbers is a cycle in which each takes the meaning of
 * the next. Two that were always equal read the same in either order. */
static bool has_rival(const struct trial *trial, unsigned numbers)
{
    unsigned takes[FORM_FIELDS_MAX] = {0};
    size_t count = trial->layout.count;
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < count && (numbers >> i & 1); k++) {
            takes[i] |=
                is_refuted(trial, i, trial->layout.meanings[k]) ||
                        trial->layout.meanings[i] == trial->layout.meanings[k]
                    ? 0
                    : BIT(k) & numbers & trial->fields[i].differs;
        }
    }
    for (size_t via = 0; via < count; via++) {
        for (size_t i = 0; i < count; i++) {
            takes[i] |= takes[i] >> via & 1 ? takes[via] : 0;
            if (takes[i] >> i & 1) {
                return true;
            }
        }
    }
    return false;
}

static bool trial_fits(const struct trial *trial)
{
    const struct layout *layout = &trial->layout;
    unsigned numbers = 0;
    for (size_t i = 0; layout->guessed && i < layout->count; i++) {
        enum record_kind kind = record_member(layout->type, i).kind;
        bool is_guessed = layout->guessed >> i & 1;
        if (kind < RECORD_BOOL &&
            (is_guessed || layout->meanings[i] == UNKNOWN)) {
            numbers |= BIT(i);
        }
        if (is_guessed &&
            (kind < RECORD_BOOL
                 ? is_refuted(trial, i, layout->meanings[i])
                 : (kind == RECORD_BOOL || layout->meanings[i] == HARMLESS) &&
                       !flag_fits(trial, i))) {
            return false;
        }
    }
    return !has_rival(trial, numbers);
}

bool guess_fits(void)
{
    bool fits = !guess.is_refuted;
    for (int form = 0; form < FORMS; form++) {
        fits &= trial_fits(&guess.trials[form]);
    }
    return fits;
}
