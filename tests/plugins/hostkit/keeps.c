/* keeps.c - raftcore as a library that compacts later than it is asked to, and
 * relies on what the kit keeps: a snapshot's content, and its own
 * configuration. Layer: tests. */
#define library_new     new_in_raftcore
#define library_compact compact_in_raftcore
#define library_flush   flush_in_raftcore
#define library_free    free_in_raftcore
/* NOLINTNEXTLINE(bugprone-suspicious-include): it wraps that adapter */
#include "examples/hostkit/raftcore.c"
#undef library_new
#undef library_compact
#undef library_flush
#undef library_free

static uint64_t wanted, content_index;
static struct bytes content;

/* Whatever a server has saved, it has saved with its configuration. */
static void check_config(void)
{
    struct bytes config = host_config();
    if (!bytes_equal(config, bytes_of(&me, sizeof(me)))) {
        host_fail("the configuration is not this server's");
    }
    bytes_free(&config);
}

void library_new(uint64_t id)
{
    if (host_saved().term == 0) {
        host_set_config(bytes_of(&id, sizeof(id)));
    }
    new_in_raftcore(id);
}

void library_free(void)
{
    bytes_free(&content);
    free_in_raftcore();
}

void library_compact(uint64_t index)
{
    wanted = index;
}

struct library_state library_flush(void)
{
    struct library_state state = flush_in_raftcore();
    if (wanted && applied > wanted) {
        wanted = 0;
        if (applied > host_saved().snapshot.index) {
            compact_in_raftcore(applied);
        }
    }
    struct bytes now = host_content();
    uint64_t index = host_saved().snapshot.index;
    if (index > 0 && index == content_index && !bytes_equal(now, content)) {
        host_fail("the content of a snapshot has changed by itself");
    }
    bytes_free(&content);
    content = now;
    content_index = index;
    check_config();
    return state;
}
