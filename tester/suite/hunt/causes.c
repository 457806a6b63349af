/* causes.c - groups the failures of a hunt, and tells one of each group.
 * Layer: tester/suite/hunt. See hunt.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/debug/shrink/story.h"

#include "tester/run/report/findings.h"
#include "tester/run/report/print_replay.h"
#include "tester/suite/hunt/hunt.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum { SHRINK_S = 30, TESTS_NAMED = 8 };

/* ---- Grouping -----------------------------------------------------------*/

bool is_finding(const struct lab_test *test, const struct verdict *verdict)
{
    const struct rule *rule = rule_of(verdict->kind, verdict->rule);
    switch (verdict->kind) {
    case VERDICT_FAIL:
        /* Progress in a partial partition needs check-quorum and pre-vote. */
        return rule_is(rule, SAFETY) || rule_is(rule, BINDS_LIBRARIES) ||
               (rule_is(rule, PATIENT) && strcmp(test->part, "partial") != 0);
    case VERDICT_TIMEOUT: /* without a rule, the Raft may just be slow */
        return verdict->rule[0] != '\0';
    case VERDICT_MISUSE:
    case VERDICT_RACE:
    case VERDICT_HEAP:
    case VERDICT_CRASH:
    case VERDICT_EXIT:
    case VERDICT_MEMORY:
    case VERDICT_DEADLOCK:
    case VERDICT_LIVELOCK:
        return true;
    default:
        return false;
    }
}

static const struct rule *rule_of_cause(const struct cause *cause)
{
    return rule_of(cause->key.kind, cause->key.rule);
}

static void print_title(const struct cause *cause, FILE *to)
{
    const struct rule *rule = rule_of_cause(cause);
    fprintf(to, "%s%s%s (%s)", rule->name, cause->key.detail[0] ? " " : "",
            cause->key.detail, rule->code);
    fputs(cause->key.after_test ? ", after raft_kill()" : "", to);
    if (cause->feature[0] != '\0') {
        fprintf(to, ", with %s", cause->feature);
    }
}

/* One rule can be broken by many bugs. Where the key has no place to tell them
 * apart, the optional feature that a test uses is the best hint. */
static const char *feature_of(const struct lab_test *test,
                              const struct failure_key *key)
{
    return key->kind != VERDICT_FAIL             ? ""
           : strcmp(test->part, "transfer") == 0 ? "transfers"
           : strcmp(test->part, "reads") == 0    ? "reads"
           : test->voters                        ? "membership changes"
                                                 : "";
}

static struct cause *find_cause(struct hunt *hunt,
                                const struct failure_key *key,
                                const char *feature)
{
    for (size_t i = 0; i < hunt->cause_count; i++) {
        struct cause *cause = &hunt->causes[i];
        if (key_equal(&cause->key, key) &&
            strcmp(cause->feature, feature) == 0) {
            return cause;
        }
    }
    return NULL;
}

/* A scenario is a story already, and otherwise a short run shrinks best. The
 * order is total, so the choice does not depend on which run ends first. */
static bool tells_better(const struct hunted *hunted, uint64_t seed,
                         const struct verdict *verdict, const struct cause *old)
{
    if (!hunted->test->scenario != !old->hunted->test->scenario) {
        return hunted->test->scenario;
    }
    if (verdict->run.steps != old->verdict->run.steps) {
        return verdict->run.steps < old->verdict->run.steps;
    }
    return hunted != old->hunted ? hunted < old->hunted : seed < old->seed;
}

void causes_add(struct hunt *hunt, const struct hunted *hunted, uint64_t seed,
                const struct verdict *verdict)
{
    struct failure_key key = key_of(verdict);
    const char *feature = feature_of(hunted->test, &key);
    struct cause *cause = find_cause(hunt, &key, feature);
    bool is_new = !cause;
    if (is_new) {
        hunt->causes = lab_xrealloc(hunt->causes, ++hunt->cause_count *
                                                      sizeof(*hunt->causes));
        cause = &hunt->causes[hunt->cause_count - 1];
        *cause = (struct cause){
            .key = key,
            .feature = feature,
            .shares = lab_xcalloc(hunt->test_room, sizeof(struct share)),
            .verdict = lab_xmalloc(sizeof(*verdict))};
        fputs("seen: ", stdout);
        print_title(cause, stdout);
        putchar('\n');
        fflush(stdout);
    }
    struct share *share = &cause->shares[hunted - hunt->tests];
    if (share->count++ == 0 || seed < share->first_seed) {
        share->first_seed = seed;
    }
    if (is_new || tells_better(hunted, seed, verdict, cause)) {
        cause->hunted = hunted;
        cause->seed = seed;
        *cause->verdict = *verdict;
    }
}

