/* polling.c - makes threads that poll cheap to simulate.
 * Layer: sim. One OS thread. See polling.h.
 *
 * A step takes a microsecond, so a thread that polls would take a million steps
 * per virtual second. Pausing it is a legal schedule, but pausing a long loop
 * that does real work could make a correct server miss its deadlines.
 *
 * A trial tells the two apart. The thread runs alone while time stands still.
 * A loop that does work ends anyway, whereas one that waits for another thread
 * or for the clock cannot. Only loops of the second kind are paused. They are
 * remembered for the rest of the run, because a trial takes about 10 ms. */
#include "sim/polling.h"

#include "base/random.h"
#include "sim/act.h"
#include "sim/advice.h"
#include "sim/fiber.h"
#include "sim/image/symbols.h"

enum {
    SUSPECT_ROUNDS = 256, /* correct Rafts stay below 100 */
    TRIAL_STEPS = 500000, /* otherwise longer than an election timeout */
    TRIALS = 10,          /* for a loop whose variables keep changing */
    WATCHED_ROUNDS = 64,
    BURST_STEPS = 16, /* between two pauses; they take no time */
    LOOPS = 32,
};

/* Pauses double, so that a short wait is prolonged only a little. */
#define FIRST_PAUSE   (80 * SIM_US)
#define LONGEST_PAUSE (5 * SIM_MS)

/* Linux adds up to 50 us to each sleep: see PR_SET_TIMERSLACK in prctl(2). */
#define SHORTEST_SLEEP (50 * SIM_US)
#define SHORT_SLEEP    SIM_MS

/* From this length on, a sleep costs about as much as the merged sleeps of 100
 * us that would fill it. Unmerged, those would more than double a grade. */
#define AFFORDABLE_SLEEP (250 * SIM_US)

/* The depth of the stack separates the callers of a helper such as unlock(). */
struct loop {
    struct sim_place call, thread;
    size_t depth;
};

static struct {
    struct loop loop[LOOPS];
    size_t count;
} known;

void polling_begin(void)
{
    known.count = 0;
}

static struct loop loop_at(const void *caller, const void *frame)
{
    const struct thread *me = sched.current;
    return (struct loop){symbols_place((uintptr_t)caller),
                         symbols_place((uintptr_t)me->start),
                         (uintptr_t)me->stack_top - (uintptr_t)frame};
}

static bool same_place(struct sim_place a, struct sim_place b)
{
    return a.file == b.file && a.offset == b.offset;
}

static bool is_known(const void *caller, const void *frame)
{
    if (known.count == 0) {
        return false;
    }
    struct loop loop = loop_at(caller, frame);
    for (size_t i = 0; i < known.count && i < LOOPS; i++) {
        const struct loop *other = &known.loop[i];
        if (other->depth == loop.depth && same_place(other->call, loop.call) &&
            same_place(other->thread, loop.thread)) {
            return true;
        }
    }
    return false;
}

static void remember(const void *caller, const void *frame, const char *what)
{
    known.loop[known.count++ % LOOPS] = loop_at(caller, frame);
    advice_note("busy wait", what);
}

static sim_ns next_pause(sim_ns last)
{
    sim_ns pause = last ? 2 * last : FIRST_PAUSE;
    return pause < LONGEST_PAUSE ? pause : LONGEST_PAUSE;
}

/* Hash the frames of the code under test. A frame pointer addresses that of the
 * caller and the return address. Digests are only compared within a thread. */
[[gnu::no_sanitize("address")]] static uint64_t
stack_digest(const void *caller, const uintptr_t *frame)
{
    uintptr_t top = (uintptr_t)sched.current->stack + FIBER_STACK_BYTES;
    uint64_t digest = 0;
    while (frame[1] != (uintptr_t)caller && frame[0] > (uintptr_t)frame &&
           frame[0] < top - 2 * sizeof(*frame)) {
        frame = (const uintptr_t *)frame[0];
    }
    for (frame++; (uintptr_t)frame < top; frame++) {
        digest = random_key(digest, *frame);
    }
    return digest;
}

/* A trial that has not ended the loop is repeated if the loop seems to make
 * progress: its local variables do not return to the same values. */
