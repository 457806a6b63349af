/* explain.c - says what each thread waits for, where, and where it locked the
 * mutexes that it holds.
 * Layer: tester/run/process. The verdict is well-formed (verdict_check.h), but
 * the code under test may have written it: places may be anywhere, lines say
 * anything.
 */
#include "tester/run/process/explain.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/text.h"
#include "sim/plugin.h"
#include "tester/run/process/caged_symbolizer.h"
#include "tester/run/process/symbolizer.h"
#include "tester/util/clean_text.h"

enum {
    SHOWN_MAX = 5, /* functions of one thread */
    KNOWN = 1024,  /* places in the cache, by offset */
    PLACE_BYTES = 512,
    WHERE_BYTES = 2048,
    SERVERS_SHOWN = 9,
};

struct known {
    struct sim_place place;
    char *text;
};

struct explainer {
    struct symbolizer *of_program;
    struct caged_symbolizer *of_plugins[SIM_PLUGINS_MAX];
    struct known known[KNOWN];
};

/* Add a line to a text, if it has room for all of it. */
static void put_line(struct text *text, const char *line)
{
    if (text->end - text->at > (ptrdiff_t)strlen(line)) {
        text_put(text, "%s", line);
    }
}

struct explainer *explainer_new(void)
{
    return lab_xcalloc(1, sizeof(struct explainer));
}

void explainer_free(struct explainer *explainer)
{
    if (explainer) {
        for (size_t i = 0; i < KNOWN; i++) {
            free(explainer->known[i].text);
        }
        for (size_t i = 0; i < SIM_PLUGINS_MAX; i++) {
            caged_symbolizer_free(explainer->of_plugins[i]);
        }
        symbolizer_free(explainer->of_program);
        free(explainer);
    }
}

/* ---- One frame -----------------------------------------------------------*/

static size_t find_functions(struct explainer *explainer,
                             struct sim_place place,
                             struct code_place found[INLINED_MAX])
{
    if (place.file == SIM_PROGRAM_FILE) {
        if (!explainer->of_program) {
            explainer->of_program = symbolizer_of_file("/proc/self/exe");
        }
        return symbolizer_find(explainer->of_program, place.offset, found,
                               INLINED_MAX);
    }
    uint32_t number = place.file - SIM_PLUGIN_FILE;
    const struct sim_plugin *plugin = sim_plugin_numbered(number);
    if (place.file < SIM_PLUGIN_FILE || !plugin) {
        return 0;
    }
    if (!explainer->of_plugins[number]) {
        size_t bytes;
        const void *content = sim_plugin_file(plugin, &bytes);
        explainer->of_plugins[number] = caged_symbolizer_new(content, bytes);
    }
    return caged_symbolizer_find(explainer->of_plugins[number], place.offset,
                                 found);
}

/* The last two names of a path are enough. */
static const char *short_path(const char *path)
{
    const char *name = strrchr(path, '/');
    while (name && name > path && name[-1] != '/') {
        name--;
    }
    return name ? name : path;
}

static void put_place(struct text *text, const struct code_place *place)
{
    text_put(text, "%s", place->function[0] ? place->function : "?");
    if (place->file[0] != '\0') {
        text_put(text, " (%s:%d)", short_path(place->file), place->line);
    }
}

/* Of this program show only the tests, their steps and the rules. Of a plug-in
 * show all but our own helpers, so that the line of their caller comes first.
 */
static bool is_shown(const struct code_place *place, uint32_t file)
{
    static const char *const hidden[] = {
        "tester/cluster/harness/lab.c",
        "tester/cluster/oracle/oracle_state.c",
        "tester/cluster/harness/test.c",
        "tester/cluster/harness/test_thread.c",
    };
    if (file >= SIM_PLUGIN_FILE) {
        const char *slash = strrchr(place->file, '/');
        return strcmp(slash ? slash + 1 : place->file, "lab_helpers.h") != 0;
    }
    for (size_t i = 0; i < sizeof(hidden) / sizeof(hidden[0]); i++) {
        if (strcmp(place->file, hidden[i]) == 0) {
            return false;
        }
    }
    return strncmp(place->file, "tester/", 7) == 0;
}

