/* recorder.c - records a run's variables as a journal.
 * Layer: tester/debug/variables. See recorder.h.
 *
 * Whenever a thread stops running, the variables of its server are compared
 * with their copies. Instrumented code also reports each store, which tells the
 * line of a change, and each basic block, which tells the lines of a step.
 *
 * The C++ library is instrumented, too, but a vector that is growing makes no
 * sense halfway. So a call of the library counts as one store. */
#include "tester/debug/variables/recorder.h"

#include <stdlib.h>
#include <string.h>

#include "sim/probe.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/debug/variables/emit.h"
#include "tester/debug/variables/leaf_value.h"
#include "tester/debug/variables/shadow.h"
#include "tester/run/report/event_text.h"
#include "tester/util/text.h"

enum { CALLERS_MAX = 32, STARTS_MAX = JOURNAL_PATH_MAX - CALLERS_MAX - 1 };

/* What a thread has done since it last waited. */
struct trail {
    uint64_t thread;
    int server;
    uint64_t life; /* of the server */
    sim_ns began;
    uint32_t step; /* in the journal; 0: it has no record yet */
    uint64_t call; /* that it serves, or that has just returned to it */
    uint64_t sent; /* the call for which it is about to wait */
    bool serves;
    bool is_inside; /* the block in which it runs is among the starts */
    uintptr_t last; /* the place where it was seen last */
    size_t depth;
    size_t resumed; /* so many of its callers began before this step */
    uintptr_t callers[CALLERS_MAX];
    size_t start_count;
    uintptr_t starts[STARTS_MAX];
};

static struct {
    struct recorder_plan plan;
    bool is_over;
    sim_ns end;            /* 0: not yet */
    struct trail *running; /* of the thread that runs, once it has been seen */
    struct trail **trails; /* by the number of the thread */
    size_t trail_count;
    uint32_t step_count;
    uintptr_t block; /* the latest basic block */

    struct trail *writer; /* of the changes that are found; NULL: nobody */
    /* A hook precedes its store, so a later one looks at the result. */
    struct store {
        const void *address; /* NULL: none is open */
        size_t size;         /* 0: the library may have changed anything */
        uintptr_t frames[JOURNAL_FRAMES_MAX];
        size_t frame_count;
        uint32_t site;
    } store;
} now;

static bool is_recording(void)
{
    return !now.is_over && !lab_running()->body_done &&
           sim_probe_steps() >= now.plan.first_step;
}

static sim_ns time_now(void)
{
    return now.end > 0 ? now.end : sim_now();
}

/* ---- Steps ---------------------------------------------------------------*/

static struct trail *trail_here(void)
{
    uint64_t thread = sim_thread_id();
    size_t number = (uint32_t)thread;
    if (number >= now.trail_count) {
        size_t count = 2 * number + 1, size = sizeof(struct trail *);
        now.trails = lab_xrealloc(now.trails, count * size);
        memset(now.trails + now.trail_count, 0,
               (count - now.trail_count) * size);
        now.trail_count = count;
    }
    if (!now.trails[number]) {
        now.trails[number] = lab_xcalloc(1, sizeof(struct trail));
    }
    struct trail *trail = now.trails[number];
    if (trail->thread != thread) {
        memset(trail, 0, offsetof(struct trail, starts));
        trail->thread = thread;
        trail->server = sim_server();
        trail->call = labrpc_served_here(lab_running()->net);
        trail->serves = trail->call > 0;
    }
    trail->began = trail->began > 0 ? trail->began : sim_now();
    return now.running = trail;
}

/* Only for the thread that runs, or that has ended the run. */
static uint32_t step_of(struct trail *trail)
{
    if (trail->step == 0) {
        uint32_t name =
            emit_text(sim_active() ? sim_thread_name()
                                   : lab_running()->verdict->run.thread);
        emit_time(time_now());
        EMIT(JOURNAL_STEP, (uint64_t)trail->server, name,
             time_now() / SIM_US - trail->began / SIM_US);
        trail->step = ++now.step_count;
    }
    return trail->step;
}

static uint32_t path_of(const struct trail *trail)
{
    uint32_t places[JOURNAL_PATH_MAX];
    size_t count = 0;
    if (trail->start_count == 0) {
        return 0;
    }
    for (size_t i = 0; i < trail->start_count; i++) {
        places[count++] = sim_probe_offset(trail->starts[i]);
    }
    for (size_t i = 0; i < trail->depth && i < CALLERS_MAX; i++) {
        places[count++] =
            sim_probe_offset(trail->callers[i] - 1) | JOURNAL_STOP;
    }
    if (trail->depth > 0) {
        places[count++] = sim_probe_offset(trail->last) | JOURNAL_STOP;
    }
    return emit_places(JOURNAL_PATH, places, count);
}

