/* diagnosis.c - the cause of a failure, found by repeating its run.
 * Layer: tester/debug/diagnose. See diagnosis.h. */
#include "tester/debug/diagnose/diagnosis.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "sim/plugin.h"
#include "tester/debug/diagnose/bad_memory.h"
#include "tester/debug/diagnose/diagnose.h"
#include "tester/debug/diagnose/place_lines.h"
#include "tester/run/process/caged_symbolizer.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/clean_text.h"

/* Scheduling steps: a few seconds of CPU time. */
enum { STEPS_MAX = 10000000 };

/* How much of a wait in vain is enough to see what repeats. */
enum { WATCHED_S = 5 };

enum { THREADS_NAMED = 4 };

struct second_run {
    struct diagnosis *diagnosis;
    enum verdict_kind kind;
    uint64_t hash;
    struct inquiry inquiry;
    char last_seen[640]; /* by the server that crashed */
    bool is_cut;         /* it ends early, so it has another verdict and hash */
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
    if (is_among("E501 E502 E503 E512 E542", rule)) { /* a wrong result */
        return WRONG_ANSWER;
    }
    if (is_among("E505 E506 E540", rule)) { /* a clerk should have waited */
        return EARLY_ANSWER;
    }
    if (is_among("E514", rule)) { /* mutual exclusion */
        return TWO_HOLDERS;
    }
    if (is_among("E531 E532", rule)) { /* a query of the controller */
        return WRONG_CONFIGURATION;
    }
    if (is_among("E517", rule)) { /* a change is carried out */
        return UNFINISHED_CHANGE;
    }
    if (is_among("E513", rule)) { /* memory of the server */
        return LEAKING;
    }
    if (is_among("E602", rule)) { /* all machines reach the same state */
        return DIVERGED;
    }
    if (is_among("E508", rule)) { /* three operations in a heartbeat interval */
        return TOO_SLOW;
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
    if (second->is_cut ? verdict->kind != VERDICT_TIMEOUT
                       : verdict->kind != second->kind ||
                             verdict->run.hash != second->hash) {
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

static struct variables variables_of(const struct sim_plugin *raft)
{
    size_t bytes;
    const void *file = sim_plugin_file(raft, &bytes);
    struct caged_symbolizer *symbolizer = caged_symbolizer_new(file, bytes);
    struct variables variables = caged_symbolizer_variables(symbolizer);
    caged_symbolizer_free(symbolizer);
    return variables;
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
    if (job.run.real) {
        return;
    }
    second->inquiry.variables = variables_of(job.run.impl);
    if (runner_run(&options, &job, 1, has_ended, second) != LAB_OK) {
        *diagnosis = (struct diagnosis){.at = 0}; /* the failure stands alone */
    }
}

/* A race, a memory error or a deadlock is its own cause. */
static bool may_have_earlier_cause(enum verdict_kind kind)
{
    return kind == VERDICT_FAIL || kind == VERDICT_TIMEOUT ||
           kind == VERDICT_CRASH || kind == VERDICT_EXIT ||
           kind == VERDICT_MISUSE || kind == VERDICT_MEMORY;
}

/* Such an access is named first, unless it followed a step against Figure 2:
 * then it is more likely an effect. It replaces what never happens, and what
 * another server saw before its crash. */
static void add_bad_memory(struct diagnosis *diagnosis, struct runner_job job,
                           int crashed, bool wants_access)
{
    static struct bad_memory found;
    bool has_lapse = strncmp(diagnosis->cause, "at ", 3) == 0;
    char effect[sizeof(diagnosis->cause)];
    if (!bad_memory_find(&found, job,
                         has_lapse ? diagnosis->at : SIM_FOREVER) ||
        (found.is_access && !wants_access)) {
        return;
    }
    struct text text = {diagnosis->cause,
                        diagnosis->cause + sizeof(diagnosis->cause)};
    bool is_kept = diagnosis->cause[0] != '\0' &&
                   (has_lapse || !found.is_access || found.server == crashed);
    memcpy(effect, diagnosis->cause, sizeof(effect));
    if (has_lapse && !found.is_access) {
        text_put(&text, "%s; also, %s", effect, found.clause);
    } else {
        text_put(&text, "%s%s%s", found.clause, is_kept ? "; " : "",
                 is_kept ? effect : "");
    }
    if (found.is_access) {
        diagnosis->at = found.at;
        snprintf(diagnosis->place, sizeof(diagnosis->place), "%s", found.place);
    }
}

void diagnosis_make(struct diagnosis *diagnosis, struct runner_job job,
                    enum verdict_kind kind, const char *rule, uint64_t hash,
                    bool with_place)
{
    struct second_run second = {diagnosis,
                                kind,
                                hash,
                                {.symptom = symptom_of(rule_of(kind, rule)),
                                 .with_sites = with_place,
                                 .crashed = -1},
                                "",
                                false};
    repeat(&second, job);
    if (may_have_earlier_cause(kind)) {
        add_bad_memory(diagnosis, job, -1, true);
    }
}

/* The room after what the cause says so far. */
static struct text rest_of(struct diagnosis *diagnosis)
{
    char *cause = diagnosis->cause;
    return (struct text){cause + strlen(cause),
                         cause + sizeof(diagnosis->cause)};
}

static void add_line(struct diagnosis *diagnosis, const char *line)
{
    char *cause = diagnosis->cause;
    struct text text = rest_of(diagnosis);
    if (line) {
        bool is_of_block = strncmp(line, "freed", 5) == 0 ||
                           strncmp(line, "allocated", 9) == 0;
        text_put(&text, "%s%s%.*s", cause[0] != '\0' ? "; " : "",
                 is_of_block ? "the block was " : "", two_frames(line), line);
    }
}

/* raft_kill() may itself be the one thread that is left on its server. */
static void add_last_thread(struct diagnosis *diagnosis,
                            const struct failure *failure)
{
    struct text text = rest_of(diagnosis);
    if (strstr(failure->what, " 1 of its threads") &&
        strstr(failure->what, "raft_kill has not returned") &&
        strstr(diagnosis->cause, "/raft_kill waits for a condition variable")) {
        text_put(&text,
                 "; all other threads of that server have ended, and the last "
                 "did not wake it");
    }
}

/* In virtual time, a thread waits for a mutex only while its holder is blocked.
 * If a call never returns, that is the likely reason. */
static void add_blocked(struct diagnosis *diagnosis,
                        const struct failure *failure)
{
    const char *line = find_line(failure->stuck, "server");
    while (line &&
           !memmem(line, strcspn(line, "\n"), "waits for a mutex", 17)) {
        line = find_line(strchr(line, '\n'), "server");
    }
    if (strstr(diagnosis->cause, "has not returned") &&
        !strstr(diagnosis->cause, "mutex")) {
        add_line(diagnosis, line);
    }
}

/* The first line about a thread that handles an RPC, such as server0/KV.Get. */
static const char *find_handler(const char *lines)
{
    const char *line = find_line(lines, "server");
    while (line && line[strcspn(line, ". ")] != '.') {
        line = find_line(strchr(line, '\n'), "server");
    }
    return line;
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
        /* All threads may wait without forming a cycle. */
        if (!first && kind == VERDICT_DEADLOCK) {
            first = find_handler(failure->stuck);
        }
        add_line(diagnosis, first);
        add_line(diagnosis, origin != first ? origin : NULL);
        if (first && strcmp(failure->rule, "mutex locked twice") == 0) {
            add_line(diagnosis, find_line(strchr(first, '\n'), ""));
        }
    } else if (kind == VERDICT_LIVELOCK && two_frames(failure->where) > 0) {
        snprintf(diagnosis->cause, sizeof(diagnosis->cause),
                 "the loop is at %.*s", two_frames(failure->where),
                 failure->where);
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
        add_last_thread(diagnosis, failure);
    } else {
        add_blocked(diagnosis, failure);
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
    struct text text = rest_of(second->diagnosis);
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
    struct second_run second = {&unused,
                                outcome->kind,
                                outcome->hash,
                                {.symptom = BAD_MEMORY, .crashed = server},
                                "",
                                false};
    char *cause = diagnosis->cause;
    struct text text = rest_of(diagnosis);
    repeat(&second, job);
    if (cause[0] != '\0' && second.last_seen[0] != '\0') {
        text_put(&text, "; on server %d, %s", server, second.last_seen);
    }
}

/* The second in which the test began to wait in vain; -1: it does not say. */
static int wait_begins(const struct outcome *outcome)
{
    static const char called[] = " was called at ";
    const char *what = outcome->failure->what, *since = strstr(what, called);
    if (outcome->kind == VERDICT_TIMEOUT && since) {
        return (int)strtol(since + strlen(called), NULL, 10) % (1 << 20);
    }
    const char *wait = strstr(what, "within ");
    wait = wait ? wait : strstr(what, "blocked it for ");
    long length =
        wait ? strtol(wait + strcspn(wait, "0123456789"), NULL, 10) : 0;
    long now = (long)(outcome->now / SIM_SECOND);
    return length > 0 && length <= now ? (int)(now - length) : -1;
}

/* A run has too many steps if something repeats without a pause. The beginning
 * of the test's wait shows what that is. */
static void find_earlier_cause(struct diagnosis *diagnosis,
                               const struct outcome *outcome,
                               struct runner_job job)
{
    const struct failure *failure = outcome->failure;
    struct second_run second = {
        .diagnosis = diagnosis,
        .kind = outcome->kind,
        .hash = outcome->hash,
        .inquiry = {.symptom = symptom_of(failure->broken),
                    .with_sites = symptom_of(failure->broken) == LEAKING,
                    .crashed =
                        outcome->kind == VERDICT_CRASH ? failure->server : -1},
        .is_cut = outcome->steps > STEPS_MAX,
    };
    if (second.is_cut) {
        int begin = wait_begins(outcome),
            end = (int)(outcome->now / SIM_SECOND);
        if (second.inquiry.symptom != NO_PROGRESS || begin < 0) {
            return;
        }
        job.run.time_limit_s =
            begin + WATCHED_S < end ? begin + WATCHED_S : end;
    }
    repeat(&second, job);
    add_crash(&second, failure);
    if (second.inquiry.symptom == LEAKING && two_frames(diagnosis->place) > 0) {
        struct text text = rest_of(diagnosis);
        text_put(&text, ", in %.*s", two_frames(diagnosis->place),
                 diagnosis->place);
    }
    if (second.is_cut && diagnosis->cause[0] != '\0') {
        struct text text = rest_of(diagnosis);
        text_put(&text, " (only the first %d s of the run were examined)",
                 job.run.time_limit_s);
    }
}

void diagnosis_add(struct outcome *outcome, struct runner_job job)
{
    static struct diagnosis diagnosis;
    struct failure *failure = outcome->failure;
    if (rule_is_judges(failure->broken)) {
        return;
    }
    job.run.branch = failure->branch;
    diagnosis = (struct diagnosis){.at = 0};
    if (may_have_earlier_cause(outcome->kind)) {
        find_earlier_cause(&diagnosis, outcome, job);
    }
    if ((outcome->kind == VERDICT_HEAP ||
         may_have_earlier_cause(outcome->kind)) &&
        outcome->steps <= STEPS_MAX) {
        /* A stray write is noticed only later; other uses name their place. */
        bool is_named = strcmp(failure->rule, "use after free") == 0 &&
                        !strstr(failure->what, "has written");
        add_bad_memory(&diagnosis, job,
                       outcome->kind == VERDICT_CRASH ? failure->server : -1,
                       !is_named);
    }
    /* An access has been named with its places. */
    if (outcome->kind != VERDICT_HEAP || diagnosis.at == 0) {
        add_places(&diagnosis, outcome->kind, failure);
    }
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
