/* budget.c - the time that all runs of one submission may take together.
 * Layer: tester/grade. See budget.h. */
#include "tester/grade/budget.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "base/random.h"
#include "tester/util/processes.h"
#include "tester/util/text.h"

/* The members of a record that are no work. */
#define SLOWNESS "slowness"
#define LEFT     "left"

/* ---- The speed of the machine --------------------------------------------*/

static double own_cpu_s(void)
{
    struct timespec used = {0, 0};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

/* Like a run, this computes, misses the cache and takes page faults. */
static void sample_work(void)
{
    enum { WORDS = 1 << 17, STEPS = 200000 };
    const size_t bytes = WORDS * sizeof(uint64_t);
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) {
        return;
    }
    volatile uint64_t *words = memory;
    uint64_t key = 1;
    for (uint64_t i = 0; i < STEPS; i++) {
        words[key % WORDS] = i;
        key = random_at(key, words[key / WORDS % WORDS]);
    }
    munmap(memory, bytes);
}

/* An optimized build needs 7 ms for a sample on a busy Xeon of 2 GHz. */
static double measure_slowness(void)
{
    enum { SAMPLES = 32 };
    const double usual_s = 0.008;
    double began_s = own_cpu_s();
    for (int i = 0; i < SAMPLES; i++) {
        sample_work();
    }
    double slowness = (own_cpu_s() - began_s) / SAMPLES / usual_s;
    return fmax(1, ceil(16 * slowness) / 16); /* exact in a record */
}

/* ---- What the workers have used ------------------------------------------*/

static double ended_cpu_s(void)
{
    struct rusage usage = {.ru_maxrss = 0};
    getrusage(RUSAGE_CHILDREN, &usage);
    return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

/* ---- The budget ----------------------------------------------------------*/

struct budget budget_begin(double seconds)
{
    return (struct budget){
        .seconds = seconds, .began_s = ended_cpu_s(), .shares = 1};
}

/* Whole numbers, so that a sum of recorded costs is exact. */
static double used_ms(const struct budget *budget, double running_s)
{
    return budget->reused_ms + round(1e3 * (ended_cpu_s() - budget->began_s +
                                            running_s + budget->asleep_s));
}

static double left_ms(const struct budget *budget)
{
    return floor(1e3 * budget->seconds * fmax(1, budget->slowness)) -
           budget->recorded_ms;
}

static double share_ms(const struct budget *budget)
{
    return (left_ms(budget) - budget->withheld_ms) / (double)budget->shares;
}

void budget_offer(struct budget *budget, double withheld_ms, size_t shares)
{
    LAB_ASSERT(shares > 0);
    budget->withheld_ms = withheld_ms;
    budget->shares = shares;
    budget->spent = false;
}

/* The machine is measured only if the cost makes that necessary. */
bool budget_affords(struct budget *budget, double cost_ms)
{
    if (cost_ms > share_ms(budget) && budget->slowness == 0) {
        budget->slowness = member_number(budget->earlier, SLOWNESS);
        budget->slowness =
            budget->slowness > 0 ? budget->slowness : measure_slowness();
        member_set_number(budget->record, SLOWNESS, budget->slowness);
    }
    return cost_ms <= share_ms(budget);
}

static double unrecorded_ms(const struct budget *budget, pid_t worker)
{
    return used_ms(budget, worker ? process_tree(worker).cpu_s : 0) -
           budget->recorded_ms;
}

static bool check(struct budget *budget, double running_s)
{
    budget->spent |= !budget_affords(budget, used_ms(budget, running_s) -
                                                 budget->recorded_ms);
    return budget->spent;
}

static void enter(struct budget *budget, const char *work, double cost_ms)
{
    member_set_number(budget->record, work, cost_ms);
    budget->recorded_ms += cost_ms;
}

/* Work may end a little too late, between two looks. It has counted once, so it
 * must fit into the same budget again. */
void budget_record(struct budget *budget, const char *work, pid_t worker)
{
    double cost_ms = fmax(0, unrecorded_ms(budget, worker));
    budget_offer(budget, 0, 1);
    enter(budget, work,
          budget_affords(budget, cost_ms) ? cost_ms : left_ms(budget));
}

void budget_close(struct budget *budget)
{
    member_set_number(budget->record, LEFT, left_ms(budget));
    budget->spent = true;
}

bool budget_has_grown(struct budget *budget, double owed_ms)
{
    budget_offer(budget, owed_ms, 1);
    return budget_affords(budget, member_number(budget->earlier, LEFT) + 1);
}

void budget_reuse(struct budget *budget, const char *work)
{
    budget->reused_ms += member_number(budget->earlier, work);
    enter(budget, work, member_number(budget->earlier, work));
}

double budget_forgive(struct budget *budget, pid_t worker)
{
    double forgiven_ms = unrecorded_ms(budget, worker);
    budget->reused_ms -= forgiven_ms;
    return forgiven_ms;
}

bool budget_is_spent(struct budget *budget)
{
    return check(budget, 0);
}

bool budget_look(struct budget *budget, pid_t worker)
{
    struct process tree = process_tree(worker);
    /* One reading may miss a process that wakes another and falls asleep. */
    if (tree.asleep && process_tree(worker).asleep) {
        budget->asleep_s += BUDGET_LOOK_MS / 1e3;
    }
    return check(budget, tree.cpu_s);
}
