/* lease.c - the time during which no other leader can be elected.
 * Layer: raftcore. Thesis §6.4.1; raftcore/SPEC.md §5.16.
 *
 * With lease-based reads, a node that hears from a leader promises not to vote
 * or campaign for election_tick ticks. A leader has a lease while a quorum is
 * bound by such promises. It counts each promise from the tick at which it sent
 * the message, because a response may have been delayed for any time.
 *
 * DEVIATION: etcd assumes a lease until the leader steps down, which can be two
 * election timeouts after it was cut off. */
#include "base/assert.h"
#include "raftcore/core.h"
#include "raftcore/must.h"

/* A heartbeat's context: the token of the reads, then lease.clock. Followers of
 * all versions send it back unchanged. */
enum { TOKEN_BYTES = 8, CONTEXT_BYTES = 16 };

static bool uses_leases(const struct core *core)
{
    return core->config.read_only_option == RC_READ_ONLY_LEASE_BASED;
}

/* ---- Followers -----------------------------------------------------------*/

bool core_has_promised(const struct core *core)
{
    return uses_leases(core) && core->lease.promised > 0;
}

/* ---- The leader ----------------------------------------------------------*/

void core_reset_lease(struct core *core)
{
    core->lease.clock = 0;
    core->lease.ack_count = 0;
    core->lease.is_given_up = false;
}

struct rc_payload *core_heartbeat_context(const struct core *core)
{
    uint64_t token = read_queue_newest(&core->read_queue);
    if (!uses_leases(core)) {
        return read_token_encode(token);
    }
    struct rc_payload *context = must(rc_payload_new(CONTEXT_BYTES));
    for (int i = 0; i < TOKEN_BYTES; i++) {
        context->bytes[i] = (uint8_t)(token >> 8 * i);
        context->bytes[TOKEN_BYTES + i] = (uint8_t)(core->lease.clock >> 8 * i);
    }
    return context;
}

static struct lease_ack *ack_of(const struct lease *lease, uint64_t id)
{
    for (size_t i = 0; i < lease->ack_count; i++) {
        if (lease->acks[i].id == id) {
            return &lease->acks[i];
        }
    }
    return NULL;
}

void core_on_lease_ack(struct core *core, const struct rc_message *m)
{
    struct lease *lease = &core->lease;
    uint64_t sent = 0;
    if (!uses_leases(core) || !m->context ||
        m->context->size != CONTEXT_BYTES) {
        return;
    }
    for (int i = 0; i < TOKEN_BYTES; i++) {
        sent |= (uint64_t)m->context->bytes[TOKEN_BYTES + i] << 8 * i;
    }
    if (sent > lease->clock) {
        return; /* this leader has not sent it */
    }
    struct lease_ack *ack = ack_of(lease, m->from);
    if (!ack) {
        lease->acks = must_realloc(lease->acks, (lease->ack_count + 1) *
                                                    sizeof(*lease->acks));
        ack = &lease->acks[lease->ack_count++];
        *ack = (struct lease_ack){m->from, 0};
    }
    ack->sent = sent > ack->sent ? sent : ack->sent;
}

/* Find the tick from which a member is no longer certain to be bound. Nodes
 * tick at different moments, so election_tick ticks of the member may pass
 * within one tick fewer of the leader. */
static bool promise_end(void *context, uint64_t id, uint64_t *end)
{
    const struct core *core = context;
    const struct lease_ack *ack = ack_of(&core->lease, id);
    const struct rc_progress *pr =
        rc_progress_map_get(&core->tracker.progress, id);
    if (id == core->config.id) {
        *end = UINT64_MAX; /* it steps down before it votes */
        return true;
    }
    *end = (ack ? ack->sent : 0) + (uint64_t)core->config.election_tick - 1;
    /* A match proves that the member heard from this leader, at tick 0 or
     * later, and that it has saved a term, so that a restart renews its
     * promise. */
    return pr && pr->match > 0;
}

/* A sole voter may campaign despite its promise (election.c). So a leader has
 * no lease while it is being removed, or may be. */
static bool stays_voter(const struct core *core)
{
    return core->log.applied >= core->pending_conf_index &&
           rc_joint_has(&core->tracker.config.voters, core->config.id);
}

bool core_holds_lease(const struct core *core)
{
    LAB_ASSERT(core->state == RC_LEADER);
    return uses_leases(core) && !core->lease.is_given_up && stays_voter(core) &&
           core->lease.clock < rc_joint_committed(&core->tracker.config.voters,
                                                  promise_end, (void *)core);
}
