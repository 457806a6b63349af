/* play.c - play_episode() of labapi/test_more.h: a sequence of rounds.
 * Layer: tester/cluster/rounds. The guide: docs/own-labs.md.
 *
 * It acts only through steps that tapes record, so its failures shrink. It
 * knows no leader, and aims at victims that each round draws. */
#include "tester/cluster/rounds/round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/faults.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/observe.h"

enum { ROUNDS_USUAL = 3, ROUNDS_MOST = 1000, POLL_MS = 20 };

/* ---- The author's functions ----------------------------------------------*/

/* After the last round, the thread of .act may outlive the episode. */
static struct {
    void (*function)(struct cluster *c);
    bool is_running;
} actor;

static void run_act(struct cluster *c, void *)
{
    sim_set_course_code(c->lab->test->own != NULL);
    actor.function(c);
    actor.is_running = false;
}

void round_tell(enum round_phase phase, uint64_t pause_ms)
{
    tell_thread("round",
                ARGS(NUMBER("phase", phase), NUMBER("pause_ms", pause_ms)));
}

void round_start_load(const struct round *r, uint64_t pause_ms)
{
    round_tell(ROUND_WORK, pause_ms);
    test_load_start(r->c, r->plan->load, pause_ms);
}

/* The thread of the episode must not wait for a server that it has paused. */
void round_act(const struct round *r)
{
    if (r->plan->act && !actor.is_running) {
        round_tell(ROUND_WORK, 0);
        actor.function = r->plan->act;
        actor.is_running = true;
        detach(spawn(r->c, run_act, NULL));
    }
}

static void await_actor(void)
{
    while (actor.is_running) {
        sleep_ms(POLL_MS);
    }
}

/* ---- Rounds --------------------------------------------------------------*/

void round_begin(const struct round *r, enum round_phase phase)
{
    round_tell(phase, 0);
    faults_begin_injection(r->c);
}

unsigned round_kept_faults(const struct round *r)
{
    return FAULTS_CLERKS | (r->plan->drift_per_1000 ? FAULTS_CLOCKS : 0);
}

void round_end(struct round *r)
{
    /* round_repair() ends these, and a round restarts its own victims. */
    enum { OF_SERVERS = FAULTS_PAUSES | FAULTS_CUTS | FAULTS_CRASHES };

    /* From now on, calls to unreachable servers fail soon (labrpc/flow.h). */
    disturb_messages(r->c, (struct disturbance){.per_1000 = 0});
    faults_end(r->c, (struct kept_faults){.classes = round_kept_faults(r) |
                                                     OF_SERVERS});
    round_repair(r);

    faults_drain(r->c);
    faults_finish_injection(r->c);
}

static void play_round(struct round *r, enum round_phase phase)
{
    round_begin(r, phase);
    r->is_last = phase == ROUND_LAST;
    round_begin_spared_stalls(r);
    round_play_chosen(r);
    round_end_spared_stalls();
    round_tell(ROUND_REPAIR, 0);
    round_end(r);
}

void round_settle(struct round *r)
{
    const struct cluster caller = *r->c;
    await_actor();
    round_tell(ROUND_CHECKS, 0);
    r->plan->settle(r->c);
    cluster_at(r->c, caller.file, caller.line);
}

static unsigned draw_victims(struct cluster *c, unsigned candidates,
                             const struct episode_plan *plan)
{
    int most = plan->victims;
    unsigned victims = 0;
    if (most == 0 &&
        (plan->only_storms || plan->only_lulls || !chance_one_in(c, 4))) {
        return candidates;
    }
    for (int i = 0; i < (most > 0 ? most : 1) && victims != candidates; i++) {
        victims |= SERVER(chance_member(c, candidates & ~victims));
    }
    return victims;
}

/* A built-in lab always recovers, and its servers are shut down after the body,
 * so no call may then be open. */
void round_end_unsettled(struct round *r)
{
    enum { RECOVERY_MS = 120000 };
    const struct episode_plan *plan = r->plan;
    round_act(r);
    sleep_ms((uint64_t)TIMEOUTS_PER_WAIT * (uint64_t)plan->timeout_ms);
    if (!role_is_own(r->c->lab->test->service)) {
        await_actor();
        if (plan->load && workload_is_busy(plan->load)) {
            workload_stop(plan->load, RECOVERY_MS);
        }
    }
    round_tell(ROUND_CHECKS, 0);
}

/* The protocol may stop, so only the rules of safety judge this round. */
static void overwhelm(struct round *r, unsigned victims)
{
    r->victims = victims;
    if (r->plan->crashes > 0 && !r->plan->no_restarts) {
        r->crashes_left = r->c->lab->count;
    }
    play_round(r, ROUND_LAST);
    round_end_unsettled(r);
}

static void check_plan(struct cluster *c, const struct episode_plan *plan)
{
    enum { TIMEOUT_MS_MOST = DISTURBANCE_MS_MOST / TIMEOUTS_PER_WAIT };
    if (!plan->settle) {
        own_mistake(c, "play_episode() needs a function in .settle");
    }
    if (plan->timeout_ms < 1 || plan->timeout_ms > TIMEOUT_MS_MOST) {
        own_mistake(c, "play_episode() needs a .timeout_ms from 1 to %d",
                    TIMEOUT_MS_MOST);
    }
    if (plan->rounds < 0 || plan->rounds > ROUNDS_MOST || plan->victims < 0 ||
        plan->crashes < 0) {
        own_mistake(c,
                    "play_episode() takes at most %d .rounds, and no negative "
                    "number",
                    ROUNDS_MOST);
    }
    if (plan->only_lulls && plan->crashes == 0) {
        own_mistake(c, "play_episode() needs .crashes for .only_lulls");
    }
    if (plan->drift_per_1000 > 500 || plan->jump_ms > 60000) {
        own_mistake(c, "play_episode() takes a .drift_per_1000 from 0 to 500, "
                       "and a .jump_ms from 0 to 60000");
    }
    if (plan->only_lulls && (plan->drift_per_1000 || plan->jump_ms)) {
        own_mistake(c, "play_episode() changes no clock with .only_lulls");
    }
    if (plan->spared >= SERVER(c->lab->count) - 1) {
        own_mistake(c, "the set .spared of play_episode() must have only "
                       "servers of this test, and not all of them");
    }
}

void test_play_episode(struct cluster *c, const struct episode_plan *plan)
{
    struct round r = {.c = c, .plan = plan, .crashes_left = plan->crashes};
    own_need_virtual_time(c);
    check_plan(c, plan);
    if (round_is_replaced(&r)) {
        return;
    }
    unsigned candidates = round_everyone(&r) & ~plan->spared;
    for (int left = plan->rounds ? plan->rounds : ROUNDS_USUAL; left > 0;
         left--) {
        unsigned alive = round_running(&r, candidates);
        r.victims = draw_victims(c, alive ? alive : candidates, plan);
        play_round(&r, ROUND_FAULTS);
        round_settle(&r);
        r.crashed = 0;
        r.crashes_left = plan->no_restarts ? r.crashes_left : plan->crashes;
    }
    if (plan->victims > 0 && (rounds_are_long() || chance_one_in(c, 2))) {
        overwhelm(&r, candidates);
    }
}
