/* describe.c - shrinks, draws and describes one failure of each cause.
 * Layer: tester/suite/hunt. See hunt.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/scenario/format/rotated.h"
#include "tester/cluster/tape/settings_table.h"
#include "tester/debug/shrink/story.h"
#include "tester/debug/shrink/uses.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/protocol_folder.h"
#include "tester/suite/hunt/hunt.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tester/util/wall_clock.h"

/* The rest of the time is for finishing and drawing the last scenario. */
static const double shrinking_share = 0.85;

/* In a lab, measuring that scenario's rate may take so much longer. */
enum { MEASURING_S = 20 };

struct description {
    struct hunt *hunt;
    struct cause *cause;
    struct options options; /* the options of the cause's run */
    char *stem;             /* the path of its files, without a suffix */
    FILE *to;
    struct cause *same; /* an earlier cause with the same scenario, or NULL */
};

/* ---- Words --------------------------------------------------------------*/

/* The caller frees the lines. */
static char *symptom_of(const struct cause *cause)
{
    const struct verdict *verdict = cause->verdict;
    char *text = NULL;
    FILE *to = text_stream(&text, NULL);

    text_print_lines("  ", verdict->what[0] ? verdict->what : verdict->run.what,
                     to);
    if (verdict->kind != VERDICT_FAIL && verdict->where[0] != '\0') {
        fprintf(to, "  in %s\n", verdict->where);
    }
    if (verdict->kind == VERDICT_FAIL) {
        fprintf(to, "  the rule: %s\n", cause_rule(cause)->says);
    }
    if (rule_is(cause_rule(cause), PATIENT)) {
        text_print_lines("  ", verdict->servers, to);
    }

    fclose(to);
    return text;
}

/* What the diagnosis could not read is advice for students. What it has found
 * besides tends to be the same for all causes, and so is printed once. One
 * bad access has another time and server in each run, so its place counts. */
static void print_failure_of(struct description *t,
                             const struct diagnosis *diagnosis)
{
    struct hunt *hunt = t->hunt;
    struct findings findings = diagnosis->findings;
    const char *place = diagnosis->bad_access.first;
    const char *key = place[0] != '\0' ? place : findings.also_found;
    if (findings.also_found[0] != '\0' &&
        !json_object_get(hunt->remarked, key)) {
        json_object_set_new_nocheck(hunt->remarked, key, json_true());
        text_add(&hunt->remarks, "also found: %s\n", findings.also_found);
    }
    findings.unread[0] = findings.also_found[0] = '\0';
    t->cause->mistake = findings_mistake(&findings);

    OWNED char *symptom = symptom_of(t->cause);
    OWNED char *text = findings_text(&findings, symptom, 2);
    fputs(text, t->to);
}

static void print_command_of(const struct description *t, const char *command,
                             uint64_t seed, FILE *to)
{
    struct options again = t->options;
    again.settings = settings_needed(again.settings, t->cause->key.rule);
    print_command(&again, command, t->cause->hunted->test->name, &seed, to);
}

static void print_shrink_command(const struct description *t,
                                 const char *purpose)
{
    fprintf(t->to, "  %s: ", purpose);
    print_command_of(t, "shrink", t->options.seed, t->to);
    fputs(" --seconds 600\n", t->to);
}

static void print_whole_run(const struct description *t)
{
    fputs("  the whole run: ", t->to);
    print_command_of(t, "replay", t->cause->seed, t->to);
    fputs(" --log all\n", t->to);
}

/* ---- Comparing scenarios ------------------------------------------------*/

/* Has story_shrink() written STEM.json, which story->again then plays? */
static bool has_scenario(const struct story *story)
{
    return story->shrunk.plan.count > 0;
}

/* Does the scenario represent the cause's failures? One that a search has
 * found may show another bug. That is a small risk for random tests, which meet
 * every frequent bug, but a directed test aims at one of its own. */
