/* network.c - messages, and whatever else waits for a write before it shows.
 * Layer: hostkit.
 *
 * Each row of library_messages becomes an RPC with an empty reply. Its record
 * consists of the row's fields, as 64-bit numbers, and then a tail. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hostkit/inner.h"

RECORD(tail, U64(sender) U64(receiver) LIST(kit_entry, entries) BYTES(data)
                 I64(call));   /* a reply has the negative of its request's */
RECORD(no_reply, U64(unused)); /* a picture reads a false BOOL as a refusal */

struct kit_output {
    struct kit_output *next;
    uint64_t write;  /* it waits for this one */
    uint64_t commit; /* if not 0, this is no message */
    struct host *host;
    int row, to;
    void *record;
};

struct kit_call {
    struct kit_call *next;
    uint64_t id, deadline_ms;
    host_replied *done;
    void *argument;
};

static struct row {
    size_t count; /* of fields */
    char method[80], fields[1024];
    struct record_type type;
    struct labrpc_method rpc;
} rows[HOST_MAX_TYPES];

static struct tail *tail_of(int row, const void *record)
{
    return (struct tail *)((const uint64_t *)record + rows[row].count);
}

static int row_of(int type)
{
    for (int i = 0; library_messages[i].name; i++) {
        if (library_messages[i].type == type) {
            return i;
        }
    }
    LAB_BUG("library_messages has no row for messages of type %d", type);
}

/* ---- Fields; like the simulator, these assume a little-endian machine ----*/

static uint64_t read_field(const struct host_field *field, const void *from)
{
    uint64_t value = 0, sign = UINT64_C(1) << (8 * field->size - 1);
    memcpy(&value, (const char *)from + field->offset, field->size);
    return field->is_signed ? (value ^ sign) - sign : value;
}

void host_fields(const struct host_message *m, void *to)
{
    int row = row_of(m->type);
    for (size_t i = 0; i < rows[row].count; i++) {
        const struct host_field *field = &library_messages[row].fields[i];
        memcpy((char *)to + field->offset, (const uint64_t *)m->fields + i,
               field->size);
    }
}

/* ---- Sending -------------------------------------------------------------*/

static void queue(struct host *host, struct kit_output output)
{
    output.write = host->barrier;
    output.host = host;
    struct kit_output *last = lab_xmalloc(sizeof(output));
    *last = output;
    *host->outbox_end = last;
    host->outbox_end = &last->next;
}

void kit_queue_commit(struct host *host, uint64_t commit)
{
    queue(host, (struct kit_output){.commit = commit});
}

static void queue_message(struct host *host, const struct host_message *m,
                          int64_t call)
{
    int row = row_of(m->type);
    int to = host_server(m->peer);
    if (to < 0) {
        LAB_BUG("the library sends %s to the id %" PRIu64
                ", which no server has",
                library_messages[row].name, m->peer);
    }
    uint64_t *record = lab_xcalloc(1, rows[row].type.size);
    for (size_t i = 0; i < rows[row].count; i++) {
        record[i] = read_field(&library_messages[row].fields[i], m->fields);
    }
    struct tail *tail = tail_of(row, record);
    *tail = (struct tail){
        .sender = host->state.id,
        .receiver = m->peer,
        .entries = lab_xcalloc(m->count + 1, sizeof(struct kit_entry)),
        .entries_count = m->count,
        .data = bytes_copy(m->data),
        .call = call,
    };
    for (size_t i = 0; i < m->count; i++) {
        struct host_entry e = m->entries[i];
        tail->entries[i] = (struct kit_entry){
            e.index,  e.term, e.kind, e.is_command, bytes_copy(e.data),
            {NULL, 0}};
    }
    queue(host, (struct kit_output){.row = row, .to = to, .record = record});
}

void host_send(const struct host_message *m)
{
    struct host *host = kit_host;
    pthread_mutex_lock(&host->mu);
    queue_message(host, m, -(int64_t)m->call);
    pthread_mutex_unlock(&host->mu);
}

bool host_call(const struct host_message *m, unsigned timeout_ms,
               host_replied *done, void *argument)
{
    struct host *host = kit_host;
    uint64_t deadline_ms = host_now_ms() + timeout_ms;
    pthread_mutex_lock(&host->mu);
    if (host->closed) {
        pthread_mutex_unlock(&host->mu);
        return false;
    }
    struct kit_call *call = lab_xmalloc(sizeof(*call));
    if (host->last_call == 0) { /* a reply to an earlier life must not fit */
        host->last_call = (uint64_t)rand() << 20;
    }
    *call = (struct kit_call){host->calls, ++host->last_call, deadline_ms, done,
                              argument};
    host->calls = call;
    queue_message(host, m, (int64_t)call->id);
    pthread_mutex_unlock(&host->mu);
    return true;
}

static void free_output(struct kit_output *output)
{
    if (output->record) {
        record_free(&rows[output->row].type, output->record);
    }
    free(output->record);
    free(output);
}

/* A thread for each message, because a lost one takes seconds to return. */
static void *sender(void *argument)
{
    struct kit_output *output = argument;
    struct host *host = output->host;
    struct row *row = &rows[output->row];
    struct no_reply reply = {0};
    (void)labrpc_call(host->config.peers[output->to], row->method, &row->type,
                      output->record, &record_no_reply, &reply);
    free_output(output);
    pthread_mutex_lock(&host->mu);
    return kit_end_thread(host);
}

static void start_sender(struct host *host, struct kit_output *output)
{
    struct tail *tail = tail_of(output->row, output->record);
    for (size_t i = 0; i < tail->entries_count; i++) {
        struct kit_entry *e = &tail->entries[i];
        if (!e->is_command) {
            e->rider = bytes_copy(kit_rider(host, e->index, e->term));
        }
    }
    kit_start_thread(host, sender, output);
}

