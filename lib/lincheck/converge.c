/* converge.c - checks a history of a grow-only set or a counter, as it grows.
 * Layer: lincheck. See converge.h.
 *
 * A correct read shows some of the updates that were called before it returned,
 * among them all that its server had before it began. A set names them. For a
 * counter, they are a subset with the right sum; if there is only one such
 * subset, it must be the one that the server has. */
#include "lincheck/converge.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <uthash.h>

#include "base/assert.h"
#include "lincheck/subset_sum.h"

struct holder {
    uint64_t since; /* it acknowledged or showed the update; 0: never */
    uint64_t read;  /* the number of its last read that listed it */
    bool has_acknowledged;
};

struct update {
    struct converge_update is;
    struct converge_call origin;
    int witness; /* the first server to hold it; -1: none does */
    UT_hash_handle hh;
    struct holder holders[];
};

struct convergence {
    char *noun;
    int servers;
    struct update *by_id, **updates;
    struct summand *summands; /* room for one for each update */
    size_t count, capacity;
    int64_t magnitude; /* of all amounts */
    struct {
        uint64_t number; /* from 1; 0: it was never read */
        int64_t value;
    } last_reads[];
};

struct convergence *converge_new(int servers, const char *noun)
{
    struct convergence *history = lab_xcalloc(
        1, sizeof(*history) + (size_t)servers * sizeof(*history->last_reads));
    history->servers = servers;
    history->noun = noun ? lab_xstrdup(noun) : NULL;
    history->summands = lab_xcalloc(1, sizeof(*history->summands));
    return history;
}

void converge_free(struct convergence *history)
{
    HASH_CLEAR(hh, history->by_id);
    for (size_t i = 0; i < history->count; i++) {
        bytes_free(&history->updates[i]->is.content);
        free(history->updates[i]);
    }
    free(history->updates);
    free(history->summands);
    free(history->noun);
    free(history);
}

/* ---- Updates -------------------------------------------------------------*/

static struct update *find(const struct convergence *history, uint64_t id)
{
    struct update *update;
    HASH_FIND(hh, history->by_id, &id, sizeof(id), update);
    return update;
}

static struct update *add(struct convergence *history,
                          struct converge_call call, struct converge_update is)
{
    struct update *update = lab_xcalloc(
        1, sizeof(*update) + (size_t)history->servers * sizeof(struct holder));
    update->is = is;
    update->is.content = bytes_copy(is.content);
    update->origin = call;
    update->witness = -1;
    HASH_ADD(hh, history->by_id, is.id, sizeof(is.id), update);
    if (history->count == history->capacity) {
        size_t room = history->capacity = 2 * history->capacity + 16;
        history->updates =
            lab_xrealloc(history->updates, room * sizeof(struct update *));
        history->summands =
            lab_xrealloc(history->summands, room * sizeof(struct summand));
    }
    return history->updates[history->count++] = update;
}

static void note_holder(struct update *update, struct converge_call call,
                        bool acknowledges)
{
    struct holder *holder = &update->holders[call.server];
    if (holder->since == 0) {
        holder->since = call.returned;
        holder->has_acknowledged = acknowledges;
    }
    update->witness = update->witness < 0 ? call.server : update->witness;
}

bool converge_update(struct convergence *history, struct converge_call call,
                     struct converge_update is)
{
    LAB_ASSERT(call.server >= 0 && call.server < history->servers);
    struct update *update = find(history, is.id);
    if (!update) {
        int64_t magnitude;
        if (is.amount == INT64_MIN ||
            ckd_add(&magnitude, history->magnitude, llabs(is.amount))) {
            return false;
        }
        history->magnitude = magnitude;
        update = add(history, call, is);
    }
    return update->is.amount == is.amount &&
           bytes_equal(update->is.content, is.content);
}

void converge_acknowledge(struct convergence *history,
                          struct converge_call call, uint64_t id)
{
    struct update *update = find(history, id);
    LAB_ASSERT(update && call.returned > 0);
    note_holder(update, call, true);
}

/* ---- What a read must have -----------------------------------------------*/

/* The server that obliges a read to have the update, or -1. A call at time 0
 * stands for the comparison, in which every server counts. */
