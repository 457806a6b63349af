/* recorder.c - records a run's turns and variables as a journal.
 * Layer: tester/debug/variables. See recorder.h.
 *
 * Whenever a thread stops running, the variables of its server are compared
 * with their copies. A plain recording has only the turns that change
 * something, and the line of each store. A trace has all turns, and each move
 * of those in focus. */
#include "tester/debug/variables/recorder.h"

#include <sys/syscall.h>
#include <unistd.h>

#include "sim/probe.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/debug/variables/emit.h"
#include "tester/debug/variables/recording.h"
#include "tester/util/number_map.h"
#include "tester/util/occurrences.h"
#include "tester/util/text.h"

enum {
    MOVES_MAX = 40000,        /* of one turn */
    WORK_MAX = 100000000,     /* of all looks of a trace, in variables */
    FOCUS_WORK_MAX = 2000000, /* of the looks at the moves of one turn */
};

struct recording recording;

bool is_of_raft(const char *method)
{
    return text_begins_with(method, "Raft.");
}

bool recording_is_on(void)
{
    return !recording.is_over &&
           (recording.trace || !lab_running()->body_done) &&
           sim_probe_steps() >= recording.plan.first_step;
}

static sim_ns time_now(void)
{
    return recording.end > 0 ? recording.end : sim_now();
}

const struct server *recorded_server(int host)
{
    const struct lab *lab = lab_running();
    return host >= 0 && host < lab->count ? lab_server(lab_running(), host)
                                          : NULL;
}

bool has_sought_value(struct bytes bytes)
{
    return occurrences(bytes, recording.trace->sought.value) > 0;
}

/* The test would go on to end its servers, which may take long. */
[[noreturn]] static void leave(void)
{
    for (;;) {
        syscall(SYS_exit_group, 0);
    }
}

/* ---- Threads and lives ---------------------------------------------------*/

/* The low half of an id is a slot, which later threads use again. */
static struct recorded_thread *slot_of(uint64_t id)
{
    return number_map_get(&recording.threads, (uint32_t)id,
                          sizeof(struct recorded_thread));
}

struct recorded_thread *recorded_thread(void)
{
    struct labrpc_network *net = lab_running()->net;
    struct recorded_thread *thread = slot_of(sim_thread_id());
    if (thread->id != sim_thread_id()) {
        const char *method = labrpc_method_served(net);
        bool is_raft = method ? is_of_raft(method)
                              : strstr(sim_thread_name(), "/raft_") != NULL;
        *thread = (struct recorded_thread){
            .id = sim_thread_id(), .is_raft = recording.is_service && is_raft};
    }
    thread->host = sim_server();
    thread->began = thread->began > 0 ? thread->began : sim_now();
    if (thread->served == 0 && thread->last == 0) {
        thread->served = labrpc_any_served_here(net);
    }
    return thread;
}

struct recorded_thread *traced_thread(void)
{
    struct recorded_thread *thread =
        sim_server() >= 0 ? slot_of(sim_thread_id()) : NULL;
    return thread && thread->id == sim_thread_id() && !thread->is_raft
               ? recorded_thread()
               : NULL;
}

/* After a crash, the thread that ran is known only to the verdict. */
static const char *thread_name(void)
{
    return sim_active() ? sim_thread_name()
                        : lab_running()->verdict->run.thread;
}

static struct life *life_of(const struct server *server)
{
    struct life *life = &recording.lives[server->index];
    if (life->in_journal == 0 || life->number != server->life) {
        *life = (struct life){server->life, ++recording.life_count, 0, false};
        EMIT(JOURNAL_LIFE, (uint64_t)server->index,
             (uint64_t)server->group->index, (uint64_t)server->group->gid,
             server->group->role);
    }
    return life;
}

/* ---- Turns ---------------------------------------------------------------*/

/* The state is not known until the make function has returned, and all that a
 * trace finds then counts as its work. */
static size_t look_in_trace(const struct recorded_thread *thread)
{
    const struct server *server = recorded_server(thread->host);
    if (!server || !(server->kv || server->rsm ||
                     (server->raft && !recording.is_service))) {
        return 0;
    }
    struct life *life = life_of(server);
    recording.written_in = life->is_seen ? thread->turn : life->make;
    size_t work =
        shadow_look(server->index, life->in_journal, recording.is_service);
    life->is_seen = true;
    recording.work += work;
    if (recording.work > WORK_MAX) {
        leave();
    }
    return work;
}

