/* rows.c - fills a sheet from a tape.
 * Layer: tester/debug/view. See rows.h.
 *
 * A message is dull unless a server changes right after its request or reply
 * has arrived, or it is the first of its kind that is refused, or that carries
 * a command or a bid for votes. Without Raft, a new reply counts. No name of a
 * method counts. */
#include "tester/debug/view/rows.h"

#include <stdlib.h>
#include <string.h>

#include "lincheck/explain.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/steps.h"
#include "tester/cluster/oracle/command.h"
#include "tester/cluster/oracle/oracle_members.h"
#include "tester/debug/view/callers.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/links.h"

enum { SOON_US = 150 }; /* less than a message takes; as in model.js */
enum { HEARD = 4 };

/* A loop can log gigabytes, which a tape compresses but a sheet does not. */
enum { LOG_BYTES = 64 << 20, LOG_ROW_BYTES = 200 };

struct server {
    int64_t gid; /* 0: its group holds no shards */
    struct known_state state;
    struct saved_entries log;
    struct bytes saved; /* owned */
    int64_t snapshot;
    struct row *heard[HEARD]; /* the last messages that have arrived, */
    int64_t heard_at[HEARD];  /* and when */
    unsigned heard_count;
};

struct reader {
    struct contents *contents;
    struct view_sheet *sheet;
    struct lin_history *history;
    int64_t stamp; /* its last time */
    int count;
    struct server servers[VIEW_SERVERS_MAX];
    struct map *messages, *submits; /* rows, by the number of the call */
    struct map *ops, *pieces, *snapshots, *seen;
    struct view_links links;
    struct callers callers;
    size_t log_bytes;
    bool without_raft, only_strikes, in_premise;
    /* Of the event that is read: */
    int64_t now;
    int lane;
    struct server *server; /* NULL: it is at none */
};

static struct row *add(struct reader *in, struct row row)
{
    row.at = in->now;
    row.lane = in->lane;
    return sheet_add(in->sheet, row);
}

/* ---- Messages ------------------------------------------------------------*/

static void hear(struct reader *in, struct row *message)
{
    if (in->server) {
        unsigned at = in->server->heard_count++ % HEARD;
        in->server->heard[at] = message;
        in->server->heard_at[at] = in->now;
    }
}

static void show(struct row *message)
{
    message->rank = message->rank < RANK_MESSAGE ? message->rank : RANK_MESSAGE;
}

static void note_change(struct reader *in)
{
    for (int i = 0; i < HEARD && in->server->heard[i]; i++) {
        if (in->now - in->server->heard_at[i] <= SOON_US) {
            show(in->server->heard[i]);
        }
    }
}

static void show_once(struct reader *in, struct row *row)
{
    int64_t kind[] = {row->lane, row->number[TO], (int64_t)row->item[1]->number,
                      !row->item[2]      ? 0
                      : in->without_raft ? (int64_t)row->item[2]->number
                                         : 1};
    bool *seen = map_at(&in->seen, KEY(kind), sizeof(*seen));
    if (!*seen) {
        show(row);
    }
    *seen = true;
}

/* Without a reply to tell them apart, a message of a course's protocol is news
 * when it first arrives with this method and content. */
static void show_first_arrival(struct reader *in, struct row *row)
{
    int64_t kind[] = {row->lane, row->number[TO], (int64_t)row->item[1]->number,
                      -1 - (int64_t)row->item[0]->number};
    bool *seen = map_at(&in->seen, KEY(kind), sizeof(*seen));
    if (!*seen) {
        show(row);
    }
    *seen = true;
}

static struct row *read_request(struct reader *in,
                                const struct labrpc_event *rpc)
{
    struct content request = contents_message(in->contents, rpc);
    struct row *row = add(
        in,
        (struct row){.kind = ROW_MESSAGE,
                     .rank = RANK_DULL,
                     .item = {sheet_text(in->sheet, rpc->method), request.item},
                     .number = {[TO] = rpc->to, [WHY] = rpc->why}});
    row->lane = rpc->from;
    if (request.has_command ||
        (in->server && in->server->state.now.role != LAB_LEADER)) {
        show_once(in, row);
    }
    return row;
}

static bool is_transfer(const struct reader *in, const struct row *message)
{
    int64_t from = message->lane;
    return in->server && in->server->gid > 0 && from >= 0 && from < in->count &&
           in->servers[from].gid != in->server->gid;
}

