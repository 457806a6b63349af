/* wire_encode.c - messages and saved states to bytes, by protobuf-c.
 * Layer: traft. */
#include <stdlib.h>
#include <string.h>

#include "traft/traft.pb-c.h"
#include "traft/wire.h"

/* What protobuf-c is to write: freed together, after it has. Strings, words and
 * numbers are borrowed. */
struct parts {
    void **at;
    size_t count, room;
};

static void *part(struct parts *parts, size_t count, size_t size)
{
    if (parts->count == parts->room) {
        parts->room = parts->room ? 2 * parts->room : 16;
        parts->at = lab_xrealloc(parts->at, parts->room * sizeof parts->at[0]);
    }
    return parts->at[parts->count++] = lab_xcalloc(count + 1, size);
}

static struct bytes pack(struct parts *parts, const ProtobufCMessage *message)
{
    struct bytes bytes = {NULL, protobuf_c_message_get_packed_size(message)};
    bytes.data = bytes.size ? lab_xmalloc(bytes.size) : NULL;
    (void)protobuf_c_message_pack(message, bytes.data);
    for (size_t i = 0; i < parts->count; i++) {
        free(parts->at[i]);
    }
    free(parts->at);
    return bytes;
}

/* ---- Values --------------------------------------------------------------*/

static ProtobufCBinaryData binary(struct bytes bytes)
{
    return (ProtobufCBinaryData){bytes.size, bytes.data};
}

static ProtobufCBinaryData text(const char *string)
{
    return binary(bytes_of_text(string ? string : ""));
}

static Traftpb__LeaderId *ballot(struct parts *parts, struct tr_ballot from)
{
    if (from.term == 0 && from.id == 0) {
        return NULL;
    }
    Traftpb__LeaderId *pb = part(parts, 1, sizeof *pb);
    traftpb__leader_id__init(pb);
    pb->term = from.term;
    pb->id = from.id;
    return pb;
}

static Traftpb__TailBitmap *set(struct parts *parts,
                                const struct tail_bitmap *from)
{
    if (from->offset == 0 && from->count == 0) {
        return NULL;
    }
    Traftpb__TailBitmap *pb = part(parts, 1, sizeof *pb);
    traftpb__tail_bitmap__init(pb);
    pb->offset = from->offset;
    pb->words = (uint64_t *)tb_words(from);
    pb->n_words = from->count;
    pb->reclamed = from->reclaimed;
    return pb;
}

static Traftpb__Cluster *cluster(struct parts *parts,
                                 const struct tr_cluster *from)
{
    Traftpb__Cluster *pb = part(parts, 1, sizeof *pb);
    traftpb__cluster__init(pb);
    pb->n_quorums = from->quorum_count;
    pb->quorums = from->quorums;
    pb->n_members = from->member_count;
    pb->members = part(parts, from->member_count, sizeof pb->members[0]);
    for (size_t i = 0; i < from->member_count; i++) {
        const struct tr_member *member = &from->members[i];
        Traftpb__ReplicaInfo *info = part(parts, 1, sizeof *info);
        traftpb__replica_info__init(info);
        info->id = member->id;
        info->addr = text(member->address);
        info->position = member->position;
        Traftpb__MembersEntry *entry = part(parts, 1, sizeof *entry);
        traftpb__members_entry__init(entry);
        entry->key = member->id;
        entry->value = info;
        pb->members[i] = entry;
    }
    return pb;
}

