/* test_broken.c - whatever a storage answers, a node answers with an error that
 * says what is wrong, and a member that lost its log is caught up.
 * Layer: tests. raftcore/SPEC.md §4.1, §11. */
#include "tests/support/rc_node.h"
#include "tests/support/suites.h"

/* ---- A storage that gives one wrong answer -------------------------------*/

enum { FAULTS = 6 };

struct odd {
    struct rc_storage good;
    int calls, at, fault; /* the call with this number is answered wrongly */
    bool lasts;           /* and all after it */
};

static const enum rc_error errors[] = {RC_COMPACTED, RC_UNAVAILABLE,
                                       RC_NO_MEMORY};

static bool is_wrong(struct odd *odd)
{
    odd->calls++;
    return odd->calls == odd->at || (odd->lasts && odd->calls > odd->at);
}

static enum rc_error odd_state(void *self, struct rc_hard_state *hs,
                               struct rc_conf_state *cs)
{
    struct odd *odd = self;
    bool wrong = is_wrong(odd);
    if (wrong && odd->fault < 3) {
        return errors[odd->fault];
    }
    enum rc_error error = odd->good.initial_state(odd->good.self, hs, cs);
    if (wrong && odd->fault == 3) {
        hs->commit += 1000;
    } else if (wrong && odd->fault == 4) {
        hs->term = UINT64_MAX;
    } else if (wrong) {
        rc_ids_append(&cs->learners, 2);
    }
    return error;
}

/* A gap, an entry of no term, or one too few. */
static enum rc_error odd_entries(void *self, uint64_t lo, uint64_t hi,
                                 uint64_t max_bytes, struct rc_entries *entries)
{
    struct odd *odd = self;
    bool wrong = is_wrong(odd);
    if (wrong && odd->fault < 3) {
        return errors[odd->fault];
    }
    enum rc_error error =
        odd->good.entries(odd->good.self, lo, hi, max_bytes, entries);
    if (wrong && error == RC_OK) {
        struct rc_entries other = {NULL, NULL, 0};
        rc_entries_append(&other, entries->at, entries->count);
        size_t last = other.count - 1;
        other.at[last].index += odd->fault == 3;
        other.at[last].term *= odd->fault != 4;
        other.count -= odd->fault == 5;
        rc_entries_release(entries);
        *entries = other;
    }
    return error;
}

static enum rc_error odd_term(void *self, uint64_t index, uint64_t *term)
{
    struct odd *odd = self;
    bool wrong = is_wrong(odd);
    if (wrong && odd->fault < 3) {
        return errors[odd->fault];
    }
    enum rc_error error = odd->good.term(odd->good.self, index, term);
    if (wrong) {
        *term = odd->fault == 3 ? 0 : odd->fault == 4 ? UINT64_MAX : *term + 1;
    }
    return error;
}

static uint64_t odd_index(struct odd *odd, uint64_t index)
{
    const uint64_t others[FAULTS] = {0,         1,         index + 1,
                                     index + 9, index - 1, UINT64_MAX};
    return is_wrong(odd) ? others[odd->fault] : index;
}

static uint64_t odd_last(void *self)
{
    struct odd *odd = self;
    return odd_index(odd, odd->good.last_index(odd->good.self));
}

static uint64_t odd_first(void *self)
{
    struct odd *odd = self;
    return odd_index(odd, odd->good.first_index(odd->good.self));
}

/* None, an old one, or one whose members cannot be. */
static enum rc_error odd_snapshot(void *self, struct rc_snapshot **snapshot)
{
    struct odd *odd = self;
    if (!is_wrong(odd)) {
        return odd->good.snapshot(odd->good.self, snapshot);
    }
    if (odd->fault < 3) {
        return errors[odd->fault];
    }
    *snapshot = odd->fault == 3   ? NULL
                : odd->fault == 4 ? rct_snapshot(1, 1, "1 2 3")
                                  : rct_snapshot(99, 1, "1 2; 2");
    return RC_OK;
}

