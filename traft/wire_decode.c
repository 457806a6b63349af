/* wire_decode.c - messages and saved states from bytes, which may be anything.
 * Layer: traft. By protobuf-c. */
#include <stdlib.h>
#include <string.h>

#include "traft/traft.h"
#include "traft/traft.pb-c.h"
#include "traft/wire.h"

/* ---- Unpacking -----------------------------------------------------------*/

/* An empty record takes two bytes, and hundreds in memory. None of a node is
 * that small, so whoever sends many has made them up. */
enum { MEMORY_PER_BYTE = 48, MEMORY_AT_LEAST = 4096 };

static void *take_memory(void *left, size_t size)
{
    size_t *budget = left;
    if (size > *budget) {
        return NULL;
    }
    *budget -= size;
    return lab_xmalloc(size ? size : 1);
}

static void give_back(void *left, void *memory)
{
    (void)left;
    free(memory);
}

static ProtobufCMessage *unpack(const ProtobufCMessageDescriptor *type,
                                struct bytes bytes)
{
    size_t budget = MEMORY_AT_LEAST + MEMORY_PER_BYTE * bytes.size;
    ProtobufCAllocator allocator = {take_memory, give_back, &budget};
    return protobuf_c_message_unpack(type, &allocator, bytes.size, bytes.data);
}

/* ---- Values: false if there is no such value; what was taken is released by
 * the caller, as part of the whole ------------------------------------------*/

static struct tr_ballot ballot(const Traftpb__LeaderId *pb)
{
    return pb ? (struct tr_ballot){pb->term, pb->id} : (struct tr_ballot){0, 0};
}

static bool set(const Traftpb__TailBitmap *pb, struct tail_bitmap *to)
{
    return !pb ||
           tb_from_parts(pb->offset, pb->words, pb->n_words, pb->reclamed, to);
}

static bool text(ProtobufCBinaryData from, char **to)
{
    if (from.len == 0) {
        return true;
    }
    if (memchr(from.data, 0, from.len)) {
        return false;
    }
    *to = lab_xcalloc(from.len + 1, 1);
    memcpy(*to, from.data, from.len);
    return true;
}

static int by_id(const void *a, const void *b)
{
    const struct tr_member *x = a, *y = b;
    return (x->id > y->id) - (x->id < y->id);
}

static bool cluster(const Traftpb__Cluster *pb, struct tr_cluster *to)
{
    char reason[TR_REASON_SIZE];
    if (!pb || pb->n_members > TR_MEMBERS_MAX ||
        pb->n_quorums > TR_QUORUMS_MAX) {
        return false;
    }
    to->members = lab_xcalloc(pb->n_members + 1, sizeof to->members[0]);
    to->quorums = lab_xcalloc(pb->n_quorums + 1, sizeof to->quorums[0]);
    for (size_t i = 0; i < pb->n_members; i++) {
        const Traftpb__ReplicaInfo *info = pb->members[i]->value;
        struct tr_member *member = &to->members[to->member_count++];
        if (!info || info->id != pb->members[i]->key ||
            !text(info->addr, &member->address)) {
            return false;
        }
        member->id = info->id;
        member->position = info->position;
    }
    for (size_t i = 0; i < pb->n_quorums; i++) {
        to->quorums[to->quorum_count++] = pb->quorums[i];
    }
    /* A map has no order. */
    qsort(to->members, to->member_count, sizeof to->members[0], by_id);
    return tr_cluster_check(to, reason);
}

static bool command(const Traftpb__Cmd *pb, struct tr_command *to)
{
    if (!pb) {
        to->kind = TR_PLACEHOLDER;
        return true;
    }
    if (!text(pb->op, &to->op) || !text(pb->key, &to->key)) {
        return false;
    }
    switch (pb->value_case) {
    case TRAFTPB__CMD__VALUE_VI64:
        to->kind = TR_NUMBER;
        to->number = pb->vi64;
        return true;
    case TRAFTPB__CMD__VALUE_VCLUSTER_CONFIG:
        to->kind = TR_CONFIG;
        return cluster(pb->vclusterconfig, &to->cluster);
    case TRAFTPB__CMD__VALUE_VSTR:
        to->kind = TR_TEXT;
        to->text = bytes_copy(bytes_of(pb->vstr.data, pb->vstr.len));
        return true;
    default:
        break;
    }
    bool noop = to->op && strcmp(to->op, "noop") == 0 && !to->key;
    if (noop) {
        free(to->op);
        to->op = NULL;
    }
    to->kind = noop ? TR_NOOP : TR_TEXT;
    return true;
}

