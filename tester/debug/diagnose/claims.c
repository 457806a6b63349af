/* claims.c - statements about events, and the words that they share.
 * Layer: tester/debug/diagnose. See witness.h. */
#include "tester/debug/diagnose/witness.h"

#include <string.h>

#include "base/assert.h"
#include "sim/probe.h"
#include "sim/site.h"

struct moment moment_now(const struct witness *w, int server)
{
    bool has_thread = sim_thread_name()[0] != '\0';
    return (struct moment){server, w->now, sim_probe_steps(), w->events,
                           has_thread ? sim_thread_id() : 0};
}

void put_passage(struct text *text, const struct passage *p)
{
    const struct request *request = &p->request;
    text_put(text, "%s", p->method);
    if (request->kind != ASKS_OTHER) {
        text_put(text, " of term %" PRIu64, request->term);
    }
    if (request->has_log && request->kind == ASKS_APPEND) {
        text_put(text, " (previous index %" PRIu64 ", %" PRIu64 " %s)",
                 request->index, request->count,
                 request->count == 1 ? "entry" : "entries");
    } else if (request->has_log && request->kind == ASKS_SNAPSHOT) {
        text_put(text, " (up to index %" PRIu64 ")", request->index);
    }
}

/* The arguments that a format puts after the word "index". They are taken from
 * the format, so that no check can name an index and forget to list it. */
static struct named_indexes indexes_in(const char *format, va_list arguments)
{
    static const char word[] = "index ";
    const size_t word_size = strlen(word);
    struct named_indexes named = {.count = 0};

    for (const char *at = format; (at = strchr(at, '%')) != NULL; at++) {
        const char *conversion = at + 1 + strspn(at + 1, ".0123456789lz");
        bool is_wide = conversion[-1] == 'l' || conversion[-1] == 'z';
        bool is_index = (size_t)(at - format) >= word_size &&
                        strncmp(at - word_size, word, word_size) == 0;
        LAB_ASSERT(strchr("dufs", *conversion));

        /* NOLINTNEXTLINE(bugprone-branch-clone): the types differ */
        if (*conversion == 's') {
            (void)va_arg(arguments, const char *);
        } else if (*conversion == 'f') {
            (void)va_arg(arguments, double);
        } else {
            uint64_t number = is_wide ? va_arg(arguments, uint64_t)
                                      : va_arg(arguments, unsigned);
            if (is_index) {
                LAB_ASSERT(named.count < NAMED_INDEXES_MOST);
                named.at[named.count++] = number;
            }
        }
    }
    return named;
}

[[gnu::format(printf, 6, 0)]] static void
make(const struct witness *w, enum mistake kind, struct claim *made, int server,
     const struct passage *answered, const char *format, va_list arguments)
{
    const struct seen *seen = &w->servers[server];
    va_list again;
    va_copy(again, arguments);
    *made = (struct claim){.check = format,
                           .kind = kind,
                           .indexes = indexes_in(format, again),
                           .at = w->now,
                           .proven_at = w->now,
                           .server = server,
                           .moment = moment_now(w, server)};
    va_end(again);
    vsnprintf(made->text, CLAIM_BYTES, format, arguments);

    if (answered && seen->saves > answered->saves_before &&
        is_alone(w, answered)) {
        made->site = seen->last_save.site;
        made->moment = seen->last_save.moment;
    } else if (answered) {
        memcpy(made->handler, answered->method, METHOD_BYTES);
        made->moment.events = answered->delivery.events;
    } else if (w->with_sites) {
        sim_site_here(&made->site);
    }
}

void claim(const struct witness *w, enum mistake kind, struct claim *claim,
           int server, const struct passage *answered, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    make(w, kind, claim, server, answered, format, arguments);
    va_end(arguments);
}

struct claim *forbidden_step(struct witness *w, enum mistake kind, int server,
                             const struct passage *answered, struct risk risk,
                             const char *format, ...)
{
    struct claim made;
    va_list arguments;
    va_start(arguments, format);
    make(w, kind, &made, server, answered, format, arguments);
    va_end(arguments);

    return forbidden_steps_add(w, &made, risk);
}

void forbidden_step_in(struct witness *w, enum mistake kind, int server,
                       const char *function, struct risk risk,
                       const char *format, ...)
{
    struct claim made;
    va_list arguments;
    va_start(arguments, format);
    make(w, kind, &made, server, NULL, format, arguments);
    va_end(arguments);

    made.site.frame_count = 0;
    snprintf(made.handler, METHOD_BYTES, "%s", function);
    forbidden_steps_add(w, &made, risk);
}

struct sighting sight(const struct witness *w, int server, uint64_t number)
{
    struct sighting here = {.number = number, .moment = moment_now(w, server)};
    if (w->with_sites) {
        sim_site_here(&here.site);
    }
    return here;
}

void note_sightings(struct witness *w, const struct lab_state_report *report)
{
    struct seen *seen = &w->servers[report->server];
    bool is_first = seen->overreach.number <= seen->may_commit;
    if (report->commit_index > seen->may_commit &&
        (is_first || report->commit_index > seen->last_overreach.number)) {
        seen->last_overreach = sight(w, report->server, report->commit_index);
        seen->overreach = is_first ? seen->last_overreach : seen->overreach;
    }
    if (report->role == LAB_LEADER && report->term != seen->election.number) {
        seen->election = sight(w, report->server, report->term);
    }
}

void move_forbidden_step(struct claim *made, const struct sighting *to)
{
    made->site = to->site;
    made->moment = to->moment;
}

struct server_names place_of(const struct witness *w, uint64_t servers)
{
    struct server_names names;
    struct text text = {names.text, names.text + sizeof(names.text)};
    struct gids gids = {{0}};
    for (int i = 0; i < w->count; i++) {
        gids.of[i] = group_of(w, i)->gid;
    }
    int gid = servers != 0 ? gids.of[__builtin_ctzll(servers)] : 0;
    if (!put_groups(&text, servers, &gids)) {
        text_put(&text, "%s", names_of(servers).text);
        if (gid > 0) {
            text_put(&text, " of group %d", gid);
        }
    }
    return names;
}
