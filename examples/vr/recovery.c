/* recovery.c - a restarted replica gets its log back (section 4.3).
 *
 * It needs answers from a quorum of the others, and among them from the primary
 * of the latest view that they name. Until then it takes part in nothing, and
 * so it still counts as failed. */
#include "replica.h"

/* The id is new after each crash, so it tells old answers from fresh ones. */
void ask_for_recovery(struct vr *r)
{
    struct query query = {r->config.me, r->config.id};
    BROADCAST(r, Recovery, &query);
}

void on_Recovery(struct vr *r, const struct query *query)
{
    pthread_mutex_lock(&r->mu);
    if (r->status == NORMAL) {
        struct answer answer = {
            .from = r->config.me, .nonce = query->nonce, .view = r->view};
        if (is_primary(r)) {
            answer.commit = r->commit;
            answer.ops = r->log;
            answer.ops_count = r->log_count;
        }
        send_RecoveryResponse(r->config.peers[query->from], &answer);
    }
    pthread_mutex_unlock(&r->mu);
}

/* A call waits, so it has a thread of its own, which holds no mutex. */
static void tell_test(void *owner, void *recovered)
{
    const struct vr *r = owner;
    (void)call_Recovered(r->config.tester, recovered, &(struct nothing){0});
}

static void finish_recovery(struct vr *r)
{
    const struct answer *answer = &r->primary_answer;
    adopt_view(r, &(struct suffix){.view = answer->view,
                                   .commit = answer->commit,
                                   .ops = answer->ops,
                                   .ops_count = answer->ops_count});

    /* We had left this view before the crash, and our vote may still be on its
     * way. With BUG_FORGETS_VIEW, the disk does not tell us that. */
    if (r->disk.view > r->view) {
        start_view_change(r, r->disk.view);
    }

    struct recovered recovered = {r->config.id, last_op(r) > r->commit};
    GROUP_START(&r->group, tell_test, recovered);
}

static void count_answer(struct vr *r, const struct answer *answer)
{
    if (answer->view > r->view) {
        r->view = answer->view;
    }
    if (answer->view == r->view && answer->from == primary_of(r, r->view)) {
        FREE(answer, &r->primary_answer);
        record_copy(&record_answer, answer, &r->primary_answer);
    }

    if (add_to(&r->responders, answer->from) >= quorum(r) &&
        r->primary_answer.view == r->view) {
        finish_recovery(r);
    }
}

void on_RecoveryResponse(struct vr *r, const struct answer *answer)
{
    pthread_mutex_lock(&r->mu);
    if (r->status == RECOVERING && answer->nonce == r->config.id) {
        count_answer(r, answer);
    }
    pthread_mutex_unlock(&r->mu);
}
