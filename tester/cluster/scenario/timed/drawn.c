/* drawn.c - what a timed scenario leaves to the seed of its run.
 * Layer: tester/cluster/scenario/timed. See drawn.h. */
#include "tester/cluster/scenario/timed/drawn.h"

#include "base/assert.h"
#include "base/random.h"

enum { SNAPSHOT_CHOICES = 6, DELAY_CHOICES = 3 };

static int draw(uint64_t seed, const char *what, int bound)
{
    return (int)random_below(random_at(random_key_text(seed, what), 0),
                             (uint64_t)bound);
}

/* A snapshot repairs a log that the leader fails to repair, and so hides that
 * bug. A third of the runs therefore have none. In half of the others, each
 * server has its own interval, so that a follower may compact before its
 * leader. */
int drawn_snapshot_every(uint64_t seed, int server)
{
    static const int entries[SNAPSHOT_CHOICES] = {0, 0, 2, 5, 10, 40};
    int every = entries[draw(seed, "snapshots", SNAPSHOT_CHOICES)];
    return every > 0 ? every + server * draw(seed, "uneven", 2) : 0;
}

int drawn_state_bytes(uint64_t seed)
{
    static const int bytes[SNAPSHOT_CHOICES] = {
        0, 0, 250, 500, 1000, DRAWN_STATE_BYTES_MOST};
    return bytes[draw(seed, "snapshots", SNAPSHOT_CHOICES)];
}

/* Each doubling of the shortest pause is equally likely. */
int drawn_pause_ms(const struct scenario_step *load, uint64_t seed)
{
    LAB_ASSERT(load->kind == DO_LOAD && load->ms > 0);

    int choices = 1;
    while (load->ms << choices <= load->load.most_ms) {
        choices++;
    }
    return load->ms << draw(seed, "pause", choices);
}

/* Without a delay, votes hardly ever split, and hardly any message is under way
 * when a fault begins. */
struct scenario_step drawn_delay(const struct scenario *scenario, uint64_t seed)
{
    const int most = scenario->draw_delay_ms;
    const int choices[DELAY_CHOICES] = {0, most / 5, most};

    struct scenario_step step = {.kind = DO_DELAY};
    step.delay.most_ms = choices[draw(seed, "delay", DELAY_CHOICES)];
    step.delay.least_ms = step.delay.most_ms / 10;
    return step;
}

bool drawn_calls_hang(const struct scenario *scenario, uint64_t seed)
{
    return scenario->unreachable == UNREACHABLE_DRAWN
               ? draw(seed, "unreachable", 2)
               : scenario->unreachable == UNREACHABLE_HANGS;
}
