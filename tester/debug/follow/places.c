/* places.c - quotes the places of a crash, a deadlock or a bad access.
 * Layer: tester/debug/follow. See places.h. The place at which the run has
 * ended gets a scene from a repetition, and the others one from the code alone.
 */
#include <inttypes.h>

#include "base/assert.h"
#include "tester/debug/follow/places.h"
#include "tester/util/text.h"

enum { WATCHED_STEPS = 20000 }; /* of the scheduler, before the end */

struct telling {
    struct explanation *to;
    const struct source_lines *sources;
    const struct locals *locals;
    int servers;
    struct scene seen; /* without frames: the repetition has shown nothing */
};

/* ---- The repetition ------------------------------------------------------*/

/* A bad access is repeated with the fences that have caught it. */
static void watch_end(struct telling *in, const struct followed_run *run,
                      const struct inquiry *inquiry)
{
    const struct fenced_finding *fenced = &inquiry->fenced;
    bool is_fenced = fenced->has_access;
    uint64_t steps = is_fenced ? fenced->steps : inquiry->verdict->run.steps;
    struct scene_plan plan = {
        .sources = in->sources,
        .locals = in->locals,
        .first_step = steps > WATCHED_STEPS ? steps - WATCHED_STEPS : 0,
        .is_fenced = is_fenced,
        .side = fenced->side,
    };

    struct bytes written;
    struct runner_job job = run->job;
    job.run.fill = is_fenced ? fenced->fill : job.run.fill;
    enum repeat_result result = variables_repeat(
        run->solution, job, (struct repetition){scene_begin, &plan, true},
        is_fenced ? fenced->hash : run->hash, &written);
    if (result != REPEAT_SAME ||
        !scene_read(&in->seen, written, in->sources->code)) {
        in->seen.frame_count = 0;
    }

    /* Junk and addresses differ between the two builds. */
    if (fenced->is_erratic) {
        in->seen.values.count = 0;
    }

    bytes_free(&written);
}

static const struct code_row *row_of(const struct telling *in,
                                     const struct scene *scene, uint32_t frame)
{
    return &in->sources->code->rows[scene->frames[frame].rows[0]];
}

/* Two builds may crash at different lines, even with the same hash. */
static bool was_seen(const struct telling *in, const struct scene *known)
{
    bool is_same = in->seen.frame_count > 0;
    for (uint32_t i = 0;
         is_same && i < in->seen.frame_count && i < known->frame_count; i++) {
        const struct code_row *seen = row_of(in, &in->seen, i);
        const struct code_row *row = row_of(in, known, i);
        is_same = seen->function == row->function &&
                  statement_at(in->sources, seen->file, seen->line).first ==
                      statement_at(in->sources, row->file, row->line).first;
    }
    return is_same;
}

/* ---- Sentences -----------------------------------------------------------*/

static void put_party(struct text *to, int host, int servers)
{
    if (host < 0) {
        text_put(to, "the test");
    } else if (host < servers) {
        text_put(to, "server %d", host);
    } else {
        text_put(to, "clerk %d", host - servers);
    }
}

static void put_in_hand(struct text *to, const struct in_hand *hand,
                        int servers)
{
    if (hand->kind == HAS_NOTHING) {
        return;
    }

    text_put(to, hand->kind == HAS_REQUEST ? ", while " : ", after ");
    put_party(to, hand->host, servers);
    if (hand->kind == HAS_REQUEST) {
        text_put(to, " handled %s %s from ", hand->method, hand->request);
        put_party(to, hand->peer, servers);
    } else if (hand->kind == HAS_REPLY || hand->kind == HAS_NO_REPLY) {
        text_put(to, " got %s from ",
                 hand->kind == HAS_REPLY ? hand->reply : "no reply");
        put_party(to, hand->peer, servers);
        text_put(to, " for its %s %s", hand->method, hand->request);
    } else {
        text_put(to, " took %s %" PRIu64 " with apply_take()",
                 hand->kind == HAS_ENTRY ? "entry" : "snapshot", hand->index);
    }
}

/* Name the line, since no mark may point to it. */
static void put_line(struct text *to, const struct telling *in,
                     const struct scene *scene, uint32_t subject)
{
    const struct code_row *row = row_of(in, scene, subject);
    if (subject > 0) {
        uint16_t callee = row_of(in, scene, subject - 1)->function;
        text_put(to, " in the call of %s()",
                 in->sources->code->functions[callee]);
    }
    text_put(to, " at line %" PRIu32,
             statement_at(in->sources, row->file, row->line).first);
}

/* ---- Items ---------------------------------------------------------------*/

/* What the statement at a place has done. */
enum guilt {
    ONLY_WAS_THERE,
    HAS_MISUSED,
    HAS_FAULTED, /* but in an accessor, that may be the fault of a caller */
    HAS_NOTICED, /* an assertion, abort(), or the end of the stack */
};