/* NULL: malformed. */
static struct tr_record *record(const Traftpb__LogRecord *pb)
{
    struct tr_record *r = lab_xcalloc(1, sizeof *r);
    r->references = 1;
    r->author = ballot(pb->author);
    r->slot = pb->seq;
    r->base = pb->allbefore;
    r->client = pb->client;
    r->client_seq = pb->clientseq;
    if (command(pb->cmd, &r->command) && set(pb->depends, &r->depends) &&
        set(pb->overrides, &r->overrides)) {
        return r;
    }
    tr_record_drop(r);
    return NULL;
}

static bool records(Traftpb__LogRecord **from, size_t count,
                    struct tr_records *to)
{
    for (size_t i = 0; i < count; i++) {
        struct tr_record *r = record(from[i]);
        if (!r) {
            return false;
        }
        tr_records_add(to, r);
        tr_record_drop(r); /* the list shares it */
    }
    return true;
}

static bool snapshot(const Traftpb__Snapshot *pb, struct tr_snapshot **to)
{
    if (!pb) {
        return false;
    }
    struct tail_bitmap applied = {0};
    struct tr_records all = {0};
    struct tr_record *config = pb->config ? record(pb->config) : NULL;
    bool sound =
        set(pb->applied, &applied) && records(pb->logs, pb->n_logs, &all) &&
        !pb->config == !config &&
        (!config || (config->command.kind == TR_CONFIG && config->slot >= 0 &&
                     tb_has(&applied, config->slot)));
    if (sound) {
        *to =
            tr_snapshot_new(applied, config, all,
                            bytes_copy(bytes_of(pb->data.data, pb->data.len)));
        (*to)->author = ballot(pb->author);
    } else {
        tb_release(&applied);
        tr_records_release(&all);
    }
    tr_record_drop(config);
    return sound;
}

/* ---- Messages ------------------------------------------------------------*/

static bool elect(const ProtobufCMessage *message, struct tr_message *m)
{
    const Traftpb__ElectReq *pb = (const Traftpb__ElectReq *)message;
    m->ballot = ballot(pb->candidate);
    m->committer = ballot(pb->committer);
    m->cluster_id = pb->clusterid;
    m->pre = pb->pre;
    m->from = m->ballot.id;
    m->to = pb->to;
    return set(pb->accepted, &m->accepted);
}

static bool need(int32_t from, enum tr_need *to)
{
    *to = (enum tr_need)from;
    return from >= TR_NEED_NOTHING && from <= TR_NEED_PREFIX;
}

static bool elect_reply(const ProtobufCMessage *message, struct tr_message *m)
{
    const Traftpb__ElectReply *pb = (const Traftpb__ElectReply *)message;
    m->ballot = ballot(pb->candidate);
    m->voted_for = ballot(pb->votedfor);
    m->committer = ballot(pb->committer);
    m->cluster_id = pb->clusterid;
    m->pre = pb->pre;
    m->ok = pb->ok;
    m->from = pb->id;
    m->to = m->ballot.id;
    return need(pb->need, &m->need) && set(pb->accepted, &m->accepted) &&
           set(pb->committed, &m->committed) &&
           records(pb->logs, pb->n_logs, &m->records);
}

static bool forward(const ProtobufCMessage *message, struct tr_message *m)
{
    const Traftpb__LogForwardReq *pb = (const Traftpb__LogForwardReq *)message;
    m->ballot = ballot(pb->committer);
    m->sync_end = pb->syncend;
    m->log_offset = pb->logoffset;
    m->config_end = pb->configseq1;
    m->sent_at = pb->sentat;
    m->cluster_id = pb->clusterid;
    m->from = m->ballot.id;
    m->to = pb->to;
    return pb->syncend >= 0 && pb->logoffset >= 0 && pb->configseq1 >= 0 &&
           set(pb->committed, &m->committed) &&
           records(pb->logs, pb->n_logs, &m->records);
}