/* The functions of a frame, one per line; valid until the cache needs room. */
static const char *text_of(struct explainer *explainer, struct sim_place place)
{
    struct known *known =
        &explainer->known[(place.offset ^ place.file << 8) % KNOWN];
    if (known->text && known->place.file == place.file &&
        known->place.offset == place.offset) {
        return known->text;
    }
    char buffer[PLACE_BYTES] = "";
    struct text text = {buffer, buffer + sizeof(buffer)};
    struct code_place found[INLINED_MAX];
    size_t count = find_functions(explainer, place, found);
    for (size_t i = 0; i < count; i++) {
        if (is_shown(&found[i], place.file)) {
            put_place(&text, &found[i]);
            text_put(&text, "\n");
        }
    }
    free(known->text);
    *known = (struct known){place, lab_xstrdup(buffer)};
    return known->text;
}

/* ---- One thread ----------------------------------------------------------*/

/* Is this the function that RPC (labrpc.h) has made? Its line is that of the
 * RPC, where nothing can be learnt. */
static bool is_made_by_rpc(const char *line)
{
    return strncmp(line, "call_", 5) == 0;
}

/* Write "f (a.c:1), from g (a.c:9)" into the buffer. A function that calls
 * itself appears once. */
static void stack_text(struct explainer *explainer,
                       const struct sim_stack *stack, char *buffer,
                       size_t bytes)
{
    struct text text = {buffer, buffer + bytes};
    char last[PLACE_BYTES] = "";
    int shown = 0;
    buffer[0] = '\0';
    for (uint32_t i = 0; i < stack->frame_count; i++) {
        const char *at = text_of(explainer, stack->frames[i]);
        while (*at != '\0' && shown < SHOWN_MAX) {
            size_t length = strcspn(at, "\n");
            bool more = i + 1 < stack->frame_count || at[length + 1] != '\0';
            bool skip = shown == 0 && is_made_by_rpc(at) && more;
            if (!skip &&
                (strncmp(at, last, length) != 0 || last[length] != '\0')) {
                snprintf(last, sizeof(last), "%.*s", (int)length, at);
                text_put(&text, "%s%s", shown > 0 ? ", from " : "", last);
                shown++;
            }
            at += length + (at[length] == '\n');
        }
    }
}

/* Where the thread locked the mutex that it has held longest. */
static void put_held(struct explainer *explainer, struct text *text,
                     const struct sim_stack *stack)
{
    if (stack->held_count == 0) {
        return;
    }
    if (stack->held_count == 1) {
        text_put(text, ", holding a mutex");
    } else {
        text_put(text, ", holding %" PRIu32 " mutexes, the first",
                 stack->held_count);
    }
    const char *at = text_of(explainer, stack->held);
    if (at[0] != '\0') {
        text_put(text, " taken in %.*s", (int)strcspn(at, "\n"), at);
    } else if (stack->held_count > 1) {
        text_put(text, " one taken in ?");
    }
}

/* ---- All threads ---------------------------------------------------------*/

/* Threads that wait for the same thing at the same place, also on different
 * servers, share a line. */
struct group {
    char *line; /* of the first thread */
    bool stuck;
    int count;
    int servers[SERVERS_SHOWN + 1]; /* each once */
    int server_count;
};

/* The rest of a line behind the number of the server, if it has one. */
static const char *behind_number(const char *line)
{
    size_t length = strspn(line, "abcdefghijklmnopqrstuvwxyz");
    size_t digits = strspn(line + length, "0123456789");
    return digits > 0 && line[length + digits] == '/' ? line + length + digits
                                                      : line;
}

static void group_add(struct group *group, int server)
{
    bool known = false;
    group->count++;
    for (int i = 0; i < group->server_count; i++) {
        known |= group->servers[i] == server;
    }
    if (!known && group->server_count <= SERVERS_SHOWN) {
        group->servers[group->server_count++] = server;
    }
}

