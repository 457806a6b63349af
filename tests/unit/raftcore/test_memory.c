/* test_memory.c - every allocation in the life of a cluster fails once.
 * Layer: tests. docs/raftcore.md, "When memory runs out".
 *
 * Either the call returns RC_NO_MEMORY and has changed nothing: repeated, it
 * leads to the very same messages and entries. Or the fatal hook is told. The
 * linker sends this program's allocations here; at each of them a child process
 * goes on without the memory. */
#include <check.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/random.h"
#include "raftcore/raftcore.h"
#include "tests/support/suites.h"

/* ---- Allocations that fail -----------------------------------------------*/

enum outcome { RETURNED = 40, TOLD_HOOK, WRONG }; /* exit status of a child */

static struct {
    bool is_on, is_child, was_returned;
    int count, returned, told_hook, first_wrong;
} sweep;

static bool fails(void)
{
    int status = 0;
    if (!sweep.is_on || sweep.is_child) {
        return false;
    }
    sweep.count++;
    pid_t child = fork();
    if (child == 0) {
        sweep.is_child = true;
        return true;
    }
    bool ended = waitpid(child, &status, 0) > 0 && WIFEXITED(status);
    if (ended && WEXITSTATUS(status) == RETURNED) {
        sweep.returned++;
    } else if (ended && WEXITSTATUS(status) == TOLD_HOOK) {
        sweep.told_hook++;
    } else if (sweep.first_wrong == 0) {
        sweep.first_wrong = sweep.count;
    }
    return false;
}

void *__real_malloc(size_t size);
void *__real_calloc(size_t count, size_t size);
void *__real_realloc(void *old, size_t size);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void *__wrap_realloc(void *old, size_t size);

void *__wrap_malloc(size_t size)
{
    return fails() ? NULL : __real_malloc(size);
}

void *__wrap_calloc(size_t count, size_t size)
{
    return fails() ? NULL : __real_calloc(count, size);
}

void *__wrap_realloc(void *old, size_t size)
{
    return fails() ? NULL : __real_realloc(old, size);
}

static void on_fatal(const char *text)
{
    _exit(strcmp(text, rc_error_text(RC_NO_MEMORY)) == 0 ? TOLD_HOOK : WRONG);
}

/* Not the assertions of Check: they allocate. */
#define REPEATING(call)                                                        \
    for (enum rc_error error; (error = (call)) != RC_OK;) {                    \
        LAB_ASSERT(error == RC_NO_MEMORY && !sweep.was_returned);              \
        sweep.was_returned = true;                                             \
    }

/* ---- An application ------------------------------------------------------*/

enum { NODES = 3 };

struct application {
    struct rc_rawnode *node[NODES + 1]; /* by id */
    struct rc_memory_storage *ms[NODES + 1];
    uint64_t hash; /* of all that was sent and applied */
    size_t reads, snapshots;
};

static void note(struct application *app, struct rc_bytes bytes)
{
    for (size_t i = 0; i < bytes.size; i++) {
        app->hash = random_mix(app->hash ^ bytes.data[i]);
    }
}

static void start(struct application *app, uint64_t id)
{
    const char *wrong;
    struct rc_config config = {
        .id = id,
        .election_tick = 10,
        .heartbeat_tick = 1,
        .storage = rc_memory_storage_interface(app->ms[id]),
        .max_size_per_msg = RC_NO_LIMIT,
        .max_inflight_msgs = 8,
        .report_refused_changes = true,
    };
    rc_rawnode_free(app->node[id]);
    app->node[id] = rc_rawnode_new(&config, &wrong);
    LAB_ASSERT(app->node[id]);
}

static void deliver(struct application *app, const struct rc_message *m)
{
    struct rc_message arrived;
    if (!app->node[m->to]) {
        return;
    }
    struct rc_bytes bytes = rc_wire_encode_message(m);
    note(app, bytes);
    REPEATING(rc_wire_decode_message(bytes, &arrived));
    REPEATING(rc_rawnode_step(app->node[m->to], &arrived));
    rc_message_release(&arrived);
    rc_bytes_free(&bytes);
}

static void apply(struct application *app, uint64_t id,
                  const struct rc_entry *entry)
{
    struct rc_conf_change cc;
    struct rc_text text = {NULL, 0, 0};
    note(app, rc_payload_bytes(entry->data));
    if (entry->type == RC_ENTRY_NORMAL) {
        return;
    }
    rc_describe_entry(entry, NULL, &text);
    rc_text_release(&text);
    REPEATING(rc_conf_change_decode(entry, &cc));
    struct rc_conf_state cs = rc_rawnode_apply_conf_change(app->node[id], &cc);
    (void)rc_memory_storage_create_snapshot(app->ms[id], entry->index, &cs,
                                            NULL, NULL);
    (void)rc_memory_storage_compact(app->ms[id], entry->index - 1);
    rc_conf_state_release(&cs);
    rc_conf_change_release(&cc);
}