void recording_begin_turn(struct recorded_thread *thread,
                          struct occasion occasion)
{
    const struct server *server = recorded_server(thread->host);
    struct life *life = server ? life_of(server) : NULL;
    if (recording.trace && life && !life->is_seen) {
        look_in_trace(thread);
    }
    uint32_t name = emit_text(thread_name());
    emit_time(time_now());
    EMIT(JOURNAL_TURN, (uint64_t)thread->host, life ? life->in_journal : 0,
         occasion.kind, name, occasion.call, occasion.index, occasion.origin,
         thread->last, occasion.has_value,
         recording.trace ? 0 : time_now() / SIM_US - thread->began / SIM_US);
    thread->turn = thread->last = ++recording.turn_count;
    thread->kind = occasion.kind;
    thread->breadth = thread->moves = 0;
    thread->work = 0;
    thread->is_focus = false;
    if (recording.trace) {
        EMIT(JOURNAL_STEP, thread->turn, sim_probe_steps(), thread->id);
    }
    if (life && occasion.kind == TURN_MAKE) {
        life->make = thread->turn;
    }
    for (size_t i = 0; recording.trace && i < recording.trace->focus.count;
         i++) {
        thread->is_focus |= recording.trace->focus.turns[i] == thread->turn;
    }
    for (size_t i = 0; thread->is_focus && i < thread->depth && i < CALLERS_MAX;
         i++) {
        EMIT(JOURNAL_MOVE, thread->turn, MOVE_FRAME,
             sim_probe_offset(thread->callers[i]), 0);
    }
}

uint32_t *recorded_origin(const struct recorded_thread *thread, uint64_t index,
                          uint64_t term, struct bytes content)
{
    uint64_t key = hash_or_zero(content) +
                   (index + (term << 32)) * LAB_SERVERS_MAX +
                   (uint64_t)recorded_server(thread->host)->group->index;
    return number_map_get(&recording.origins, key, sizeof(uint32_t));
}

static struct occasion occasion_of(const struct recorded_thread *thread)
{
    const struct server *server = recorded_server(thread->host);
    bool is_first = thread->last == 0;
    if (is_first && thread->served > 0) {
        return (struct occasion){.kind = TURN_HANDLER,
                                 .call = emit_call(thread->served)};
    }
    if (!recording.trace || !server || !is_first ||
        !text_ends_with(thread_name(), JOURNAL_MAKER)) {
        return (struct occasion){TURN_THREAD, thread->awaited,
                                 is_first ? thread->creator : 0,
                                 is_first ? thread->spawn : 0, false};
    }
    struct bytes saved = persister_borrow_snapshot(server->wired.persister);
    return (struct occasion){.kind = TURN_MAKE,
                             .origin = *recorded_origin(thread, 0, 0, saved),
                             .has_value = has_sought_value(saved)};
}

uint32_t recorded_turn(struct recorded_thread *thread)
{
    if (thread && thread->turn == 0 &&
        (recording_is_on() || !recording.trace)) {
        recording_begin_turn(thread, occasion_of(thread));
    }
    return thread ? thread->turn : 0;
}

void recording_catch_up(struct recorded_thread *thread)
{
    if (thread->has_run && recording.trace) {
        look_in_trace(thread);
    }
    if (thread->turn > 0 && (thread->has_run || !recording.trace)) {
        uint32_t name = emit_text(thread_name());
        emit_time(time_now());
        EMIT(JOURNAL_PAUSE, thread->turn, thread->breadth, name);
    }
    thread->has_run = false;
}

/* ---- Changes and their stores --------------------------------------------*/

static struct author author(void)
{
    struct store *store = &recording.store;
    uint32_t places[JOURNAL_FRAMES_MAX];
    uint32_t turn = recording.trace ? recording.written_in
                                    : recorded_turn(recording.writer);
    if (store->address && store->site == 0) {
        for (size_t i = 0; i < store->frame_count; i++) {
            places[i] = sim_probe_offset(store->frames[i] - 1);
        }
        store->site = emit_site(places, store->frame_count);
    }
    emit_time(time_now());
    return (struct author){store->address ? store->site : 0, turn};
}

