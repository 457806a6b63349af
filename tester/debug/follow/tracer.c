/* tracer.c - records the turns of a service as a trace.
 * Layer: tester/debug/follow. See tracer.h.
 *
 * Whenever a thread that has run the service's code stops, the state of its
 * server is compared. A turn in focus is compared at each of its moves, which
 * gives each change its line. */
#include "tester/debug/follow/tracer.h"

#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sim/probe.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/debug/follow/messages.h"
#include "tester/debug/variables/emit.h"
#include "tester/debug/variables/shadow.h"
#include "tester/util/number_map.h"
#include "tester/util/occurrences.h"
#include "tester/util/text.h"

enum {
    CALLERS_MAX = 24,
    BLOCK_SLOTS = 1 << 12,
    MOVES_MAX = 40000,        /* of one turn */
    WORK_MAX = 100000000,     /* of all looks, in variables */
    FOCUS_WORK_MAX = 2000000, /* of the looks at the moves of one turn */
};

struct thread {
    int host;
    bool is_raft;            /* it runs no code of the service */
    uint32_t creator, spawn; /* the turn that has created it, and its record */
    int in_raft;             /* open calls of raftapi.h */
    uint32_t turn; /* 0: it has waited, and its next move begins one */
    uint32_t last; /* turn */
    uint32_t sent; /* the call for which it waits */
    enum turn_cause kind;
    bool has_run, is_focus; /* since the last look; its turn */
    uint32_t breadth, moves;
    size_t work, depth;
    uintptr_t callers[CALLERS_MAX];
};

static struct {
    struct tracer_plan plan;
    struct sought sought;
    uint64_t events, work;
    bool is_on;
    struct number_map threads, origins;
    struct thread *running;
    uint32_t turn_count, life_count, spawn_count;
    uint32_t writer; /* the turn of the changes that are found */
    struct life {
        uint64_t number; /* in the harness */
        uint32_t in_trace, make;
        bool is_seen; /* its state has been looked at */
    } lives[LAB_SERVERS_MAX];
    uint32_t blocks[BLOCK_SLOTS]; /* the turn that ran each block last */
} now;

/* The turn that has started an entry or made a snapshot; 0: it is not known. */
static uint32_t *origin_of(uint64_t key)
{
    return number_map_get(&now.origins, key, sizeof(uint32_t));
}

static bool has(struct bytes bytes, const struct needle *needle)
{
    return occurrences(bytes, bytes_of(needle->data, needle->size)) > 0;
}

/* NULL: the host is a clerk. */
static const struct server *server_of(int host)
{
    return host < lab_running()->count ? lab_server(lab_running(), host) : NULL;
}

/* The test would go on to end its servers, which may take long. */
static _Noreturn void leave(void)
{
    for (;;) {
        syscall(SYS_exit_group, 0);
    }
}

/* ---- Lives and turns -----------------------------------------------------*/

static struct life *life_of(const struct server *server)
{
    struct life *life = &now.lives[server->index];
    if (life->in_trace == 0 || life->number != server->life) {
        *life = (struct life){server->life, ++now.life_count, 0, false};
        EMIT(JOURNAL_LIFE, (uint64_t)server->index,
             (uint64_t)server->group->index, (uint64_t)server->group->gid,
             server->group->role);
    }
    return life;
}

static struct author author(void)
{
    return (struct author){.turn = now.writer};
}

/* The state is not known until the make function has returned, and all that is
 * found then counts as its work. */
static size_t look(const struct thread *thread)
{
    const struct server *server = server_of(thread->host);
    if (!server || (!server->kv && !server->rsm)) {
        return 0;
    }
    struct life *life = life_of(server);
    now.writer = life->is_seen ? thread->turn : life->make;
    emit_time(sim_now());
    size_t work = shadow_look(server->index, life->in_trace, true);
    life->is_seen = true;
    now.work += work;
    if (now.work > WORK_MAX) {
        leave();
    }
    return work;
}

/* Why a turn begins. */
struct occasion {
    enum turn_cause kind;
    uint32_t call, origin;
    uint64_t index;
    bool has_value;
};