static void work(struct application *app, uint64_t id, struct rc_ready *ready)
{
    REPEATING(rc_rawnode_ready(app->node[id], ready));
    if (ready->snapshot) {
        REPEATING(
            rc_memory_storage_apply_snapshot(app->ms[id], ready->snapshot));
        app->snapshots++;
    }
    rc_memory_storage_append(app->ms[id], &ready->entries);
    if (!rc_hard_state_empty(ready->hard_state)) {
        rc_memory_storage_set_hard_state(app->ms[id], ready->hard_state);
    }
    for (size_t i = 0; i < ready->messages.count; i++) {
        deliver(app, &ready->messages.at[i]);
    }
    for (size_t i = 0; i < ready->committed_entries.count; i++) {
        apply(app, id, &ready->committed_entries.at[i]);
    }
    app->reads += ready->read_states.count;
    REPEATING(rc_rawnode_advance(app->node[id]));
}

static void settle(struct application *app)
{
    struct rc_ready ready = {.must_sync = false};
    for (bool busy = true; busy;) {
        busy = false;
        for (uint64_t id = 1; id <= NODES; id++) {
            if (app->node[id] && rc_rawnode_has_ready(app->node[id])) {
                work(app, id, &ready);
                busy = true;
            }
        }
    }
    rc_ready_release(&ready);
}

/* A first start, an election, a command, a read, a joint change, a transfer, a
 * snapshot for the new member, a restart. */
static uint64_t live(void)
{
    struct application app = {.hash = 0};
    struct rc_bytes x = rc_bytes_of_text("x");
    struct rc_conf_change add = {.transition = RC_TRANSITION_IMPLICIT,
                                 .changes = &(struct rc_change){RC_ADD_NODE, 3},
                                 .count = 1};
    const struct rc_peer peers[] = {{1, x}, {2, x}};
    for (uint64_t id = 1; id <= 2; id++) {
        app.ms[id] = rc_memory_storage_new();
        start(&app, id);
        REPEATING(rc_rawnode_bootstrap(app.node[id], peers, 2));
    }
    settle(&app);
    REPEATING(rc_rawnode_campaign(app.node[1]));
    settle(&app);
    REPEATING(rc_rawnode_propose(app.node[1], x));
    REPEATING(rc_rawnode_read_index(app.node[2], x));
    REPEATING(rc_rawnode_propose_conf_change(app.node[2], &add, false));
    settle(&app);
    app.ms[3] = rc_memory_storage_new();
    start(&app, 3);
    REPEATING(rc_rawnode_transfer_leader(app.node[1], 2));
    settle(&app);
    start(&app, 1);
    struct rc_status status = rc_rawnode_status(app.node[2]);
    LAB_ASSERT(status.progress.count == NODES);
    LAB_ASSERT(app.reads == 1 && app.snapshots == 1);
    rc_status_release(&status);
    for (uint64_t id = 1; id <= NODES; id++) {
        rc_rawnode_free(app.node[id]);
        rc_memory_storage_free(app.ms[id]);
    }
    return app.hash;
}

START_TEST(every_allocation_may_fail_once)
{
    uint64_t expected = live();
    rc_set_fatal_hook(on_fatal);
    sweep.is_on = true;
    uint64_t hash = live();
    if (sweep.is_child) {
        _exit(sweep.was_returned && hash == expected ? RETURNED : WRONG);
    }
    sweep.is_on = false;
    rc_set_fatal_hook(NULL);
    ck_assert_msg(sweep.first_wrong == 0,
                  "of %d failures %d are returned and %d told to the hook; the "
                  "first other is number %d",
                  sweep.count, sweep.returned, sweep.told_hook,
                  sweep.first_wrong);
    ck_assert_int_gt(sweep.returned, 100);
    ck_assert_int_gt(sweep.told_hook, 100);
}
END_TEST

SUITE(raftcore_memory)
{
    Suite *suite = suite_create("raftcore_memory");
    TCase *tc = tcase_create("memory");
    tcase_set_tags(tc, ALONE);
    tcase_add_test(tc, every_allocation_may_fail_once);
    suite_add_tcase(suite, tc);
    return suite;
}
