/* linked_raft.c - stands between a service and the program's Raft.
 * Layer: embed. See code.h, and lab_peer_raft() in raftapi/peer.h.
 *
 * With --wrap=NAME, the linker leads calls of NAME to __wrap_NAME, and those of
 * __real_NAME to NAME. Without that flag, __real_NAME is NULL here. The archive
 * has the functions of harness/interposed_raft.c as watched_NAME. */
#include "embed/code.h"

#include <stdcountof.h>
#include <string.h>

#include "tester/cluster/harness/lab.h"

enum { SERVERS_MAX = 1024 };

/* Each server uses only its own entry. */
static struct raft *made[SERVERS_MAX];

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker prescribes the names */
#define EACH_FUNCTION(X)                                                       \
    X(raft_make) X(raft_start) X(raft_get_state) X(raft_snapshot) X(raft_kill)

#define DECLARE(name)                                                          \
    [[gnu::weak]] typeof(name) __real_##name;                                  \
    [[gnu::weak]] typeof(name) __wrap_##name;                                  \
    typeof(name) watched_##name;
EACH_FUNCTION(DECLARE)

#define LINKED(name) (__real_##name ? __real_##name : (name))

/* A program with wiring of its own has no harness. */
#define TARGET(name) (lab_running() ? watched_##name : LINKED(name))

struct raft *__wrap_raft_make(const struct raft_config *config)
{
    struct raft *raft = TARGET(raft_make)(config);
    int server = sim_server();
    if (server >= 0 && server < SERVERS_MAX) {
        made[server] = raft;
    }
    return raft;
}

struct raft_start __wrap_raft_start(struct raft *rf, struct bytes command)
{
    return TARGET(raft_start)(rf, command);
}

struct raft_state __wrap_raft_get_state(struct raft *rf)
{
    return TARGET(raft_get_state)(rf);
}

void __wrap_raft_snapshot(struct raft *rf, uint64_t index,
                          struct bytes snapshot)
{
    TARGET(raft_snapshot)(rf, index, snapshot);
}

void __wrap_raft_kill(struct raft *rf)
{
    TARGET(raft_kill)(rf);
}

const struct sim_symbol *linked_raft(void)
{
#define SYMBOL(name) {#name, LINKED(name)},
    const struct sim_symbol found[] = {
        EACH_FUNCTION(SYMBOL){"raft_rpcs", (void *)raft_rpcs}, {NULL, NULL}};
    static struct sim_symbol kept[countof(found)];
    return memcpy(kept, found, sizeof(found));
}

bool linked_raft_is_wrapped(void)
{
    return __real_raft_start != NULL;
}

uintptr_t linked_raft_wrapper(const char *name)
{
#define WRAPPER(function) {#function, __wrap_##function},
    static const struct sim_symbol wrappers[] = {EACH_FUNCTION(WRAPPER)};
    for (size_t i = 0; i < countof(wrappers); i++) {
        if (strcmp(name, wrappers[i].name) == 0) {
            return (uintptr_t)wrappers[i].address;
        }
    }
    return 0;
}
/* NOLINTEND(bugprone-reserved-identifier) */

struct raft *lab_peer_raft(int server)
{
    return server >= 0 && server < SERVERS_MAX ? made[server] : NULL;
}