/* Most of the other steps poll. */
static bool is_notable(const struct trail *trail)
{
    return trail->step > 0 || trail->call > 0 ||
           (now.plan.with_messages &&
            ((trail->sent > 0 && trail->start_count > 0) ||
             text_ends_with(sim_thread_name(), JOURNAL_MAKER)));
}

static void end_step(struct trail *trail, bool is_last)
{
    if (is_last || is_notable(trail)) {
        uint32_t step = step_of(trail), path = path_of(trail);
        emit_time(time_now());
        EMIT(JOURNAL_STEPPED, step, path, emit_call(trail->call),
             trail->serves);
    }
    trail->call = trail->sent;
    trail->sent = trail->began = trail->step = 0;
    trail->serves = trail->is_inside = false;
    trail->start_count = 0;
    trail->resumed = trail->depth;
}

/* ---- Changes -------------------------------------------------------------*/

static uint32_t site_of(struct store *store)
{
    uint32_t places[JOURNAL_FRAMES_MAX];
    if (store->address && store->site == 0) {
        for (size_t i = 0; i < store->frame_count; i++) {
            places[i] = sim_probe_offset(store->frames[i] - 1);
        }
        store->site = emit_places(JOURNAL_SITE, places, store->frame_count);
    }
    return store->address ? store->site : 0;
}

static struct author author(void)
{
    struct author by = {.step = now.writer ? step_of(now.writer) : 0};
    by.site = site_of(&now.store);
    emit_time(time_now());
    return by;
}

/* Nobody has written the values of a root that appears or disappears. */
static void look(int server, struct trail *writer)
{
    now.writer = shadow_has_new_roots(server) ? NULL : writer;
    shadow_look(server, 0, now.is_over);
}

static void close_store(struct trail *trail)
{
    if (now.store.address && now.store.size == 0) {
        look(trail->server, trail);
    } else if (now.store.address) {
        now.writer = trail;
        shadow_look_at(trail->server, now.store.address, now.store.size);
    }
    now.store.address = NULL;
}

/* Catch up with the servers that have started, crashed or not yet been seen. */
static void look_at_others(void)
{
    const struct lab *lab = lab_running();
    for (int i = 0; lab->servers && i < lab->count; i++) {
        /* Without a group, the run has ended while it was set up. */
        if (lab->servers[i].group && (now.is_over || shadow_has_new_roots(i))) {
            look(i, NULL);
        }
    }
}

/* ---- Hooks ---------------------------------------------------------------*/

static void on_pause(enum sim_pause why)
{
    if (!is_recording() || sim_server() >= lab_running()->count) {
        now.running = NULL;
        return;
    }
    struct trail *trail = trail_here();
    trail->life = lab_server(lab_running(), sim_server())->life;
    close_store(trail);
    look(sim_server(), trail);
    if (why != SIM_YIELDS) {
        end_step(trail, false);
        look_at_others();
    }
    now.running = NULL;
}

static void add_start(struct trail *trail, uintptr_t pc)
{
    size_t at = trail->start_count;
    while (at > 0 && trail->starts[at - 1] != pc) {
        at--;
    }
    if (at == 0 && trail->start_count < STARTS_MAX) {
        trail->starts[trail->start_count++] = pc;
    }
    trail->is_inside = true;
}

static bool is_library(uintptr_t pc)
{
    return now.plan.layout->function_count > 0 &&
           layout_is_library(now.plan.layout, sim_probe_offset(pc - 1));
}

static void open_store(const struct trail *trail, uintptr_t pc,
                       const void *address, size_t size)
{
    struct store *store = &now.store;
    *store = (struct store){address, size, {pc}, !is_library(pc), 0};
    for (size_t depth = trail->depth <= CALLERS_MAX ? trail->depth : 0;
         depth > 0 && store->frame_count < JOURNAL_FRAMES_MAX; depth--) {
        store->frames[store->frame_count] = trail->callers[depth - 1];
        store->frame_count += !is_library(trail->callers[depth - 1]);
    }
}

/* The callers are followed from the start, for the threads that are still in
 * them when the recording begins. */
static void follow_calls(struct trail *trail, enum sim_move move, uintptr_t pc)
{
    if (move == SIM_CALLS && trail->depth++ < CALLERS_MAX) {
        trail->callers[trail->depth - 1] = pc;
    } else if (move == SIM_RETURNS && trail->depth > 0 &&
               --trail->depth < CALLERS_MAX) {
        trail->last = trail->callers[trail->depth] - 1;
    }
}