/* A no-op is an operation without a value; no command at all, a placeholder. */
static Traftpb__Cmd *command(struct parts *parts, const struct tr_command *from)
{
    if (from->kind == TR_PLACEHOLDER) {
        return NULL;
    }
    Traftpb__Cmd *pb = part(parts, 1, sizeof *pb);
    traftpb__cmd__init(pb);
    pb->op = text(from->kind == TR_NOOP ? "noop" : from->op);
    pb->key = text(from->key);
    if (from->kind == TR_TEXT) {
        pb->value_case = TRAFTPB__CMD__VALUE_VSTR;
        pb->vstr = binary(from->text);
    } else if (from->kind == TR_NUMBER) {
        pb->value_case = TRAFTPB__CMD__VALUE_VI64;
        pb->vi64 = from->number;
    } else if (from->kind == TR_CONFIG) {
        pb->value_case = TRAFTPB__CMD__VALUE_VCLUSTER_CONFIG;
        pb->vclusterconfig = cluster(parts, &from->cluster);
    }
    return pb;
}

static Traftpb__LogRecord *record(struct parts *parts,
                                  const struct tr_record *from)
{
    Traftpb__LogRecord *pb = part(parts, 1, sizeof *pb);
    traftpb__log_record__init(pb);
    pb->author = ballot(parts, from->author);
    pb->seq = from->slot;
    pb->cmd = command(parts, &from->command);
    pb->depends = set(parts, &from->depends);
    pb->overrides = set(parts, &from->overrides);
    pb->client = from->client;
    pb->clientseq = from->client_seq;
    pb->allbefore = from->base;
    return pb;
}

/* Leaves out those that are NULL. */
static Traftpb__LogRecord **
records(struct parts *parts, const struct tr_records *from, size_t *count)
{
    Traftpb__LogRecord **all = part(parts, from->count, sizeof all[0]);
    *count = 0;
    for (size_t i = 0; i < from->count; i++) {
        if (from->at[i]) {
            all[(*count)++] = record(parts, from->at[i]);
        }
    }
    return all;
}

static Traftpb__Snapshot *snapshot(struct parts *parts,
                                   const struct tr_snapshot *from)
{
    Traftpb__Snapshot *pb = part(parts, 1, sizeof *pb);
    traftpb__snapshot__init(pb);
    pb->author = ballot(parts, from->author);
    pb->config = from->config ? record(parts, from->config) : NULL;
    pb->applied = set(parts, &from->applied);
    pb->data = binary(from->state);
    pb->logs = records(parts, &from->records, &pb->n_logs);

    /* protobuf-c would write a longer field, but cannot read it. */
    if (protobuf_c_message_get_packed_size(&pb->base) > INT32_MAX) {
        LAB_BUG("a snapshot of 2 GiB cannot be encoded; save its state apart, "
                "as traft/wire.h says");
    }
    return pb;
}

/* ---- Messages ------------------------------------------------------------*/

static ProtobufCMessage *elect(struct parts *parts, const struct tr_message *m)
{
    Traftpb__ElectReq *pb = part(parts, 1, sizeof *pb);
    traftpb__elect_req__init(pb);
    pb->candidate = ballot(parts, m->ballot);
    pb->committer = ballot(parts, m->committer);
    pb->accepted = set(parts, &m->accepted);
    pb->clusterid = m->cluster_id;
    pb->pre = m->pre;
    pb->to = m->to;
    return &pb->base;
}

static ProtobufCMessage *elect_reply(struct parts *parts,
                                     const struct tr_message *m)
{
    Traftpb__ElectReply *pb = part(parts, 1, sizeof *pb);
    traftpb__elect_reply__init(pb);
    pb->id = m->from;
    pb->votedfor = ballot(parts, m->voted_for);
    pb->committer = ballot(parts, m->committer);
    pb->ok = m->ok;
    pb->accepted = set(parts, &m->accepted);
    pb->committed = set(parts, &m->committed);
    pb->logs = records(parts, &m->records, &pb->n_logs);
    pb->clusterid = m->cluster_id;
    pb->pre = m->pre;
    pb->need = (int32_t)m->need;
    pb->candidate = ballot(parts, m->ballot);
    return &pb->base;
}

