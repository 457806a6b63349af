/* labrpc.c - one call over the simulated network.
 * Layer: tests. */
#include <stdio.h>

#include "labrpc/network.h"

struct maths;
RECORD(number, INT(value));
LABRPC_METHOD(maths, Maths, Double, number, number);

void on_Double(struct maths *maths, const struct number *args,
               struct number *reply)
{
    (void)maths;
    reply->value = 2 * args->value;
}

static void body(void *reply)
{
    static const struct labrpc_method *const methods[] = {&rpc_Double, NULL};
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    struct labrpc_network *net = labrpc_new(1);
    struct labrpc_server *server = labrpc_server_new(node);
    labrpc_server_add(server, "Maths", NULL, methods);
    labrpc_add_server(net, "server", server);
    struct labrpc_end *end = labrpc_end_new(net, "end");
    labrpc_connect(net, "end", "server");
    labrpc_enable(net, "end", true);
    (void)call_Double(end, &(struct number){.value = 21}, reply);
}

int main(void)
{
    static struct sim_result result;
    struct number reply = {.value = 0};
    sim_run(&(struct sim_options){.seed = 1}, body, &reply, &result);
    printf("%s: %d\n", sim_end_text(result.end), (int)reply.value);
    return 0;
}
