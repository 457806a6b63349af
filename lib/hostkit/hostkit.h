/* hostkit.h - between a Raft library and the tester. The manual:
 * docs/hosting.md. Layer: hostkit; for adapters in C or C++.
 *
 * An adapter defines the library_*() names and calls the host_*() functions.
 * No type of the labs appears here, so none can clash with the library's.
 * Each server has its own copy of all global variables, so no function takes a
 * handle. Indexes are those of the library's log. The server that the tester
 * calls i has the id i + 1, unless you define library_needs_new_ids.
 *
 * Threads. The kit runs one library_*() function or callback at a time. That
 * is an event, and must not wait for another. Any thread may call host_*(),
 * which never waits and never calls back before it returns.
 *
 * Ownership. Arguments are borrowed, in both directions, unless a function
 * says otherwise. A misuse ends the run with a message. */
#ifndef HOSTKIT_HOSTKIT_H
#define HOSTKIT_HOSTKIT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* So that a failure names an exception that nobody has caught. */
#if defined(__cpp_exceptions) && defined(__cpp_inline_variables)
#if __has_include(<lab_runtime.hpp>)
extern "C++" {
#include "raftapi/cxx/lab_runtime.hpp"
}
#endif
#endif

#ifdef __cplusplus
extern "C" {
#endif

#include "base/bytes.h"
#include "raftapi/log.h"
#include "raftapi/traits.h"

enum {
    HOST_TICK_MS = 10,
    HOST_MAX_FIELDS = 10,
    HOST_MAX_TYPES = 24,
    HOST_MAX_MEMBERS = 32,
};

struct host_entry {
    uint64_t index, term;
    int kind;        /* yours */
    bool is_command; /* data is exactly what library_propose() was given */
    struct bytes data;
};

struct host_member {
    uint64_t id;
    bool is_voter;
    int extra; /* yours */
};

/* What a snapshot says about itself. Before the first one, the numbers are 0
 * and the members are the voters with which the cluster begins. */
struct host_snapshot {
    uint64_t index, term;
    uint64_t members_index; /* yours: the entry that set the members */
    size_t count;
    struct host_member members[HOST_MAX_MEMBERS];
};

/* ---- Messages ------------------------------------------------------------*/

struct host_message {
    int type;           /* as in HOST_MESSAGE() */
    uint64_t peer;      /* the receiver of yours; the sender of one you get */
    const void *fields; /* your struct; in one you get, see host_fields() */
    const struct host_entry *entries;
    size_t count;
    struct bytes data; /* yours; usually from host_content() */
    uint64_t call; /* from host_call(): copy it from a request to its reply */
};

struct host_field {
    const char *name;
    size_t offset, size;
    bool is_signed;
};
struct host_message_type {
    const char *name;
    int type;
    struct host_field fields[HOST_MAX_FIELDS];
};

/* A row of library_messages: the name for logs and pictures, your number for
 * the type, a struct, and those of its integer members that must travel.
 *
 *     HOST_MESSAGE(Vote, MSG_VOTE, struct vote, term, last_index, last_term)
 *
 * No member may be called sender, receiver, entries, data or call. */
/* clang-format off */
#define HOST_MESSAGE(name, type, s, ...)                                       \
    {#name, type, {HOST_PICK(__VA_ARGS__, HOST_10, HOST_9, HOST_8, HOST_7,     \
        HOST_6, HOST_5, HOST_4, HOST_3, HOST_2, HOST_1, 0)(s, __VA_ARGS__)}}
#define HOST_END {NULL, 0, {{NULL, 0, 0, false}}}

#define HOST_PICK(a, b, c, d, e, f, g, h, i, j, chosen, ...) chosen
#define HOST_1(s, m) {#m, offsetof(s, m), sizeof(((s *)0)->m),                 \
                      (__typeof__(((s *)0)->m))-1 < 1}
/* clang-format on */
#define HOST_2(s, m, ...)  HOST_1(s, m), HOST_1(s, __VA_ARGS__)
#define HOST_3(s, m, ...)  HOST_1(s, m), HOST_2(s, __VA_ARGS__)
#define HOST_4(s, m, ...)  HOST_1(s, m), HOST_3(s, __VA_ARGS__)
#define HOST_5(s, m, ...)  HOST_1(s, m), HOST_4(s, __VA_ARGS__)
#define HOST_6(s, m, ...)  HOST_1(s, m), HOST_5(s, __VA_ARGS__)
#define HOST_7(s, m, ...)  HOST_1(s, m), HOST_6(s, __VA_ARGS__)
#define HOST_8(s, m, ...)  HOST_1(s, m), HOST_7(s, __VA_ARGS__)
#define HOST_9(s, m, ...)  HOST_1(s, m), HOST_8(s, __VA_ARGS__)
#define HOST_10(s, m, ...) HOST_1(s, m), HOST_9(s, __VA_ARGS__)

/* ---- You define these ----------------------------------------------------*/

extern const struct host_message_type library_messages[]; /* up to HOST_END */

/* Start from host_saved(), without sleeping. library_free() must end the
 * library's threads. Before it, all open writes are reported as done and all
 * open calls as failed. */
void library_new(uint64_t id);
void library_free(void);