static void read_rpc(struct reader *in, const struct labrpc_event *rpc)
{
    struct row **known = map_at(&in->messages, KEY(rpc->call), sizeof(*known));
    if (rpc->what == LABRPC_SENT) {
        *known = read_request(in, rpc);
    }
    struct row *row = *known;
    if (!row) {
        return;
    }
    int64_t since = in->now - row->at + 1;
    if (rpc->what == LABRPC_DELIVERED) {
        if (row->number[ARRIVED]) { /* a copy, whose reply nobody awaits */
            row = sheet_add(in->sheet,
                            (struct row){.kind = ROW_MESSAGE,
                                         .rank = RANK_DULL,
                                         .at = row->at,
                                         .lane = row->lane,
                                         .item = {row->item[0], row->item[1]},
                                         .number = {rpc->to}});
        }
        row->number[ARRIVED] = since;
        hear(in, row);
        if (in->without_raft && !rpc->awaited && row == *known) {
            show_first_arrival(in, row);
        }
    } else if (rpc->what == LABRPC_ANSWERED && rpc->awaited) {
        struct content reply = contents_message(in->contents, rpc);
        row->number[ANSWERED] = since;
        row->item[2] = reply.item;
        if (row->lane < in->count && (reply.says_no || in->without_raft)) {
            show_once(in, row);
        } else if ((row->lane >= in->count || is_transfer(in, row)) &&
                   !reply.says_no) {
            show(row); /* the answer for a clerk or group */
        }
    } else if (rpc->what == LABRPC_RETURNED) {
        row->number[RETURNED] = since;
        hear(in, row);
    } else if (rpc->what == LABRPC_FAILED) {
        row->number[WHY] = rpc->why;
    }
}

/* ---- Servers -------------------------------------------------------------*/

static void read_state(struct reader *in, const struct event *event)
{
    struct known_state *state = &in->server->state, old = *state;
    const struct lab_state_report *now = &state->now;
    if (!facts_state(state, event)) {
        return;
    }
    bool same =
        old.any && old.now.role == now->role && old.now.term == now->term;
    add(in,
        (struct row){.kind = ROW_STATE,
                     .rank = same ? RANK_DATA : RANK_OUTLINE,
                     .number = {now->role, (int64_t)now->term,
                                (int64_t)(now->commit_index + state->reported),
                                (int64_t)now->last_index}});
    note_change(in);
}

/* Keep the state. Is it another one? Many Rafts save at every heartbeat. */
static bool keep_state(struct bytes *saved, const struct persister_event *save)
{
    size_t size = save->state.size;
    size_t same = save->same < saved->size ? save->same : saved->size;
    const uint8_t *end = save->state.data + same;
    saved->data = lab_xrealloc(saved->data, size + 1);
    bool is_new = size != saved->size ||
                  memcmp(saved->data + same, end, size - same) != 0;
    memcpy(saved->data + same, end, size - same);
    saved->size = size;
    return is_new;
}

static void read_save(struct reader *in, const struct persister_event *save)
{
    int64_t before = in->server->snapshot;
    if (save->has_snapshot) {
        const int64_t *index = map_find(in->snapshots, save->snapshot);
        in->server->snapshot = index ? *index : 0;
    }
    add(in, (struct row){
                .kind = ROW_SAVE,
                .rank = RANK_DATA,
                .item = {contents_log(in->contents, &in->server->log, save)},
                .number = {(int64_t)save->state.size, in->server->snapshot}});
    if (keep_state(&in->server->saved, save) ||
        in->server->snapshot != before) {
        note_change(in);
    }
}

static void read_apply(struct reader *in, const struct apply_msg *msg)
{
    add(in, (struct row){.kind = ROW_APPLY,
                         .rank = RANK_DATA,
                         .number = {contents_command(in->contents, msg->bytes),
                                    (int64_t)msg->index, (int64_t)msg->term,
                                    msg->is_snapshot}});
    note_change(in);
}

/* Name the operation in a command, if the request of just one clerk has reached
 * the server at that instant. */
static void name_submit(struct reader *in, struct row *row,
                        struct bytes command)
{
    const struct row *asking = NULL;
    for (int i = 0; i < HEARD && in->server->heard[i]; i++) {
        const struct row *heard = in->server->heard[i];
        if (heard->lane >= in->count && !heard->number[ANSWERED] &&
            in->now - in->server->heard_at[i] <= SOON_US) {
            if (asking) {
                return;
            }
            asking = heard;
        }
    }
    if (asking) {
        callers_name(&in->callers, asking->lane, command, row);
    }
}

