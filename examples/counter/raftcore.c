/* raftcore.c - a counter that three nodes of raftcore replicate.
 * Layer: examples. docs/raftcore.md.
 *
 *     cc raftcore.c $(pkg-config --cflags --libs raftcore)
 *
 * The nodes share a process, but nothing except bytes passes between them or
 * survives a crash. For a real server, replace write_disk() and transmit(). */
#include <stdio.h>

#include <raftcore/raftcore.h>

enum { SERVERS = 3, SNAPSHOT_EVERY = 10, PACKETS_MAX = 256 };

struct server {
    uint64_t id;
    struct rc_bytes disk; /* all that survives a crash */

    struct rc_rawnode *node; /* NULL while the server is down */
    struct rc_memory_storage *storage;

    /* The state machine. The members are part of it. */
    int64_t counter;
    uint64_t applied;
    struct rc_conf_state members;
};

static void require(bool condition, const char *otherwise)
{
    if (!condition) {
        fprintf(stderr, "%s\n", otherwise);
        exit(1);
    }
}

static void check(enum rc_error error)
{
    require(error == RC_OK, rc_error_text(error));
}

/* ---- The disk and the network --------------------------------------------*/

static struct packet {
    uint64_t to;
    struct rc_bytes bytes;
} packets[PACKETS_MAX];
static size_t packet_count;

/* Takes the bytes. A real write must be atomic and durable: write a new file
 * with a checksum, sync it, rename it, and sync the folder. */
static void write_disk(struct server *s, struct rc_bytes bytes)
{
    rc_bytes_free(&s->disk);
    s->disk = bytes;
}

/* Return false if the message is known to be lost. */
static bool transmit(const struct rc_message *m)
{
    if (packet_count == PACKETS_MAX) {
        return false;
    }
    packets[packet_count++] = (struct packet){m->to, rc_wire_encode_message(m)};
    return true;
}

/* ---- Saving --------------------------------------------------------------*/

static void store(struct server *s, struct rc_snapshot *snapshot,
                  const struct rc_entries *entries, struct rc_hard_state hs)
{
    if (!rc_snapshot_empty(snapshot)) {
        /* A snapshot that the node has requested may be here already. */
        enum rc_error error =
            rc_memory_storage_apply_snapshot(s->storage, snapshot);
        check(error == RC_SNAP_OUT_OF_DATE ? RC_OK : error);
    }
    rc_memory_storage_append(s->storage, entries);

    /* Empty means unchanged. Storing it would erase the term and the vote. */
    if (!rc_hard_state_empty(hs)) {
        rc_memory_storage_set_hard_state(s->storage, hs);
    }
}

/* Write the whole storage, which snapshots keep small. This type of message has
 * a field for each of its parts. */
static void save(struct server *s)
{
    struct rc_storage from = rc_memory_storage_interface(s->storage);
    struct rc_hard_state hs;
    struct rc_conf_state unused;
    check(from.initial_state(from.self, &hs, &unused));
    rc_conf_state_release(&unused);

    struct rc_message all = {
        .type = RC_MSG_STORAGE_APPEND, .term = hs.term, .commit = hs.commit};
    rc_extend(&all)->vote = hs.vote;
    check(from.snapshot(from.self, &rc_extend(&all)->snapshot));
    uint64_t first = from.first_index(from.self);
    uint64_t last = from.last_index(from.self);
    if (first <= last) {
        check(from.entries(from.self, first, last + 1, RC_NO_LIMIT,
                           &all.entries));
    }

    write_disk(s, rc_wire_encode_message(&all));
    rc_message_release(&all);
}

/* ---- The state machine ---------------------------------------------------*/

/* Commands and snapshots are one number, in this machine's byte order. */
static int64_t number_in(const struct rc_payload *data)
{
    int64_t number;
    require(rc_payload_bytes(data).size == sizeof(number), "not a number");
    memcpy(&number, data->bytes, sizeof(number));
    return number;
}

static void restore(struct server *s, const struct rc_snapshot *snapshot)
{
    if (!snapshot || snapshot->index == 0) {
        return;
    }
    s->counter = number_in(snapshot->data);
    s->applied = snapshot->index;
    rc_conf_state_release(&s->members);
    rc_conf_state_copy(&s->members, &snapshot->conf_state);
    printf("server %" PRIu64 " loads a snapshot of %" PRId64 "\n", s->id,
           s->counter);
}

static void apply(struct server *s, const struct rc_entry *entry)
{
    if (entry->type != RC_ENTRY_NORMAL) {
        struct rc_conf_change change;
        check(rc_conf_change_decode(entry, &change));
        rc_conf_state_release(&s->members);
        s->members = rc_rawnode_apply_conf_change(s->node, &change);
        rc_conf_change_release(&change);
    } else if (rc_payload_bytes(entry->data).size > 0) {
        s->counter += number_in(entry->data);
    }
    s->applied = entry->index;
}

static void compact_if_due(struct server *s)
{
    struct rc_storage log = rc_memory_storage_interface(s->storage);
    if (s->applied + 1 < log.first_index(log.self) + SNAPSHOT_EVERY) {
        return;
    }

    struct rc_payload *data =
        rc_payload_of(rc_bytes_of(&s->counter, sizeof(s->counter)));
    require(data != NULL, "out of memory");
    check(rc_memory_storage_create_snapshot(s->storage, s->applied, &s->members,
                                            data, NULL));
    check(rc_memory_storage_compact(s->storage, s->applied));
    rc_payload_drop(data);
    save(s);
}