static struct rc_storage odd_storage(struct odd *odd)
{
    return (struct rc_storage){.self = odd,
                               .initial_state = odd_state,
                               .entries = odd_entries,
                               .term = odd_term,
                               .last_index = odd_last,
                               .first_index = odd_first,
                               .snapshot = odd_snapshot};
}

/* ---- Every call, every wrong answer --------------------------------------*/

static void propose(struct rct_group *g, uint64_t id, int count)
{
    for (int i = 0; i < count; i++) {
        (void)rct_propose(g->at[id], "x");
        rct_settle(g);
    }
}

static void beat(struct rct_group *g, int ticks)
{
    for (int i = 0; i < ticks; i++) {
        for (uint64_t id = 1; id <= 3; id++) {
            (void)rc_rawnode_tick(g->at[id]->node);
        }
        rct_settle(g);
    }
}

/* Restart node 1 from its storage. False: it said why not. */
static bool restarts(struct rct_node *n)
{
    const char *wrong = NULL;
    struct rc_rawnode *node;
    (void)rc_memory_storage_create_snapshot(n->ms, n->applied_index,
                                            &n->members, NULL, NULL);
    n->config.applied = n->applied_index;
    node = rc_rawnode_new(&n->config, &wrong);
    if (!node) {
        ck_assert_ptr_nonnull(wrong);
        ck_assert_uint_gt(strlen(wrong), 10);
        return false;
    }
    rc_rawnode_free(n->node);
    n->node = node;
    return true;
}

/* Elections, entries, a snapshot for a member that was away, a change of the
 * members, restarts, and a log that is overwritten. */
static bool live(struct rct_group *g)
{
    struct rct_node *n = g->at[1];
    if (!restarts(n)) {
        return false;
    }
    (void)rc_rawnode_campaign(n->node);
    rct_settle(g);
    propose(g, 1, 3);
    rct_isolate(g, 3);
    propose(g, 1, 3);
    if (rc_memory_storage_create_snapshot(n->ms, n->applied_index, &n->members,
                                          NULL, NULL) == RC_OK) {
        (void)rc_memory_storage_compact(n->ms, n->applied_index);
    }
    rct_heal(g);
    beat(g, 3);
    (void)rct_change(n, "l3", RC_TRANSITION_AUTO, true);
    propose(g, 1, 2);
    rct_isolate(g, 1);
    propose(g, 1, 2);
    (void)rc_rawnode_campaign(g->at[2]->node);
    rct_settle(g);
    rct_heal(g);
    propose(g, 2, 2);
    beat(g, 3);
    if (rc_rawnode_failure(n->node) != RC_OK) {
        return true;
    }
    if (!restarts(n)) {
        return false;
    }
    beat(g, 25);
    return true;
}

/* Each later call says the same, and nothing leaves the node. */
static void check_ended(struct rct_node *n)
{
    struct rc_ready ready = {.must_sync = false};
    enum rc_error error = rc_rawnode_failure(n->node);
    ck_assert(error == RC_STORAGE_BROKEN || error == RC_LOG_LOST);
    ck_assert_int_eq(rct_propose(n, "x"), error);
    ck_assert_int_eq(rc_rawnode_tick(n->node), error);
    ck_assert_int_eq(rc_rawnode_campaign(n->node), error);
    ck_assert_int_eq(rc_rawnode_ready(n->node, &ready), error);
    if (!n->config.async_storage_writes) {
        ck_assert_int_eq(rc_rawnode_advance(n->node), error);
    }
    ck_assert(!rc_rawnode_has_ready(n->node));
    ck_assert_uint_eq(ready.messages.count + ready.entries.count, 0);
    ck_assert_uint_gt(strlen(rc_rawnode_why(n->node)), 10);
}

/* Return how many calls the storage of node 1 got. */
static int try(int options, int at, int fault, int *ended, int *refused)
{
    struct rct_group *g = RCT_GROUP(
        "1 2 3", .max_size_per_msg = 20, .keep_going_after_loss = options & 1,
        .async_storage_writes = options & 2, .commit_in_votes = options & 4,
        .pre_vote = options & 4);
    struct odd odd = {.good = g->at[1]->config.storage,
                      .at = at,
                      .fault = fault,
                      .lasts = options & 8};
    g->at[1]->config.storage = odd_storage(&odd);
    if (!live(g)) {
        ++*refused;
    } else if (rc_rawnode_failure(g->at[1]->node) != RC_OK) {
        check_ended(g->at[1]);
        ++*ended;
    }
    rct_group_free(g);
    return odd.calls;
}