/* The row stands at the call, before the messages that it causes. */
static void read_submit(struct reader *in, const struct event *event)
{
    const struct event_call *call = &event->call;
    struct row **row = map_at(&in->submits, KEY(call->number), sizeof(*row));
    if (event->kind == EVENT_CALL) {
        *row = add(in, (struct row){.kind = ROW_SUBMIT,
                                    .rank = RANK_DATA,
                                    .number = {contents_submit(in->contents,
                                                               call->value)}});
        name_submit(in, *row, call->value);
        struct command command;
        struct raft_members to;
        if (command_unpack(call->value, &command) &&
            change_of_value(command.value, &to)) {
            (*row)->number[3] = (int64_t)(to.voters | to.learners << 8);
        }
    } else if (*row && call->yes) {
        (*row)->number[1] = (int64_t)call->index;
        (*row)->number[2] = (int64_t)call->term;
        contents_place(in->contents, (*row)->number[0], call->term,
                       call->index);
    } else if (*row) {
        (*row)->rank = RANK_DULL;
    }
}

/* A step that has a sentence. */
static void add_told(struct reader *in, enum rank rank,
                     const struct step_type *type, struct step_facts facts)
{
    char words[VIEW_WORDS_BYTES] = "";
    step_say(&(struct text){words, words + sizeof(words)}, type, &facts);
    add(in, (struct row){.kind = ROW_FAULT,
                         .rank = rank,
                         .item = {sheet_text(in->sheet, type->name),
                                  sheet_text(in->sheet, words)},
                         .number = {facts.args[0], true}});
}

static void read_log(struct reader *in, const struct event *event)
{
    if (in->log_bytes > LOG_BYTES) {
        in->sheet->unread++;
        return;
    }
    in->log_bytes += LOG_ROW_BYTES + strlen(event->log.text);
    struct view_item *topic = sheet_text(in->sheet, event->log.topic);
    add(in,
        (struct row){.kind = ROW_LOG,
                     .rank = RANK_DULL,
                     .item = {topic, sheet_text(in->sheet, event->log.text)}});
}

static void read_at_server(struct reader *in, const struct event *event)
{
    read_state(in, event);
    if (event->kind == EVENT_SAVE) {
        read_save(in, event->save);
    } else if (event->kind == EVENT_APPLY && event->apply.what != APPLY_PUT) {
        read_apply(in, event->apply.msg);
    } else if (facts_calls(event, "raft_start")) {
        read_submit(in, event);
    } else if (event->kind == EVENT_CALL &&
               facts_calls(event, "raft_snapshot")) {
        int64_t *index =
            map_at(&in->snapshots, event->call.value, sizeof(*index));
        *index = (int64_t)event->call.index;
        add(in, (struct row){.kind = ROW_SNAPSHOT,
                             .rank = RANK_DATA,
                             .number = {*index}});
    } else if (event->kind == EVENT_CALL
                   ? facts_calls(event, "raft_transfer")
                   : facts_calls(event, "raft_read") && event->call.yes) {
        /* A transfer when it begins, and a read when it succeeds. */
        int64_t index = (int64_t)event->call.index;
        add_told(
            in, RANK_DATA, step_type_of(event->call.function),
            (struct step_facts){.server = in->lane, .args = {index, index}});
    } else if (event->kind == EVENT_LOG) {
        read_log(in, event);
    }
}

/* ---- The test ------------------------------------------------------------*/

static void read_fault(struct reader *in, const struct event *event)
{
    char words[VIEW_WORDS_BYTES];
    bool stalls = event->kind == EVENT_STALL;
    struct row row = {.kind = ROW_FAULT,
                      .rank = stalls ? RANK_DULL : RANK_OUTLINE};
    const struct step_type *type = step_type_of(stalls ? "" : event->step.name);
    if (type->kind == STEP_SET_CLOCK && in->sheet->has_clocks) {
        add(in, (struct row){.kind = ROW_CLOCK,
                             .number = {event->step.args[0].value,
                                        event->step.args[1].value}});
    }
    /* In a scenario, a delay belongs to the step "run", which is told. */
    in->only_strikes |= type->kind == STEP_ONLY_PINNED_FAULTS;
    /* A rate in thousandths is a drift, and so a fault rather than steering. */
    bool drifts =
        type->kind == STEP_SET_CLOCK && event->step.args[1].value == 1000;
    if (((type->traits & STEERS) && !drifts) || type->kind == STEP_EXPECT ||
        (in->in_premise && !(type->traits & UNSETTLES)) ||
        (in->only_strikes && (type->kind == STEP_DISTURB_MESSAGES ||
                              type->kind == STEP_SET_LATE)) ||
        (in->links.in_scenario && !stalls &&
         strcmp(event->step.name, "set_slow") == 0)) {
        return;
    }
    if (type->sentence) {
        add_told(in, row.rank, type,
                 step_facts_of(event->server, event->step.args));
        return;
    }
    facts_words(event, words);
    row.item[0] = sheet_text(in->sheet, stalls ? "stall" : event->step.name);
    row.item[1] = sheet_text(in->sheet, words);
    if (!stalls && event->step.args[0].name) {
        row.number[0] = event->step.args[0].value;
    }
    add(in, row);
}

