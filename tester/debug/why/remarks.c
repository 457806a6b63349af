/* remarks.c - the lines of a failure that its explanation must not lose.
 * Layer: tester/debug/why. See remarks.h. */
#include "tester/debug/why/remarks.h"

#include <stdlib.h>
#include <string.h>

#include "tester/debug/why/evidence.h"
#include "tester/run/report/rules.h"
#include "tester/util/text.h"

/* It takes over both lines. Without a brief one, the whole serves as that. */
static void add(struct remarks *all, enum weight weight, char *whole,
                char *brief)
{
    if (all->count == REMARKS_MAX) {
        free(whole);
        free(brief);
        return;
    }
    all->at[all->count++] =
        (struct remark){weight, whole, brief ? brief : lab_xstrdup(whole)};
}

static const char *next_line(const char *text)
{
    text += strcspn(text, "\n");
    return text + (*text == '\n');
}

/* ---- What was also found -------------------------------------------------*/

/* These are about the original run, since that has sent the user here. A
 * proven mistake names the cause better than a warning does. */
static void add_findings(struct remarks *all, const struct evidence *evidence)
{
    const struct notes *notes = &evidence->also_found;
    const char *access = evidence->story.diagnosis.findings.also_found;
    bool is_shorter = evidence->steps.count > 0;
    const char *label =
        is_shorter ? "also found in the original run" : "also found";

    if (is_shorter && access[0] != '\0' &&
        evidence->diagnosis.findings.also_found[0] == '\0') {
        add(all, NAMES_CAUSE, text_of("  %s: %s\n", label, access), NULL);
    }

    for (uint32_t i = 0; i < notes->count; i++) {
        const struct note *note = &notes->at[i];
        add(all,
            evidence_has_mistake(evidence) ? LIES_BESIDE
            : all->count == 0              ? NAMES_CAUSE
                                           : CONCERNS_FAILURE,
            text_of("  %s: %s%s%s\n", label, rule_as_broken(note->rule).text,
                    note->rule[0] ? ": " : "", note->what),
            NULL);
    }
}

/* ---- Threads that are stuck ----------------------------------------------*/

/* Returns the line of the first thread that waits for a mutex, or NULL. A
 * run's list of threads has a line for each of its stacks. */
static const char *first_waiter(const struct sim_result *run)
{
    const char *line = run->threads;
    for (uint32_t i = 0; i < run->stack_count && *line != '\0'; i++) {
        if (run->stacks[i].server >= 0 && run->stacks[i].awaits_lock) {
            return line;
        }
        line = next_line(line);
    }
    return NULL;
}

/* A verdict with places names the holders there. */
static void add_stuck_threads(struct remarks *all,
                              const struct verdict *verdict)
{
    enum { THREADS_SHOWN = 2 };
    const char *waiter = first_waiter(&verdict->run);
    size_t shown = 0;
    if (verdict->places[0] != '\0' ||
        !rule_is(rule_of(verdict->kind, verdict->rule), STUCK)) {
        return;
    }

    for (const char *at = verdict->stuck; *at != '\0'; at = next_line(at)) {
        int size = (int)strcspn(at, "\n");
        int known = waiter ? (int)strcspn(waiter, "\n") : 0;
        char *line = text_of("  %.*s\n", size, at);

        if (waiter && strncmp(at, waiter, (size_t)known) == 0) {
            add(all, NAMES_CAUSE, line, text_of("  %.*s\n", known, waiter));
            waiter = NULL;
        } else if (shown++ < THREADS_SHOWN) {
            add(all, LIES_BESIDE, line, NULL);
        } else {
            free(line);
        }
    }
}

/* ---- Observations --------------------------------------------------------*/

/* The first record of a line is a request, which says less than its reply.
 * Returns NULL if the line has no second record. */
static char *without_request(const char *line)
{
    const char *open = strchr(line, '{');
    const char *close = open ? strchr(open, '}') : NULL;
    return close && strchr(close, '{')
               ? text_of("%.*s...%s", (int)(open + 1 - line), line, close)
               : NULL;
}

/* The items about a service tell what its clerks have seen, and in more detail.
 * So its observations count only if the failure names a server. */
static void add_observations(struct remarks *all,
                             const struct evidence *evidence)
{
    const struct diagnosis *diagnosis = &evidence->diagnosis;
    uint32_t asides = diagnosis->parties.asides;
    if (evidence->inquiry.kind == INTO_SERVICE &&
        evidence_is_explained(evidence) && evidence->verdict.blamed == 0 &&
        !evidence->request.options->verbose) {
        return;
    }

    /* The winner of a needless election has only reacted. The first line says
     * when it stood, and its traffic would crowd out the cause. */
    if (evidence->inquiry.kind == INTO_ELECTION) {
        asides |= ~1U;
    }

    for (const char *at = diagnosis->findings.seen; *at != '\0';
         at = next_line(at), asides >>= 1) {
        char *line = text_of("  observed: %.*s\n", (int)strcspn(at, "\n"), at);
        add(all, asides & 1 ? LIES_BESIDE : CONCERNS_FAILURE, line,
            without_request(line));
    }
}

struct remarks remarks_of(const struct evidence *evidence)
{
    struct remarks all = {.count = 0};

    add_findings(&all, evidence);
    add_observations(&all, evidence);
    add_stuck_threads(&all, &evidence->verdict);
    return all;
}

void remarks_free(struct remarks *remarks)
{
    for (size_t i = 0; i < remarks->count; i++) {
        free(remarks->at[i].whole);
        free(remarks->at[i].brief);
    }
    remarks->count = 0;
}