/* ---- A server ------------------------------------------------------------*/

static void send_all(struct server *s, const struct rc_messages *messages)
{
    for (size_t i = 0; i < messages->count; i++) {
        const struct rc_message *m = &messages->at[i];
        bool sent = transmit(m);

        /* Without this report, a lost snapshot would never be sent again. */
        if (m->type == RC_MSG_SNAP) {
            rc_rawnode_report_snapshot(s->node, m->to, sent);
        }
    }
}

static void do_duties(struct server *s)
{
    struct rc_ready ready = {0};
    while (rc_rawnode_has_ready(s->node)) {
        check(rc_rawnode_ready(s->node, &ready));

        /* Save first: the messages promise that a crash undoes none of it. */
        store(s, ready.snapshot, &ready.entries, ready.hard_state);
        if (ready.snapshot || ready.entries.count > 0 ||
            !rc_hard_state_empty(ready.hard_state)) {
            save(s);
        }
        send_all(s, &ready.messages);

        restore(s, ready.snapshot);
        for (size_t i = 0; i < ready.committed_entries.count; i++) {
            apply(s, &ready.committed_entries.at[i]);
        }
        check(rc_rawnode_advance(s->node));
        compact_if_due(s);
    }
    rc_ready_release(&ready);
    check(rc_rawnode_failure(s->node));
}

/* Fill the storage from the disk, and the state machine from its snapshot. */
static void load(struct server *s)
{
    struct rc_message all;
    check(rc_wire_decode_message(s->disk, &all));

    struct rc_hard_state hs = {all.term, rc_extra(&all)->vote, all.commit};
    store(s, rc_extra(&all)->snapshot, &all.entries, hs);
    restore(s, rc_extra(&all)->snapshot);
    rc_message_release(&all);
}

static void start(struct server *s)
{
    bool is_new = s->disk.size == 0;
    s->storage = rc_memory_storage_new();
    if (!is_new) {
        load(s);
    }

    const char *wrong;
    struct rc_config config = {
        .id = s->id,
        .election_tick = 10,
        .heartbeat_tick = 1,
        .storage = rc_memory_storage_interface(s->storage),
        .applied = s->applied, /* the snapshot's index, or 0 */
        .max_size_per_msg = 1 << 20,
        .max_inflight_msgs = 256,
        .check_quorum = true,
        .pre_vote = true,
        .step_down_on_removal = true,
        .commit_in_votes = true,
        .report_refused_changes = true,
    };
    s->node = rc_rawnode_new(&config, &wrong);
    require(s->node != NULL, wrong);

    /* Only the founders do this. A server that joins later starts empty. */
    if (is_new) {
        struct rc_peer founders[] = {{.id = 1}, {.id = 2}, {.id = 3}};
        check(rc_rawnode_bootstrap(s->node, founders, 3));
    }
    do_duties(s);
}

/* A message that is refused counts as lost. do_duties() notices if the node
 * itself has failed. */
static void receive(struct server *s, struct rc_bytes bytes)
{
    struct rc_message m;
    if (s->node && rc_wire_decode_message(bytes, &m) == RC_OK) {
        (void)rc_rawnode_step(s->node, &m);
        rc_message_release(&m);
        do_duties(s);
    }
}

static void crash(struct server *s)
{
    rc_rawnode_free(s->node);
    rc_memory_storage_free(s->storage);
    rc_conf_state_release(&s->members);
    *s = (struct server){.id = s->id, .disk = s->disk};
}

/* ---- A run ---------------------------------------------------------------*/

static struct server servers[SERVERS] = {{.id = 1}, {.id = 2}, {.id = 3}};

static void run(int ticks)
{
    for (; ticks > 0; ticks--) {
        for (struct server *s = servers; s < servers + SERVERS; s++) {
            if (s->node) {
                check(rc_rawnode_tick(s->node));
                do_duties(s);
            }
        }
        for (size_t i = 0; i < packet_count; i++) {
            receive(&servers[packets[i].to - 1], packets[i].bytes);
            rc_bytes_free(&packets[i].bytes);
        }
        packet_count = 0;
    }
}

/* A dropped proposal is in no log, so it is safe to repeat. One that is
 * accepted may still be lost; docs/raftcore.md says how a client deals with
 * that. */
static void add(struct server *s, int64_t amount)
{
    enum rc_error error;
    do {
        error =
            rc_rawnode_propose(s->node, rc_bytes_of(&amount, sizeof(amount)));
        run(1);
    } while (error == RC_PROPOSAL_DROPPED);
    check(error);
}

int main(void)
{
    for (int i = 0; i < SERVERS; i++) {
        start(&servers[i]);
    }

    puts("server 3 misses 20 commands");
    crash(&servers[2]);
    for (int i = 0; i < 20; i++) {
        add(&servers[0], 1);
    }
    start(&servers[2]);
    run(50);

    puts("all servers restart");
    for (int i = 0; i < SERVERS; i++) {
        crash(&servers[i]);
        start(&servers[i]);
    }
    add(&servers[2], 22);
    run(50);

    for (int i = 0; i < SERVERS; i++) {
        printf("server %d counts %" PRId64 "\n", i + 1, servers[i].counter);
        crash(&servers[i]);
        rc_bytes_free(&servers[i].disk);
    }
    return 0;
}