/* Most writes end at once, and their saves tell enough. */
static void read_write(struct reader *in, const struct event *event)
{
    const struct step_type *type = step_type_of(event->step.name);
    struct step_facts facts = step_facts_of(event->server, event->step.args);
    if (type->sentence &&
        (type->kind != STEP_WRITE_BEGINS || facts.args[0] > 0)) {
        add_told(in, RANK_DATA, type, facts);
    }
}

/* An append of kvsrv returns the old value, which the model knows only of a
 * get. Add one with the same times, as operation.c does. */
static void add_sight(struct lin_history *history, size_t append,
                      const struct event_call *call, struct bytes piece)
{
    struct bytes both = {lab_xmalloc(call->value.size + piece.size),
                         call->value.size + piece.size};
    struct lin_request get = {.client = (uint32_t)call->client,
                              .function = LIN_READ,
                              .key = call->key};
    struct lin_response response = {.value = &both};
    memcpy(mempcpy(both.data, call->value.data, call->value.size), piece.data,
           piece.size);
    lin_op_times(history, append, &get.at, &response.at);
    lin_return(history, lin_call(history, &get), &response);
    bytes_free(&both);
}

static void read_op(struct reader *in, const struct event *event,
                    enum lin_function function)
{
    const struct event_call *call = &event->call;
    bool versioned = facts_versioned(event);
    const struct lin_model *model = versioned ? &lin_versioned : &lin_kv;
    in->history = in->history ? in->history : lin_history_new(model);
    lin_set_client_word(in->history, "clerk");
    if (lin_history_model(in->history) != model) {
        return;
    }
    /* Times rise strictly, as in tester/cluster/harness/clients/operation.c:
     * operations with equal ones would overlap. The mask leaves room for that
     * on any tape.
     */
    int64_t at = (int64_t)(event->at & (INT64_MAX / 2));
    at = in->stamp = at > in->stamp ? at : in->stamp + 1;
    struct {
        size_t number;
        bool open, reads;
    } *op = map_at(&in->ops, KEY(call->number), sizeof(*op));
    struct bytes piece =
        map_keep(&in->pieces, KEY(call->number),
                 function == LIN_APPEND ? call->value : bytes_of_text(""));
    if (event->kind == EVENT_CALL) {
        op->open = true;
        op->reads = function == LIN_READ;
        op->number = lin_call(
            in->history,
            &(struct lin_request){.at = at,
                                  .client = (uint32_t)call->client,
                                  .function = function,
                                  .key = call->key,
                                  .version = versioned ? call->index : 0,
                                  .value = op->reads ? NULL : &call->value});
    } else if (op->open) {
        op->open = false;
        enum lin_outcome outcome =
            versioned && !op->reads ? status_outcome(call->status) : LIN_OK;
        lin_return(
            in->history, op->number,
            &(struct lin_response){.at = at,
                                   .outcome = outcome,
                                   .version = versioned ? call->index : 0,
                                   .value = op->reads ? &call->value : NULL});
        if (outcome != LIN_OK) {
            lin_name_response(in->history, op->number,
                              status_name(call->status));
        }
        if (piece.size > 0 && call->value.size > 0) {
            add_sight(in->history, op->number, call, piece);
        }
    }
}

static void read_held(struct reader *in, const struct step_arg *args)
{
    uint64_t call = (uint64_t)args[0].value;
    struct row *const *message = map_find(in->messages, KEY(call));
    if (message && *message) {
        const struct row *sent = *message;
        add(in,
            (struct row){.kind = ROW_HELD,
                         .item = {sent->item[0], sent->item[1], sent->item[2]},
                         .number = {sent->number[TO], args[1].value != 0,
                                    in->now - sent->at}})
            ->lane = sent->lane;
    }
}

