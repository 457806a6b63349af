/* diagnosis.c - the cause of a failure, found by repeating its run.
 * Layer: tester/explain. See diagnosis.h. */
#include "tester/explain/diagnosis.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "tester/diagnose/diagnose.h"
#include "tester/setup/interrupt.h"
#include "tester/util/clean_text.h"

/* Scheduling steps: a few seconds of CPU time. */
enum { STEPS_MAX = 10000000 };

enum { THREADS_NAMED = 4 };

struct second_run {
    struct diagnosis *diagnosis;
    enum verdict_kind kind;
    uint64_t hash;
    struct inquiry inquiry;
    char last_seen[512]; /* by the server that crashed */
};

static bool is_among(const char *codes, const struct rule *rule)
{
    return strstr(codes, rule->code) != NULL;
}

static enum symptom symptom_of(const struct rule *rule)
{
    if (is_among("E106", rule)) { /* no commit without a majority */
        return UNSAVED;
    }
    if (is_among("E210", rule)) { /* no leader without a majority */
        return FALSE_LEADER;
    }
    if (is_among("E108", rule)) { /* apply after commit */
        return UNCOMMITTED;
    }
    if (is_among("E201", rule)) { /* commands are kept */
        return UNSUBMITTED;
    }
    if (is_among("E403", rule)) { /* log size */
        return TOO_LARGE;
    }
    if (is_among("E401 E402", rule)) {
        return TOO_MANY_MESSAGES;
    }
    if (is_among("E303 E308", rule)) { /* a leader is unseated or silent */
        return UNSTABLE;
    }
    /* A slow handler is a cause itself. */
    return (rule->stuck && !is_among("E310", rule)) ||
                   is_among("E208 E304", rule)
               ? NO_PROGRESS
               : WRONG_RESULT;
}

static void run_again(const struct runner_job *job, struct verdict *verdict,
                      void *context)
{
    const struct second_run *second = context;
    close(RUNNER_VERDICT_FD);
    diagnose_run(job->test, &job->run, second->inquiry, verdict);
}

static bool has_ended(const struct runner_job *job,
                      const struct verdict *verdict, void *context)
{
    struct second_run *second = context;
    const char *seen = strstr(verdict->notes, CRASH_NOTE);
    struct diagnosis *diagnosis = second->diagnosis;
    const char *place = strstr(verdict->places, " in ");
    (void)job;
    if (verdict->kind != second->kind || verdict->run.hash != second->hash) {
        return true;
    }
    if (seen) {
        seen += strlen(CRASH_NOTE);
        snprintf(second->last_seen, sizeof(second->last_seen), "%.*s",
                 (int)strcspn(seen, "\n"), seen);
        clean_line(second->last_seen, sizeof(second->last_seen));
    }
    if (verdict->line != DIAGNOSED) {
        const char *note = verdict->notes + strlen(LAPSE_NOTE);
        if (strncmp(verdict->notes, LAPSE_NOTE, strlen(LAPSE_NOTE)) == 0) {
            snprintf(diagnosis->cause, sizeof(diagnosis->cause), "%.*s",
                     (int)strcspn(note, "\n"), note);
        }
        return true;
    }
    memcpy(diagnosis->cause, verdict->what, sizeof(diagnosis->cause));
    clean_line(diagnosis->cause, sizeof(diagnosis->cause));
    memcpy(diagnosis->script, verdict->servers, sizeof(diagnosis->script));
    diagnosis->at = verdict->run.now;
    if (place) {
        place += strlen(" in ");
        snprintf(diagnosis->place, sizeof(diagnosis->place), "%.*s",
                 (int)strcspn(place, "\n"), place);
    }
    return true;
}

static void repeat(struct second_run *second, struct runner_job job)
{
    struct diagnosis *diagnosis = second->diagnosis;
    const struct runner_options options = {
        .parallel = 1,
        .child = run_again,
        .copies = lab_test_copies(job.test),
        .unexplained = !second->inquiry.with_sites,
        .stop = interrupt_watch(),
    };
    *diagnosis = (struct diagnosis){.at = 0};
    job.run.tape_fd = job.run.trace_fd = 0;
    job.run.explore = job.run.situations = false;
    if (!job.run.real &&
        runner_run(&options, &job, 1, has_ended, second) != LAB_OK) {
        *diagnosis = (struct diagnosis){.at = 0}; /* the failure stands alone */
    }
}

void diagnosis_make(struct diagnosis *diagnosis, struct runner_job job,
                    enum verdict_kind kind, const char *rule, uint64_t hash,
                    bool with_place)
{
    struct second_run second = {
        diagnosis,
        kind,
        hash,
        {symptom_of(rule_of(kind, rule)), with_place, -1},
        ""};
    repeat(&second, job);
}

/* The length of a line up to the end of its second frame, or of its only one;
 * 0: it has none. */
static int two_frames(const char *line)
{
    const char *first = strstr(line, ".c:"), *stop = line + strcspn(line, "\n");
    const char *end = first && first < stop ? strchr(first, ')') : NULL;
    if (end && strncmp(end, "), from ", 8) == 0) {
        end = strchr(end + 1, ')');
    }
    return end && end < stop ? (int)(end + 1 - line) : 0;
}

/* The next line that begins with `start` and names a place; NULL: none. */
static const char *find_line(const char *lines, const char *start)
{
    for (const char *at = lines; at && *at != '\0';) {
        size_t length = strcspn(at, "\n");
        if (strncmp(at, start, strlen(start)) == 0 && two_frames(at) > 0) {
            return at;
        }
        at += length + (at[length] == '\n');
    }
    return NULL;
}

