/* refuses.c - a wrapper (../plant.py): a leader refuses commands until 900 ms
 * after it was first offered one in its term. */
#include "raftapi/lab_helpers.h"
#include "raftapi/raftapi.h"

enum { REFUSAL_MS = 900 };

__typeof__(raft_start) inner_raft_start;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static uint64_t led_term, ready_ms;

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    struct raft_state state = raft_get_state(rf);
    pthread_mutex_lock(&mutex);
    if (state.is_leader && state.term > led_term) {
        led_term = state.term;
        ready_ms = clock_ms() + REFUSAL_MS;
    }
    bool is_ready = state.is_leader && clock_ms() >= ready_ms;
    pthread_mutex_unlock(&mutex);
    return is_ready ? inner_raft_start(rf, command)
                    : (struct raft_start){.term = state.term};
}
