/* sim.c - a server sleeps for an hour of virtual time, through libc's calls.
 * Layer: tests. Built against an installed library, like all in this folder. */
#include <assert.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/node.h"
#include "sim/sim.h"

static void *nap(void *block)
{
    free(block);
    sleep(3600);
    return NULL;
}

static void serve(void *unused)
{
    pthread_t thread;
    (void)unused;
    int error = pthread_create(&thread, NULL, nap, malloc(100));
    assert(error == 0);
    pthread_join(thread, NULL);
}

static void body(void *unused)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_call(node, "serve", serve, unused);
}

int main(void)
{
    static struct sim_result result;
    sim_run(&(struct sim_options){.seed = 1}, body, NULL, &result);
    printf("%s after %d s\n", sim_end_text(result.end),
           (int)(result.now / SIM_SECOND));
    return 0;
}
