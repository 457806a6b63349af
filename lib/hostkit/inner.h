/* inner.h - what the files of the host kit share. Layer: hostkit.
 *
 * There are two locks, so that a library's own threads can call the kit while
 * they hold the library's lock. The order is: turn, the library's, mu. The
 * kit_*() functions need mu, unless they say otherwise. */
#ifndef HOSTKIT_INNER_H
#define HOSTKIT_INNER_H

#include <pthread.h>

#include "hostkit/hostkit.h"
#include "raftapi/index_map.h"
#include "raftapi/members.h"

/* raft_change() needs an entry that is both a command and a configuration,
 * which libraries lack. So a rider, a packed kit_change, accompanies the
 * library's entry on the disk and in messages. */
RECORD(kit_id, U64(id));
RECORD(kit_change, U64(voters) U64(learners) BYTES(command) LIST(kit_id, ids));
RECORD(kit_member, U64(id) BOOL(is_voter) INT(extra));
RECORD(kit_entry, U64(index) U64(term) INT(kind) BOOL(is_command) BYTES(data)
                      BYTES(rider));

/* The service's snapshot ends at the base, and the library's at `index`, which
 * is no lower. The log begins behind the base, so the service's snapshot and
 * the entries up to `index` together are the content of the library's. */
RECORD(kit_state,
       LIST(kit_entry, log) U64(term) U64(vote) U64(base_index) U64(base_term)
           U64(base_number) BYTES(base_rider) U64(index) U64(members_index)
               LIST(kit_member, members) U64(id) BYTES(service) BYTES(config));

struct kit_callback {
    struct kit_callback *next;
    uint64_t write; /* the number of the write that it waits for */
    host_done *done;
    void *argument;
};

struct kit_read {
    struct kit_read *next;
    uint64_t ticket, number;
    bool ended, ok;
};

struct host {
    pthread_mutex_t mu;     /* guards all of this */
    pthread_cond_t changed; /* commit, killed, threads, reads */
    struct raft_config config;
    bool killed, closed; /* closed: the library gets no more callbacks */
    int threads;

    struct kit_state state; /* its `service` is the service's snapshot */
    struct index_map map;
    struct bytes offer; /* a newer one, until the library has compacted */
    uint64_t offer_index;
    struct bytes content;     /* of the snapshot, if the base has moved since */
    struct kit_entry *riders; /* all that were seen, by index and term */
    size_t rider_count;
    bool changing; /* an entry may lack its rider, so nothing may leave */

    size_t *ends, written; /* where the entries that were written end */
    bool dirty, snapshot_dirty;
    uint64_t begun, durable, barrier; /* numbers of writes */
    int doubtful; /* so many calls of host_write_fails() may yet say yes */
    struct kit_callback *writes, *deferred;

    struct kit_output *outbox, **outbox_end;
    struct kit_call *calls;
    uint64_t last_call;

    uint64_t reported, commit, applied; /* commit has passed the barrier */
    struct kit_read *reads;
    uint64_t last_ticket;
};

struct raft {
    pthread_mutex_t turn; /* held during an event; guards the next two */
    struct library_state is;
    uint64_t commit_number;
    struct host host;
};

extern struct host *kit_host; /* of this copy of the plug-in */

/* server.c. An event lies between kit_enter() and kit_leave(), which take and
 * release turn. kit_settle() needs turn, and returns the last entry's number.
 * kit_start_thread() needs mu; kit_end_thread() releases it. */
void kit_enter(struct raft *rf);
uint64_t kit_settle(struct raft *rf);
void kit_leave(struct raft *rf);
void kit_start_thread(struct host *host, void *(*body)(void *), void *argument);
void *kit_end_thread(struct host *host);

/* Free the library, after all callbacks that it waits for. Needs turn. */
void kit_close_library(struct host *host);

/* ids.c. kit_latest() returns the last rider in the log, which the caller
 * frees, and its index. kit_retire() gives a server its next id, and needs no
 * lock. kit_answers_to() needs turn instead of mu. */
struct kit_change kit_latest(struct host *host, uint64_t *index);
void kit_retire(struct kit_change *change, int server);
bool kit_answers_to(struct host *host, uint64_t id);

/* log.c. kit_set_last_rider() takes the bytes, and leaves the entry's data in
 * place, because the library may point to it. */
struct kit_entry *kit_at(struct host *host, uint64_t index);
uint64_t kit_number(const struct host *host, uint64_t index); /* clamped */
void kit_put(struct host *host, const struct kit_entry *entry);
void kit_set_last_rider(struct host *host, struct bytes rider);
void kit_note_rider(struct host *host, const struct kit_entry *entry);
struct bytes kit_rider(const struct host *host, uint64_t index, uint64_t term);
void kit_take_late_offer(struct host *host);

/* disk.c. kit_run() needs turn instead of mu: it runs the callbacks of a list
 * that wait for no later write, and says whether there were any. */
void kit_load(struct host *host);
void kit_begin_write(struct host *host);
bool kit_run(struct host *host, struct kit_callback **list, uint64_t write,
             int error);
void *kit_disk_thread(void *raft);

/* network.c. kit_expire_calls() needs turn instead of mu. */
void kit_queue_commit(struct host *host, uint64_t commit);
void kit_release_outputs(struct host *host, bool with_commits);
bool kit_expire_calls(struct host *host, uint64_t now_ms);

#endif