START_TEST(every_answer_of_a_storage_is_survived)
{
    int ended = 0, refused = 0;
    int calls = try(_i, INT32_MAX, 0, &ended, &refused);
    ck_assert_int_eq(ended + refused, 0);
    ck_assert_int_gt(calls, 40);
    for (int at = 1; at <= calls; at++) {
        for (int fault = 0; fault < FAULTS; fault++) {
            (void)try(_i, at, fault, &ended, &refused);
        }
    }
    ck_assert_int_gt(ended, 2 * calls);
    ck_assert_int_gt(refused, 30);
}
END_TEST

/* ---- A member that lost its log ------------------------------------------*/

static void wipe(struct rct_group *g, uint64_t id)
{
    struct rc_config config = g->at[id]->config;
    config.storage = (struct rc_storage){.self = NULL};
    rct_node_free(g->at[id]);
    g->at[id] = rct_node_new(config, rct_snapshot(0, 0, "1 2 3"));
}

/* The same name, an empty disk, the same leader. Row 1: it needs a snapshot. */
START_TEST(member_that_lost_its_log_is_caught_up)
{
    struct rct_group *g =
        RCT_GROUP("1 2 3", .keep_going_after_loss = true, .pre_vote = true,
                  .check_quorum = true, .member_epochs = true);
    rct_elect(g, 1);
    propose(g, 1, 5);
    wipe(g, 3);
    if (_i == 1) {
        rct_compact(g->at[1]);
    }
    propose(g, 1, 2); /* refused, but not for ever: rct_settle() ends */
    ck_assert_uint_eq(g->at[3]->applied_index, 0);
    struct rc_message beat_3 = {
        .type = RC_MSG_HEARTBEAT, .from = 1, .to = 3, .term = 1, .commit = 6};
    ck_assert_int_eq(rc_rawnode_step(g->at[3]->node, &beat_3), RC_LOG_LOST);
    ck_assert_str_eq(rc_rawnode_why(g->at[3]->node),
                     "tocommit(6) is out of range [lastIndex(0)]. Was the raft "
                     "log corrupted, truncated, or lost?");
    beat(g, 3);
    ck_assert_uint_eq(g->at[3]->applied_index, 8);
    ck_assert_str_eq(rct_progress(g->at[1], 3),
                     "StateReplicate match=8 next=9");
    rct_group_free(g);
}
END_TEST

/* What it acknowledged before counts for no quorum any more. */
START_TEST(lost_entries_are_not_counted)
{
    struct rct_node *n = RCT_NODE(1, "1 2 3", .member_epochs = true);
    rct_lead(n);
    RCT_STEP(n, .type = RC_MSG_APP_RESP, .from = 2, .term = 1, .index = 1);
    RCT_STEP(n, .type = RC_MSG_HEARTBEAT_RESP, .from = 2, .term = 1,
             .reject = true);
    ck_assert_str_eq(rct_progress(n, 2), "StateProbe match=0 next=1 paused");
    RCT_STEP(n, .type = RC_MSG_APP_RESP, .from = 2, .term = 1, .index = 1);
    ck_assert_str_eq(rct_progress(n, 2), "StateProbe match=0 next=1 paused");
    rct_node_free(n);
}
END_TEST

SUITE(raftcore_broken)
{
    Suite *suite = suite_create("raftcore_broken");
    TCase *tc = tcase_create("storage");
    tcase_add_loop_test(tc, every_answer_of_a_storage_is_survived, 0, 16);
    suite_add_tcase(suite, tc);
    tc = tcase_create("loss");
    tcase_add_loop_test(tc, member_that_lost_its_log_is_caught_up, 0, 2);
    tcase_add_test(tc, lost_entries_are_not_counted);
    suite_add_tcase(suite, tc);
    return suite;
}