static void put_group(struct text *text, const struct group *group)
{
    char line[2 * WHERE_BYTES];
    struct text one = {line, line + sizeof(line)};
    text_put(&one, "%s", group->line);
    if (group->count > 1) {
        text_put(&one, " (%d threads", group->count);
        bool all = group->server_count <= SERVERS_SHOWN;
        if (group->server_count > 1) {
            text_put(&one, all ? ", on servers" : ", on many servers");
        }
        for (int i = 0;
             all && group->server_count > 1 && i < group->server_count; i++) {
            text_put(&one, " %d", group->servers[i]);
        }
        text_put(&one, ")");
    }
    text_put(&one, "\n");
    put_line(text, line);
}

static void put_thread(struct explainer *explainer, struct text *text,
                       const struct sim_stack *stack)
{
    char where[WHERE_BYTES];
    stack_text(explainer, stack, where, sizeof(where));
    text_put(text, "%s%s", where[0] ? ", in " : "", where);
    put_held(explainer, text, stack);
}

/* Can this thread explain why nothing goes on? In a deadlock each one can that
 * waits in the code under test. */
static bool is_stuck(const struct verdict *verdict,
                     const struct sim_stack *stack, const char *line)
{
    return stack->server >= 0 &&
           (stack->held_count > 0 || strstr(line, "waits for a mutex") ||
            (verdict->kind == VERDICT_DEADLOCK && stack->frame_count > 0));
}

static void explain_threads(struct explainer *explainer,
                            struct verdict *verdict)
{
    struct sim_result *run = &verdict->run;
    struct group *groups = NULL;
    size_t count = 0;
    const char *at = run->threads;
    for (uint32_t i = 0; *at != '\0'; i++) {
        size_t length = strcspn(at, "\n");
        bool known = i < run->stack_count;
        char line[2 * WHERE_BYTES];
        struct text text = {line, line + sizeof(line)};
        text_put(&text, "%.*s", (int)length, at);
        if (known) {
            put_thread(explainer, &text, &run->stacks[i]);
        }
        size_t k = 0;
        while (k < count && strcmp(behind_number(groups[k].line),
                                   behind_number(line)) != 0) {
            k++;
        }
        if (k == count) {
            groups = lab_xrealloc(groups, ++count * sizeof(groups[0]));
            groups[k] = (struct group){.line = lab_xstrdup(line)};
        }
        group_add(&groups[k], known ? run->stacks[i].server : -1);
        groups[k].stuck |= known && is_stuck(verdict, &run->stacks[i], line);
        at += length + (at[length] == '\n');
    }
    struct text text = {verdict->threads,
                        verdict->threads + sizeof(verdict->threads)};
    struct text stuck = {verdict->stuck,
                         verdict->stuck + sizeof(verdict->stuck)};
    for (size_t k = 0; k < count; k++) {
        put_group(&text, &groups[k]);
        if (groups[k].stuck) {
            put_group(&stuck, &groups[k]);
        }
        free(groups[k].line);
    }
    free(groups);
}

/* ---- Where the run ended, advice, places ---------------------------------*/

/* The thread on which the run ended has the first line, if it has one. */
static void explain_where(struct explainer *explainer, struct verdict *verdict)
{
    const struct sim_result *run = &verdict->run;
    size_t length = strlen(run->thread);
    if (run->server >= 0 && run->stack_count > 0 && length > 0 &&
        strncmp(run->threads, run->thread, length) == 0 &&
        run->threads[length] == ' ') {
        stack_text(explainer, &run->stacks[0], verdict->where,
                   sizeof(verdict->where));
    }
}

/* For a run that passed, advice is all that there is to say: its warnings. */
static void explain_advice(struct explainer *explainer, struct verdict *verdict)
{
    const struct sim_result *run = &verdict->run;
    struct text text = {verdict->advice,
                        verdict->advice + sizeof(verdict->advice)};
    struct text notes = {verdict->notes + strlen(verdict->notes),
                         verdict->notes + sizeof(verdict->notes)};
    for (uint32_t i = 0; i < run->advice_count; i++) {
        const struct sim_advice *advice = &run->advice[i];
        if (advice->harmless && !verdict_passed(verdict->kind)) {
            continue; /* it cannot be the cause */
        }
        char line[2 * WHERE_BYTES];
        struct text one = {line, line + sizeof(line)};
        text_put(&one, "%s: %s %s", advice->rule, advice->thread, advice->what);
        put_thread(explainer, &one, &advice->stack);
        text_put(&one, "\n");
        /* One line of code may be several places, e.g. in an unrolled loop. */
        if (!strstr(verdict->advice, line)) {
            put_line(&text, line);
            if (verdict_passed(verdict->kind)) {
                put_line(&notes, line);
            }
        }
    }
}