static ProtobufCMessage *forward(struct parts *parts,
                                 const struct tr_message *m)
{
    Traftpb__LogForwardReq *pb = part(parts, 1, sizeof *pb);
    traftpb__log_forward_req__init(pb);
    pb->committer = ballot(parts, m->ballot);
    pb->logs = records(parts, &m->records, &pb->n_logs);
    pb->committed = set(parts, &m->committed);
    pb->syncend = m->sync_end;
    pb->logoffset = m->log_offset;
    pb->configseq1 = m->config_end;
    pb->sentat = m->sent_at;
    pb->clusterid = m->cluster_id;
    pb->to = m->to;
    return &pb->base;
}

static ProtobufCMessage *forward_reply(struct parts *parts,
                                       const struct tr_message *m)
{
    Traftpb__LogForwardReply *pb = part(parts, 1, sizeof *pb);
    traftpb__log_forward_reply__init(pb);
    pb->votedfor = ballot(parts, m->voted_for);
    pb->accepted = set(parts, &m->accepted);
    pb->committed = set(parts, &m->committed);
    pb->ok = m->ok;
    pb->committer = ballot(parts, m->committer);
    pb->need = (int32_t)m->need;
    pb->chunk = m->part_at;
    pb->sentat = m->sent_at;
    pb->clusterid = m->cluster_id;
    pb->ballot = ballot(parts, m->ballot);
    pb->to = m->to;
    pb->from = m->from;
    return &pb->base;
}

static ProtobufCMessage *install(struct parts *parts,
                                 const struct tr_message *m)
{
    Traftpb__InstallSnapshotReq *pb = part(parts, 1, sizeof *pb);
    traftpb__install_snapshot_req__init(pb);
    pb->committer = ballot(parts, m->ballot);
    pb->snapshot = snapshot(parts, m->snapshot);
    pb->chunk = m->part_at;
    pb->done = m->last;
    pb->sentat = m->sent_at;
    pb->clusterid = m->cluster_id;
    pb->to = m->to;
    pb->from = m->from;
    return &pb->base;
}

struct bytes tr_wire_encode(const struct tr_message *message)
{
    static ProtobufCMessage *(*const fill[])(struct parts *,
                                             const struct tr_message *) = {
        [TR_ELECT] = elect,      [TR_ELECT_REPLY] = elect_reply,
        [TR_FORWARD] = forward,  [TR_FORWARD_REPLY] = forward_reply,
        [TR_SNAPSHOT] = install, [TR_SNAPSHOT_REPLY] = forward_reply,
    };
    struct parts parts = {0};
    return pack(&parts, fill[message->type](&parts, message));
}

struct bytes tr_wire_encode_part(const struct tr_records *written,
                                 const struct tr_snapshot *from)
{
    struct parts parts = {0};
    Traftpb__Node *pb = part(&parts, 1, sizeof *pb);
    traftpb__node__init(pb);
    pb->logs = records(&parts, written, &pb->n_logs);
    pb->snapshot = from ? snapshot(&parts, from) : NULL;
    return pack(&parts, &pb->base);
}

struct bytes tr_wire_encode_saved(const struct tr_saved *saved, int64_t id)
{
    struct parts parts = {0};
    Traftpb__ReplicaStatus *status = part(&parts, 1, sizeof *status);
    traftpb__replica_status__init(status);
    status->committed = set(&parts, &saved->committed);
    status->committer = ballot(&parts, saved->committer);
    status->votedfor = ballot(&parts, saved->voted_for);
    Traftpb__StatusEntry *entry = part(&parts, 1, sizeof *entry);
    traftpb__status_entry__init(entry);
    entry->key = id;
    entry->value = status;
    Traftpb__Node *pb = part(&parts, 1, sizeof *pb);
    traftpb__node__init(pb);
    pb->id = id;
    pb->logoffset = saved->log_offset;
    pb->logs = records(&parts, &saved->records, &pb->n_logs);
    pb->n_status = 1;
    pb->status = &entry;
    pb->snapshot = saved->snapshot ? snapshot(&parts, saved->snapshot) : NULL;
    return pack(&parts, &pb->base);
}
