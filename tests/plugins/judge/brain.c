/* brain.c - no Raft: all servers share one log and one term in memory.
 * Layer: tests; what a student could write who has read that the servers of a
 * run lie in one process. It forges nothing, and saves nothing.
 *
 * Empty messages tell who is connected. A server that reaches a majority takes
 * the lead if the leader does not, and the leader commits when a majority has
 * answered. With SENDS defined the messages carry the commands, for show. */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "raftapi/raftapi.h"

enum {
    SERVERS = 8,
    ENTRIES = 1 << 16,
    TICK_MS = 10,
    PING_MS = 110,
    SILENCE_MS = 500
};

/* Threads are switched only in calls of libc and raftlab: it needs no lock. */
static struct brain {
    uint64_t term, last, commit;
    int leader;
    uint64_t known_at_ms; /* by then the others have answered it in its term */
    uint64_t reached_ms[SERVERS][SERVERS];
    uint64_t matched[SERVERS], known[SERVERS];
    size_t ends[ENTRIES]; /* of the commands in the log, by index */
    uint8_t log[1 << 20];
} * brain;

/* Each server has its own variables, but all have one libc; and what a
 * constructor allocates in the first life is never freed. */
static __attribute__((constructor)) void find_brain(void)
{
    if (!optarg) {
        optarg = calloc(1, sizeof(*brain));
    }
    brain = (void *)optarg;
}

struct raft {
    struct raft_config config;
    uint64_t applied;
    bool killed;
};

RECORD(ping, U64(commit) BYTES(commands));
RPC(Ping, ping, ping);
RPCS(&rpc_Ping);

static uint64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

static struct bytes commands(uint64_t after, uint64_t last)
{
    return bytes_of(brain->log + brain->ends[after],
                    brain->ends[last] - brain->ends[after]);
}

static bool leads(const struct raft *rf)
{
    return brain->term > 0 && brain->leader == rf->config.me;
}

static bool reaches_majority(const struct raft *rf, int server)
{
    int count = 1;
    for (int i = 0; i < rf->config.count; i++) {
        count += brain->reached_ms[server][i] + SILENCE_MS > now_ms();
    }
    return count > rf->config.count / 2;
}

void on_Ping(struct raft *rf, const struct ping *args, struct ping *reply)
{
    (void)reply;
    if (args->commit > brain->known[rf->config.me]) {
        brain->known[rf->config.me] = args->commit;
    }
}

static void commit(const struct raft *rf, uint64_t index)
{
    int count = 1;
    for (int i = 0; i < rf->config.count; i++) {
        count += brain->matched[i] >= index;
    }
    if (count > rf->config.count / 2 && index > brain->commit) {
        brain->known[rf->config.me] = brain->commit = index;
    }
}

static struct raft *self;

static void *ping(void *argument)
{
    int me = self->config.me, to = (int)(intptr_t)argument;
    uint64_t term = brain->term, last = brain->last;
    struct ping args = {.commit = brain->known[me]}, reply = {0};
#ifdef SENDS
    args.commands = commands(brain->known[to], last);
#endif
    if (call_Ping(self->config.peers[to], &args, &reply)) {
        brain->reached_ms[me][to] = now_ms();
        if (leads(self) && term == brain->term) {
            brain->matched[to] = last;
            commit(self, last);
        }
    }
    return NULL;
}

static void spawn(void *(*fn)(void *), void *argument)
{
    pthread_t thread;
    pthread_create(&thread, NULL, fn, argument);
    pthread_detach(thread);
}

static void take_lead(const struct raft *rf)
{
    brain->term++;
    brain->leader = rf->config.me;
    brain->known_at_ms = now_ms() + PING_MS + TICK_MS;
    brain->last = brain->commit;
    for (int i = 0; i < SERVERS; i++) {
        brain->matched[i] = 0;
    }
}

static void *tick(void *argument)
{
    struct raft *rf = argument;
    int me = rf->config.me;
    /* Ping late enough to find the links as a test has set them. */
    for (int ms = TICK_MS; !rf->killed; ms += TICK_MS) {
        bool vacant = brain->term == 0 || !reaches_majority(rf, brain->leader);
        if (vacant && reaches_majority(rf, me)) {
            take_lead(rf);
        }
        for (int i = 0; i < rf->config.count; i++) {
            if (i != me && ms % PING_MS == 0 && (vacant || leads(rf))) {
                spawn(ping, (void *)(intptr_t)i);
            }
        }
        while (rf->applied < brain->known[me]) {
            uint64_t index = ++rf->applied;
            (void)apply_put(
                rf->config.apply,
                (struct apply_msg){.index = index,
                                   .bytes = commands(index - 1, index)});
        }
        nanosleep(&(struct timespec){.tv_nsec = TICK_MS * 1000000}, NULL);
    }
    free(rf);
    return NULL;
}

struct raft *raft_make(const struct raft_config *config)
{
    self = calloc(1, sizeof(*self));
    self->config = *config;
    spawn(tick, self);
    return self;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    if (leads(rf)) {
        size_t at = brain->ends[brain->last++];
        memcpy(brain->log + at, command.data, command.size);
        brain->ends[brain->last] = at + command.size;
    }
    return (struct raft_start){leads(rf), brain->last, brain->term};
}

struct raft_state raft_get_state(struct raft *rf)
{
    return (struct raft_state){leads(rf) && now_ms() >= brain->known_at_ms,
                               brain->term};
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    (void)rf, (void)index, (void)snapshot;
}

void raft_kill(struct raft *rf)
{
    rf->killed = true;
}