static void begin_turn(struct thread *thread, struct occasion occasion)
{
    const struct server *server = server_of(thread->host);
    struct life *life = server ? life_of(server) : NULL;
    if (life && !life->is_seen) {
        look(thread);
    }
    uint32_t name = emit_text(sim_thread_name());
    emit_time(sim_now());
    EMIT(JOURNAL_TURN, (uint64_t)thread->host, life ? life->in_trace : 0,
         occasion.kind, name, occasion.call, occasion.index, occasion.origin,
         thread->last, occasion.has_value);
    thread->turn = thread->last = ++now.turn_count;
    thread->kind = occasion.kind;
    thread->sent = thread->breadth = thread->moves = 0;
    thread->work = 0;
    thread->is_focus = false;
    if (life && occasion.kind == TURN_MAKE) {
        life->make = thread->turn;
    }
    for (size_t i = 0; i < now.plan.focus.count; i++) {
        thread->is_focus |= now.plan.focus.turns[i] == thread->turn;
    }
    for (size_t i = 0; thread->is_focus && i < thread->depth && i < CALLERS_MAX;
         i++) {
        EMIT(JOURNAL_MOVE, thread->turn, MOVE_FRAME,
             sim_probe_offset(thread->callers[i]), 0);
    }
}

/* Within a group, a snapshot is known by its content, and an entry also by its
 * index and term. */
static uint64_t key_of(const struct server *server, uint64_t index,
                       uint64_t term, struct bytes content)
{
    return hash_or_zero(content) + (index + (term << 32)) * LAB_SERVERS_MAX +
           (uint64_t)server->group->index;
}

static struct occasion occasion_of(const struct thread *thread)
{
    const struct server *server = server_of(thread->host);
    uint64_t served =
        thread->last == 0 ? labrpc_any_served_here(lab_running()->net) : 0;
    if (served > 0) {
        return (struct occasion){.kind = TURN_HANDLER,
                                 .call = emit_call(served)};
    }
    if (!server || thread->last > 0 ||
        !text_ends_with(sim_thread_name(), JOURNAL_MAKER)) {
        bool is_first = thread->last == 0;
        return (struct occasion){TURN_THREAD, thread->sent,
                                 is_first ? thread->creator : 0,
                                 is_first ? thread->spawn : 0, false};
    }
    struct bytes saved = persister_borrow_snapshot(server->persister);
    return (struct occasion){.kind = TURN_MAKE,
                             .origin = *origin_of(key_of(server, 0, 0, saved)),
                             .has_value = has(saved, &now.plan.survey->value)};
}

static struct thread *thread_here(void)
{
    struct thread *thread = number_map_find(&now.threads, sim_thread_id());
    if (!thread) {
        const char *method = labrpc_method_served(lab_running()->net);
        thread = lab_xcalloc(1, sizeof(*thread));
        thread->is_raft = method ? is_of_raft(method)
                                 : strstr(sim_thread_name(), "/raft_") != NULL;
        number_map_add(&now.threads, sim_thread_id(), thread);
    }
    thread->host = sim_server();
    return thread;
}

/* The thread that runs, within a turn; NULL: it is none of the service. */
static struct thread *in_turn(void)
{
    struct thread *thread = sim_server() >= 0
                                ? number_map_find(&now.threads, sim_thread_id())
                                : NULL;
    if (!now.is_on || !thread || thread->is_raft) {
        return NULL;
    }
    thread->host = sim_server();
    if (thread->turn == 0) {
        begin_turn(thread, occasion_of(thread));
    }
    return thread;
}

/* ---- Hooks ---------------------------------------------------------------*/

static void catch_up(struct thread *thread)
{
    if (thread->has_run) {
        look(thread);
        uint32_t name = emit_text(sim_thread_name());
        EMIT(JOURNAL_PAUSE, thread->turn, thread->breadth, name);
    }
    thread->has_run = false;
}

static void on_pause(enum sim_pause why)
{
    struct thread *thread = number_map_find(&now.threads, sim_thread_id());
    now.running = NULL;
    if (!thread || thread->turn == 0) {
        return;
    }
    catch_up(thread);
    if (why == SIM_WAITS && thread->kind == TURN_THREAD && !thread->in_raft) {
        thread->turn = 0;
    }
}

static void on_spawn(uint64_t id)
{
    const struct thread *creator = thread_here();
    struct thread *thread = lab_xcalloc(1, sizeof(*thread));
    thread->is_raft = creator->is_raft || creator->in_raft > 0;
    if (!thread->is_raft && creator->turn > 0) {
        EMIT(JOURNAL_SPAWN, creator->turn);
        thread->creator = creator->turn;
        thread->spawn = ++now.spawn_count;
    }
    number_map_add(&now.threads, id, thread);
}

