/* explain.c - says what each thread waits for, where, and where it locked the
 * mutexes that it holds.
 * Layer: tester/run/process. The verdict is well-formed (verdict_check.h), but
 * the code under test may have written it: places may be anywhere, lines say
 * anything.
 */
#include "tester/run/process/explain.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/text.h"
#include "sim/plugin.h"
#include "tester/run/process/caged_symbolizer.h"
#include "tester/run/process/race_text.h"
#include "tester/run/process/server_text.h"
#include "tester/run/process/symbolizer.h"
#include "tester/run/process/test_fault.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

enum {
    SHOWN_MAX = 5, /* functions of one thread */
    KNOWN = 1024,  /* places in the cache, by offset */
    WHERE_BYTES = 2048,
    SERVERS_SHOWN = 9,
};

/* The functions of one frame that are shown, the innermost first. */
struct known {
    struct sim_place place;
    size_t count;
    struct code_place *functions; /* NULL: this entry is free */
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
            free(explainer->known[i].functions);
        }
        for (size_t i = 0; i < SIM_PLUGINS_MAX; i++) {
            caged_symbolizer_free(explainer->of_plugins[i]);
        }
        symbolizer_free(explainer->of_program);
        free(explainer);
    }
}

/* ---- One frame -----------------------------------------------------------*/

static struct symbolizer *program_of(struct explainer *explainer)
{
    if (!explainer->of_program) {
        explainer->of_program = symbolizer_of_file("/proc/self/exe");
    }
    return explainer->of_program;
}