/* Wrong results, then crashes and hangs, then a lack of progress. */
static int rank_of(const struct cause *cause)
{
    return rule_is(rule_of_cause(cause), SAFETY)     ? 0
           : !rule_is(rule_of_cause(cause), PATIENT) ? 1
                                                     : 2;
}

static int compare_causes(const void *left, const void *right)
{
    const struct cause *a = left, *b = right;
    int order = rank_of(a) - rank_of(b);
    order =
        order ? order : strcmp(rule_of_cause(a)->code, rule_of_cause(b)->code);
    order = order ? order : strcmp(a->key.detail, b->key.detail);
    order = order ? order : a->key.after_test - b->key.after_test;
    return order ? order : strcmp(a->feature, b->feature);
}

/* A safety bug that needs no optional feature also shows in the tests of each.
 */
static void join_causes(struct hunt *hunt)
{
    for (size_t i = hunt->cause_count; i-- > 0;) {
        struct cause *cause = &hunt->causes[i];
        struct cause *plain = find_cause(hunt, &cause->key, "");
        if (!plain || plain == cause || rank_of(cause) != 0) {
            continue;
        }
        for (size_t k = 0; k < hunt->test_count; k++) {
            if (cause->shares[k].count > 0) {
                plain->shares[k] = cause->shares[k];
            }
        }
        free(cause->shares);
        free(cause->verdict);
        *cause = hunt->causes[--hunt->cause_count];
    }
}

void causes_settle(struct hunt *hunt)
{
    join_causes(hunt);
    if (hunt->cause_count > 0) {
        qsort(hunt->causes, hunt->cause_count, sizeof(*hunt->causes),
              compare_causes);
    }
}

/* ---- Telling ------------------------------------------------------------*/

static void print_indented(const char *text, FILE *to)
{
    while (*text != '\0') {
        size_t length = strcspn(text, "\n");
        fprintf(to, "  %.*s\n", (int)length, text);
        text += length + (text[length] == '\n');
    }
}

static void print_tests(const struct hunt *hunt, const struct cause *cause,
                        FILE *to)
{
    size_t tests = 0;
    for (size_t i = 0; i < hunt->test_count; i++) {
        const struct share *share = &cause->shares[i];
        if (share->count > 0 && tests++ < TESTS_NAMED) {
            fprintf(to,
                    "    %s: %" PRIu64 " of %" PRIu64
                    " runs, first at seed %" PRIu64 "\n",
                    hunt->tests[i].test->name, share->count,
                    hunt->tests[i].runs, share->first_seed);
        }
    }
    if (tests > TESTS_NAMED) {
        fprintf(to, "    and %zu more\n", tests - TESTS_NAMED);
    }
}

static void print_failure_of(const struct cause *cause, FILE *to)
{
    const struct verdict *verdict = cause->verdict;
    print_indented(verdict->what[0] ? verdict->what : verdict->run.what, to);
    if (verdict->kind != VERDICT_FAIL && verdict->where[0] != '\0') {
        fprintf(to, "  in %s\n", verdict->where);
    }
    if (verdict->kind == VERDICT_FAIL) {
        fprintf(to, "  the rule: %s\n", rule_of_cause(cause)->says);
    }
    if (rule_is(rule_of_cause(cause), PATIENT)) {
        print_indented(verdict->servers, to);
    }
}

