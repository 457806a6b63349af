/* faults.c - the steps of a tape that set faults of servers and messages.
 * Layer: tester/cluster/calls. See faults.h. */
#include "tester/cluster/calls/faults.h"

#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/message_faults.h"

void do_set_reliable(const struct making *m)
{
    set_reliable(m->c, m->args[0] != 0);
}

void do_allow_loss(const struct making *m)
{
    allow_loss(m->c,
               (struct labrpc_loss){(int)m->args[0], (int)m->args[1],
                                    (uint64_t)m->args[2], m->args[3] != 0});
}

void do_set_long_reordering(const struct making *m)
{
    set_long_reordering(m->c, m->args[0] != 0);
}

void do_set_long_stalls(const struct making *m)
{
    set_long_stalls(m->c, m->args[0] != 0);
}

void do_set_latency(const struct making *m)
{
    set_latency(m->c, (sim_ns)m->args[0], (sim_ns)m->args[1]);
}

void do_set_clock(const struct making *m)
{
    set_clock(m->c, m->server, (uint32_t)m->args[0], (uint32_t)m->args[1]);
}

void do_step_clock(const struct making *m)
{
    step_clock(m->c, m->server, m->args[0]);
}

void do_pause(const struct making *m)
{
    pause_server(m->c, m->server);
}

void do_resume(const struct making *m)
{
    resume_server(m->c, m->server);
}

void do_share_random(const struct making *m)
{
    share_random(m->c, m->server, (int)m->args[0]);
}

void do_crash_at(const struct making *m)
{
    crash_at(m->c, m->server, (enum sim_stop_point)m->args[0],
             (uint64_t)m->args[1]);
}

void do_hold_at(const struct making *m)
{
    hold_at(m->c, m->server, (uint64_t)m->args[0]);
}

void do_release_held(const struct making *m)
{
    release_held(m->c, m->server);
}

void do_set_disk(const struct making *m)
{
    set_disk(m->c, m->server, (uint64_t)m->args[0]);
}

void do_open_disk(const struct making *m)
{
    set_writes(m->c, m->server, DISK_OPEN);
}

void do_hold_disk(const struct making *m)
{
    set_writes(m->c, m->server, DISK_HELD);
}

void do_fail_disk(const struct making *m)
{
    set_writes(m->c, m->server, DISK_FAILING);
}

void do_stall_disk(const struct making *m)
{
    set_writes(m->c, m->server, DISK_STALLING);
}

void do_flaky_disk(const struct making *m)
{
    set_writes(m->c, m->server, DISK_FLAKY);
}

void do_labour_disk(const struct making *m)
{
    set_writes(m->c, m->server, DISK_LABOURING);
}

void do_delay_applier(const struct making *m)
{
    delay_applier(m->c, m->server, (uint64_t)m->args[0]);
}

void do_set_service(const struct making *m)
{
    set_service(m->c, m->server, (uint64_t)m->args[0]);
}

void do_set_snapshots(const struct making *m)
{
    set_snapshots(m->c, m->server, (uint64_t)m->args[0], (uint64_t)m->args[1]);
}

void do_pad_snapshots(const struct making *m)
{
    pad_snapshots(m->c, (uint64_t)m->args[0]);
}

void do_watch_saves(const struct making *m)
{
    watch_saves(m->c);
}

void do_renew_time_limit(const struct making *m)
{
    renew_time_limit((uint64_t)m->args[0]);
}

void do_branch(const struct making *m)
{
    explore_branch(m->c->lab, (uint64_t)m->args[0]);
}

/* ---- Messages -------------------------------------------------------------*/

void do_control_flows(const struct making *m)
{
    if (!m->c->lab->flows) {
        control_flows(m->c);
    }
}

void do_control_clients(const struct making *m)
{
    if (!m->c->lab->flows) {
        control_clients(m->c, (int)m->args[0]);
    }
}

void do_set_client_flow(const struct making *m)
{
    if (m->c->lab->flows) {
        set_client_flow(m->c, (int)m->args[0], m->server,
                        (enum flow_kind)m->args[1], (enum flow_fate)m->args[2]);
    }
}

