/* causes.c - groups the new failures of a hunt.
 * Layer: tester/suite/hunt. See hunt.h. */
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/episode/episode.h"
#include "tester/suite/hunt/hunt.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

/* ---- One failure --------------------------------------------------------*/

/* In a complete partition, a server reaches exactly the same servers as each of
 * those that it reaches. */
static bool has_partial_partition(const struct verdict *verdict)
{
    const struct server_state *states = verdict->states;
    uint64_t running = 0;
    for (uint32_t i = 0; i < verdict->state_count; i++) {
        running |= (uint64_t)(states[i].life == SERVER_CONNECTED) << i;
    }
    for (uint32_t a = 0; a < verdict->state_count; a++) {
        uint64_t reached = running & ~(uint64_t)states[a].closed;
        for (uint32_t b = 0; running >> a & 1 && b < verdict->state_count;
             b++) {
            if (reached >> b & 1 &&
                reached != (running & ~(uint64_t)states[b].closed)) {
                return true;
            }
        }
    }
    return false;
}

bool is_finding(const struct hunt *hunt, const struct lab_test *test,
                const struct verdict *verdict)
{
    const struct rule *rule = rule_of(verdict->kind, verdict->rule);
    bool counts_all = hunt->lab || hunt->story;
    switch (verdict->kind) {
    case VERDICT_FAIL:
        /* Progress in a partial partition needs check-quorum and pre-vote. */
        return counts_all || rule_is(rule, SAFETY) ||
               rule_is(rule, BINDS_LIBRARIES) ||
               (rule_is(rule, PATIENT) && (strcmp(test->part, "partial") != 0 ||
                                           !has_partial_partition(verdict)));
    case VERDICT_TIMEOUT: /* without a rule, the Raft may just be slow */
        return counts_all || verdict->rule[0] != '\0';
    case VERDICT_INTERNAL: /* whoever hunts in a lab also owns its tests */
        return hunt->lab && verdict_blames_test(verdict);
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

/* Where a livelock is stopped is chance, so it has no site. */
static struct failure_key stable_key(const struct verdict *verdict)
{
    struct failure_key key = key_of(verdict);
    if (key.kind == VERDICT_LIVELOCK) {
        key.detail[0] = '\0';
    }
    return key;
}

struct signature signature_of(const struct verdict *verdict)
{
    struct failure_key key = stable_key(verdict);
    struct signature signature = {.has_reason = key.kind == VERDICT_CRASH};
    memcpy(signature.reason, key.reason, sizeof(signature.reason));
    snprintf(signature.rule, sizeof(signature.rule), "%s",
             rule_of(key.kind, key.rule)->code);
    /* Suffixes of symbols, as in "f.part.0", depend on the optimizer. */
    snprintf(signature.site, sizeof(signature.site), "%.*s%s%s",
             (int)strcspn(key.detail, "."), key.detail,
             key.after_test && key.detail[0] ? ", " : "",
             key.after_test ? "after raft_kill()" : "");
    return signature;
}

/* ---- Causes -------------------------------------------------------------*/

const struct rule *cause_rule(const struct cause *cause)
{
    return rule_of(cause->key.kind, cause->key.rule);
}

char *cause_title(const struct cause *cause)
{
    const struct rule *rule = cause_rule(cause);
    const char *detail = key_headline(&cause->key);
    return text_of("%s%s%s (%s)%s%s%s%s%s", rule_as_broken(rule->name).text,
                   detail[0] ? " " : "", detail, rule->code,
                   cause->key.after_test ? ", after raft_kill()" : "",
                   cause->feature[0] ? ", with " : "", cause->feature,
                   cause->key.reason[0] ? ": " : "", cause->key.reason);
}

/* A test of a feature that the Raft lacks can fail before it notices that. */
const char *feature_among(const struct hunt *hunt, unsigned uses)
{
    static const struct {
        enum use use;
        const char *function, *name;
    } features[] = {{USES_TRANSFERS, "raft_transfer", "transfers"},
                    {USES_READS, "raft_read", "reads"},
                    {USES_CHANGES, "raft_change", "membership changes"}};
    for (size_t i = 0; i < countof(features); i++) {
        if (!hunt->lab && uses & features[i].use &&
            sim_plugin_defines(hunt->impl.raft, features[i].function)) {
            return features[i].name;
        }
    }
    return "";
}

/* One rule can be broken by many bugs. Where the key has no place to tell them
 * apart, the optional feature that a test uses is the best hint. */
static const char *feature_of(const struct hunt *hunt,
                              const struct lab_test *test,
                              const struct failure_key *key)
{
    return feature_among(hunt, key->kind != VERDICT_FAIL || hunt->story ? 0
                               : strcmp(test->part, "transfer") == 0
                                   ? USES_TRANSFERS
                               : strcmp(test->part, "reads") == 0 ? USES_READS
                               : test->voters                     ? USES_CHANGES
                                                                  : 0);
}

/* One bad access may show as a crash in one run, and as a memory error in the
 * next. */
static bool share_site(const struct failure_key *a, const struct failure_key *b)
{
    return a->detail[0] != '\0' && strcmp(a->detail, b->detail) == 0 &&
           strcmp(a->reason, b->reason) == 0 && a->after_test == b->after_test;
}

static struct cause *find_cause(struct hunt *hunt,
                                const struct failure_key *key,
                                const char *feature)
{
    for (size_t i = 0; i < hunt->cause_count; i++) {
        struct cause *cause = &hunt->causes[i];
        if (share_site(&cause->key, key) ||
            (key_equal(&cause->key, key) &&
             strcmp(cause->feature, feature) == 0)) {
            return cause;
        }
    }
    return NULL;
}

static int compare_groups(const void *left, const void *right)
{
    const struct run_group *a = left, *b = right;
    return a->hunted != b->hunted
               ? (a->hunted > b->hunted) - (a->hunted < b->hunted)
               : signature_compare(&a->signature, &b->signature);
}

static void add_group(struct cause *cause, struct run_group more)
{
    LAB_ASSERT(more.count > 0);
    for (size_t i = 0; i < cause->group_count; i++) {
        struct run_group *group = &cause->groups[i];
        if (compare_groups(group, &more) == 0) {
            group->count += more.count;
            if (more.first_seed < group->first_seed) {
                group->first_seed = more.first_seed;
            }
            return;
        }
    }
    *APPEND_TO(cause->groups, cause->group_count) = more;
    qsort(cause->groups, cause->group_count, sizeof(more), compare_groups);
}

/* A scenario is readable already, and otherwise a short run shrinks best. The
 * order is total, so the choice does not depend on which run ends first. */
static bool is_better_example(const struct hunted *hunted, uint64_t seed,
                              const struct verdict *verdict,
                              const struct cause *old)
{
    if (!hunted->test->scenario != !old->hunted->test->scenario) {
        return hunted->test->scenario;
    }
    if (verdict->run.steps != old->verdict->run.steps) {
        return verdict->run.steps < old->verdict->run.steps;
    }
    return hunted != old->hunted ? hunted < old->hunted : seed < old->seed;
}

static void add_example(struct cause *cause, struct runner_job job,
                        const struct verdict *verdict)
{
    cause->examples[cause->example_count] =
        (struct failing){job.test, job.run.seed, job.run.settings.policy,
                         (uint32_t)verdict->run.steps};
    qsort(cause->examples, cause->example_count + 1, sizeof(*cause->examples),
          failing_by_work);
    cause->example_count += cause->example_count < CAUSE_EXAMPLES;
}

void causes_add(struct hunt *hunt, const struct hunted *hunted, uint64_t seed,
                const struct verdict *verdict)
{
    struct failure_key key = stable_key(verdict);
    const char *feature = feature_of(hunt, hunted->test, &key);
    struct cause *cause = find_cause(hunt, &key, feature);
    bool is_new = !cause;
    if (is_new) {
        cause = APPEND_TO(hunt->causes, hunt->cause_count);
        *cause = (struct cause){.key = key,
                                .feature = feature,
                                .verdict = lab_xmalloc(sizeof(*verdict))};
        OWNED char *title = cause_title(cause);
        printf("found: %s\n", title);
        fflush(stdout);
    }
    add_group(cause,
              (struct run_group){hunted, signature_of(verdict), 1, seed});
    if (hunt->lab && !hunted->test->scenario) {
        add_example(cause, hunt_job(hunt, hunted, seed), verdict);
    }

    /* The fewer edits a variation has, the more its report says. */
    int distance = around_distance(hunt, hunted, seed);
    if (is_new || distance < cause->distance ||
        (distance == cause->distance &&
         is_better_example(hunted, seed, verdict, cause))) {
        cause->distance = distance;
        cause->hunted = hunted;
        cause->seed = seed;
        cause->key = key;
        *cause->verdict = *verdict;
    }
}

/* Wrong results come first, then crashes and hangs, then a lack of progress. */
static int rank_of(const struct cause *cause)
{
    return rule_is(cause_rule(cause), SAFETY)     ? 0
           : !rule_is(cause_rule(cause), PATIENT) ? 1
                                                  : 2;
}

static int compare_causes(const void *left, const void *right)
{
    const struct cause *a = left, *b = right;
    int order = rank_of(a) - rank_of(b);
    order = order ? order : strcmp(cause_rule(a)->code, cause_rule(b)->code);
    order = order ? order : strcmp(a->key.detail, b->key.detail);
    order = order ? order : strcmp(a->key.reason, b->key.reason);
    order = order ? order : a->key.after_test - b->key.after_test;
    return order ? order : strcmp(a->feature, b->feature);
}

void causes_sort(struct hunt *hunt)
{
    if (hunt->cause_count > 0) {
        qsort(hunt->causes, hunt->cause_count, sizeof(*hunt->causes),
              compare_causes);
    }
}

void causes_join(struct hunt *hunt, struct cause *earlier, size_t number)
{
    struct cause *cause = &hunt->causes[number];
    LAB_ASSERT(number < hunt->cause_count && earlier < cause);
    for (size_t i = 0; i < cause->group_count; i++) {
        add_group(earlier, cause->groups[i]);
    }
    free(cause->groups);
    free(cause->verdict);
    free(cause->origin);
    free(cause->text);
    free(cause->steps);
    free(cause->path);
    free(cause->next);
    memmove(cause, cause + 1, (--hunt->cause_count - number) * sizeof(*cause));
}