static void on_move(enum sim_move move, uintptr_t pc, const void *address,
                    size_t size)
{
    if (!now.running &&
        !(is_recording() && sim_server() < lab_running()->count)) {
        if (!now.is_over && move >= SIM_CALLS) {
            struct trail *trail = trail_here();
            follow_calls(trail, move, pc);
            trail->resumed = trail->depth;
            trail->began = 0;
            now.running = NULL;
        }
        return;
    }
    struct trail *trail = now.running ? now.running : trail_here();
    if (is_library(pc)) {
        if (move == SIM_STORES && !(now.store.address && now.store.size == 0) &&
            shadow_covers(trail->server, address)) {
            close_store(trail);
            open_store(trail, pc, address, 0);
        }
        follow_calls(trail, move, pc);
        trail->resumed =
            trail->depth < trail->resumed ? trail->depth : trail->resumed;
        return;
    }
    if (move == SIM_LOADS && trail->is_inside) {
        trail->last = pc;
        return;
    }
    /* To copy a struct, the code reports the store and then the load. */
    if (move != SIM_LOADS) {
        close_store(trail);
    }
    if (move == SIM_BRANCHES || !trail->is_inside) {
        add_start(trail, move == SIM_BRANCHES ? pc : pc - 1);
    }
    now.block = move == SIM_BRANCHES ? pc : now.block;
    trail->last = pc;
    follow_calls(trail, move, pc);
    if (trail->depth < trail->resumed) {
        trail->resumed = trail->depth;
        add_start(trail, trail->last + 1);
    }
    if (move == SIM_STORES && shadow_covers(trail->server, address)) {
        open_store(trail, pc, address, size);
    }
}

/* ---- Events --------------------------------------------------------------*/

/* A long message keeps both of its ends, since a list lies between them. */
static uint32_t text_of_message(const struct labrpc_event *rpc)
{
    enum { HEAD = 150, TAIL = 60 };
    char *text = now.plan.with_messages ? event_text_message(rpc) : NULL;
    size_t size = text ? strlen(text) : 0;
    if (size > HEAD + TAIL + 3) {
        memset(text + HEAD, '.', 3);
        memmove(text + HEAD + 3, text + size - TAIL, TAIL + 1);
    }
    uint32_t number = text ? emit_text(text) : 0;
    free(text);
    return number;
}

static void hear_rpc(const struct labrpc_event *rpc)
{
    bool on_server = sim_server() >= 0 && sim_server() < lab_running()->count;
    uint32_t call = emit_call(rpc->call);
    if (rpc->what == LABRPC_SENT) {
        uint32_t method = emit_text(rpc->method), text = text_of_message(rpc);
        emit_sent(rpc,
                  (struct journal_call){.method = method, .request = text});
        if (on_server) {
            trail_here()->sent = rpc->call;
        }
    } else if (rpc->what == LABRPC_ANSWERED) {
        if (call > 0) {
            uint32_t text = text_of_message(rpc);
            EMIT(JOURNAL_REPLY, call, 0, text, 0);
        }
        if (on_server && trail_here()->call == 0) {
            trail_here()->call = rpc->call;
            trail_here()->serves = true;
        }
    } else if (rpc->what == LABRPC_RETURNED && call > 0) {
        EMIT(JOURNAL_OUTCOME, call, true);
    }
}

static void hear_start(const struct event *event)
{
    const struct event_call *call = &event->call;
    if (strcmp(call->function, "raft_start") != 0) {
        return;
    }
    uint64_t command = leaf_value_command(call->value);
    if (event->kind == EVENT_RETURN && call->yes && is_recording()) {
        EMIT(JOURNAL_COMMAND, command, call->term);
    }
}

static void finish(void)
{
    struct trail *trail = now.running;
    if (trail && !lab_running()->body_done) {
        close_store(trail);
        look(trail->server, trail);
        end_step(trail, true);
    }
    /* A preempted step may have caused the failure that another has shown. */
    for (size_t i = 0; i < now.trail_count; i++) {
        trail = now.trails[i];
        if (trail && trail->step > 0 &&
            trail->life == lab_server(lab_running(), trail->server)->life) {
            end_step(trail, true);
        }
    }
    now.is_over = true;
    now.running = NULL;
    now.store.address = NULL;
    look_at_others();
    emit_close(now.end, sim_probe_offset(now.block));
}

static void hear(void *context, const struct event *event)
{
    (void)context;
    if (now.is_over) {
        return;
    }
    if (event->kind == EVENT_END || event->kind == EVENT_FAIL ||
        lab_running()->body_done ||
        (now.plan.last_step > 0 && sim_probe_steps() > now.plan.last_step)) {
        now.end = event->at;
        sim_probe_call(finish);
    } else if (event->kind == EVENT_CALL || event->kind == EVENT_RETURN) {
        hear_start(event);
    } else if (event->kind == EVENT_RPC && is_recording()) {
        hear_rpc(event->rpc);
    }
}

void recorder_begin(const void *plan, int fd)
{
    now.plan = *(const struct recorder_plan *)plan;
    emit_open(fd);
    shadow_begin(now.plan.layout, NULL, author);
    observe(hear, NULL);
    if (now.plan.first_step != UINT64_MAX) {
        sim_probe_set((struct sim_probe){
            on_pause, now.plan.with_lines ? on_move : NULL, NULL});
    }
}
