/* tr_simulation_options.c - random clusters of traft: the options of their
 * nodes. Layer: tests. A node draws them anew at each start, except those that
 * traft.h requires to be the same everywhere. */
#include "tests/support/tr_simulation_state.h"

static bool always(const struct tr_record *, const struct tr_record *)
{
    return true;
}

static bool never(const struct tr_record *a, const struct tr_record *b)
{
    return !always(a, b);
}

/* The default, any magnitude, or a size near those of the commands. */
static size_t draw_size(struct simulation *sim)
{
    switch (simulation_below(sim, 4)) {
    case 0:
        return 0;
    case 1:
        return SIZE_MAX >> simulation_below(sim, 64);
    default:
        return 1 +
               simulation_below(sim, UINT64_C(8) << simulation_below(sim, 9));
    }
}

void simulation_draw_shared(struct simulation *sim)
{
    static const struct tr_rules all_interfere = {always, never};
    static const int64_t offsets[] = {0, -1, -4, INT64_MAX - SIM_NODES};
    struct tr_config *shared = &sim->shared;

    sim->id_offset = offsets[simulation_below(sim, 4)];
    sim->any_times = simulation_below(sim, 4) == 0;
    sim->small = simulation_below(sim, 2);
    sim->burst = simulation_below(sim, 16) ? 4 : 400;
    sim->lease = (int64_t)(30 + simulation_below(sim, 50)) * TR_MS;
    sim->lease <<= simulation_below(sim, 4) ? 0 : simulation_below(sim, 10);
    shared->lease = sim->lease;
    if (simulation_below(sim, 8) == 0) {
        sim->lease = 1000 * TR_MS;
        shared->lease = 0;
    }

    shared->cluster_id = simulation_below(sim, UINT64_MAX);
    shared->drift_permille =
        (int)simulation_below(sim, sim->any_times ? 1001 : 101);
    if (simulation_below(sim, 8) == 0) {
        shared->rules = &all_interfere;
    }
}

/* As traft.h recommends, or from a hundredth of the lease to twice the lease.
 */
static int64_t draw_interval(struct simulation *sim, uint64_t most_percent)
{
    uint64_t percent = sim->any_times
                           ? 1 + simulation_below(sim, 200)
                           : 5 + simulation_below(sim, most_percent - 4);
    bool is_default = sim->shared.lease == 0 && simulation_below(sim, 2);
    return is_default ? 0 : sim->lease / 100 * (int64_t)percent;
}

void simulation_draw_config(struct simulation *sim, struct tr_config *config)
{
    config->seed = simulation_below(sim, UINT64_MAX);
    config->heartbeat = draw_interval(sim, 25);
    config->resend = draw_interval(sim, 100);
    config->part = sim->small ? 1 + simulation_below(sim, 16) : draw_size(sim);
    config->batch =
        sim->small ? 1 + simulation_below(sim, 600) : draw_size(sim);
    config->pre_vote = sim->shared.pre_vote != (simulation_below(sim, 8) == 0);
}