static bool represents(const struct shrunk *shrunk, const struct cause *cause)
{
    bool is_random = true;
    LAB_ASSERT(cause->group_count > 0);
    for (size_t i = 0; i < cause->group_count; i++) {
        is_random &= cause->groups[i].hunted->kind == HUNTED_RANDOM;
    }
    return shrunk->form == SHRUNK_LIFTED ||
           (shrunk->form == SHRUNK_TIMED && shrunk->minimal) ||
           (shrunk->form == SHRUNK_LIKE && shrunk->minimal) ||
           (shrunk->form == SHRUNK_FOUND && is_random);
}

static char *steps_of(const struct shrink_plan *plan)
{
    char *text = NULL, sentence[256];
    for (size_t i = 0; i < plan->count; i++) {
        step_sentence(&plan->steps[i], sentence, sizeof(sentence));
        text_add(&text, "%s\n", sentence);
    }
    return text;
}

/* Scenarios are the same if they have the same steps, or break one rule with
 * the same optional feature. Crashes with two reasons always stay apart. */
static struct cause *find_same_scenario(struct description *t,
                                        const struct story *story)
{
    struct cause *cause = t->cause;
    if (story->shrunk.form >= SHRUNK_LIFTED) {
        cause->steps = steps_of(&story->shrunk.plan);
    }
    if (has_scenario(story)) {
        free(cause->path);
        cause->path = text_of("%s.json", t->stem);
    }
    if (!represents(&story->shrunk, cause)) {
        return NULL;
    }
    if (cause->key.kind == VERDICT_FAIL) {
        cause->feature = feature_among(
            t->hunt, uses_of(story->part, cause->hunted->test->voters));
    }
    for (struct cause *other = t->hunt->causes; other < cause; other++) {
        if (other->key.reason[0] && cause->key.reason[0] &&
            strcmp(other->key.reason, cause->key.reason) != 0) {
            continue;
        }
        if ((key_equal(&other->key, &cause->key) &&
             strcmp(other->feature, cause->feature) == 0) ||
            (other->steps && cause->steps &&
             strcmp(other->steps, cause->steps) == 0)) {
            return other;
        }
    }
    return NULL;
}

/* ---- Files --------------------------------------------------------------*/

/* Without a shrunk scenario, keep the test's own, or else the whole tape. */
static bool keep_whole(const struct hunt *hunt, struct story *story,
                       const char *stem, FILE *to)
{
    const struct scenario *scenario =
        scenario_at(story->prober.test, story->prober.run.seed);
    char *content = NULL, block[BUFSIZ];
    size_t size;
    FILE *stream = text_stream(&content, &size);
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
    OWNED char *path = text_of("%s.%s", stem, scenario ? "json" : "tape");
    bool kept =
        file_write(hunt->folder, text_base_name(path), bytes_of(content, size));
    fputs(scenario ? "  scenario: "
                   : "  no scenario was found, so here is the tape: ",
          to);
    print_command(&story->options, scenario ? "run" : "replay", path,
                  scenario ? &story->options.seed : NULL, to);
    fputc('\n', to);
    free(content);
    return kept;
}

static bool remove_if_written(const char *stem, const char *suffix)
{
    OWNED char *path = text_of("%s.%s", stem, suffix);
    if (unlink(path) != 0 && errno != ENOENT) {
        complain("cannot remove %s: %s", path, strerror(errno));
        return false;
    }
    return true;
}

static bool shrink_and_draw(struct description *t, struct story *story)
{
    char *text = NULL;
    FILE *to = t->to;
    if (!story_shrink(story, t->stem)) {
        return false;
    }
    if ((t->same = find_same_scenario(t, story))) {
        return remove_if_written(t->stem, "json") &&
               remove_if_written(t->stem, "tape");
    }
    if (!story_draw(story, t->stem)) {
        return false;
    }
    FILE *stream = text_stream(&text, NULL);
    story_print(story, stream);
    fclose(stream);
    text_print_lines("  ", text, to);
    free(text);
    if (story->shrunk.form == SHRUNK_FOUND) {
        fputs("  the scenario breaks the same rule as the whole run, but may "
              "show another bug\n",
              to);
    }
    if (story->prober.late) {
        print_shrink_command(t, "to shrink it further");
    }
    fprintf(to, "  picture: %s.html\n", t->stem);
    bool is_tape = !has_scenario(story);
    if (!story->again || (is_tape && story->prober.test->scenario)) {
        return keep_whole(t->hunt, story, t->stem, to);
    }
    fprintf(to, "  %s: %s\n",
            is_tape ? "no scenario was found, so here is the tape" : "scenario",
            story->again);
    return true;
}

