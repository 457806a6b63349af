/* compare.h - measures replicated logs on one lossy network, in virtual time.
 * Layer: hosts/compare. docs/traft.md, "Latency".
 *
 *     struct conditions is = {.servers = 3, .loss_permille = 50, ...};
 *     struct figures figures = compare_run(&compare_traft, &is, seed);
 *
 * Clients give commands to the leader. A command takes from then until the
 * leader has applied it. If the leader is lost, clients give the next one all
 * that was not applied. Nothing but the network takes time. The same seed gives
 * the same figures. Threads: any; nothing is shared. */
#ifndef HOSTS_COMPARE_COMPARE_H
#define HOSTS_COMPARE_COMPARE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { COMPARE_SERVERS_MAX = 9 };

struct conditions {
    int servers; /* 1 .. COMPARE_SERVERS_MAX */
    /* Each message is lost with this probability, or takes delay_ns and up to
     * twice jitter_ns more, uniformly distributed. So it may be overtaken. */
    int loss_permille;
    int64_t delay_ns, jitter_ns;
    int keys;    /* of the commands, in turn; 0: each has its own */
    int clients; /* a command comes every millisecond. 0: whatever happens. Else
                    so many times only; then one for each that is applied */
    int64_t duration_ns; /* for so long they come */
    bool crash;          /* the leader crashes in the middle */
};

struct figures {
    double mean_ms, p50_ms, p99_ms, max_ms; /* from command to application */
    double messages, copies; /* sent for each command; copies of records */
    double per_s;            /* commands applied while they came */
    double outage_ms;        /* from the crash to the next one applied */
    double noops;            /* records without a command after the crash */
};
enum { FIGURES = sizeof(struct figures) / sizeof(double) };

struct protocol;
extern const struct protocol compare_raftcore;
extern const struct protocol compare_traft_ordered, compare_traft;

struct figures compare_run(const struct protocol *protocol,
                           const struct conditions *is, uint64_t seed);

/* Fill in the four of times, which are sorted. count is not 0. */
void compare_times(struct figures *figures, int64_t *ns, size_t count);

/* The mean of one figure over several seeds, and how far from it the true one
 * is at most, with a confidence of 95 %. count is at least 2. */
struct estimate {
    double mean, within;
};
struct estimate compare_estimate(const double *figures, size_t count);

#endif