static int witness_for(const struct update *update, struct converge_call read)
{
    uint64_t since = update->holders[read.server].since;
    if (read.called == 0) {
        return update->witness;
    }
    return since > 0 && since < read.called ? read.server : -1;
}

static void point_to(struct converge_finding *finding,
                     const struct update *update)
{
    finding->has_update = true;
    finding->update = update->is;
    finding->origin = update->origin;
}

/* Of the updates that a read lacks, the oldest is nearest to the cause. */
static void note_lack(struct converge_finding *finding,
                      const struct update *update, struct converge_call read)
{
    int witness = witness_for(update, read);
    if (witness >= 0 && (finding->lacked_count++ == 0 ||
                         update->origin.called < finding->origin.called)) {
        point_to(finding, update);
        finding->kind = read.called ? CONVERGE_LOST : CONVERGE_BEHIND;
        finding->witness = witness;
        finding->witnessed = update->holders[witness].since;
        finding->was_acknowledged = update->holders[witness].has_acknowledged;
    }
}

/* ---- Sets ----------------------------------------------------------------*/

static struct converge_finding check_set(const struct convergence *history,
                                         struct converge_call read)
{
    struct converge_finding finding = {.server = read.server};
    for (size_t i = 0; i < history->count; i++) {
        if (history->updates[i]->holders[read.server].read !=
            history->last_reads[read.server].number) {
            note_lack(&finding, history->updates[i], read);
        }
    }
    return finding;
}

struct converge_finding
converge_read_set(struct convergence *history, struct converge_call call,
                  const struct converge_update *elements, size_t count)
{
    LAB_ASSERT(history->noun && call.called > 0 && call.returned > 0);
    uint64_t number = ++history->last_reads[call.server].number;
    struct converge_finding finding = {.server = call.server};
    for (size_t i = 0; i < count; i++) {
        struct update *update = find(history, elements[i].id);
        if (!update) {
            finding.kind = CONVERGE_INVENTED;
            finding.update.id = elements[i].id;
            return finding;
        }
        bool is_same = bytes_equal(update->is.content, elements[i].content);
        if (!is_same || update->holders[call.server].read == number) {
            finding.kind = is_same ? CONVERGE_TWICE : CONVERGE_CHANGED;
            finding.size = elements[i].content.size;
            point_to(&finding, update);
            return finding;
        }
        update->holders[call.server].read = number;
        note_holder(update, call, false);
    }
    return check_set(history, call);
}

/* ---- Counters ------------------------------------------------------------*/

/* Seek the finding's value among the sums with all that a read must have, or
 * among all sums if read is NULL. The other amounts become the summands. */
static enum subsets seek_sum(struct convergence *history,
                             const struct converge_call *read,
                             struct converge_finding *finding)
{
    int64_t rest;
    for (size_t i = 0; i < history->count; i++) {
        int64_t amount = history->updates[i]->is.amount;
        if (read && witness_for(history->updates[i], *read) >= 0) {
            finding->expected += amount;
        } else if (amount != 0) {
            history->summands[finding->open_count++] =
                (struct summand){amount, i, false};
        }
    }
    return ckd_sub(&rest, finding->value, finding->expected)
               ? SUBSETS_NONE
               : subset_sum(history->summands, finding->open_count, rest);
}

static struct converge_finding check_sum(struct convergence *history,
                                         struct converge_call read)
{
    struct converge_finding finding = {
        .server = read.server, .value = history->last_reads[read.server].value};
    struct converge_finding any = finding;
    const struct summand *summands = history->summands;
    enum subsets found = seek_sum(history, &read, &finding);
    if (found != SUBSETS_NONE) {
        bool shows = found == SUBSETS_ONE && read.called > 0;
        for (size_t i = 0; shows && i < finding.open_count; i++) {
            if (summands[i].is_taken) {
                note_holder(history->updates[summands[i].number], read, false);
            }
        }
        finding.kind =
            found == SUBSETS_UNKNOWN ? CONVERGE_UNDECIDED : CONVERGE_FINE;
        return finding;
    }
    found = seek_sum(history, NULL, &any);
    finding.kind = read.called ? CONVERGE_LOST : CONVERGE_BEHIND;
    finding.kind = found == SUBSETS_NONE ? CONVERGE_INVENTED : finding.kind;
    for (size_t i = 0; found == SUBSETS_ONE && i < any.open_count; i++) {
        if (!summands[i].is_taken) {
            note_lack(&finding, history->updates[summands[i].number], read);
        }
    }
    return finding;
}

