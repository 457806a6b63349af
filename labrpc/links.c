/* links.c - the traffic and the latency of each link between two hosts.
 * Layer: labrpc. Guarded by the mutex of the network. See links.h. */
#include "labrpc/links.h"

#include "labrpc/state.h"

struct link {
    struct link_traffic sent;
    sim_ns latency; /* 0: it is drawn */
};

/* The row and the column after the servers are those of all other hosts. */
struct links {
    int servers;
    struct {
        uint64_t count;
        struct sim_queue waiters;
    } arrivals[LINKS_OTHERS + 1];
    struct link at[];
};

void links_begin(struct labrpc_network *net, int servers)
{
    if (net->links) {
        return;
    }
    servers = servers < LINKS_OTHERS ? servers : LINKS_OTHERS;
    size_t count = (size_t)(servers + 1) * (size_t)(servers + 1);
    net->links =
        lab_xcalloc(1, sizeof(struct links) + count * sizeof(struct link));
    net->links->servers = servers;
}

static int row_of(const struct links *links, int host)
{
    return host >= 0 && host < links->servers ? host : links->servers;
}

static struct link *link_at(struct links *links, int from, int to)
{
    return &links->at[row_of(links, from) * (links->servers + 1) +
                      row_of(links, to)];
}

static bool is_in(const struct links *links, uint32_t set, int row)
{
    return set >> (row < links->servers ? row : LINKS_OTHERS) & 1;
}

/* ---- For harnesses -------------------------------------------------------*/

struct link_traffic links_traffic(const struct labrpc_network *net,
                                  uint32_t senders, uint32_t receivers)
{
    struct links *links = net->links;
    struct link_traffic sum = {0, 0, 0};
    for (int from = 0; from <= links->servers; from++) {
        for (int to = 0; to <= links->servers; to++) {
            if (is_in(links, senders, from) && is_in(links, receivers, to)) {
                struct link_traffic sent = link_at(links, from, to)->sent;
                sum.requests += sent.requests;
                sum.replies += sent.replies;
                sum.bytes += sent.bytes;
            }
        }
    }
    return sum;
}

void links_set_latency(struct labrpc_network *net, uint32_t senders,
                       uint32_t receivers, sim_ns latency)
{
    struct links *links = net->links;
    for (int from = 0; from <= links->servers; from++) {
        for (int to = 0; to <= links->servers; to++) {
            if (is_in(links, senders, from) && is_in(links, receivers, to)) {
                link_at(links, from, to)->latency = latency;
            }
        }
    }
}

uint64_t links_await(struct labrpc_network *net, int server, uint64_t seen,
                     sim_ns deadline)
{
    struct links *links = net->links;
    server = row_of(links, server);
    sim_enter(&net->mutex);
    while (links->arrivals[server].count <= seen && sim_now() < deadline) {
        sim_wait(&net->mutex, &links->arrivals[server].waiters, deadline,
                 "a message to arrive");
    }
    seen = links->arrivals[server].count;
    sim_leave(&net->mutex);
    return seen;
}

/* ---- For the way of a call -----------------------------------------------*/

/* A reply travels against the direction of its end. */
static struct link *link_of(const struct labrpc_end *end, bool is_reply)
{
    return is_reply ? link_at(end->net->links, end->to, end->from)
                    : link_at(end->net->links, end->from, end->to);
}

void link_sends(const struct labrpc_end *end, bool is_reply, size_t size)
{
    struct link_traffic *sent = &link_of(end, is_reply)->sent;
    sent->requests += !is_reply;
    sent->replies += is_reply;
    sent->bytes += size;
}

sim_ns link_latency(const struct labrpc_end *end, bool is_reply)
{
    return link_of(end, is_reply)->latency;
}

void link_arrives(const struct labrpc_end *end, int host)
{
    struct links *links = end->net->links;
    links->arrivals[row_of(links, host)].count++;
    sim_wake_all(&links->arrivals[row_of(links, host)].waiters);
}
