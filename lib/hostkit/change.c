/* change.c - raft_change(), for an adapter that has library_change().
 * Layer: hostkit. */
#include "hostkit/inner.h"

static void attach_rider(struct host *host, uint64_t old_last,
                         struct kit_change change)
{
    uint64_t last = index_map_last(&host->map);
    if (last <= old_last || kit_at(host, last)->is_command) {
        LAB_BUG("library_change() returned true, but appended no entry for it");
    }
    kit_set_last_rider(host, PACK(kit_change, &change));
}

static bool change_one(struct raft *rf, int server, struct kit_change *change)
{
    struct host *host = &rf->host;
    enum host_role role = change->voters >> server & 1     ? HOST_VOTER
                          : change->learners >> server & 1 ? HOST_LEARNER
                                                           : HOST_ABSENT;
    uint64_t id = host_id(server);
    if (role == HOST_ABSENT) {
        kit_retire(change, server);
    }
    pthread_mutex_lock(&host->mu);
    uint64_t old_last = index_map_last(&host->map);
    host->changing = true;
    pthread_mutex_unlock(&host->mu);
    bool taken = library_change(id, role);
    library_flush();
    pthread_mutex_lock(&host->mu);
    if (taken) {
        attach_rider(host, old_last, *change);
    }
    host->changing = false;
    pthread_mutex_unlock(&host->mu);
    return taken;
}

struct raft_start raft_change(struct raft *rf, struct raft_members to,
                              struct bytes command)
{
    uint64_t index;
    bool taken = false;
    kit_enter(rf);
    pthread_mutex_lock(&rf->host.mu);
    struct kit_change now = kit_latest(&rf->host, &index);
    pthread_mutex_unlock(&rf->host.mu);
    uint64_t differ = (now.voters ^ to.voters) | (now.learners ^ to.learners);
    if (rf->is.is_leader && differ == 0) {
        /* The library takes this for a command, so it cannot know that the
         * change before must be complete (X4). */
        taken = index <= rf->is.commit && library_propose(command);
    } else if (rf->is.is_leader && (differ & (differ - 1)) == 0) {
        now.voters = to.voters;
        now.learners = to.learners;
        bytes_free(&now.command);
        now.command = bytes_copy(command);
        taken = change_one(rf, __builtin_ctzll(differ), &now);
    }
    FREE(kit_change, &now);
    uint64_t number = kit_settle(rf);
    struct raft_start start = {taken, number, rf->is.term};
    pthread_mutex_unlock(&rf->turn);
    return start;
}
