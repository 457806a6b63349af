/* burns.c - a wrapper (../plant.py): a server that restarts uses up the CPU
 * time of the grade, so the remaining tests never run. */
#include "raftapi/raftapi.h"

__typeof__(raft_make) inner_raft_make;

struct raft *raft_make(const struct raft_config *config)
{
    volatile bool restarts = persister_state_bytes(config->persister) > 0;
    while (restarts) {
    }
    return inner_raft_make(config);
}
