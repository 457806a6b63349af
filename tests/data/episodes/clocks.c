/* clocks.c - labapi/test_clocks.h, as tests of the lab of course/new-lab. Its
 * server must answer Take with its clock in ms, or with its time of day if the
 * argument is true. */
#include "labapi/test_clocks.h"
#include "labs/sample/sample.h"

LAB_RULE(clocks_obey, "CL1", "a clock does what the test says",
         "a mistake of raftlab");

#define TEST(name, count)                                                      \
    LAB_TEST(name, "", .servers = (count), .kinds = {"sample"})

static uint64_t read_clock(struct cluster *c, bool of_day)
{
    return of_day ? server_time_of_day_ms(c, 0) : server_clock_ms(c, 0);
}

static int64_t shown(struct cluster *c, bool of_day)
{
    struct ticket reply = {0};
    uint64_t before = read_clock(c, of_day);
    call_server(c, 0, Take, &(struct nothing){of_day}, &reply);
    REQUIRE(c, before <= reply.number && reply.number <= read_clock(c, of_day),
            clocks_obey, "the test misreads it");
    return (int64_t)(read_clock(c, of_day) - now_ms());
}

TEST(TestSteps, 1)
{
    int64_t clock = shown(c, false), day = shown(c, true);
    set_clock_drift(c, 0, 50);
    jump_time_of_day(c, 0, -3000);
    restart(c, 0);
    sleep_ms(10000);
    clock = shown(c, false) - clock, day = shown(c, true) - day;
    REQUIRE(c, clock > 495 && clock < 505 && day > -2505 && day < -2495,
            clocks_obey, "they have gained %d and %d ms", (int)clock, (int)day);
}

enum { DRIFT = 40, JUMP_MS = 700, SPARED = 3 };
static int64_t first_day, last_jump[4], forward[4], back[4];
static bool at_extremes;

static int64_t day_of(struct cluster *c, int i)
{
    return (int64_t)(server_time_of_day_ms(c, i) - server_clock_ms(c, i));
}

static void check_bounds(struct cluster *c)
{
    int fastest = 0, slowest = 0;
    for (int i = 0; i < 4; i++) {
        int64_t jump = day_of(c, i) - first_day, by = jump - last_jump[i];
        last_jump[i] = jump;
        *(by < 0 ? &back[i] : &forward[i]) += by < 0 ? -by : by;
        uint64_t before = server_clock_ms(c, i);
        sleep_ms(1000);
        int drift = (int)(server_clock_ms(c, i) - before) - 1000;
        int most = i == SPARED ? 1 : DRIFT + 1;
        REQUIRE(c, drift <= most && drift >= -most, clocks_obey,
                "server %d drifts by %d", i, drift);
        most = i == SPARED ? 0 : JUMP_MS;
        REQUIRE(c, forward[i] <= most && back[i] <= most, clocks_obey,
                "server %d has jumped too far", i);
        fastest += drift >= DRIFT;
        slowest += drift <= -DRIFT;
    }
    at_extremes |= fastest && slowest;
}

TEST(TestBounds, 4)
{
    first_day = day_of(c, 0);
    for (int i = 0; i < 2; i++) {
        play_episode(c, .settle = check_bounds, .timeout_ms = 50, .rounds = 8,
                     .spared = SERVER(SPARED), .drift_per_1000 = DRIFT,
                     .jump_ms = JUMP_MS);
    }
    APPLIES_IF(c,
               at_extremes && forward[0] + forward[1] + forward[2] >= JUMP_MS,
               "the clocks have not reached their bounds");
}

TEST(TestTooFast, 1)
{
    set_clock_drift(c, 0, 1001);
}

TEST(TestWildPlan, 1)
{
    play_episode(c, .settle = check_bounds, .timeout_ms = 50,
                 .drift_per_1000 = 501);
}