/* Without a shrunk scenario, keep the test's own, or else the whole tape. */
static bool keep_whole(const struct hunt *hunt, struct story *story,
                       const char *stem, FILE *to)
{
    const struct scenario *scenario = story->prober.test->scenario;
    char *content = NULL, block[BUFSIZ];
    size_t size;
    FILE *stream = open_memstream(&content, &size);
    LAB_ASSERT(stream);
    if (scenario) {
        scenario_write(scenario, stream);
    } else {
        rewind(story->whole);
        for (size_t got;
             (got = fread(block, 1, sizeof(block), story->whole));) {
            fwrite(block, 1, got, stream);
        }
    }
    fclose(stream);
    char *path = text_of("%s.%s", stem, scenario ? "json" : "tape");
    bool kept =
        file_write(hunt->folder, text_base_name(path), bytes_of(content, size));
    fputs(scenario ? "  scenario: "
                   : "  no scenario was found, so here is the tape: ",
          to);
    print_command(&story->options, scenario ? "run" : "replay", path,
                  scenario ? &story->options.seed : NULL, to);
    fputc('\n', to);
    free(path);
    free(content);
    return kept;
}

/* What the diagnosis could not read is advice for students. What it has found
 * besides tends to be the same for all causes, and so is told once. */
static void print_diagnosis(struct hunt *hunt, struct findings findings,
                            FILE *to)
{
    if (findings.also_found[0] != '\0' &&
        !(hunt->remarks && strstr(hunt->remarks, findings.also_found))) {
        text_add(&hunt->remarks, "also found: %s\n", findings.also_found);
    }
    findings.unread[0] = findings.also_found[0] = '\0';
    char *text = findings_text(&findings, 2);
    fputs(text, to);
    free(text);
}

static bool tell_story(struct hunt *hunt, struct story *story, const char *stem,
                       FILE *to)
{
    char *text = NULL;
    size_t size;
    print_diagnosis(hunt, story->diagnosis.findings, to);
    if (!story_shrink(story, stem) || !story_draw(story, stem)) {
        return false;
    }
    FILE *stream = open_memstream(&text, &size);
    LAB_ASSERT(stream);
    story_print(story, stream);
    fclose(stream);
    print_indented(text, to);
    free(text);
    if (story->shrunk.form == SHRUNK_FOUND) {
        fputs("  the scenario breaks the same rule as the whole run, but may "
              "show another bug\n",
              to);
    }
    if (story->prober.late) {
        fputs("  to shrink it further: ", to);
        print_command(&story->options, "shrink", story->prober.test->name,
                      &story->options.seed, to);
        fputs(" --seconds 600\n", to);
    }
    fprintf(to, "  picture: %s.html\n", stem);
    bool timed = story->shrunk.form == SHRUNK_TIMED;
    if (!story->again || (timed && story->prober.test->scenario)) {
        return keep_whole(hunt, story, stem, to);
    }
    fprintf(to, "  %s: %s\n",
            timed ? "no scenario was found, so here is the tape" : "scenario",
            story->again);
    return true;
}

bool cause_tell(struct hunt *hunt, size_t number, FILE *to)
{
    static struct story story;
    const struct cause *cause = &hunt->causes[number];
    const struct lab_test *test = cause->hunted->test;
    struct options options = hunt->options;
    bool told = true;
    options.seed = cause->seed;
    if (cause->hunted->is_found) {
        options.policy = SIM_RANDOM;
        options.mixed = false;
    }
    fprintf(to, "finding %zu: ", number + 1);
    print_title(cause, to);
    fputc('\n', to);
    print_failure_of(cause, to);
    if (*hunt->interrupted || !story_is_possible(cause->key.kind)) {
        fprintf(to, "  no scenario or picture, because %s\n",
                *hunt->interrupted ? "the hunt was interrupted"
                                   : "such a run is too costly to repeat");
    } else {
        char *stem = text_of("%s/%zu-%s", hunt->folder, number + 1,
                             rule_of_cause(cause)->code);
        told = story_open(&story, &options, &hunt->impl, test, SHRINK_S);
        if (told && !key_equal(&story.first_key, &cause->key)) {
            fputs("  no scenario or picture, because the run ended otherwise "
                  "when it was repeated; try --verify\n",
                  to);
        } else {
            told = told && tell_story(hunt, &story, stem, to);
        }
        story_close(&story);
        free(stem);
    }
    fputs("  the whole run: ", to);
    print_command(&options, "replay", test->name, &cause->seed, to);
    fputs(" --log all\n  failing tests, with --policy mixed:\n", to);
    print_tests(hunt, cause, to);
    fputc('\n', to);
    return told;
}