static void record_move(struct thread *thread, enum sim_move move, uintptr_t pc,
                        const void *address)
{
    bool is_server = server_of(thread->host) != NULL;
    if (thread->moves++ >= MOVES_MAX) {
        return;
    }
    if (thread->work < FOCUS_WORK_MAX) {
        thread->work += look(thread);
    }
    EMIT(JOURNAL_MOVE, thread->turn, move, sim_probe_offset(pc),
         move == SIM_LOADS && is_server && now.lives[thread->host].is_seen
             ? shadow_cell_at(thread->host, address)
             : 0);
}

static void on_move(enum sim_move move, uintptr_t pc, const void *address,
                    size_t size)
{
    struct thread *thread = now.running ? now.running : thread_here();
    (void)size;
    now.running = thread;
    /* What a Raft writes at file scope would pass for the work of a turn. */
    if (thread->is_raft && move == SIM_STORES && server_of(sim_server())) {
        shadow_ignore(sim_server(), address);
    }
    if (thread->is_raft || thread->in_raft > 0) {
        return;
    }
    if (thread->turn > 0 || (now.is_on && in_turn())) {
        thread->has_run = true;
        if (move == SIM_BRANCHES) {
            /* Plug-ins are mapped at page boundaries. */
            uint32_t *block = &now.blocks[pc % BLOCK_SLOTS];
            thread->breadth += *block != thread->turn;
            *block = thread->turn;
        }
        if (thread->is_focus) {
            record_move(thread, move, pc, address);
        }
    }
    if (move == SIM_CALLS && thread->depth++ < CALLERS_MAX) {
        thread->callers[thread->depth - 1] = pc;
    }
    thread->depth -= move == SIM_RETURNS && thread->depth > 0;
}

/* ---- Events --------------------------------------------------------------*/

/* The member in which this method has numbers like the subject, or NULL. */
static const struct member *numbered_member(const char *method,
                                            const struct members *members)
{
    const struct survey *survey = now.plan.survey;
    for (size_t i = 0; i < SURVEY_MEMBERS; i++) {
        for (size_t k = 0; k < members->count &&
                           strcmp(survey->members[i].method, method) == 0;
             k++) {
            if (strcmp(survey->members[i].member, members->at[k].name) == 0) {
                return &members->at[k];
            }
        }
    }
    return NULL;
}

static bool is_about_subject(const struct members *members,
                             const struct member *numbered)
{
    const struct subject *subject = &now.plan.survey->subject;
    for (size_t i = 0; i < members->count && subject->kind == SUBJECT_TEXT;
         i++) {
        if (is_string(&members->at[i]) &&
            bytes_equal(members->at[i].bytes, bytes_of_text(subject->text))) {
            return true;
        }
    }
    return numbered && (int64_t)numbered->number == subject->number;
}

static void emit_request(const struct labrpc_event *rpc,
                         const struct members *members,
                         struct journal_call call)
{
    const char *dot = strchr(rpc->method, '.');
    const struct member *numbered = numbered_member(rpc->method, members);
    call.method = emit_text(dot ? dot + 1 : rpc->method);
    call.digest = hash_or_zero(rpc->content);
    call.number = numbered ? (int64_t)numbered->number : 0;
    call.flags |=
        (numbered ? CALL_HAS_NUMBER : 0U) |
        (has(rpc->content, &now.plan.survey->key) ? CALL_HAS_KEY : 0U) |
        (is_about_subject(members, numbered) ? CALL_IS_ABOUT : 0U) |
        (rpc->call & LABRPC_DIRECT ? CALL_IS_DIRECT : 0U);
    for (size_t i = 0, count = 0; (call.flags & CALL_IS_DIRECT) &&
                                  i < members->count && count < CALL_NAMES;
         i++) {
        const struct member *member = &members->at[i];
        if (is_string(member) && member->bytes.size < SUBJECT_BYTES) {
            call.names[count++] = hash_or_zero(member->bytes);
        }
    }
    emit_sent(rpc, call);
}

static void hear_message(const struct labrpc_event *rpc, uint32_t call)
{
    const struct survey *survey = now.plan.survey;
    char words[JOURNAL_TEXT_MAX] = "";
    struct thread *thread = in_turn();
    uint32_t turn = thread ? thread->turn : 0;
    struct members members = members_of(rpc);
    put_brief_members(&(struct text){words, words + sizeof(words)}, &members,
                      rpc->is_reply);
    uint32_t text = emit_text(words);
    bool has_value = has(rpc->content, &survey->value);
    if (thread) {
        catch_up(thread);
    }
    emit_time(sim_now());
    if (rpc->is_reply) {
        EMIT(JOURNAL_REPLY, call, turn, text,
             (has_value ? CALL_REPLY_HAS_VALUE : 0U) |
                 (rpc->content.size == 0 ? CALL_REPLY_IS_EMPTY : 0U));
    } else {
        emit_request(
            rpc, &members,
            (struct journal_call){.turn = turn,
                                  .request = text,
                                  .flags = has_value ? CALL_HAS_VALUE : 0});
        if (thread) {
            thread->sent = emit_call(rpc->call);
        }
    }
}

