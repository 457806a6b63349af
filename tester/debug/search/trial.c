/* trial.c - can this Raft be searched at all?
 * Layer: tester/debug/search. See trial.h. */
#include "tester/debug/search/trial.h"

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/play.h"
#include "tester/cluster/scenario/steered/steer.h"
#include "tester/debug/search/search.h"

static struct search_bounds tried; /* of this process */

static void must(struct cluster *c, struct scenario_step step)
{
    char why[PLAY_WHY_BYTES];
    if (play_step(c, &step, why, sizeof(why)) != PLAYED) {
        end_not_applicable(c, step_word(step.kind), "%s", why);
    }
}

static void commit(struct cluster *c, int leader, unsigned others)
{
    enum { LEADS_MOST = 3 }; /* more than the 2 s of B6 */
    uint64_t before = oracle_highest(c->lab->oracle);
    struct scenario_step step = {
        .kind = bounds_have_clerks(&tried) ? DO_APPEND : DO_SUBMIT,
        .server = leader,
        .reach = others,
        .command = {(char)('a' + leader)},
    };
    must(c, step);
    step.kind = DO_LEAD;
    for (int i = 0; oracle_highest(c->lab->oracle) == before; i++) {
        if (i == LEADS_MOST) {
            end_not_applicable(c, "submit",
                               "server %d led and reached all others, but no "
                               "server applied its command",
                               leader);
        }
        must(c, step);
    }
}

static void play_trial(struct cluster *c)
{
    const unsigned commands =
        1U << DO_SUBMIT | 1U << DO_APPEND | 1U << DO_CHANGE;
    play_begin(c);
    for (int i = 0; i < 2 && i < tried.servers; i++) {
        unsigned others = all_servers(c) & ~SERVER(i);
        must(c, (struct scenario_step){
                    .kind = DO_ELECT, .server = i, .with = others});
        if (tried.commands > 0 && (tried.kinds & commands) != 0) {
            commit(c, i, others);
        }
    }
}

struct verdict *search_trial(const struct search_bounds *bounds,
                             const struct lab_run *run,
                             struct runner_options options)
{
    struct lab_test test = search_test(bounds, play_trial);
    struct runner_job job = {.test = &test, .run = *run};
    options.copies = lab_test_copies(&test);
    options.tick = NULL;
    tried = *bounds;
    return runner_run_one(options, &job, NULL);
}
