/* around.c - hunts around a timed scenario, which is the story of an incident.
 * Layer: tester/suite/hunt. See hunt.h.
 *
 * All variations count as the runs of one test. The seed of such a run also
 * draws its variation, which becomes a file only if a finding needs it. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/cluster/scenario/timed/variation.h"
#include "tester/labs/registry.h"
#include "tester/run/setup/privacy.h"
#include "tester/run/setup/selection.h"
#include "tester/suite/hunt/hunt.h"
#include "tester/util/text.h"

enum { VARIATIONS_PER_SEED = 10, UNCHECKED_BYTES = 1024 };

bool around_read(struct hunt *hunt)
{
    const struct options *options = &hunt->options;
    if (!selection_read(options->names[0])) {
        return false;
    }

    const struct lab_test *test = lab_test_find(options->names[0]);
    if (options->name_count > 1 || !test->scenario ||
        test->scenario->form != SCENARIO_TIMED) {
        complain("hunt varies one timed scenario, whose steps have \"at_ns\"; "
                 "play %s with 'raftlab run'",
                 options->names[options->name_count - 1]);
        return false;
    }

    privacy_follow_test(test);
    hunt->story = test;
    return true;
}

bool around_begin(struct hunt *hunt)
{
    static struct lab_test varied;
    OWNED char *text = scenario_text(hunt->story->scenario);
    hunt->told = hunt_add_scenario(hunt, HUNTED_FOUND, "story.json", text);
    if (!hunt->told) {
        return false;
    }

    LAB_ASSERT(hunt->test_count < hunt->test_room);
    varied = *hunt->told->test;
    varied.name = "variations of the story";
    hunt->varied = &hunt->tests[hunt->test_count++];
    *hunt->varied = (struct hunted){.test = &varied, .kind = HUNTED_FOUND};
    return true;
}

/* ---- Runs ----------------------------------------------------------------*/

static bool draw(const struct hunt *hunt, uint64_t seed,
                 struct variation *variation)
{
    return variation_draw(hunt->story->scenario, seed, variation);
}

static bool run_variations(struct hunt *hunt, uint64_t first, size_t most)
{
    OWNED struct variation *drawn = lab_xcalloc(most, sizeof(*drawn));
    OWNED struct lab_test *tests = lab_xcalloc(most, sizeof(*tests));
    OWNED struct runner_job *jobs = lab_xcalloc(most, sizeof(*jobs));
    const char *name = hunt->varied->test->name;
    size_t count = 0;

    for (uint64_t seed = first; seed < first + most; seed++) {
        if (!draw(hunt, seed, &drawn[count])) {
            continue;
        }

        tests[count] = scenario_as_test(name, name, &drawn[count].scenario);
        struct hunted own = {.test = &tests[count], .kind = HUNTED_FOUND};
        struct options options = hunt_options(hunt, &own, seed);
        jobs[count++] = (struct runner_job){
            own.test, run_of(&options, &hunt->impl, own.test, seed),
            (uint64_t)(hunt->varied - hunt->tests)};
    }

    bool ran = hunt_run(hunt, jobs, count);
    for (size_t i = 0; i < count; i++) {
        variation_release(&drawn[i]);
    }
    return ran;
}

bool around_run(struct hunt *hunt, uint64_t done, uint64_t seeds)
{
    uint64_t first = hunt->options.seed;
    OWNED struct runner_job *told = lab_xcalloc(seeds, sizeof(*told));
    for (uint64_t i = 0; i < seeds; i++) {
        told[i] = hunt_job(hunt, hunt->told, first + done + i);
    }

    return hunt_run(hunt, told, seeds) &&
           run_variations(hunt, first + done * VARIATIONS_PER_SEED,
                          seeds * VARIATIONS_PER_SEED);
}

/* ---- Findings ------------------------------------------------------------*/

int around_distance(const struct hunt *hunt, const struct hunted *hunted,
                    uint64_t seed)
{
    struct variation variation;
    if (hunted != hunt->varied || !draw(hunt, seed, &variation)) {
        return 0;
    }

    int edits = variation.edits;
    variation_release(&variation);
    return edits;
}

bool around_adopt(struct hunt *hunt, struct cause *cause)
{
    struct variation variation;
    if (cause->hunted == hunt->told) {
        cause->origin = text_of("the story fails as it was told");
    }
    if (cause->hunted != hunt->varied) {
        return true;
    }

    bool is_drawn = draw(hunt, cause->seed, &variation);
    LAB_ASSERT(is_drawn);
    cause->origin = text_of("unlike in the story: %s", variation.difference);
    OWNED char *name = text_of("variation-%" PRIu64 ".json", cause->seed);
    OWNED char *text = scenario_text(&variation.scenario);
    variation_release(&variation);

    struct hunted *own = lab_xcalloc(1, sizeof(*own));
    *own = (struct hunted){.test = hunt_write_scenario(hunt, name, text),
                           .kind = HUNTED_FOUND};
    if (!own->test) {
        free(own);
        return false;
    }

    cause->hunted = own;
    return true;
}

/* ---- What was not tested -------------------------------------------------*/

static void print_untested(const struct hunted *hunted, const char *runs,
                           FILE *to)
{
    if (hunted->runs == 0) {
        fprintf(to, "  all %s, which were not reached\n", runs);
    }
    if (hunted->inapplicable > 0) {
        fprintf(to,
                "  %" PRIu64 " of %" PRIu64
                " %s, which were not applicable; in the first, %s\n",
                hunted->inapplicable, hunted->runs, runs,
                hunted->why_inapplicable);
    }
    if (hunted->set_aside > 0) {
        fprintf(
            to, "  %" PRIu64 " of %" PRIu64 " %s, which ended with \"%s\"\n",
            hunted->set_aside, hunted->runs, runs, hunted->aside_rule->name);
    }
    if (hunted->is_finished) {
        fprintf(to, "  further %s, because one had to be stopped\n", runs);
    }
}

void around_print_untested(const struct hunt *hunt, FILE *to)
{
    print_untested(hunt->told, "runs of the story", to);
    print_untested(hunt->varied, "variations", to);

    for (int why = 0; why < UNCHECKED_KINDS; why++) {
        char words[UNCHECKED_BYTES] = "";
        gaps_put_unchecked(&TEXT_IN(words),
                           &(struct gaps){.unchecked = 1U << why});
        if (hunt->unchecked[why] > 0) {
            fprintf(to, "  in %" PRIu64 " passing run%s, %s\n",
                    hunt->unchecked[why], hunt->unchecked[why] == 1 ? "" : "s",
                    words);
        }
    }

    if (scenario_has(hunt->story->scenario, DO_EXPECT)) {
        fputs(
            "  your own demands in the variations, which need not meet them\n",
            to);
    }
    fputs("  other faults, and other variations: these are sampled, not "
          "searched\n",
          to);
}
