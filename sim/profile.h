/* profile.h - the steps of each thread in a trial run, for policy surw.
 * Layer: sim, internal. One OS thread.
 *
 * A thread is the same in two runs if it has the same place in the tree of
 * creation. Objects have no such name, only an address, on which nothing may
 * depend: so steps are counted by the kind of their object. */
#ifndef SIM_PROFILE_H
#define SIM_PROFILE_H

#include "sim/sched.h"

/* The profile that the functions below use during this run. */
void profile_begin(struct sim_profile *profile);

/* In a trial run: give a new thread its row, if there is room (parent NULL: it
 * has none); count a step for a thread and its ancestors. */
void profile_add(struct thread *thread, const struct thread *parent);
void profile_count(const struct thread *thread, enum object_kind kind);

/* After it: what was counted for a thread; 0 if it has no row. */
uint32_t profile_steps(const struct thread *thread, enum object_kind kind);

/* Draw a kind, in proportion to the steps that were counted at it. */
enum object_kind profile_draw_kind(uint64_t key);

#endif