void do_set_flow(const struct making *m)
{
    if (m->c->lab->flows) {
        set_flow(m->c, m->server, (int)m->args[0], (enum flow_kind)m->args[1],
                 (enum flow_fate)m->args[2]);
    }
}

void do_link(const struct making *m)
{
    if (m->c->lab->flows) {
        set_link(m->c, m->server, (int)m->args[0], (enum flow_kind)m->args[1],
                 (enum flow_fate)m->args[2]);
    }
}

void do_lose_message(const struct making *m)
{
    if (m->c->lab->flows) {
        lose_message(m->c, m->server, (int)m->args[0],
                     (enum flow_kind)m->args[1], (sim_ns)m->args[2],
                     (sim_ns)m->args[3]);
    }
}

void do_release(const struct making *m)
{
    if (m->c->lab->flows) {
        release_message(m->c, (uint64_t)m->args[0]);
    }
}

void do_deliver(const struct making *m)
{
    if (m->c->lab->flows) {
        deliver_message(m->c, (uint64_t)m->args[0]);
    }
}

void do_discard(const struct making *m)
{
    if (m->c->lab->flows) {
        discard_message(m->c, (uint64_t)m->args[0]);
    }
}

void do_set_delay(const struct making *m)
{
    struct flow_delay delay = {(enum flow_delay_kind)m->args[1],
                               (sim_ns)m->args[2], (sim_ns)m->args[3]};
    if (m->c->lab->flows &&
        (delay.kind <= FLOW_CONSTANT || delay.least <= delay.most)) {
        set_delay(m->c, m->server, (int)m->args[0], delay);
    }
}

void do_set_slow(const struct making *m)
{
    struct flow_delay delay = {(enum flow_delay_kind)m->args[0],
                               (sim_ns)m->args[1], (sim_ns)m->args[2]};
    if (m->c->lab->flows &&
        (delay.kind <= FLOW_CONSTANT || delay.least <= delay.most)) {
        set_slow(m->c, m->server, delay);
    }
}

void do_set_capacity(const struct making *m)
{
    if (m->c->lab->flows) {
        set_capacity(m->c, m->server, (int)m->args[0], (uint64_t)m->args[1]);
    }
}

void do_set_late(const struct making *m)
{
    set_late(m->c,
             (struct labrpc_late){(uint32_t)m->args[0], (uint32_t)m->args[1],
                                  (uint32_t)m->args[2]});
}

void do_disturb_messages(const struct making *m)
{
    disturb_messages(
        m->c, (struct disturbance){(unsigned)m->args[0], (unsigned)m->args[1],
                                   (unsigned)m->args[2], (int)m->args[3]});
}

void do_strike_only(const struct making *m)
{
    strike_only(m->c);
}

void do_strike(const struct making *m)
{
    sim_ns delay = (sim_ns)m->args[5];
    add_strike(m->c, (struct strike){(int)m->args[0], (int)m->args[1],
                                     (unsigned)m->args[2], (uint32_t)m->args[3],
                                     (sim_ns)m->args[4], delay ? delay : 1});
}

void do_rule(const struct making *m)
{
    const int64_t *args = m->args;
    add_rule(m->c,
             (struct message_rule){
                 (int)args[0], m->server, (uint16_t)args[1], (uint32_t)args[2],
                 (sim_ns)args[3], (sim_ns)args[4], (sim_ns)args[5],
                 (int)(args[1] >> RULE_SPARED_SHIFT & INT32_MAX)});
}

void do_set_trap(const struct making *m)
{
    set_trap(m->c, (int)m->args[3],
             (struct trap){m->server, (int)m->args[0],
                           (enum trap_kind)m->args[1], (int)m->args[2]});
}

void do_open_trap(const struct making *m)
{
    open_trap(m->c, (int)m->args[0]);
}

void do_only_warn(const struct making *m)
{
    only_warn(m->c);
}