static void hear_rpc(const struct labrpc_event *rpc)
{
    if (!now.is_on || is_of_raft(rpc->method)) {
        return;
    }
    uint32_t call = emit_call(rpc->call);
    if (rpc->what == LABRPC_SENT ||
        (call > 0 && rpc->what == LABRPC_ANSWERED && rpc->is_reply)) {
        hear_message(rpc, call);
    } else if (call > 0 && (rpc->what == LABRPC_RETURNED ||
                            (rpc->what == LABRPC_FAILED && rpc->awaited))) {
        EMIT(JOURNAL_OUTCOME, call, rpc->what == LABRPC_RETURNED);
    }
}

/* A service calls its Raft. */
static void hear_raft(const struct event *event)
{
    const struct event_call *call = &event->call;
    struct thread *thread = sim_server() >= 0
                                ? number_map_find(&now.threads, sim_thread_id())
                                : NULL;
    if (!thread || thread->is_raft ||
        strncmp(call->function, "raft_", strlen("raft_")) != 0) {
        return;
    }
    bool is_call = event->kind == EVENT_CALL;
    bool is_snapshot = is_call && strcmp(call->function, "raft_snapshot") == 0;
    bool is_start =
        !is_call && call->yes && strcmp(call->function, "raft_start") == 0;
    thread->in_raft += is_call ? 1 : -1;
    /* A single server may apply an entry before raft_start() has returned. */
    if (is_call && strcmp(call->function, "raft_start") == 0 && in_turn()) {
        *origin_of(key_of(server_of(thread->host), 0, 1, call->value)) =
            thread->turn;
    }
    if ((is_snapshot || is_start) && in_turn()) {
        catch_up(thread);
        EMIT(JOURNAL_HANDED, thread->turn, is_snapshot, call->index,
             has(call->value, &now.plan.survey->value));
        *origin_of(key_of(server_of(thread->host), is_start ? call->index : 0,
                          is_start ? call->term : 0, call->value)) =
            thread->turn;
    }
}

static void hear_taken(const struct apply_msg *msg)
{
    struct thread *thread = number_map_find(&now.threads, sim_thread_id());
    if (!now.is_on || !thread || thread->is_raft) {
        return;
    }
    uint64_t key =
        key_of(server_of(thread->host), msg->is_snapshot ? 0 : msg->index,
               msg->is_snapshot ? 0 : msg->term, msg->bytes);
    uint32_t origin = *origin_of(key);
    if (origin == 0 && !msg->is_snapshot) {
        origin = *origin_of(key_of(server_of(thread->host), 0, 1, msg->bytes));
    }
    catch_up(thread);
    begin_turn(thread,
               (struct occasion){msg->is_snapshot ? TURN_SNAPSHOT : TURN_ENTRY,
                                 0, origin, msg->index,
                                 has(msg->bytes, &now.plan.survey->value)});
}

static void hear(void *context, const struct event *event)
{
    (void)context;
    if (++now.events >= now.plan.last_event || event->kind == EVENT_END ||
        event->kind == EVENT_FAIL) {
        emit_close(event->at, 0);
        leave();
    }
    now.is_on = now.events >= now.plan.first_event;
    if (event->kind == EVENT_RPC) {
        hear_rpc(event->rpc);
    } else if (event->kind == EVENT_CALL || event->kind == EVENT_RETURN) {
        hear_raft(event);
    } else if (event->kind == EVENT_APPLY && event->apply.what == APPLY_TAKEN) {
        hear_taken(event->apply.msg);
    }
}

void tracer_begin(const void *plan, int fd)
{
    now.plan = *(const struct tracer_plan *)plan;
    emit_open(fd);
    const struct survey *survey = now.plan.survey;
    now.sought = (struct sought){
        bytes_of(survey->value.data, survey->value.size), survey->result_digest,
        survey->value.size >= SHORTEST_NEEDLE};
    shadow_begin(now.plan.layout, &now.sought, author);
    observe(hear, NULL);
    observe_direct = hear_rpc;
    sim_probe_set((struct sim_probe){on_pause, on_move, on_spawn});
}
