/* replica.c - a replica's view, its log and its two threads. */
#include "replica.h"

#include <unistd.h>

enum { TICK_MS = 100, JITTER_MS = 20, TIMEOUT_MS = 500 };

SERVER_RPCS(vr, &rpc_Request, &rpc_Prepare, &rpc_PrepareOk, &rpc_Commit,
            &rpc_StartViewChange, &rpc_DoViewChange, &rpc_StartView,
            &rpc_Recovery, &rpc_RecoveryResponse, &rpc_GetState, &rpc_NewState);

/* ---- The view ------------------------------------------------------------*/

static void save(struct vr *r)
{
    struct bytes state = PACK(disk, &r->disk);
    persister_save_state(r->config.persister, state);
    bytes_free(&state);
}

void enter_view(struct vr *r, int view, enum status status)
{
    LAB_ASSERT(view >= r->view);

    /* To take part in a view is to promise never to work in an earlier one. The
     * report saves nothing, so a crash can make a replica break its promise. */
    if (BUG != BUG_FORGETS_VIEW && view > r->disk.view) {
        r->disk.view = view;
        save(r);
    }

    r->view = view;
    r->status = status;
    if (status == NORMAL) {
        r->last_normal = view;
    }

    r->heard_ms = clock_ms();
    r->proposers = r->voters = 0;
    memset(r->prepared, 0, sizeof(r->prepared));
    lab_log("vr", "%s view %d with %d operations",
            status == NORMAL ? "works in" : "changes to", view, last_op(r));
}

/* ---- The log -------------------------------------------------------------*/

/* The result borrows from the log, so send it before the log changes. */
struct suffix log_after(const struct vr *r, int number)
{
    LAB_ASSERT(number <= last_op(r));
    return (struct suffix){.view = r->view,
                           .commit = r->commit,
                           .after = number,
                           .ops = r->log ? r->log + number : NULL,
                           .ops_count = (size_t)(last_op(r) - number)};
}

void commit_up_to(struct vr *r, int number)
{
    int known = number < last_op(r) ? number : last_op(r);
    if (known > r->commit) {
        r->commit = known;
        group_wake(&r->group);
    }
}

/* Within a view all logs are prefixes of the primary's. So we append what we
 * lack, unless that would leave a gap. */
void extend_log(struct vr *r, const struct suffix *suffix)
{
    int end = suffix->after + (int)suffix->ops_count;
    while (last_op(r) >= suffix->after && last_op(r) < end) {
        LIST_PUSH(op, r->log, &suffix->ops[last_op(r) - suffix->after]);
    }
    commit_up_to(r, suffix->commit);
}

/* Take over the log of another view, and begin to work in that view. */
void adopt_view(struct vr *r, const struct suffix *suffix)
{
    LAB_ASSERT(suffix->after <= r->commit);
    LIST_TRUNCATE(op, r->log, (size_t)suffix->after);
    r->commit = suffix->after;

    extend_log(r, suffix);
    enter_view(r, suffix->view, NORMAL);
}

/* ---- Threads -------------------------------------------------------------*/

/* Messages may be lost, so each status has something that it repeats. */
static void tick(void *owner, void *unused)
{
    struct vr *r = owner;
    (void)unused;
    for (;;) {
        pthread_mutex_lock(&r->mu);
        if (r->status == RECOVERING) {
            ask_for_recovery(r);
        } else if (is_primary(r)) {
            send_heartbeats(r);
        } else if (clock_ms() > r->heard_ms + TIMEOUT_MS) {
            start_view_change(r, r->view + 1);
        }
        pthread_mutex_unlock(&r->mu);

        usleep(1000 * (useconds_t)(TICK_MS - rand() % JITTER_MS));
    }
}

/* The test stands in for the service. A call waits, so it holds no mutex. */
static void execute(void *owner, void *unused)
{
    struct vr *r = owner;
    (void)unused;
    for (int number = 1;; number++) {
        pthread_mutex_lock(&r->mu);
        while (number > r->commit) {
            group_wait(&r->group);
        }
        struct executed executed = {number, r->log[number - 1].value};
        pthread_mutex_unlock(&r->mu);

        (void)call_Executed(r->config.tester, &executed, &(struct nothing){0});
    }
}

struct vr *vr_make(const struct server_config *config)
{
    LAB_ASSERT(config->count <= REPLICAS_MAX);
    struct vr *r = LAB_NEW(struct vr);
    r->config = *config;
    r->heard_ms = clock_ms();
    r->primary_answer.view = -1;

    struct bytes state = persister_state(config->persister);
    enum lab_err err = UNPACK(disk, state, &r->disk);
    LAB_ASSERT(err == LAB_OK);
    bytes_free(&state);

    /* Only a replica that has never run may begin with an empty log. */
    r->status = r->disk.has_run ? RECOVERING : NORMAL;
    if (!r->disk.has_run) {
        r->disk.has_run = true;
        save(r);
    }

    pthread_mutex_init(&r->mu, NULL);
    group_init(&r->group, r, &r->mu);
    GROUP_START(&r->group, tick, 0);
    GROUP_START(&r->group, execute, 0);
    return r;
}
