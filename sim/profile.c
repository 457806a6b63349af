/* profile.c - the steps of each thread in a trial run.
 * Layer: sim. One OS thread. The rows are a hash table with linear probing. */
#include "sim/profile.h"

#include "base/random.h"

_Static_assert(OBJECT_MEMORY + 1 == SIM_OBJECT_KINDS, "a column for each");

enum { NO_ROW = SIM_PROFILE_THREADS, PROBES = 16 };

static struct sim_profile_row *rows;
static uint16_t parent_of[SIM_PROFILE_THREADS];

void profile_begin(struct sim_profile *profile)
{
    rows = profile ? profile->rows : NULL;
}

static uint32_t name_of(const struct thread *thread)
{
    return (uint32_t)(thread->path >> 32) | 1;
}

/* The first row with this name of those that the thread may have. */
static uint32_t probe(const struct thread *thread, uint32_t name)
{
    for (uint64_t i = 0; i < PROBES; i++) {
        uint32_t row = (uint32_t)((thread->path + i) % SIM_PROFILE_THREADS);
        if (rows[row].thread == name) {
            return row;
        }
    }
    return NO_ROW;
}

void profile_add(struct thread *thread, const struct thread *parent)
{
    thread->row = probe(thread, 0);
    if (thread->row != NO_ROW) {
        rows[thread->row].thread = name_of(thread);
        parent_of[thread->row] = (uint16_t)(parent ? parent->row : NO_ROW);
    }
}

void profile_count(const struct thread *thread, enum object_kind kind)
{
    for (uint32_t row = thread->row; row != NO_ROW; row = parent_of[row]) {
        rows[row].steps[kind]++;
    }
}

uint32_t profile_steps(const struct thread *thread, enum object_kind kind)
{
    uint32_t row = probe(thread, name_of(thread));
    return row == NO_ROW ? 0 : rows[row].steps[kind];
}

enum object_kind profile_draw_kind(uint64_t key)
{
    enum object_kind drawn = OBJECT_LOCK;
    uint64_t sum = 0;
    for (unsigned kind = 0; kind < SIM_OBJECT_KINDS; kind++) {
        uint64_t steps = 0;
        for (size_t row = 0; row < SIM_PROFILE_THREADS; row++) {
            steps += rows[row].steps[kind];
        }
        sum += steps;
        if (steps > 0 && random_below(random_at(key, kind), sum) < steps) {
            drawn = (enum object_kind)kind;
        }
    }
    return drawn;
}