static void add_line(struct diagnosis *diagnosis, const char *line)
{
    char *cause = diagnosis->cause;
    struct text text = {cause + strlen(cause),
                        cause + sizeof(diagnosis->cause)};
    if (line) {
        bool is_of_block = strncmp(line, "freed", 5) == 0 ||
                           strncmp(line, "allocated", 9) == 0;
        text_put(&text, "%s%s%.*s", cause[0] != '\0' ? "; " : "",
                 is_of_block ? "the block was " : "", two_frames(line), line);
    }
}

/* These failures name an operation and a thread. Add the function, which may
 * be far from the one in which the thread began. */
static void add_places(struct diagnosis *diagnosis, enum verdict_kind kind,
                       const struct failure *failure)
{
    if (kind == VERDICT_DEADLOCK || kind == VERDICT_HEAP) {
        const char *first = find_line(failure->places, "");
        const char *freed = find_line(failure->places, "freed");
        /* A block that is too small shows only where it is used. */
        const char *origin =
            freed ? freed : find_line(failure->places, "allocated");
        add_line(diagnosis, first);
        add_line(diagnosis, origin != first ? origin : NULL);
    } else if (kind == VERDICT_MISUSE && diagnosis->cause[0] == '\0' &&
               two_frames(failure->where) > 0) {
        snprintf(diagnosis->cause, sizeof(diagnosis->cause), "the call in %.*s",
                 two_frames(failure->where), failure->where);
    } else if (strcmp(failure->rule, "orderly end") == 0) {
        /* Any of the remaining threads may be the one that never ends. */
        const char *line = find_line(failure->threads, "server");
        for (int i = 0; line && i < THREADS_NAMED; i++) {
            add_line(diagnosis, line);
            line = find_line(strchr(line, '\n'), "server");
        }
    }
}

/* Name the function, its caller, and what led there. */
static void add_crash(struct second_run *second, const struct failure *failure)
{
    char *cause = second->diagnosis->cause;
    const char *end = strchr(failure->where, ')');
    if (end && strchr(end + 1, ')')) {
        end = strchr(end + 1, ')');
    }
    struct text text = {cause + strlen(cause),
                        cause + sizeof(second->diagnosis->cause)};
    if (second->last_seen[0] != '\0') {
        text_put(&text, "%sserver %d crashed%s%.*s; %s",
                 cause[0] != '\0' ? "; then " : "", failure->server,
                 end ? " in " : "", end ? (int)(end + 1 - failure->where) : 0,
                 failure->where, second->last_seen);
    }
}

/* A wrong index often shows as a memory error, so say what the server was
 * working on. */
static void add_circumstances(struct diagnosis *diagnosis,
                              const struct outcome *outcome,
                              struct runner_job job)
{
    static struct diagnosis unused;
    int server = outcome->failure->server;
    struct second_run second = {
        &unused, outcome->kind, outcome->hash, {BAD_MEMORY, false, server}, ""};
    char *cause = diagnosis->cause;
    struct text text = {cause + strlen(cause),
                        cause + sizeof(diagnosis->cause)};
    repeat(&second, job);
    if (cause[0] != '\0' && second.last_seen[0] != '\0') {
        text_put(&text, "; on server %d, %s", server, second.last_seen);
    }
}

/* A race, a memory error or a deadlock is its own cause. */
static bool may_have_earlier_cause(enum verdict_kind kind)
{
    return kind == VERDICT_FAIL || kind == VERDICT_TIMEOUT ||
           kind == VERDICT_CRASH || kind == VERDICT_EXIT ||
           kind == VERDICT_MISUSE || kind == VERDICT_MEMORY;
}

void diagnosis_add(struct outcome *outcome, struct runner_job job)
{
    static struct diagnosis diagnosis;
    struct failure *failure = outcome->failure;
    if (rule_is_judges(failure->broken)) {
        return;
    }
    job.run.branch = failure->branch;
    int crashed = outcome->kind == VERDICT_CRASH ? failure->server : -1;
    struct second_run second = {&diagnosis,
                                outcome->kind,
                                outcome->hash,
                                {symptom_of(failure->broken), false, crashed},
                                ""};
    diagnosis.cause[0] = '\0';
    if (may_have_earlier_cause(outcome->kind) && outcome->steps <= STEPS_MAX) {
        repeat(&second, job);
        add_crash(&second, failure);
    }
    add_places(&diagnosis, outcome->kind, failure);
    if (outcome->kind == VERDICT_HEAP && failure->server >= 0 &&
        outcome->steps <= STEPS_MAX) {
        add_circumstances(&diagnosis, outcome, job);
    }
    if (diagnosis.cause[0] == '\0') {
        return;
    }
    int first = (int)strcspn(failure->what, "\n");
    /* A cause replaces the guess with which a first line may end. */
    const char *guess = strstr(failure->what, "; perhaps because ");
    int kept = guess && guess < failure->what + first
                   ? (int)(guess - failure->what)
                   : first;
    size_t size = strlen(failure->what) + strlen(diagnosis.cause) + 16;
    char *what = lab_xmalloc(size);
    snprintf(what, size, "%.*s; cause: %s%s", kept, failure->what,
             diagnosis.cause, failure->what + first);
    free(failure->what);
    failure->what = what;
    failure->diagnosed = true;
}
