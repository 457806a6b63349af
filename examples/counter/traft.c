/* traft.c - a counter that three nodes of traft replicate.
 * Layer: examples. docs/traft.md.
 *
 *     cc traft.c $(pkg-config --cflags --libs raftlab-traft)
 *
 * The nodes share a process, but nothing except bytes passes between them or
 * survives a crash. For a real server, replace write_disk() and transmit(), and
 * take the time from CLOCK_MONOTONIC. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <traft/traft.h>
#include <traft/wire.h>

enum { SERVERS = 3, SNAPSHOT_EVERY = 8, PACKETS_MAX = 256 };

struct server {
    int64_t id;
    struct bytes disk; /* all that survives a crash */

    struct tr_node *node;  /* NULL while the server is down */
    struct tr_saved saved; /* what the disk holds, decoded */
    uint64_t done;         /* the token of the last command that was answered */

    /* The state machine. */
    int64_t counter;
    int since_snapshot; /* records applied */
};

static int64_t now; /* in nanoseconds */

static void require(bool condition, const char *otherwise)
{
    if (!condition) {
        fprintf(stderr, "%s\n", otherwise);
        exit(1);
    }
}

/* ---- The disk and the network --------------------------------------------*/

static struct packet {
    int64_t to;
    enum tr_message_type type; /* the bytes do not include it */
    struct bytes bytes;
} packets[PACKETS_MAX];
static size_t packet_count;

/* Takes the bytes. A real write must be atomic and durable: write a new file
 * with a checksum, sync it, rename it, and sync the folder. */
static void write_disk(struct server *s, struct bytes bytes)
{
    bytes_free(&s->disk);
    s->disk = bytes;
}

/* The message may be lost. */
static void transmit(const struct tr_message *m)
{
    if (packet_count < PACKETS_MAX) {
        packets[packet_count++] =
            (struct packet){m->to, m->type, tr_wire_encode(m)};
    }
}

/* ---- The state machine ---------------------------------------------------*/

static bool never(const struct tr_record *a, const struct tr_record *b)
{
    (void)a, (void)b;
    return false;
}

/* Additions commute, and none makes another needless. If one returned the new
 * sum, their order would matter, and they would have to interfere. */
static const struct tr_rules rules = {.interferes = never};

/* A snapshot is the counter, in this machine's byte order. */
static void restore(struct server *s, const struct tr_snapshot *snapshot)
{
    require(snapshot->state.size == sizeof(s->counter), "not a number");
    memcpy(&s->counter, snapshot->state.data, sizeof(s->counter));
    s->since_snapshot = 0;
    printf("server %" PRId64 " loads a snapshot of %" PRId64 "\n", s->id,
           s->counter);
}

/* The node itself takes care of no-ops and configurations. */
static void apply(struct server *s, const struct tr_record *record)
{
    if (record->command.kind == TR_NUMBER) {
        s->counter += record->command.number;
    }
    s->since_snapshot++;
}

/* The node takes the copy, and hands it out with its next change. */
static void compact_if_due(struct server *s)
{
    if (s->since_snapshot >= SNAPSHOT_EVERY) {
        struct bytes state = bytes_of(&s->counter, sizeof(s->counter));
        tr_node_compact(s->node, bytes_copy(state), 0);
        s->since_snapshot = 0;
    }
}

/* ---- A server ------------------------------------------------------------*/

static void do_duties(struct server *s)
{
    struct tr_effects todo = tr_node_take(s->node);

    /* Save first: the messages promise that a crash undoes none of it. */
    if (todo.change) {
        tr_saved_write(&s->saved, todo.change);
        write_disk(s, tr_wire_encode_saved(&s->saved, s->id));
    }
    for (size_t i = 0; i < todo.messages.count; i++) {
        transmit(&todo.messages.at[i]);
    }

    if (todo.restore) {
        restore(s, todo.restore);
    }
    for (size_t i = 0; i < todo.apply.count; i++) {
        apply(s, todo.apply.at[i]);
    }
    for (size_t i = 0; i < todo.answers.count; i++) {
        if (todo.answers.at[i].outcome == TR_DONE) {
            s->done = todo.answers.at[i].token;
        }
    }

    tr_effects_release(&todo);
    compact_if_due(s);
}

static void start(struct server *s)
{
    /* A server that starts empty instead would forget its promises. */
    bool is_new = s->disk.size == 0;
    require(is_new || tr_wire_decode_saved(s->disk, &s->saved),
            "the saved state is damaged");

    struct tr_cluster founders = tr_cluster_of((int64_t[]){1, 2, 3}, 3);
    struct tr_config config = {
        .id = s->id,
        .cluster_id = 1,
        .cluster = &founders, /* even after the members have changed */
        .rules = &rules,
        .drift_permille = 100,
        .pre_vote = true,
        .batch = 1 << 20,
    };
    s->node = tr_node_new(&config, is_new ? NULL : &s->saved, now);
    tr_cluster_release(&founders);

    do_duties(s); /* rebuilds the state machine */
}

/* A message that is refused counts as lost. */
static void receive(struct server *s, const struct packet *packet)
{
    struct tr_message m;
    if (s->node && tr_wire_decode(packet->type, packet->bytes, &m)) {
        (void)tr_node_step(s->node, now, &m);
        tr_message_release(&m);
        do_duties(s);
    }
}

static void crash(struct server *s)
{
    tr_node_free(s->node);
    tr_saved_release(&s->saved);
    *s = (struct server){.id = s->id, .disk = s->disk};
}

/* ---- A run ---------------------------------------------------------------*/

static struct server servers[SERVERS] = {{.id = 1}, {.id = 2}, {.id = 3}};

static void run(int ms)
{
    for (; ms > 0; ms--) {
        now += TR_MS;
        for (struct server *s = servers; s < servers + SERVERS; s++) {
            if (s->node && now >= tr_node_deadline(s->node)) {
                tr_node_tick(s->node, now);
                do_duties(s);
            }
        }
        for (size_t i = 0; i < packet_count; i++) {
            receive(&servers[packets[i].to - 1], &packets[i]);
            bytes_free(&packets[i].bytes);
        }
        packet_count = 0;
    }
}

/* Try the servers in turn until the leader takes the command. A refused one is
 * in no log, so it is safe to repeat. One that gets no answer is not;
 * docs/traft.md says how a client deals with that. */
static void add(int64_t amount)
{
    static uint64_t token;
    struct tr_request request = {
        .command = {.kind = TR_NUMBER, .number = amount}};
    struct server *s = servers;

    token++;
    while (!s->node ||
           tr_node_propose(s->node, now, &request, token) != TR_OK) {
        s = &servers[s->id % SERVERS];
        run(10);
    }

    do_duties(s);
    run(100);
    require(s->done == token, "the command may or may not take effect");
}

int main(void)
{
    for (int i = 0; i < SERVERS; i++) {
        start(&servers[i]);
    }

    puts("server 3 misses 20 commands");
    crash(&servers[2]);
    for (int i = 0; i < 20; i++) {
        add(1);
    }
    start(&servers[2]);
    run(2000);

    puts("all servers restart");
    for (int i = 0; i < SERVERS; i++) {
        crash(&servers[i]);
        start(&servers[i]);
    }
    add(22);
    run(2000);

    for (int i = 0; i < SERVERS; i++) {
        printf("server %d counts %" PRId64 "\n", i + 1, servers[i].counter);
        crash(&servers[i]);
        bytes_free(&servers[i].disk);
    }
    return 0;
}