/* A race is two places: put "function (file:line)" into its sentence, where it
 * has only the function. */
static void name_lines(struct explainer *explainer, struct verdict *verdict)
{
    const struct sim_result *run = &verdict->run;
    char said[sizeof(verdict->what)];
    memcpy(said, verdict->what, sizeof(said));
    said[sizeof(said) - 1] = '\0';
    struct text text = {verdict->what, verdict->what + sizeof(verdict->what)};
    const char *from = said;
    for (uint32_t i = 0; i < run->site_count; i++) {
        const char *in = strstr(from, " in ");
        const char *at = run->sites[i].frame_count > 0
                             ? text_of(explainer, run->sites[i].frames[0])
                             : "";
        if (!in || at[0] == '\0') {
            break;
        }
        text_put(&text, "%.*s in %.*s", (int)(in - from), from,
                 (int)strcspn(at, "\n"), at);
        from = in + strcspn(in, ";");
    }
    text_put(&text, "%s", from);
}

static void put_site(struct explainer *explainer, struct text *text,
                     const struct sim_site *site)
{
    char where[WHERE_BYTES];
    struct sim_stack stack = {.frame_count = site->frame_count};
    memcpy(stack.frames, site->frames, sizeof(stack.frames));
    stack_text(explainer, &stack, where, sizeof(where));
    if (!site->does[0] && !where[0]) {
        return; /* "was in ?" would say nothing */
    }
    text_put(text, "%s%s%s in %s\n", site->thread, site->thread[0] ? " " : "",
             site->does[0] ? site->does : "was", where[0] ? where : "?");
}

/* The places that explain the end: "server0/x frees it in f (a.c:12)". */
static void explain_places(struct explainer *explainer, struct verdict *verdict)
{
    const struct sim_result *run = &verdict->run;
    struct text text = {verdict->places,
                        verdict->places + sizeof(verdict->places)};
    for (uint32_t i = 0; i < run->site_count; i++) {
        put_site(explainer, &text, &run->sites[i]);
    }
    if (run->then[0] != '\0') {
        text_put(&text, "then: %s\n", run->then);
    }
}

/* Where the memory was allocated that raft_kill() has left, as notes. */
static void explain_leaks(struct explainer *explainer, struct verdict *verdict)
{
    const struct sim_result *run = &verdict->run;
    struct text text = {verdict->notes + strlen(verdict->notes),
                        verdict->notes + sizeof(verdict->notes)};
    for (uint32_t i = 0; i < run->site_count; i++) {
        text_put(&text, "never freed: ");
        put_site(explainer, &text, &run->sites[i]);
    }
}

void explain(struct explainer *explainer, struct verdict *verdict)
{
    verdict->threads[0] = verdict->where[0] = verdict->advice[0] = '\0';
    verdict->places[0] = verdict->stuck[0] = '\0';
    explain_threads(explainer, verdict);
    explain_where(explainer, verdict);
    explain_advice(explainer, verdict);
    if (verdict->run.end == SIM_DONE) {
        explain_leaks(explainer, verdict);
    } else {
        explain_places(explainer, verdict);
    }
    if (verdict->kind == VERDICT_RACE) {
        name_lines(explainer, verdict);
    }
    /* Names of functions and files are the plug-in's, too. */
    clean_text(verdict->what, sizeof(verdict->what));
    clean_text(verdict->notes, sizeof(verdict->notes));
    clean_text(verdict->threads, sizeof(verdict->threads));
    clean_text(verdict->where, sizeof(verdict->where));
    clean_text(verdict->advice, sizeof(verdict->advice));
    clean_text(verdict->places, sizeof(verdict->places));
    clean_text(verdict->stuck, sizeof(verdict->stuck));
}