static bool is_told(const struct explanation *to, const struct code_row *row)
{
    for (size_t i = 0; i < to->item_count; i++) {
        const struct statement *told = &to->items[i].excerpt.at[0].statement;
        if (told->file == row->file && told->first <= row->line &&
            row->line <= told->last) {
            return true;
        }
    }
    return false;
}

static void tell_place(struct telling *in, const struct code_site *site,
                       const char *deed, enum guilt guilt)
{
    struct explanation *to = in->to;
    struct scene known;
    if (!scene_of_site(&known, in->sources, site) ||
        is_told(to, row_of(in, &known, 0))) {
        return;
    }

    /* Only the first place can be the one at which the repetition has ended. */
    bool is_seen = to->item_count == 0 && was_seen(in, &known);
    const struct scene *scene = is_seen ? &in->seen : &known;
    uint32_t subject = scene_subject(scene, in->sources);

    LAB_ASSERT(to->item_count < ITEMS_MAX);
    struct item *item = &to->items[to->item_count];
    memset(item, 0, sizeof(*item));
    item->part = WENT_WRONG;
    item->order = (uint32_t)to->item_count++;
    scene_quote(&item->excerpt, scene, in->sources);
    item->excerpt.at[0].is_marked =
        guilt == HAS_MISUSED || (guilt == HAS_FAULTED && subject == 0);

    struct text text = TEXT_IN(item->sentence);
    text_put(&text, "%s", deed);
    if (guilt >= HAS_FAULTED || is_seen) {
        put_line(&text, in, scene, guilt >= HAS_FAULTED ? subject : 0);
    } else {
        text_put(&text, " here");
    }
    if (is_seen) {
        to->in_hand = scene->in_hand;
        put_in_hand(&text, &to->in_hand, in->servers);
    }
    text_put(&text, ":");

    /* The lines around two places in one function appear with the first. */
    for (const struct item *told = to->items; told < item; told++) {
        if (strcmp(told->excerpt.at[0].function, site->function) == 0) {
            item->excerpt.count = 1;
        }
    }
}

/* Has the code at this site of the verdict misused memory or a lock? */
static bool is_misuse(const struct verdict *verdict, uint32_t number)
{
    enum sim_site_role role = verdict->sites.at[number].role;
    switch (verdict->kind) {
    case VERDICT_RACE:
        return role == SIM_ACTS || role == SIM_OWNS;
    case VERDICT_HEAP:
        /* An overflow may be noticed only when its block is freed. */
        return role == SIM_FREED
                   ? strcmp(verdict->rule, "double free") == 0
                   : number == 0 && role == SIM_ACTS &&
                         strcmp(verdict->rule, "heap overflow") != 0;
    case VERDICT_DEADLOCK:
    case VERDICT_MISUSE:
        /* The first thread has kept the lock, for which the others only wait.
         */
        return number == 0 && (role == SIM_ACTS || role == SIM_LEFT_LOCKED);
    default:
        return false;
    }
}

static enum guilt guilt_of_death(const struct verdict *verdict)
{
    const char *what = verdict->run.what;
    bool has_noticed =
        verdict->kind == VERDICT_CRASH &&
        (has_word(what, "abort") || text_begins_with(what, "stack overflow") ||
         strcasestr(what, "assertion"));
    return has_noticed ? HAS_NOTICED : HAS_FAULTED;
}

void explain_places(struct explanation *to, const struct followed_run *run,
                    const struct inquiry *inquiry,
                    const struct source_lines *sources,
                    const struct locals *locals)
{
    const struct verdict *verdict = inquiry->verdict;
    const struct code_sites *sites = &verdict->sites;
    struct telling in = {.to = to,
                         .sources = sources,
                         .locals = locals,
                         .servers = run->job.test->servers};
    bool has_died = verdict->kind == VERDICT_CRASH ||
                    verdict->kind == VERDICT_EXIT ||
                    (verdict->kind == VERDICT_MISUSE && sites->count == 0);

    /* After a bad access, even correct code may crash. */
    bool is_intact = inquiry->place->line == 0;
    bool has_misused_heap = verdict->kind == VERDICT_HEAP && sites->count > 0 &&
                            sites->at[0].role == SIM_ACTS;
    if (!run->job.run.settings.race &&
        (is_intact ? has_died || has_misused_heap
                   : inquiry->fenced.has_access)) {
        watch_end(&in, run, inquiry);
    }

    tell_place(&in, inquiry->place, "the bad access was", HAS_FAULTED);
    if (has_died || (sites->count == 0 && is_intact)) {
        tell_place(&in, &sites->end, "the run ended",
                   !has_died   ? ONLY_WAS_THERE
                   : is_intact ? guilt_of_death(verdict)
                               : HAS_NOTICED);
    }
    for (uint32_t i = 0; i < sites->count; i++) {
        tell_place(&in, &sites->at[i], sites->at[i].deed,
                   is_intact && is_misuse(verdict, i) ? HAS_MISUSED
                                                      : ONLY_WAS_THERE);
    }
}
