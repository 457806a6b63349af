/* cluster.h - a key/value solution as real processes: what they all share.
 * Layer: hosts/cluster. The manual: docs/cluster.md.
 *
 * The program cluster-host defines raftapi/exports.list without the simulator,
 * so a plug-in gets the threads and clocks of libc. It starts as the launcher,
 * which has one thread and forks the servers and the front:
 *
 *     redis-cli --RESP--> front (clerks) --labrpc--> servers --> journals
 *
 *     launcher   main.c, folder.c, stop_note.c, children.c, console.c
 *     front      front.c, resp.c, session.c, queue.c, clerks.c, history.c
 *     server     server.c, apply.c, persister.c, journal_*.c
 *     both       plugin.c, cxx.c, threads.c, calls.c, frame.c, sockets.c */
#ifndef HOSTS_CLUSTER_CLUSTER_H
#define HOSTS_CLUSTER_CLUSTER_H

#include <stdatomic.h>

#include "kvraft/kvraft.h"

enum { SERVERS_MAX = 8, SECRET_BYTES = 64 };

/* The solution's frames on the stack of a child that has crashed. */
enum { CRASH_FRAMES_MAX = 5 };
struct crash {
    bool in_service; /* or else in the Raft */
    unsigned count;
    size_t offsets[CRASH_FRAMES_MAX];
};

/* One child's part of the memory that all processes share. */
struct gauges {
    atomic_int side;     /* servers reach each other if theirs are equal */
    atomic_int handlers; /* that are running */
    atomic_bool leads, campaigns;
    _Atomic uint64_t term, saves;
    struct crash crash;
};

/* Constant once a child has begun its work. */
extern struct cluster {
    int count;
    int me; /* a server's index; count in the front; -1 in the launcher */
    const char *dir, *raft_path, *service_path, *topics;
    int folder, history; /* descriptors; history may be -1 */
    char secret[SECRET_BYTES + 1];
    /* The launcher keeps these open, so that no other user can take the port of
     * a dead server and be told the secret. The front's follow the servers'. */
    int listeners[SERVERS_MAX + 1], ports[SERVERS_MAX + 1];
    int local_listener; /* the front's socket in the folder; may be -1 */
    struct gauges *gauges;
} cluster;

/* Print one line and end this process with status 2. Any thread. */
[[noreturn, gnu::format(printf, 1, 2)]] void give_up(const char *format, ...);

/* ---- The children --------------------------------------------------------*/

[[noreturn]] void server_main(void);
[[noreturn]] void front_main(void);

/* Load a plug-in; look up one of its functions or variables. Both give up. */
void *plugin_load(const char *path);
void *plugin_symbol(void *plugin, const char *name);
#define PLUGIN_FIND(plugin, name)                                              \
    ((typeof(&(name)))plugin_symbol((plugin), #name))

/* From now on, each pthread_create() makes a new thread. Any thread. */
void threads_stop_reuse(void);

/* 64 bits from the kernel. */
uint64_t fresh_number(void);

/* What these return lives as long as the process. */
struct labrpc_end *end_to(int server);
struct apply_channel *apply_open(void);
struct persister *persister_open(void);

/* The handlers of "PREFIX.Name". Calls fail while the receiver is NULL. */
struct service {
    const char *prefix;
    const struct labrpc_method *const *methods;
    void *_Atomic receiver;
    atomic_int running; /* handlers */
};

/* Answer calls to these services, whose list ends with a NULL prefix. */
[[noreturn]] void calls_serve(struct service *list);

/* Each start writes this file in the folder, once the journals exist. */
#define RECORDED_NAME "recorded"

/* In the launcher: set cluster.history, unless the path is empty. It continues
 * if the servers have data. Both warn if it lacks an earlier start. */
void history_open(const char *path, bool has_data);
void history_close(const char *path);

/* Record that a clerk begins an operation, or has finished it. value is NULL
 * when a get begins. Any thread; gives up if the file cannot be written. */
void history_add(int clerk, bool returns, const char *function,
                 struct bytes key, const struct bytes *value);

#endif
