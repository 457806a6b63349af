/* faults.h - the steps of a tape that set faults of servers and messages.
 * Layer: tester/cluster/calls, internal. The table of calls.c names them, and
 * has checked their arguments. */
#ifndef TESTER_CLUSTER_TAPE_FAULTS_H
#define TESTER_CLUSTER_TAPE_FAULTS_H

#include "tester/cluster/calls/making.h"

void do_set_reliable(const struct making *m);
void do_allow_loss(const struct making *m);
void do_set_long_reordering(const struct making *m);
void do_set_long_stalls(const struct making *m);
void do_set_latency(const struct making *m);
void do_set_clock(const struct making *m);
void do_step_clock(const struct making *m);
void do_pause(const struct making *m);
void do_resume(const struct making *m);
void do_share_random(const struct making *m);
void do_crash_at(const struct making *m);
void do_hold_at(const struct making *m);
void do_release_held(const struct making *m);
void do_set_disk(const struct making *m);
void do_open_disk(const struct making *m);
void do_hold_disk(const struct making *m);
void do_fail_disk(const struct making *m);
void do_stall_disk(const struct making *m);
void do_flaky_disk(const struct making *m);
void do_labour_disk(const struct making *m);
void do_delay_applier(const struct making *m);
void do_set_service(const struct making *m);
void do_set_snapshots(const struct making *m);
void do_pad_snapshots(const struct making *m);
void do_watch_saves(const struct making *m);
void do_renew_time_limit(const struct making *m);
void do_branch(const struct making *m);
void do_control_flows(const struct making *m);
void do_control_clients(const struct making *m);
void do_set_client_flow(const struct making *m);
void do_set_flow(const struct making *m);
void do_link(const struct making *m);
void do_lose_message(const struct making *m);
void do_release(const struct making *m);
void do_deliver(const struct making *m);
void do_discard(const struct making *m);
void do_set_delay(const struct making *m);
void do_set_slow(const struct making *m);
void do_set_capacity(const struct making *m);
void do_set_late(const struct making *m);
void do_disturb_messages(const struct making *m);
void do_strike_only(const struct making *m);
void do_strike(const struct making *m);
void do_rule(const struct making *m);
void do_set_trap(const struct making *m);
void do_open_trap(const struct making *m);
void do_only_warn(const struct making *m);

#endif