/* A message that a shrunk run has struck, or that a test holds, is an outline.
 */
static void read_struck(struct reader *in, const struct event_step *step)
{
    for (const struct step_arg *arg = step->args; arg->name; arg++) {
        struct row **row = map_find(in->messages, KEY(arg->value));
        if (row && *row && strcmp(arg->name, "call") == 0) {
            (*row)->rank = RANK_OUTLINE;
        }
    }
}

static void read_thread(struct reader *in, const struct event_step *step)
{
    const struct step_arg *args = step->args;
    struct row row = {.kind = ROW_STEP};
    int count = 0;
    for (; count < ROW_NUMBERS && args[count].name; count++) {
        row.number[count] = args[count].value;
    }
    if (count == 1 && strcmp(step->name, "scenario_step") == 0) {
        add(in, row);
    } else if (strcmp(step->name, in->only_strikes ? "struck" : "trapped") ==
               0) {
        read_struck(in, step);
    } else if (strcmp(step->name, "premise") == 0) {
        in->in_premise = true;
        add_told(in, RANK_OUTLINE,
                 &(struct step_type){.name = "premise",
                                     .sentence = "all faults end"},
                 (struct step_facts){.server = -1});
    } else if (strcmp(step->name, "without_raft") == 0) {
        in->without_raft = !in->servers[in->count > 0 ? in->count - 1 : 0].gid;
    } else if (count == 2 && strcmp(step->name, "held") == 0) {
        read_held(in, args);
    } else if (count == 1 && args[0].text &&
               strcmp(step->name, "step_end") == 0) {
        add(in, (struct row){.kind = ROW_STEP_END,
                             .item = {sheet_text(in->sheet, args[0].text)}});
    } else if (count == 3 && strcmp(step->name, "group") == 0) {
        row.kind = ROW_GROUP;
        in->callers.has_groups = true;
        add(in, row);
        /* Groups come in the order of their servers. */
        for (int64_t i = args[1].value; i >= 0 && i < in->count; i++) {
            in->servers[i].gid = args[0].value;
        }
    } else if (count == 2 && args[1].text &&
               strcmp(step->name, "configuration") == 0) {
        in->sheet->focus = in->now;
        add(in, (struct row){.kind = ROW_CONFIG,
                             .item = {sheet_text(in->sheet, args[1].text)},
                             .number = {args[0].value}});
    }
}

static void read_event(struct reader *in, const struct event *event)
{
    enum lin_function function;
    links_read(&in->links, in->sheet, in->count, event);
    callers_read(&in->callers, event);
    if (event->kind == EVENT_RPC) {
        read_rpc(in, event->rpc);
    } else if (event->kind == EVENT_STALL || event->kind == EVENT_STEP) {
        read_fault(in, event);
    } else if (event->kind == EVENT_THREAD && event->server >= 0) {
        read_write(in, event);
    } else if (event->kind == EVENT_THREAD) {
        read_thread(in, &event->step);
    } else if (facts_clerk(event, &function)) {
        read_op(in, event, function);
    }
    if (in->server) {
        read_at_server(in, event);
    }
}

struct lin_history *rows_of_tape(struct contents *contents, struct tape *tape)
{
    struct reader in = {
        .contents = contents,
        .sheet = contents->sheet,
        .count = facts_servers(tape),
        .callers = {.sheet = contents->sheet, .servers = facts_servers(tape)}};
    const char *scenario = tape_head(tape)->scenario;
    in.links.in_scenario = scenario && scenario[0] != '\0';
    for (const struct event *event; (event = tape_next(tape));) {
        in.now = (int64_t)(event->at / SIM_US);
        in.lane = facts_host(event, in.count);
        in.server =
            in.lane >= 0 && in.lane < in.count ? &in.servers[in.lane] : NULL;
        read_event(&in, event);
    }
    for (int i = 0; i < in.count; i++) {
        free(in.servers[i].log.entries);
        free(in.servers[i].saved.data);
    }
    map_free(&in.messages);
    map_free(&in.submits);
    map_free(&in.ops);
    map_free(&in.pieces);
    map_free(&in.snapshots);
    map_free(&in.seen);
    callers_release(&in.callers);
    return in.history ? in.history : lin_history_new(&lin_kv);
}
