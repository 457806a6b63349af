/* One call on a simulated network. It also builds with 5b08f65. */
#include "labrpc/network.h"
#include "sim/sim.h"

struct doubler;
RECORD(number, INT(value));
LABRPC_METHOD(doubler, Doubler, Twice, number, number);

void on_Twice(struct doubler *self, const struct number *args,
              struct number *reply)
{
    reply->value = 2 * args->value;
}

static void body(void *reply)
{
    static const struct labrpc_method *const methods[] = {&rpc_Twice, NULL};
    struct labrpc_network *net = labrpc_new(1);
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    struct labrpc_server *server = labrpc_server_new(node);
    labrpc_server_add(server, "Doubler", reply, methods);
    labrpc_add_server(net, "server", server);
    struct labrpc_end *end = labrpc_end_new(net, "end");
    labrpc_connect(net, "end", "server");
    labrpc_enable(net, "end", true);
    call_Twice(end, &(struct number){21}, reply);
}

int main(void)
{
    static struct sim_result result;
    struct number reply = {0};
    sim_run(&(struct sim_options){.seed = 1}, body, &reply, &result);
    return result.end != SIM_DONE || reply.value != 42;
}