static bool stays_on_trial(struct polling *polling, const void *caller,
                           const void *frame)
{
    if (polling->trials == TRIALS) {
        return false;
    }
    if (polling->trials == 0 || polling->watched == WATCHED_ROUNDS) {
        polling->trials++;
        polling->watched = 0;
        polling->skips = TRIAL_STEPS;
        return true;
    }
    uint64_t digest = stack_digest(caller, frame);
    polling->skips = POLLING_ROUNDS;
    if (polling->watched++ == 0) {
        polling->stack = digest;
        return true;
    }
    return digest != polling->stack;
}

void polling_examine(const void *caller)
{
    struct polling *polling = &sched.current->polling;
    const void *frame = __builtin_frame_address(0);
    if (!is_known(caller, frame)) {
        if (polling->rounds < SUSPECT_ROUNDS) {
            return;
        }
        if (stays_on_trial(polling, caller, frame)) {
            return;
        }
        remember(caller, frame,
                 polling->late
                     ? "polled in a loop, because the deadlines of its timed "
                       "waits had already passed on their clock"
                     : "polled in a loop without waiting");
    }
    sim_ns pause = next_pause(polling->pause);
    act_pause(pause);
    *polling = (struct polling){
        .rounds = POLLING_ROUNDS, .skips = BURST_STEPS, .pause = pause};
}

/* A server may measure time by counting its sleeps, so their sum must not
 * change. One longer sleep therefore pays for the next few in advance.
 * POSIX lets no sleep end early, so a thread that could tell gets each one in
 * full, if that is affordable. Returns how long to sleep. `mutexes` is how many
 * the sleep would release. */
static sim_ns stretch(sim_ns duration, uint32_t mutexes, const void *caller,
                      const char *what)
{
    struct thread *me = sched.current;
    struct polling polling = me->polling;
    const void *frame = __builtin_frame_address(0);
    if (duration >= SHORT_SLEEP || me->held_count != mutexes || !me->node) {
        me->polling = (struct polling){0};
        return duration;
    }
    sim_ns cost = duration > SHORTEST_SLEEP ? duration : SHORTEST_SLEEP;
    bool exact = polling.sees_time && duration >= AFFORDABLE_SLEEP;
    if (!exact && polling.prepaid >= cost) {
        me->polling.prepaid -= cost;
        me->polling.skips = BURST_STEPS;
        return 0;
    }
    me->polling = (struct polling){.sleeps = polling.sleeps + 1,
                                   .sees_time = polling.sees_time};
    if (polling.sleeps < POLLING_ROUNDS) {
        return duration;
    }
    if (!is_known(caller, frame)) {
        if (polling.sleeps < SUSPECT_ROUNDS) {
            return duration;
        }
        remember(caller, frame, what);
    }
    sim_ns pause =
        exact ? cost : next_pause(polling.pause > cost ? polling.pause : cost);
    me->polling = (struct polling){.sleeps = POLLING_ROUNDS,
                                   .skips = BURST_STEPS,
                                   .pause = pause,
                                   .sees_time = polling.sees_time,
                                   .prepaid = polling.prepaid + pause - cost};
    return pause;
}

bool polling_sleep(sim_ns duration, const void *caller)
{
    sim_ns length =
        stretch(duration, 0, caller, "polled in a loop with very short sleeps");
    if (length > duration) {
        act_wait_briefly((struct deadline){clock_now() + length, false},
                         "a sleep to end");
    }
    return length != duration;
}

bool polling_timed_wait(struct deadline *deadline, const void *caller)
{
    sim_ns duration = clock_local(*deadline) - clock_now();
    polling_sees_time();
    sim_ns length = stretch(duration, 1, caller,
                            "polled in a loop with very short timeouts");
    if (length > duration) {
        *deadline = (struct deadline){clock_now() + length, false};
    }
    return length == 0;
}

void polling_woken(struct deadline deadline)
{
    struct polling *polling = &sched.current->polling;
    if (polling->pause == 0) {
        *polling = (struct polling){0};
        return;
    }
    sim_ns unused = clock_since(clock_local(deadline), clock_now());
    polling->prepaid = clock_since(polling->prepaid, unused);
}
