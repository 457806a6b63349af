/* made_raft.c - learns which Raft a service has made.
 * Layer: embed. On threads of servers. See lab_peer_raft() in raftapi/peer.h.
 *
 * kv_make() hides its Raft, whose handlers the network needs. With the flag
 * --wrap=raft_make, the linker leads the service's call here. */
#include "raftapi/peer.h"

enum { SERVERS_MAX = 1024 };

/* Each server uses only its own entry. */
static struct raft *made[SERVERS_MAX];

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker prescribes the names */
struct raft *__real_raft_make(const struct raft_config *config);
struct raft *__wrap_raft_make(const struct raft_config *config);

struct raft *__wrap_raft_make(const struct raft_config *config)
{
    struct raft *raft = __real_raft_make(config);
    int server = sim_server();
    if (server >= 0 && server < SERVERS_MAX) {
        made[server] = raft;
    }
    return raft;
}
/* NOLINTEND(bugprone-reserved-identifier) */

struct raft *lab_peer_raft(int server)
{
    return server >= 0 && server < SERVERS_MAX ? made[server] : NULL;
}