void kit_release_outputs(struct host *host, bool with_commits)
{
    while (host->outbox &&
           (host->killed || (host->outbox->write <= host->durable &&
                             (with_commits || !host->outbox->commit)))) {
        struct kit_output *output = host->outbox;
        host->outbox = output->next;
        if (host->killed) {
            free_output(output);
        } else if (output->commit) {
            host->commit = output->commit;
            pthread_cond_broadcast(&host->changed);
            free_output(output);
        } else {
            start_sender(host, output);
        }
    }
    if (!host->outbox) {
        host->outbox_end = &host->outbox;
    }
}

/* ---- Receiving -----------------------------------------------------------*/

/* End the call with this id or, without a reply, one that has timed out. */
static bool end_call(struct host *host, uint64_t id, uint64_t now_ms,
                     const struct host_message *reply)
{
    pthread_mutex_lock(&host->mu);
    struct kit_call **link = &host->calls;
    while (*link &&
           (reply ? (*link)->id != id : (*link)->deadline_ms > now_ms)) {
        link = &(*link)->next;
    }
    struct kit_call *call = *link;
    if (call) {
        *link = call->next;
    }
    pthread_mutex_unlock(&host->mu);
    if (!call) {
        return false;
    }
    call->done(call->argument, reply);
    free(call);
    return true;
}

bool kit_expire_calls(struct host *host, uint64_t now_ms)
{
    bool any = false;
    while (end_call(host, 0, now_ms, NULL)) {
        any = true;
    }
    return any;
}

static void receive(int row, struct raft *rf, const void *record)
{
    const struct tail *tail = tail_of(row, record);
    struct host_entry *entries =
        lab_xcalloc(tail->entries_count + 1, sizeof(*entries));
    struct host_message m = {
        .type = library_messages[row].type,
        .peer = tail->sender,
        .fields = record,
        .entries = entries,
        .count = tail->entries_count,
        .data = tail->data,
        .call = tail->call > 0 ? (uint64_t)tail->call : 0,
    };
    kit_enter(rf);
    pthread_mutex_lock(&rf->host.mu);
    for (size_t i = 0; i < m.count; i++) {
        const struct kit_entry *e = &tail->entries[i];
        entries[i] = (struct host_entry){e->index, e->term, e->kind,
                                         e->is_command, e->data};
        kit_note_rider(&rf->host, e);
    }
    pthread_mutex_unlock(&rf->host.mu);
    if (!kit_answers_to(&rf->host, tail->receiver)) {
        lab_log("host", "%s is dropped, because it is for the id %" PRIu64,
                library_messages[row].name, tail->receiver);
    } else if (tail->call < 0) { /* one that comes too late is dropped */
        end_call(&rf->host, (uint64_t)-tail->call, 0, &m);
    } else {
        library_receive(&m);
    }
    kit_leave(rf);
    free(entries);
}

/* ---- The table of RPCs ---------------------------------------------------*/

/* A handler is not told its method, so each row needs its own. */
/* clang-format off */
#define EACH_ROW(X)                                                            \
    X(0) X(1) X(2) X(3) X(4) X(5) X(6) X(7) X(8) X(9) X(10) X(11) X(12) X(13)  \
    X(14) X(15) X(16) X(17) X(18) X(19) X(20) X(21) X(22) X(23)
#define HANDLER(n)                                                             \
    static void handle_##n(void *rf, const void *args, void *reply)            \
    {                                                                          \
        (void)reply;                                                           \
        receive(n, rf, args);                                                  \
    }
#define ADDRESS(n) handle_##n,
EACH_ROW(HANDLER)
static void (*const handlers[HOST_MAX_TYPES])(void *, const void *, void *) = {
    EACH_ROW(ADDRESS)};
/* clang-format on */

/* raftapi.h declares this table as a constant. */
const struct labrpc_method *kit_rpcs[HOST_MAX_TYPES + 1] __asm__("raft_rpcs");

static void describe(struct row *row, const struct host_message_type *type)
{
    size_t used = 0, room = sizeof(row->fields);
    for (; row->count < HOST_MAX_FIELDS && type->fields[row->count].name;
         row->count++) {
        const struct host_field *field = &type->fields[row->count];
        const char *dot = strrchr(field->name, '.');
        LAB_ASSERT(field->size <= sizeof(uint64_t));
        used += (size_t)snprintf(row->fields + used, room - used, "%s(%.60s) ",
                                 field->is_signed ? "I64" : "U64",
                                 dot ? dot + 1 : field->name);
    }
    snprintf(row->fields + used, room - used, "%s", record_tail.fields);
    int length =
        snprintf(row->method, sizeof(row->method), "Raft.%s", type->name);
    LAB_ASSERT((size_t)length < sizeof(row->method));
    row->type = record_tail;
    row->type.name = type->name;
    row->type.fields = row->fields;
    row->type.size += row->count * sizeof(uint64_t);
    row->type.layout = NULL;
}

/* The tester reads the table after it has run the constructors. */
__attribute__((constructor)) static void make_rpcs(void)
{
    for (int i = 0; library_messages[i].name; i++) {
        LAB_ASSERT(i < HOST_MAX_TYPES);
        describe(&rows[i], &library_messages[i]);
        rows[i].rpc =
            (struct labrpc_method){library_messages[i].name, &rows[i].type,
                                   &record_no_reply, handlers[i]};
        kit_rpcs[i] = &rows[i].rpc;
    }
}