/* Nobody has written the values of a root that appears or disappears. */
static void look(int server, struct recorded_thread *writer)
{
    recording.writer = shadow_has_new_roots(server) ? NULL : writer;
    shadow_look(server, 0, recording.is_over);
}

static void close_store(struct recorded_thread *thread)
{
    if (recording.store.address && recording.store.size == 0) {
        look(thread->host, thread);
    } else if (recording.store.address) {
        recording.writer = thread;
        shadow_look_at(thread->host, recording.store.address,
                       recording.store.size);
    }
    recording.store.address = NULL;
}

/* Catch up with the servers that have started, crashed or not yet been seen. */
static void look_at_others(void)
{
    const struct lab *lab = lab_running();
    for (int i = 0; lab->servers && i < lab->count; i++) {
        /* Without a group, the run has ended while it was set up. */
        if (lab->servers[i].group &&
            (recording.is_over || shadow_has_new_roots(i))) {
            look(i, NULL);
        }
    }
}

static bool is_library(uintptr_t pc)
{
    return recording.plan.layout->function_count > 0 &&
           layout_is_library(recording.plan.layout, sim_probe_offset(pc - 1));
}

/* The C++ library is instrumented, too, but a vector that is growing makes no
 * sense halfway. So a call of the library counts as one store. To copy a
 * struct, the code reports the store and then the load. */
static void note_store(struct recorded_thread *thread, enum sim_move move,
                       uintptr_t pc, const void *address, size_t size)
{
    struct store *store = &recording.store;
    bool is_own = !is_library(pc);
    if (is_own && move != SIM_LOADS) {
        close_store(thread);
    }
    recording.block = is_own && move == SIM_BRANCHES ? pc : recording.block;
    if (move != SIM_STORES || (store->address && store->size == 0) ||
        !shadow_covers(thread->host, address)) {
        return;
    }
    close_store(thread);
    *store = (struct store){address, is_own ? size : 0, {pc}, is_own, 0};
    for (size_t depth = thread->depth <= CALLERS_MAX ? thread->depth : 0;
         depth > 0 && store->frame_count < JOURNAL_FRAMES_MAX; depth--) {
        store->frames[store->frame_count] = thread->callers[depth - 1];
        store->frame_count += !is_library(thread->callers[depth - 1]);
    }
}

/* ---- Hooks ---------------------------------------------------------------*/

static void trace_wait(const struct recorded_thread *thread, enum sim_pause why,
                       sim_ns deadline)
{
    bool is_timed = deadline != SIM_FOREVER && deadline > sim_now();
    emit_time(sim_now());
    EMIT(JOURNAL_WAIT, thread->turn, why == SIM_EXITS,
         is_timed ? (deadline - sim_now()) / SIM_US : 0);
}

static void on_pause(enum sim_pause why, sim_ns deadline)
{
    if (recording.is_over) {
        return;
    }
    bool is_plain =
        !recording.trace && recording_is_on() && recorded_server(sim_server());
    struct recorded_thread *thread =
        recording.trace ? traced_thread() : recorded_thread();
    recording.running = NULL;
    if (!thread || (recording.trace && thread->turn == 0)) {
        return;
    }
    if (is_plain) {
        close_store(thread);
        look(thread->host, thread);
    }
    if (is_plain || recording.trace) {
        recording_catch_up(thread);
    }
    if (recording.trace && why != SIM_YIELDS) {
        trace_wait(thread, why, deadline);
    }
    /* In a trace, a handler or the work for an entry goes on after a wait. */
    if (why != SIM_YIELDS &&
        (!recording.trace ||
         (thread->kind == TURN_THREAD && !thread->in_raft))) {
        thread->awaited = thread->sent;
        thread->turn = thread->sent = 0;
        thread->began = 0;
    }
    if (why != SIM_YIELDS && is_plain) {
        look_at_others();
    }
}