static bool forward_reply(const ProtobufCMessage *message, struct tr_message *m)
{
    const Traftpb__LogForwardReply *pb =
        (const Traftpb__LogForwardReply *)message;
    m->ballot = ballot(pb->ballot);
    m->voted_for = ballot(pb->votedfor);
    m->committer = ballot(pb->committer);
    m->cluster_id = pb->clusterid;
    m->ok = pb->ok;
    m->part_at = pb->chunk;
    m->sent_at = pb->sentat;
    m->from = pb->from;
    m->to = pb->to;
    return pb->chunk >= 0 && need(pb->need, &m->need) &&
           set(pb->accepted, &m->accepted) && set(pb->committed, &m->committed);
}

static bool install(const ProtobufCMessage *message, struct tr_message *m)
{
    const Traftpb__InstallSnapshotReq *pb =
        (const Traftpb__InstallSnapshotReq *)message;
    m->ballot = ballot(pb->committer);
    m->cluster_id = pb->clusterid;
    m->part_at = pb->chunk;
    m->last = pb->done;
    m->sent_at = pb->sentat;
    m->from = pb->from;
    m->to = pb->to;
    return pb->chunk >= 0 && snapshot(pb->snapshot, &m->snapshot);
}

bool tr_wire_decode(enum tr_message_type type, struct bytes bytes,
                    struct tr_message *message)
{
    static const struct {
        const ProtobufCMessageDescriptor *form;
        bool (*take)(const ProtobufCMessage *, struct tr_message *);
    } types[] = {
        [TR_ELECT] = {&traftpb__elect_req__descriptor, elect},
        [TR_ELECT_REPLY] = {&traftpb__elect_reply__descriptor, elect_reply},
        [TR_FORWARD] = {&traftpb__log_forward_req__descriptor, forward},
        [TR_FORWARD_REPLY] = {&traftpb__log_forward_reply__descriptor,
                              forward_reply},
        [TR_SNAPSHOT] = {&traftpb__install_snapshot_req__descriptor, install},
        [TR_SNAPSHOT_REPLY] = {&traftpb__log_forward_reply__descriptor,
                               forward_reply},
    };
    *message = (struct tr_message){.type = type};
    if ((size_t)type >= sizeof types / sizeof types[0] ||
        bytes.size > TR_WIRE_MAX) {
        return false;
    }
    ProtobufCMessage *pb = unpack(types[type].form, bytes);
    bool sound = pb && types[type].take(pb, message);
    protobuf_c_message_free_unpacked(pb, NULL);
    if (!sound) {
        tr_message_release(message);
    }
    return sound;
}

/* ---- Saved states --------------------------------------------------------*/

/* A saved state is all that was written, in this order, as one change. */
static bool take_saved(const Traftpb__Node *pb, struct tr_change *all)
{
    if (pb->n_status != 1 || !pb->status[0]->value || pb->logoffset < 0 ||
        pb->logoffset > INT64_MAX / 2) {
        return false;
    }
    const Traftpb__ReplicaStatus *status = pb->status[0]->value;
    all->voted_for = ballot(status->votedfor);
    all->committer = ballot(status->committer);
    all->log_offset = pb->logoffset;
    bool sound = set(status->committed, &all->committed) &&
                 (!pb->snapshot || snapshot(pb->snapshot, &all->snapshot)) &&
                 records(pb->logs, pb->n_logs, &all->records);

    /* Each slot takes memory, so a damaged one must not be far from all others.
     * An earlier part may have slots that were purged later. */
    int64_t end = all->log_offset + TB_SPAN + TR_REACH * (int64_t)pb->n_logs;
    int64_t reach = tb_first_hole(&all->committed) + TB_SPAN / 2;
    for (size_t i = 0; i < all->records.count; i++) {
        int64_t slot = all->records.at[i]->slot;
        sound = sound && slot >= 0 && slot < end && slot < reach;
    }
    return sound;
}

bool tr_wire_decode_saved(struct bytes bytes, struct tr_saved *saved)
{
    *saved = (struct tr_saved){0};
    struct tr_change all = {0};
    ProtobufCMessage *pb = unpack(&traftpb__node__descriptor, bytes);
    bool sound = pb && take_saved((const Traftpb__Node *)pb, &all);
    protobuf_c_message_free_unpacked(pb, NULL);
    if (sound) {
        tr_saved_write(saved, &all);
        sound = tr_saved_check(saved);
    }
    if (!sound) {
        tr_saved_release(saved);
    }
    tr_change_release(&all);
    return sound;
}
