/* pncounter.c - your counter. README.md has the tasks. */
#include <unistd.h>

#include "labs/gossip/gossip.h"
#include "raftapi/lab_helpers.h"

/* Your code here (counter): the messages between servers. Their names must
 * differ from those in gossip.c, because both files are linked together. */
SERVER_RPCS(pncounter, &rpc_Add, &rpc_Value);

struct pncounter {
    struct server_config config;
    struct thread_group threads; /* for LAB_THREAD_START() */
    pthread_mutex_t mu;          /* guards what follows */
    /* Your code here (counter). */
};

struct pncounter *pncounter_make(const struct server_config *config)
{
    struct pncounter *pn = LAB_NEW(struct pncounter);
    pn->config = *config;
    pthread_mutex_init(&pn->mu, NULL);
    group_init(&pn->threads, pn, &pn->mu);
    /* Your code here (counter): load the saved state, and start threads. */
    return pn;
}

void on_Add(struct pncounter *pn, const struct amount *amount,
            struct nothing *reply)
{
    (void)reply;

    (void)pn, (void)amount; /* Your code here (counter). */
}

void on_Value(struct pncounter *pn, const struct nothing *args,
              struct amount *reply)
{
    (void)args;

    (void)pn, (void)reply; /* Your code here (counter). */
}