static void on_spawn(uint64_t id)
{
    const struct recorded_thread *creator = recorded_thread();
    struct recorded_thread *thread = slot_of(id);
    *thread = (struct recorded_thread){
        .id = id, .is_raft = creator->is_raft || creator->in_raft > 0};
    if (!thread->is_raft && creator->turn > 0) {
        EMIT(JOURNAL_SPAWN, creator->turn);
        thread->creator = creator->turn;
        thread->spawn = ++recording.spawn_count;
    }
}

static void trace_move(struct recorded_thread *thread, enum sim_move move,
                       uintptr_t pc, const void *address)
{
    thread->has_run = true;
    if (move == SIM_BRANCHES) {
        /* Plug-ins are mapped at page boundaries. */
        uint32_t *block = &recording.blocks[pc % BLOCK_SLOTS];
        thread->breadth += *block != thread->turn;
        *block = thread->turn;
    }
    if (!thread->is_focus || thread->moves++ >= MOVES_MAX) {
        return;
    }
    if (thread->work < FOCUS_WORK_MAX) {
        thread->work += look_in_trace(thread);
        if (thread->work >= FOCUS_WORK_MAX || thread->moves == MOVES_MAX) {
            EMIT(JOURNAL_BLUR, thread->turn);
        }
    }
    bool loads = move == SIM_LOADS && recorded_server(thread->host) &&
                 recording.lives[thread->host].is_seen;
    EMIT(JOURNAL_MOVE, thread->turn, move, sim_probe_offset(pc),
         loads ? shadow_cell_at(thread->host, address) : 0);
}

static void on_move(enum sim_move move, uintptr_t pc, const void *address,
                    size_t size)
{
    if (recording.is_over) {
        return;
    }
    struct recorded_thread *thread =
        recording.running ? recording.running : recorded_thread();
    recording.running = thread;
    /* What a Raft writes at file scope would pass for the work of a turn. */
    if (thread->is_raft && move == SIM_STORES &&
        recorded_server(sim_server())) {
        shadow_ignore(sim_server(), address);
    }
    if (thread->is_raft || thread->in_raft > 0) {
        return;
    }
    if (recording.trace && recorded_turn(thread) > 0) {
        trace_move(thread, move, pc, address);
    } else if (!recording.trace && recording_is_on() &&
               recorded_server(thread->host)) {
        note_store(thread, move, pc, address, size);
    }
    if (move == SIM_CALLS && thread->depth++ < CALLERS_MAX) {
        thread->callers[thread->depth - 1] = pc;
    }
    thread->depth -= move == SIM_RETURNS && thread->depth > 0;
}

/* ---- Events --------------------------------------------------------------*/

static void finish(void)
{
    struct recorded_thread *thread = recording.running;
    if (thread && recording_is_on() && recorded_server(thread->host)) {
        close_store(thread);
        look(thread->host, thread);
    }
    recording.is_over = true;
    recording.store.address = NULL;
    look_at_others();
    emit_close(recording.end, sim_probe_offset(recording.block));
}

static void hear(void *, const struct event *event)
{
    bool is_last = event->kind == EVENT_END || event->kind == EVENT_FAIL;
    if (recording.is_over) {
        return;
    }
    if (recording.trace &&
        (++recording.events >= recording.trace->last_event || is_last)) {
        emit_close(event->at, 0);
        leave();
    } else if (!recording.trace && (is_last || lab_running()->body_done)) {
        recording.end = event->at;
        sim_probe_call(finish);
    } else {
        recording_hear(event);
    }
}

void recorder_begin(const void *plan, int fd)
{
    recording.plan = *(const struct recorder_plan *)plan;
    recording.trace = recording.plan.tracing;
    recording.is_service = recording.trace && recording.trace->is_service;
    emit_open(fd);
    shadow_begin(recording.plan.layout,
                 recording.trace ? &recording.trace->sought : NULL, author);
    observe(hear, NULL);
    observe_direct = recording.trace ? recording_hear_rpc : NULL;
    if (recording.plan.first_step != UINT64_MAX) {
        sim_probe_set((struct sim_probe){
            .pause = on_pause,
            .move = recording.plan.with_lines ? on_move : NULL,
            .spawn = recording.trace ? on_spawn : NULL});
    }
}
