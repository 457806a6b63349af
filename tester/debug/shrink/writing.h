/* writing.h - a scenario while it is being written from a tape.
 * Layer: tester/debug/shrink, internal. Nothing blocks or shares state.
 *
 * Until the end, at_ns holds the time of each step, and `line` the number of
 * its call, trap or pinned fault. What no scenario can express sets is_lost. */
#ifndef TESTER_DEBUG_SHRINK_WRITING_H
#define TESTER_DEBUG_SHRINK_WRITING_H

#include "tester/cluster/harness/message_faults.h"
#include "tester/debug/shrink/plan.h"
#include "tester/debug/shrink/transcribe.h"
#include "tester/debug/view/map.h"

enum { FIRST_TRAP = -1, FIRST_PINNED_FAULT = FIRST_TRAP - TRAPS_MAX };

struct clerk {
    bool has_number, is_made;
    int number; /* in the scenario */
    int64_t reaches, role, group;
};

struct writing {
    const struct actions *actions;
    enum wording wording;
    struct scenario is;
    sim_ns ended[PLAN_STEPS_MAX]; /* a step that the next one waited for */
    const struct event *event;
    struct map *threads, *messages, *last_sent, *clerks;
    uint64_t traps[TRAPS_MAX], episode_thread;
    int clerk_count, struck_count;
    bool has_body, is_lost, has_chance, counts, repeats, in_last_round;
    bool takes_faults; /* the episode, if any, is in a round */
    bool is_by_kind;   /* the present disturbance */
    bool has_widened;  /* a fault of one message has become one of its kind */
    sim_ns round_began;
};

/* Insert a step before all that come later. `first`: and those of its time. */
struct scenario_step *writing_add(struct writing *w, enum scenario_kind kind,
                                  sim_ns at, bool first);

/* Take a step out again, and release it. */
void writing_remove(struct writing *w, struct scenario_step *step);

/* The clerk that has this number on the tape. The writing owns it. */
struct clerk *writing_clerk(struct writing *w, int64_t number);

/* The clerk's number in the scenario, which it gets at its first mention. */
int writing_clerk_number(struct writing *w, int64_t on_tape);

/* A delay in whole milliseconds, within the range that a step allows. */
int writing_late_ms(sim_ns delay);

/* Give the rule of a trap or pinned fault its delay, once that is known. */
void writing_correct_delay(struct writing *w, int64_t line, sim_ns delay);

/* End the rules for every message of a kind, whose for_ms is 0 until then. */
void writing_end_rules(struct writing *w, sim_ns at);

#endif
