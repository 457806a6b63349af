/* test_play.c - steps of scenarios, played with the reference Raft.
 * Layer: tests. The files in tester/labs/scenarios/ test what steps do to a
 * wrong Raft. */
#include "tester/cluster/scenario/steered/play.h"

#include "tests/support/reference.h"
#include "tests/support/suites.h"

#define TO(server) (1U << (server))

static void must_play(struct cluster *c, struct scenario_step step)
{
    char why[PLAY_WHY_BYTES];
    REQUIRE(c, play_step(c, &step, why, sizeof(why)) == PLAYED, "t", "%s", why);
}

static void is_idle_between_steps(struct cluster *c)
{
    play_begin(c);
    must_play(c, (struct scenario_step){
                     .kind = DO_ELECT, .server = 0, .with = TO(1) | TO(2)});
    must_play(
        c, (struct scenario_step){
               .kind = DO_SUBMIT, .server = 0, .command = "a", .reach = TO(1)});
    uint64_t requests = rpc_count(c);
    sleep_ms(60000);
    REQUIRE(c, rpc_count(c) == requests, "t", "messages arrive");
    REQUIRE(c, committed(c, 1) == 2, "t", "not committed by 0 and 1");
}

START_TEST(nothing_happens_between_steps)
{
    reference_passes(is_idle_between_steps);
}
END_TEST

/* ---- Steps that cannot be played ----------------------------------------*/

static const struct {
    struct scenario_step step;
    const char *why;
} refused[] = {
    {{.kind = DO_SUBMIT, .server = 1, .command = "a"},
     "server 1 does not lead"},
    {{.kind = DO_LEAD, .server = 1}, "server 1 does not lead"},
    {{.kind = DO_ELECT, .server = 1}, "server 1 was not elected"},
    {{.kind = DO_ELECT, .server = 2, .with = TO(1)}, "server 2 is down"},
    {{.kind = DO_STAND, .server = 0}, "server 0 leads"},
    {{.kind = DO_STAND, .server = 2}, "server 2 is down"},
    {{.kind = DO_RELEASE, .from = 0, .to = 1},
     "no such message from server 0 to server 1 is delayed"},
    {{.kind = DO_CRASH, .server = 2}, "server 2 is down already"},
    {{.kind = DO_SNAPSHOT, .server = 0}, "server 0 has applied nothing"},
    {{.kind = DO_AGREE, .with = TO(1) | TO(2), .command = "a"},
     "server 2 is down"},
};

/* Server 0 leads, server 2 is down. */
static void refuses(struct cluster *c)
{
    play_begin(c);
    must_play(c, (struct scenario_step){
                     .kind = DO_ELECT, .server = 0, .with = TO(1)});
    must_play(c, (struct scenario_step){.kind = DO_CRASH, .server = 2});
    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
        char why[PLAY_WHY_BYTES] = "";
        enum play_result result =
            play_step(c, &refused[i].step, why, sizeof(why));
        REQUIRE(c, result == NOT_APPLICABLE, "t", "%zu: played", i);
        REQUIRE(c, strcmp(why, refused[i].why) == 0, "t", "%zu: %s", i, why);
    }
}

START_TEST(a_step_that_cannot_be_played_says_why)
{
    reference_passes(refuses);
}
END_TEST

/* ---- Agreement ----------------------------------------------------------*/

/* What is held, and who is still to crash, must not accuse the Raft. */
static void agrees_in_spite_of_it(struct cluster *c)
{
    play_begin(c);
    must_play(c, (struct scenario_step){
                     .kind = DO_ELECT, .server = 0, .with = TO(1) | TO(2)});
    must_play(
        c, (struct scenario_step){.kind = DO_LEAD, .server = 0, .hold = TO(1)});
    must_play(c, (struct scenario_step){.kind = DO_CRASH_AT,
                                        .server = 1,
                                        .point = BEFORE_SAVE,
                                        .nth = 1});
    must_play(c, (struct scenario_step){
                     .kind = DO_AGREE, .with = TO(0) | TO(1), .command = "a"});
    REQUIRE(c, committed(c, 1) == 2, "t", "not by these two");
}

START_TEST(a_majority_agrees_whatever_was_before)
{
    reference_passes(agrees_in_spite_of_it);
}
END_TEST

/* ---- Crash points -------------------------------------------------------*/

/* Server 1 crashes when it has stored the entry, before it says so. */
static void crashes_at_a_point(struct cluster *c)
{
    play_begin(c);
    must_play(c, (struct scenario_step){
                     .kind = DO_ELECT, .server = 0, .with = TO(1) | TO(2)});
    must_play(c, (struct scenario_step){.kind = DO_CRASH_AT,
                                        .server = 1,
                                        .point = BEFORE_REPLY,
                                        .nth = 1});
    REQUIRE(c, is_running(c, 1), "t", "too early");
    must_play(
        c, (struct scenario_step){
               .kind = DO_SUBMIT, .server = 0, .command = "a", .reach = TO(1)});
    REQUIRE(c, !is_running(c, 1), "t", "no crash");
    REQUIRE(c, committed(c, 1) == 0, "t", "the reply has arrived");
}

START_TEST(a_server_crashes_at_its_point)
{
    reference_passes(crashes_at_a_point);
}
END_TEST

SUITE(tester_play)
{
    Suite *suite = suite_create("tester_play");
    TCase *steps = tcase_create("steps");
    tcase_add_test(steps, nothing_happens_between_steps);
    tcase_add_test(steps, a_step_that_cannot_be_played_says_why);
    tcase_add_test(steps, a_majority_agrees_whatever_was_before);
    tcase_add_test(steps, a_server_crashes_at_its_point);
    suite_add_tcase(suite, steps);
    return suite;
}