void library_tick(void); /* every HOST_TICK_MS */
void library_receive(const struct host_message *m);

/* Append a command on a leader, before this event ends. False: refused. */
bool library_propose(struct bytes command);

/* Take a snapshot soon, at this index or a later one: host_compacted(). */
void library_compact(uint64_t index);

/* Follows each event. Do what the library has left to do, and report. */
struct library_state {
    uint64_t term;
    uint64_t commit; /* the kit applies its log up to here */
    bool is_leader, is_candidate;
};
struct library_state library_flush(void);

/* ---- You may define these; the tests of a missing one do not apply -------*/

enum host_role { HOST_ABSENT, HOST_LEARNER, HOST_VOTER };

/* Give one server another role. True: the last entry that this event appends
 * makes the change, and is no command. False: refused. The tester asks again,
 * so a refusal may take a preparatory step that changes no voter. */
bool library_change(uint64_t id, enum host_role role);

/* Set this if the library cannot add an id again that it has removed. A server
 * then returns with an id that is 100 higher. When it first hears of that, the
 * kit calls library_free() and library_new(), and it keeps its log and vote. */
extern const bool library_needs_new_ids;

/* Begin to hand over the leadership. Called only on a leader. */
void library_transfer(uint64_t id);

/* Begin a read, which host_read_done() ends. False: refused. */
bool library_read(uint64_t ticket);
void host_read_done(uint64_t ticket, bool ok, uint64_t index);

/* ---- The log, the vote and the snapshot ----------------------------------
 * A change shows at once in what you read here. It is written when the event
 * ends, and becomes durable later. */

struct host_saved {
    uint64_t term, vote, last_index;
    struct host_snapshot snapshot;
    bool is_founder; /* one of the first voters, with nothing saved yet */
};
struct host_saved host_saved(void);

/* Return one entry behind the snapshot, or an array of all, which the caller
 * frees. The data of an entry is valid until it leaves the log. */
struct host_entry host_at(uint64_t index);
struct host_entry *host_entries(size_t *count);

/* The log now ends with this entry (index 0: the next one), or at `last`. */
void host_append(struct host_entry entry);
void host_truncate(uint64_t last);

/* If term or vote changes, this implies host_sync(). */
void host_vote(uint64_t term, uint64_t vote);

/* Bytes that the library saves besides its log, such as its own form of the
 * configuration. They stay on this server, and no snapshot replaces them.
 * host_config() returns a copy, which the caller frees; at first it is empty.
 */
void host_set_config(struct bytes config);
struct bytes host_config(void);

/* The library has taken a snapshot at an index of its choice. The kit supplies
 * its term and its content. */
void host_compacted(const struct host_snapshot *snapshot);

/* Return the content of the snapshot, to be sent; the caller frees it. It
 * stays the same until host_compacted(), host_install() or a restart. At the
 * receiver, host_install() replaces the whole log with it. */
struct bytes host_content(void);
struct host_snapshot host_describe(struct bytes content);
void host_install(struct bytes content);

/* Call `done` with 0 once all changes so far are durable, or with EIO if their
 * write fails (RAFT_WRITES_MAY_FAIL). After a failure the kit writes its state
 * again, so truncate in `done` whatever the library forgets. False: it is time
 * for library_free(), and `done` will not run. */
typedef void host_done(void *argument, int error);
bool host_write(host_done *done, void *argument);

/* For a library that expects a write to be durable on return: later messages
 * and commits wait until all changes so far are. */
void host_sync(void);

/* To let such writes fail, declare RAFT_WRITES_MAY_FAIL and ask before each.
 * True: change nothing, and give the library its I/O error. That happens to
 * about half of the eight writes that follow a failure of this disk. */
bool host_write_fails(void);

/* ---- The network, time and chance ----------------------------------------*/

/* Send a message, which may be lost, delayed or overtaken. */
void host_send(const struct host_message *m);

/* Send a request, as over a connection that times out. `done` runs exactly
 * once: with the reply, or with NULL after timeout_ms. False: as above. */
typedef void host_replied(void *argument, const struct host_message *reply);
bool host_call(const struct host_message *m, unsigned timeout_ms,
               host_replied *done, void *argument);

/* Store the fields of a message that you got in its struct. */
void host_fields(const struct host_message *m, void *to);

/* Call `done`, if not NULL, with 0 when the library returns from this event. */
void host_defer(host_done *done, void *argument);

/* For the library's own threads: write and send now, not at the next event. */
void host_flush(void);

/* The id that the tester's server has by this server's log, and the reverse,
 * which is -1 for an id of no server. */
uint64_t host_id(int server);
int host_server(uint64_t id);

/* The tester's number of a server as a constant text, for use as an address. */
const char *host_address(uint64_t id);

/* Simulated time. For random numbers use rand(), which follows the seed. */
uint64_t host_now_ms(void);

/* End the run as a failure at this line, for example because the library has
 * given up. A hunt tells such failures apart by their texts, without numbers.
 */
#define host_fail(why) lab_bug(__FILE__, __LINE__, __func__, "%s", why)
void lab_bug(const char *file, int line, const char *function,
             const char *format, ...) __attribute__((noreturn));

#ifdef __cplusplus
}
#endif

#endif
