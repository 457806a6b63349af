/* traft_host.c - makes events for a node; does what it asks for.
 * Layer: hosts. */
#include "hosts/traft_host.h"

#include <stdlib.h>
#include <time.h>

/* The labs want an election within 2 s without a leader, and no silence of one
 * for more than 300 ms. */
enum { LEASE_MS = 600, HEARTBEAT_MS = 100 };

int64_t traft_now(void)
{
    return (int64_t)crew_now_ns();
}

/* ---- Effects -------------------------------------------------------------*/

static void wake_in_time(struct traft_host *host, uint64_t calls_ns)
{
    uint64_t due_ns = (uint64_t)tr_node_deadline(host->node);
    due_ns = calls_ns < due_ns ? calls_ns : due_ns;
    if (due_ns < host->tick_ns) {
        pthread_cond_signal(&host->tick_wanted);
    }
    host->tick_ns = due_ns;
}

/* Return true if that made another event. */
static bool carry_out(struct traft_host *host, int respond_to,
                      struct step_reply *reply)
{
    struct tr_effects todo = tr_node_take(host->node);
    if (todo.change) {
        storage_write(host, todo.change);
    }
    for (size_t i = 0; i < todo.messages.count; i++) {
        const struct tr_message *m = &todo.messages.at[i];
        if (reply && m->to == respond_to + 1) {
            pack_message(m, &reply->messages, &reply->messages_count);
        } else {
            peers_queue(host, m);
        }
    }
    bool again = host->deliver(host, &todo);
    tr_effects_release(&todo);
    return again;
}

void traft_drive(struct traft_host *host, int respond_to,
                 struct step_reply *reply)
{
    while (carry_out(host, respond_to, reply)) {
    }
    wake_in_time(host, peers_call(host));
}

/* ---- Terms ---------------------------------------------------------------*/

/* In a term of traft several leaders may follow each other, by ascending id; in
 * one of the labs there is one at most. */
uint64_t traft_term(const struct traft_host *host, struct tr_ballot ballot)
{
    return ballot.term == 0
               ? 0
               : (uint64_t)((ballot.term - 1) * host->count + ballot.id);
}

struct raft_state traft_state(struct traft_host *host)
{
    crew_enter(&host->crew);
    struct tr_status is = tr_node_status(host->node);
    crew_leave(&host->crew);
    return (struct raft_state){
        .is_leader = is.role == TR_LEADER,
        .term = traft_term(host, is.voted_for),
    };
}

/* A node that only asks whether others would vote for it is in no election. */
static enum lab_role lab_role(const struct tr_status *is)
{
    bool candidate = is->role == TR_CANDIDATE &&
                     tr_ballot_compare(is->voted_for, is->committer) > 0;
    return is->role == TR_LEADER ? LAB_LEADER
           : candidate           ? LAB_CANDIDATE
                                 : LAB_FOLLOWER;
}

void traft_report(const struct traft_host *host, struct raft *rf,
                  int64_t committed, int64_t last)
{
    struct tr_status is = tr_node_status(host->node);
    lab_state(rf, traft_term(host, is.voted_for), lab_role(&is),
              (uint64_t)committed, (uint64_t)last);
}

/* ---- Time ----------------------------------------------------------------*/

static void *tick_thread(void *argument)
{
    struct traft_host *host = argument;
    pthread_mutex_lock(&host->crew.mu);
    while (!host->crew.ended) {
        if (crew_now_ns() < host->tick_ns) {
            crew_wait(&host->crew, &host->tick_wanted, host->tick_ns);
        } else {
            tr_node_tick(host->node, traft_now());
            traft_drive(host, -1, NULL);
        }
    }
    crew_quit(&host->crew);
    return NULL;
}

void traft_pause(struct traft_host *host)
{
    pthread_mutex_unlock(&host->crew.mu);
    nanosleep(&(struct timespec){.tv_nsec = 5 * (long)NS_PER_MS}, NULL);
    pthread_mutex_lock(&host->crew.mu);
}

/* ---- Life ----------------------------------------------------------------*/

static struct tr_cluster all_servers(int count)
{
    int64_t *ids = lab_xcalloc((size_t)count, sizeof *ids);
    for (int i = 0; i < count; i++) {
        ids[i] = i + 1;
    }
    struct tr_cluster cluster = tr_cluster_of(ids, (size_t)count);
    free(ids);
    return cluster;
}

void traft_start(struct traft_host *host, const struct raft_config *lab,
                 struct tr_config config)
{
    host->me = lab->me;
    host->count = lab->count;
    host->persister = lab->persister;
    crew_init(&host->crew);
    crew_cond_init(&host->tick_wanted);
    peers_init(host, lab->peers);
    struct tr_saved saved;
    bool ran = storage_load(host, &saved);
    struct tr_cluster cluster = all_servers(lab->count);
    config.id = lab->me + 1;
    config.lease = LEASE_MS * TR_MS;
    config.heartbeat = HEARTBEAT_MS * TR_MS;
    config.cluster = &cluster;
    /* rand() differs between servers and is decided by the seed of the run. */
    config.seed = (uint64_t)rand();
    host->node = tr_node_new(&config, ran ? &saved : NULL, traft_now());
    tr_cluster_release(&cluster);
    tr_saved_release(&saved);
    pthread_mutex_lock(&host->crew.mu);
    traft_drive(host, -1, NULL);
    crew_start(&host->crew, tick_thread, host);
}

void traft_stop(struct traft_host *host)
{
    LAB_ASSERT(host->crew.ended);
    pthread_cond_broadcast(&host->tick_wanted);
    crew_stop(&host->crew);
    tr_node_free(host->node);
    peers_release(host);
    storage_release(host);
    pthread_cond_destroy(&host->tick_wanted);
    crew_release(&host->crew);
}