struct converge_finding converge_read_sum(struct convergence *history,
                                          struct converge_call call,
                                          int64_t value)
{
    LAB_ASSERT(!history->noun && call.called > 0 && call.returned > 0);
    history->last_reads[call.server].number++;
    history->last_reads[call.server].value = value;
    return check_sum(history, call);
}

/* ---- Agreement -----------------------------------------------------------*/

/* Each element that one server has listed obliges the others, so sets that lack
 * nothing are equal. */
struct converge_finding converge_compare(struct convergence *history,
                                         uint32_t servers)
{
    struct converge_finding difference = {.kind = CONVERGE_FINE};
    for (uint32_t left = servers; left != 0; left &= left - 1) {
        struct converge_call read = {.server = __builtin_ctz(left)};
        LAB_ASSERT(history->last_reads[read.server].number > 0);
        struct converge_finding finding =
            history->noun ? check_set(history, read) : check_sum(history, read);
        if (finding.kind != CONVERGE_FINE) {
            return finding;
        }
        finding.witness = __builtin_ctz(servers);
        finding.expected = history->last_reads[finding.witness].value;
        if (finding.value != finding.expected) {
            difference = finding;
            difference.kind = CONVERGE_DIFFERENT;
        }
    }
    return difference;
}

/* ---- Sentences -----------------------------------------------------------*/

static void put_witness(struct text *to, const struct converge_finding *finding,
                        const char *showed)
{
    if (finding->witness == finding->server) {
        text_put(to, ", which it ");
    } else {
        text_put(to, ", which server %d ", finding->witness);
    }
    text_put(to, "%s at %.3f s",
             finding->was_acknowledged ? "acknowledged" : showed,
             (double)finding->witnessed / 1e9);
    if (finding->lacked_count > 1) {
        text_put(to, ", and %zu more", finding->lacked_count - 1);
    }
}

static void explain_set(const char *noun,
                        const struct converge_finding *finding, struct text *to)
{
    text_put(to, "server %d %s %s %" PRIu64, finding->server,
             finding->lacked_count > 0 ? "lacks" : "lists", noun,
             finding->update.id);
    if (finding->kind == CONVERGE_INVENTED) {
        text_put(to, ", which no client has added");
    } else if (finding->kind == CONVERGE_TWICE) {
        text_put(to, " twice");
    } else if (finding->kind != CONVERGE_CHANGED) {
        put_witness(to, finding, "listed");
    } else if (finding->size == finding->update.content.size) {
        text_put(to, " with other bytes than the client gave it");
    } else {
        text_put(to, " with %zu bytes, but the client gave it %zu",
                 finding->size, finding->update.content.size);
    }
}

static void explain_sum(const struct converge_finding *finding, struct text *to)
{
    text_put(to, "server %d returned %" PRId64, finding->server,
             finding->value);
    if (finding->kind == CONVERGE_DIFFERENT) {
        text_put(to, ", but server %d returned %" PRId64, finding->witness,
                 finding->expected);
    } else if (finding->kind == CONVERGE_UNDECIDED) {
        text_put(to,
                 ", which may or may not be right: the search for that sum "
                 "among %zu amounts gave up",
                 finding->open_count);
    } else if (finding->has_update) {
        text_put(to, ", a sum that lacks the amount %" PRId64,
                 finding->update.amount);
        put_witness(to, finding, "counted");
    } else {
        text_put(to, "%sthe amounts that it must have add up to %" PRId64,
                 finding->kind == CONVERGE_INVENTED
                     ? ", which is no sum of the clients' amounts\n"
                     : ", but ",
                 finding->expected);
        if (finding->open_count > 0) {
            text_put(to, ", and no choice of the others makes up the "
                         "difference");
        }
    }
}

void converge_explain(const struct convergence *history,
                      const struct converge_finding *finding, struct text *to)
{
    LAB_ASSERT(finding->kind != CONVERGE_FINE);
    if (history->noun) {
        explain_set(history->noun, finding, to);
    } else {
        explain_sum(finding, to);
    }
}
