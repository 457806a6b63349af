/* test_from_options.c - the values of the fault options, and their scenario.
 * Layer: tests.
 *
 * Law: Any text in a fault option is refused with a message, or gives a file
 * that reads back. */
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "tester/cluster/scenario/timed/fault_values.h"
#include "tester/cluster/scenario/timed/from_options.h"
#include "tests/support/seeds.h"
#include "tests/support/suites.h"
#include <check.h>

struct draws {
    uint64_t key, count;
};

static int below(struct draws *draws, int bound)
{
    return (int)random_below(random_at(draws->key, draws->count++),
                             (uint64_t)bound);
}

START_TEST(a_share_has_two_spellings)
{
    for (int share = 0; share <= 1000; share++) {
        char percent[32], fraction[32];
        int first = -1, second = -1;
        snprintf(percent, sizeof(percent), "%d.%d%%", share / 10, share % 10);
        snprintf(fraction, sizeof(fraction), "%d.%03d", share / 1000,
                 share % 1000);

        ck_assert(!parse_share(percent, &first) && first == share);
        ck_assert(!parse_share(fraction, &second) && second == share);
    }
}
END_TEST

START_TEST(a_range_means_the_same_in_any_unit)
{
    struct draws draws = {.key = (uint64_t)_i};
    int first = below(&draws, 100000);
    int last = first + below(&draws, 100000);

    char texts[4][64];
    snprintf(texts[0], sizeof(texts[0]), "%d-%dms", first, last);
    snprintf(texts[1], sizeof(texts[1]), "%dms-%d.%03ds", first, last / 1000,
             last % 1000);
    snprintf(texts[2], sizeof(texts[2]), "%d.%03ds-%dms", first / 1000,
             first % 1000, last);
    snprintf(texts[3], sizeof(texts[3]), "%d.%03d-%d.%03ds", first / 1000,
             first % 1000, last / 1000, last % 1000);

    for (int i = 0; i < 4; i++) {
        struct time_range range;
        ck_assert_msg(!parse_times(texts[i], &range), "%s", texts[i]);
        ck_assert(range.first_ms == first && range.last_ms == last);
    }
}
END_TEST

/* A valid value, in which up to two pieces have been put at random places. */
static void damage(struct draws *draws, const char *valid, char text[128])
{
    static const char *const pieces[] = {
        "0",        "1",      "9",    "99999999999999999999",
        ".",        "-",      ",",    "@",
        "%",        "s",      "ms",   "leader",
        " ",        "\xff",   ":",    "-to-",
        "follower", "others", "all,", "old-"};
    snprintf(text, 128, "%s", valid);

    for (int left = below(draws, 6) - 3; left > 0; left--) {
        char before[128];
        int at = below(draws, (int)strlen(text) + 1);
        const char *piece =
            pieces[below(draws, sizeof(pieces) / sizeof(char *))];
        memcpy(before, text, sizeof(before));
        snprintf(text, 128, "%.*s%s%.60s", at, before, piece, before + at);
    }
}

static void check_reads_back(const struct scenario *built)
{
    struct scenario read;
    char error[SCENARIO_ERROR_BYTES];
    char *text = scenario_text(built);
    ck_assert_msg(scenario_parse("f", bytes_of_text(text), &read, error), "%s",
                  error);

    char *again = scenario_text(&read);
    ck_assert_str_eq(text, again);

    free(again);
    free(text);
    scenario_release(&read);
}

static const char *const valid_values[TIMED_OPTIONS] = {
    [OPTION_DROP] = "20%",
    [OPTION_DELAY] = "5-50ms@1s-2s",
    [OPTION_PARTITION] = "0,1@2s-5s",
    [OPTION_CUT] = "others-to-leader@2s",
    [OPTION_CRASH] = "leader,2@1500ms",
    [OPTION_PAUSE] = "followers@3s",
    [OPTION_SLOW] = "follower2:1s@2s-3s",
    [OPTION_SLOW_DISK] = "old-leader:30ms@4s",
    [OPTION_SLOW_APPLY] = "all:5ms",
    [OPTION_EXPECT] = "follower:commits:1s@3s-8s",
    [OPTION_LOAD] = "50ms@0s-9s",
};

START_TEST(any_text_is_refused_or_gives_a_valid_file)
{
    enum { TRIES = 400, OPTIONS = 3 };
    struct draws draws = {.key = (uint64_t)_i};
    int accepted = 0;

    for (int i = 0; i < TRIES; i++) {
        char texts[OPTIONS][128];
        struct fault_options options = {
            .servers = 1 + below(&draws, SCENARIO_SERVERS_MAX),
            .timed_count = OPTIONS};
        for (int k = 0; k < OPTIONS; k++) {
            enum timed_option kind = below(&draws, TIMED_OPTIONS);
            damage(&draws, valid_values[kind], texts[k]);
            options.timed[k] = (struct fault_option){kind, texts[k]};
        }

        struct scenario built;
        char error[SCENARIO_ERROR_BYTES] = "";
        if (scenario_from_options(&options, i % FAULT_LABS, &built, error)) {
            check_reads_back(&built);
            scenario_release(&built);
            accepted++;
        } else {
            ck_assert(error[0] != '\0');
        }
    }
    ck_assert(accepted > 0 && accepted < TRIES);
}
END_TEST

SUITE(tester_from_options)
{
    Suite *suite = suite_create("tester_from_options");
    TCase *cases = tcase_create("values");
    int seeds = (int)test_seeds(20);
    tcase_add_test(cases, a_share_has_two_spellings);
    tcase_add_loop_test(cases, a_range_means_the_same_in_any_unit, 0, seeds);
    tcase_add_loop_test(cases, any_text_is_refused_or_gives_a_valid_file, 0,
                        seeds);
    suite_add_tcase(suite, cases);
    return suite;
}