/* ---- The whole ----------------------------------------------------------*/

static bool is_out_of_time(const struct hunt *hunt)
{
    return *hunt->interrupted == SIGALRM;
}

static bool describe(struct description *t, double seconds)
{
    static struct story story;
    static const struct diagnosis none;
    const struct cause *cause = t->cause;
    bool ok = true;
    bool is_interrupted = *t->hunt->interrupted && !is_out_of_time(t->hunt);
    if (is_interrupted || !story_is_possible(cause->key.kind)) {
        print_failure_of(t, &none);
        fprintf(t->to, "  no %sscenario or picture, because %s\n",
                t->hunt->story ? "shorter " : "",
                is_interrupted ? "the hunt was interrupted"
                : cause->key.kind == VERDICT_INTERNAL
                    ? "the test is at fault"
                    : "such a run is too costly to repeat");
    } else if (seconds <= 0) {
        print_failure_of(t, &none);
        print_shrink_command(t, "no time was left to shrink it; to do so");
    } else {
        ok = story_open(&story, &t->options, &t->hunt->impl,
                        cause->hunted->test, seconds);
        story.any_test = story.keeps_key = true;
        story.prober.examples = cause->examples;
        story.prober.example_count = cause->example_count;
        bool is_same = ok && key_equal(&story.first_key, &cause->key);
        print_failure_of(t, is_same ? &story.diagnosis : &none);
        if (ok && !is_same) {
            fputs("  no scenario or picture, because the run ended otherwise "
                  "when it was repeated; try --verify\n",
                  t->to);
        } else {
            ok = ok && shrink_and_draw(t, &story);
        }
        if (!ok && is_out_of_time(t->hunt)) {
            print_shrink_command(t, "no time was left to shrink it; to do so");
            ok = true;
        }
        story_close(&story);
    }
    print_whole_run(t);

    FILE *next = text_stream(&t->cause->next, NULL);
    print_command_of(t, story_is_possible(cause->key.kind) ? "why" : "debug",
                     cause->seed, next);
    fclose(next);
    return ok;
}

/* A lab chooses the codes of its rules, and may put a slash into one. */
static char *stem_of(const struct hunt *hunt, size_t number)
{
    const char *code = cause_rule(&hunt->causes[number])->code;
    return text_of("%s/%zu-%.*s", hunt->folder, number + 1,
                   (int)strcspn(code, "/"), code);
}

/* Each cause gets an equal part of the time that is left. Recording and drawing
 * have no deadline of their own, so a timer stops them. */
bool causes_describe(struct hunt *hunt)
{
    double end_s = wall_s() + hunt->options.hunt.shrink_s * shrinking_share;
    bool ok = true;
    hunt->remarked = json_object();
    if (hunt->options.hunt.shrink_s > 0) {
        interrupt_after(hunt->options.hunt.shrink_s +
                        (hunt->lab ? MEASURING_S : 0));
    }
    for (size_t i = 0; i < hunt->cause_count;) {
        struct cause *cause = &hunt->causes[i];
        ok &= around_adopt(hunt, cause);
        struct description t = {
            .hunt = hunt,
            .cause = cause,
            .options = hunt_options(hunt, cause->hunted, cause->seed),
            .stem = stem_of(hunt, i),
            .to = text_stream(&cause->text, NULL),
        };
        if (cause->hunted->kind >= HUNTED_FOUND) {
            cause->path = text_of("%s", cause->hunted->test->file);
        }
        if (i == 0 && in_protocol_folder()) { /* for "make why" */
            last_failure_save(&t.options, cause->hunted->test, cause->seed, "",
                              cause_rule(cause)->code);
        }
        ok &=
            describe(&t, (end_s - wall_s()) / (double)(hunt->cause_count - i));
        fclose(t.to);
        free(t.stem);
        if (t.same) {
            causes_join(hunt, t.same, i);
        } else {
            i++;
        }
    }
    interrupt_cancel_timer();
    return ok;
}