static size_t find_functions(struct explainer *explainer,
                             struct sim_place place,
                             struct code_place found[INLINED_MAX])
{
    if (place.file == SIM_PROGRAM_FILE) {
        return symbolizer_find(program_of(explainer), place.offset, found,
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
        const char *name = text_base_name(place->file);
        return strcmp(name, "lab_helpers.h") != 0 &&
               strcmp(name, "race_build.h") != 0;
    }
    for (size_t i = 0; i < sizeof(hidden) / sizeof(hidden[0]); i++) {
        if (strcmp(place->file, hidden[i]) == 0) {
            return false;
        }
    }
    return strncmp(place->file, "tester/", 7) == 0;
}

/* Valid until the cache needs room. */
static const struct known *look_up(struct explainer *explainer,
                                   struct sim_place place)
{
    struct known *known =
        &explainer->known[(place.offset ^ place.file << 8) % KNOWN];
    if (known->functions && known->place.file == place.file &&
        known->place.offset == place.offset) {
        return known;
    }
    struct code_place found[INLINED_MAX];
    size_t count = find_functions(explainer, place, found);
    free(known->functions);
    *known = (struct known){place, 0, lab_xcalloc(count, sizeof(found[0]))};
    for (size_t i = 0; i < count; i++) {
        if (is_shown(&found[i], place.file)) {
            /* Names of functions and files are the plug-in's. */
            clean_line(found[i].function, sizeof(found[i].function));
            clean_line(found[i].file, sizeof(found[i].file));
            known->functions[known->count++] = found[i];
        }
    }
    return known;
}

/* ---- One thread ----------------------------------------------------------*/

struct calls {
    size_t count;
    struct code_place at[SHOWN_MAX];
};

static bool is_same(const struct code_place *a, const struct code_place *b)
{
    return a->line == b->line && strcmp(a->function, b->function) == 0 &&
           strcmp(a->file, b->file) == 0;
}

/* A function that calls itself appears once. One that RPC (labrpc.h) has made
 * is left out, since its line is that of the RPC. */
static struct calls path_of(struct explainer *explainer,
                            const struct sim_place *frames, uint32_t count)
{
    struct calls path = {.count = 0};
    for (uint32_t i = 0; i < count; i++) {
        const struct known *known = look_up(explainer, frames[i]);
        for (size_t k = 0; k < known->count && path.count < SHOWN_MAX; k++) {
            const struct code_place *at = &known->functions[k];
            bool more = i + 1 < count || k + 1 < known->count;
            if (path.count > 0
                    ? !is_same(at, &path.at[path.count - 1])
                    : !more || strncmp(at->function, "call_", 5) != 0) {
                path.at[path.count++] = *at;
            }
        }
    }
    return path;
}

/* Write "f (a.c:1), from g (a.c:9)", with at most this many functions. */
static void write_path(const struct calls *path, size_t most, char *buffer,
                       size_t bytes)
{
    struct text text = {buffer, buffer + bytes};
    buffer[0] = '\0';
    for (size_t i = 0; i < path->count && i < most; i++) {
        text_put(&text, "%s", i > 0 ? ", from " : "");
        put_place(&text, &path->at[i]);
    }
    clean_line(buffer, bytes); /* a character may have been cut */
}

static struct code_site site_of(const struct calls *path)
{
    struct code_site site = {.role = SIM_ACTS};
    if (path->count > 0) {
        memcpy(site.function, path->at[0].function, sizeof(site.function));
    }
    if (path->count > 0 && path->at[0].file[0] != '\0') {
        site.line = path->at[0].line;
        write_path(path, 1, site.first, sizeof(site.first));
        write_path(path, 2, site.near, sizeof(site.near));
        write_path(path, SHOWN_MAX, site.path, sizeof(site.path));
    }
    for (size_t i = 1; i < path->count && i <= SITE_CALLERS; i++) {
        memcpy(site.callers[i - 1].function, path->at[i].function,
               sizeof(site.function));
        site.callers[i - 1].line = path->at[i].line;
    }
    return site;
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
    const struct known *held = look_up(explainer, stack->held);
    for (int i = 1; i < SIM_HELD_FRAMES && held->count == 0; i++) {
        held = look_up(explainer, stack->held_from[i]);
    }
    if (held->count > 0) {
        text_put(text, " taken in ");
        put_place(text, &held->functions[0]);
    } else if (stack->held_count > 1) {
        text_put(text, " one taken in ?");
    }
}

/* ---- Names of threads ----------------------------------------------------*/

static void replace_all(char *text, size_t bytes, const char *old,
                        const char *new)
{
    for (char *at = text; (at = strstr(at, old)) != NULL;
         at += strlen(at) > 0) {
        char *rest = lab_xstrdup(at + strlen(old));
        struct text to = {at, text + bytes};
        text_put(&to, "%s", new);
        at = to.at - 1;
        text_put(&to, "%s", rest);
        free(rest);
    }
    clean_text(text, bytes); /* a character may have been cut */
}

/* The run has left a placeholder wherever it names such a thread. */
static void name_threads(struct explainer *explainer, struct verdict *verdict)
{
#define NAME_IN(array) replace_all(array, sizeof(array), placeholder, name)
    struct sim_result *run = &verdict->run;
    for (uint32_t i = 0; i < run->origin_count; i++) {
        const struct sim_origin *origin = &run->origins[i];
        struct calls path =
            path_of(explainer, origin->frames, origin->frame_count);
        char placeholder[32], name[48] = "thread";
        snprintf(placeholder, sizeof(placeholder), SIM_ORIGIN_NAME,
                 (unsigned)i);
        if (path.count > 0 && path.at[0].file[0] != '\0') {
            snprintf(name, sizeof(name), "%.32s:%d",
                     text_base_name(path.at[0].file), path.at[0].line);
        }
        NAME_IN(verdict->what);
        NAME_IN(run->thread);
        NAME_IN(run->what);
        NAME_IN(run->then);
        NAME_IN(run->threads);
        for (uint32_t k = 0; k < verdict->noted.count; k++) {
            NAME_IN(verdict->noted.at[k].what);
        }
        for (uint32_t k = 0; k < run->advice_count; k++) {
            NAME_IN(run->advice[k].thread);
        }
        for (uint32_t k = 0; k < run->site_count; k++) {
            NAME_IN(run->sites[k].thread);
        }
    }
    run->origin_count = 0;
#undef NAME_IN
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
    struct text one = TEXT_IN(line);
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
    struct calls path = path_of(explainer, stack->frames, stack->frame_count);
    write_path(&path, SHOWN_MAX, where, sizeof(where));
    text_put(text, "%s%s", where[0] ? ", in " : "", where);
    put_held(explainer, text, stack);
}

/* Can this thread explain why nothing goes on? In a deadlock, or after
 * raft_kill(), each one can that waits in the code under test. */
static bool is_stuck(const struct verdict *verdict,
                     const struct sim_stack *stack)
{
    bool any = verdict->kind == VERDICT_DEADLOCK ||
               strcmp(verdict->rule, "orderly end") == 0;
    return stack->server >= 0 && (stack->held_count > 0 || stack->awaits_lock ||
                                  (any && stack->frame_count > 0));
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
        struct text text = TEXT_IN(line);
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
        groups[k].stuck |= known && is_stuck(verdict, &run->stacks[i]);
        at += length + (at[length] == '\n');
    }
    struct text text = TEXT_IN(verdict->threads);
    struct text stuck = TEXT_IN(verdict->stuck);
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

static void explain_where(struct explainer *explainer, struct verdict *verdict)
{
    const struct sim_stack *last = &verdict->run.stacks[0];
    if (verdict->run.server >= 0 && verdict->run.stack_count > 0 &&
        last->is_last) {
        struct calls path = path_of(explainer, last->frames, last->frame_count);
        write_path(&path, SHOWN_MAX, verdict->where, sizeof(verdict->where));
        verdict->sites.end = site_of(&path);
    }
}

/* A line is warned of once, whoever has called it. */
static void explain_warning(struct explainer *explainer,
                            struct verdict *verdict,
                            const struct sim_advice *advice)
{
    struct calls path =
        path_of(explainer, advice->stack.frames, advice->stack.frame_count);
    struct code_site site = site_of(&path);
    char what[sizeof(verdict->advised.what)];
    struct text text = TEXT_IN(what);
    text_put(&text, "%s %s%s%s", advice->thread, advice->what,
             site.near[0] ? ", in " : "", site.near);
    path = path_of(explainer, advice->stack.held_from, SIM_HELD_FRAMES);
    if (path.count > 0) {
        text_put(&text, "; the other was in %s", site_of(&path).near);
    }
    notes_add(&verdict->noted, advice->rule, site.first, what);
}

/* For a run that passed, advice is all that there is to say: its warnings. Of
 * the advice, a mutex that is held over a call explains most. */
static void explain_advice(struct explainer *explainer, struct verdict *verdict)
{
    static struct notes notes;
    const struct sim_result *run = &verdict->run;
    bool passed = verdict_passed(verdict->kind);
    notes.count = 0;
    for (uint32_t i = 0; i < run->advice_count; i++) {
        const struct sim_advice *advice = &run->advice[i];
        if (advice->is_warning) {
            explain_warning(explainer, verdict, advice);
            continue;
        }
        struct note note = {.what = ""};
        struct text what = TEXT_IN(note.what);
        text_put(&what, "%s %s", advice->thread, advice->what);
        const char *place = what.at;
        put_thread(explainer, &what, &advice->stack);
        clean_line(note.what, sizeof(note.what));
        /* One line of code may be several places, e.g. in an unrolled loop. */
        if (passed || !advice->harmless) { /* else it cannot be the cause */
            notes_add(&notes, advice->rule, place, note.what);
        }
    }
    for (uint32_t i = notes.count; i-- > 0;) {
        static const char worst[] = "mutex held over a call";
        if (strcmp(notes.at[i].rule, worst) == 0 ||
            strcmp(verdict->advised.rule, worst) != 0) {
            verdict->advised = notes.at[i];
        }
    }
    for (uint32_t i = 0; passed && i < notes.count; i++) {
        notes_add(&verdict->noted, notes.at[i].rule, notes.at[i].key,
                  notes.at[i].what);
    }
    notes_text(&notes, verdict->advice, sizeof(verdict->advice));
}

/* The places that explain the end: "server0/x frees it in f (a.c:12)". After a
 * pass, they are where the memory was allocated that raft_kill() has left,
 * unless a diagnosis has replaced them. */
static void explain_site(struct explainer *explainer, struct verdict *verdict,
                         const struct sim_site *from, struct text *places)
{
    char where[WHERE_BYTES], line[2 * WHERE_BYTES];
    struct calls path = path_of(explainer, from->frames, from->frame_count);
    if (!from->does[0] && path.count == 0) {
        return; /* "was in ?" would say nothing */
    }
    struct code_site site = site_of(&path);
    site.role = from->role;
    snprintf(site.deed, sizeof(site.deed), "%s%s%s", from->thread,
             from->thread[0] ? " " : "", from->does[0] ? from->does : "was");
    write_path(&path, SHOWN_MAX, where, sizeof(where));
    bool is_global = from->role == SIM_ALLOCATED && from->frame_count == 0;
    snprintf(line, sizeof(line), "%s%s%s", site.deed, is_global ? "" : " in ",
             where[0] || is_global ? where : "?");
    if (verdict->run.end == SIM_DONE && !verdict->diagnosed.is_complete) {
        clean_line(line, sizeof(verdict->advised.what));
        notes_add(&verdict->noted, LEFT_OVER_RULE, site.near, line);
    } else {
        verdict->sites.at[verdict->sites.count++] = site;
        text_put(places, "%s\n", line);
    }
}

/* Readers show the sites in place of the last thread's stack. A delay does not
 * explain a crash by itself, so that stack becomes the site before it. */
static void keep_last_stack(struct verdict *verdict, struct text *places)
{
    const struct sim_result *run = &verdict->run;
    if (run->site_count != 1 || run->sites[0].role != SIM_BESIDE ||
        verdict->where[0] == '\0' || verdict->kind == VERDICT_FAIL ||
        verdict->kind == VERDICT_TIMEOUT) {
        return;
    }

    struct code_site *site = &verdict->sites.at[verdict->sites.count++];
    *site = verdict->sites.end;
    snprintf(site->deed, sizeof(site->deed), "%s %s", run->thread,
             verdict->kind == VERDICT_CRASH ? "crashed" : "was");
    text_put(places, "%s in %s\n", site->deed, verdict->where);
}

void explain(struct explainer *explainer, struct verdict *verdict)
{
    const struct sim_result *run = &verdict->run;
    struct text places = TEXT_IN(verdict->places);
    verdict->threads[0] = verdict->where[0] = '\0';
    verdict->places[0] = verdict->stuck[0] = '\0';
    verdict->sites.end = (struct code_site){.role = SIM_ACTS};
    verdict->sites.count = 0;
    verdict->advised.rule[0] = verdict->advised.what[0] = '\0';
    name_threads(explainer, verdict);
    explain_threads(explainer, verdict);
    explain_where(explainer, verdict);
    if (verdict_blames_test(verdict)) {
        test_fault_locate(program_of(explainer), verdict);
    }
    explain_advice(explainer, verdict);
    keep_last_stack(verdict, &places);
    for (uint32_t i = 0; i < run->site_count; i++) {
        explain_site(explainer, verdict, &run->sites[i], &places);
    }
    if (run->end != SIM_DONE && run->then[0] != '\0') {
        text_put(&places, "then: %s\n", run->then);
    }
    race_text_add_lines(verdict);
    describe_servers(verdict);
    notes_text(&verdict->noted, verdict->notes, sizeof(verdict->notes));
    /* A text that is full may end within a character. */
    clean_text(verdict->what, sizeof(verdict->what));
    clean_text(verdict->notes, sizeof(verdict->notes));
    clean_text(verdict->threads, sizeof(verdict->threads));
    clean_text(verdict->advice, sizeof(verdict->advice));
    clean_text(verdict->places, sizeof(verdict->places));
    clean_text(verdict->stuck, sizeof(verdict->stuck));
}

const struct code_site *site_of_block(const struct code_sites *sites)
{
    const struct code_site *found = NULL;
    for (uint32_t i = 0; i < sites->count; i++) {
        const struct code_site *site = &sites->at[i];
        if (site->near[0] != '\0' &&
            (site->role == SIM_FREED ||
             (site->role == SIM_ALLOCATED && !found))) {
            found = site;
        }
    }
    return found;
}
