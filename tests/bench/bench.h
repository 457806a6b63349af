/* bench.h - the measurements behind make bench.
 * Layer: tests. Each returns one figure, measured in this process and the
 * children it starts; a benchmark never fails for slowness. */
#ifndef TESTS_BENCH_BENCH_H
#define TESTS_BENCH_BENCH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* ---- bench_kv.c ----------------------------------------------------------*/

/* Parts 3A and 3B of the reference at one seed, one run at a time. */
struct bench_kv {
    double wall_s, peak_mib;      /* of all; of the largest process */
    double cpu_s, ops, virtual_s; /* of all */
    int failed;
};
struct bench_kv bench_kv(void);

/* ---- bench_lincheck.c ----------------------------------------------------*/

/* Milliseconds of CPU. Histories of other projects: the 68 register logs one
 * after the other, the slowest of them, and key/value histories by name; NAN if
 * they are not at hand. */
double bench_etcd_logs_ms(void);
double bench_etcd_slowest_ms(void);
double bench_c50_ok_ms(void);
double bench_c10_ok_ms(void);
double bench_c10_ok_whole_ms(void);
double bench_c50_bad_ms(void);
double bench_c10_bad_ms(void);

/* Finding and locating an easy violation in the key after a hard one. */
double bench_hidden_ms(void);

/* Checking a made history of a register, 50 keys. */
double bench_made_ms(size_t ops, int clients);

/* Checking one register with four values, whose clients are always busy: half
 * of the operations are compare-and-sets, of which one in four fails, the
 * others reads and writes. *mib: the memory for it. */
double bench_busy_ms(size_t ops, int clients, double *mib);

/* The same without writes and failures; but one compare-and-set, in the middle,
 * says wrongly that it failed. */
double bench_wrong_ms(size_t ops, int clients, double *mib);

/* Seconds of CPU that ./raftlab lincheck takes to read, decide and explain such
 * a history. NAN: it did not give the right verdict. */
struct txn_history;
double bench_transactions_s(const struct txn_history *shape);

/* bench_clock.c: clocks of the machine, in ns; outside of simulated runs only.
 */
uint64_t bench_cpu_ns(void);
uint64_t bench_wall_ns(void);
double bench_children_cpu_s(void); /* of those that have ended */

/* Under callgrind the stem of its files, else NULL. There bench_cpu_ns() counts
 * an instruction as a nanosecond, so that the same code measures both. Counting
 * is slow but exact: it needs fewer operations, and no repetitions. */
extern const char *bench_dumps;
int bench_fewer(int operations, int when_counting);

/* bench_sim.c: ns of CPU per operation, except the last. */
double bench_calibration(void); /* one step of a chain of integer mixes */
double bench_switch(void);      /* fiber_switch() */
double bench_step(void);        /* scheduling step that switches threads */
double bench_lock(void);        /* mutex lock and unlock */
double bench_sleep(void);       /* nanosleep(), wake-up included */

/* bench_crowd.c: CPU of a step among 5,000 threads of one server, over that
 * among 50, under an enum sim_policy. They repeat a call, or a sleep. */
double bench_crowd_ratio(int policy, bool calls);

/* bench_cluster.c */
/* CPU of a scheduling step with so many servers of 10 threads, over 3. */
double bench_event_cost_ratio(int servers);
/* A run with 101 servers of Raft. */
struct bench_memory {
    double peak_mib;   /* resident: shared code counts for each server */
    double server_mib; /* what the run adds, for each; a page counts once */
};
struct bench_memory bench_large_cluster(void);
double bench_many_threads_s(void); /* CPU of 30,000 threads' lives */

/* bench_labrpc.c: ns of CPU per sequential call on a reliable network. */
double bench_rpc(void);     /* int -> string */
double bench_append5(void); /* AppendEntries with 5 entries */

/* bench_raft.c: with the reference Raft. */
struct bench_suite {
    double wall_s, cpu_s, virtual_s; /* of all tests, seed 1, one at a time */
    double seeds_per_min;            /* whole suites, on all processors */
    double pct_ratio;                /* CPU with policy pct over random */
    double trace_ratio;              /* CPU with event trace over without */
    int failed;                      /* runs that did not pass */
};
struct bench_suite bench_suite(void);
struct sim_plugin *bench_reference(void); /* stays open */

/* bench_traft.c: proposals per second of CPU, three nodes in memory, 16 bytes,
 * one at a time. Measured in turns: their ratio says more than each. */
struct bench_pair {
    double traft, raftcore;
};
struct bench_pair bench_traft(void);
double bench_traft_growth(void); /* CPU of a proposal for each follower, with 15
                                    nodes over 3 */

/* KiB of resident memory gained in 10,000 crashes and restarts of a server
 * that runs it, after a warm-up. */
double bench_crash_growth(void);

#endif
