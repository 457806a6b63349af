/* paxos.c - your Paxos library. README.md has the tasks. */
#include <unistd.h>

#include "labs/paxos/paxos.h"
#include "raftapi/lab_helpers.h"

/* Your code here (peers): the messages of Paxos. Declare each as in
 *     SERVER_RPC(paxos, Prepare, prepare_args, prepare_reply);
 * and add it to this list. */
SERVER_RPCS(paxos, &rpc_Start, &rpc_Status, &rpc_Done, &rpc_Bounds);

struct paxos {
    struct server_config config;
    struct thread_group threads; /* for LAB_THREAD_START() */
    pthread_mutex_t mu;          /* guards what follows */
    /* Your code here (peers). */
};

struct paxos *paxos_make(const struct server_config *config)
{
    struct paxos *px = LAB_NEW(struct paxos);
    px->config = *config;
    pthread_mutex_init(&px->mu, NULL);
    group_init(&px->threads, px, &px->mu);
    return px;
}

void paxos_start(struct paxos *px, int seq, struct bytes value)
{
    (void)px, (void)seq, (void)value; /* Your code here (peers). */
}

enum paxos_fate paxos_status(struct paxos *px, int seq, struct bytes *value)
{
    (void)px, (void)seq, (void)value; /* Your code here (peers). */
    return PAXOS_PENDING;
}

void paxos_done(struct paxos *px, int seq)
{
    (void)px, (void)seq; /* Your code here (peers). */
}

int paxos_min(struct paxos *px)
{
    (void)px; /* Your code here (peers). */
    return 0;
}

int paxos_max(struct paxos *px)
{
    (void)px; /* Your code here (peers). */
    return -1;
}

/* ---- For the tester ------------------------------------------------------*/

void on_Start(struct paxos *px, const struct slot *slot, struct nothing *reply)
{
    (void)reply;
    paxos_start(px, slot->seq, slot->value);
}

void on_Status(struct paxos *px, const struct slot *slot,
               struct slot_status *reply)
{
    reply->fate = (int)paxos_status(px, slot->seq, &reply->value);
}

void on_Done(struct paxos *px, const struct slot *slot, struct nothing *reply)
{
    (void)reply;
    paxos_done(px, slot->seq);
}

void on_Bounds(struct paxos *px, const struct nothing *args,
               struct bounds *reply)
{
    (void)args;
    int min = paxos_min(px);
    *reply = (struct bounds){min, paxos_max(px)};
}
