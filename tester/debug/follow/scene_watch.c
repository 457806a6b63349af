/* scene_watch.c - follows all threads, until one of them ends the run.
 * Layer: tester/debug/follow. See scene.h. */
#include <unistd.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/debug/follow/messages.h"
#include "tester/debug/follow/scene.h"
#include "tester/util/number_map.h"
#include "tester/util/text.h"

enum { DEPTH_MAX = 48, MOVES_MAX = 1 << 16, CALLS_KEPT = 1024 };

struct watched_thread {
    uint64_t id;
    size_t depth;
    uintptr_t callers[DEPTH_MAX];
    struct path path; /* since its last wait */
    uint32_t capacity;

    uint64_t sent, awaited; /* calls: since its last wait, and in that wait */
    uint64_t index;         /* of the last entry or snapshot it took; 0: none */
    bool is_snapshot;
};

struct watched_call {
    uint64_t number;
    int from, to;
    bool has_returned, has_failed;
    char method[CRASH_NAME_BYTES];
    char request[CRASH_TEXT_BYTES], reply[CRASH_TEXT_BYTES];
};

static struct {
    struct scene_plan plan;
    int fd;
    struct number_map threads;
    struct watched_thread *running; /* NULL: not known */
    struct watched_call *calls;     /* by the low bits of their numbers */
} watch;

static bool is_near_end(void)
{
    return sim_probe_steps() >= watch.plan.first_step;
}

/* The low half of an id is a slot, which later threads use again. */
static struct watched_thread *this_thread(void)
{
    uint64_t id = sim_thread_id();
    struct watched_thread *thread =
        number_map_get(&watch.threads, (uint32_t)id, sizeof(*thread));
    if (thread->id != id) {
        *thread = (struct watched_thread){
            .id = id, .path = thread->path, .capacity = thread->capacity};
        thread->path.count = 0;
    }
    return thread;
}

/* ---- Moves ---------------------------------------------------------------*/

static struct load *add_move(struct watched_thread *thread, uint32_t kind,
                             uintptr_t pc)
{
    struct path *path = &thread->path;
    if (path->count + 2 > thread->capacity) {
        size_t room = thread->capacity = 2 * thread->capacity + DEPTH_MAX;
        path->moves = lab_xrealloc(path->moves, room * sizeof(struct move));
        path->loads = lab_xrealloc(path->loads, room * sizeof(struct load));
    }

    uint32_t order = path->count++;
    path->moves[order] = (struct move){
        .kind = kind, .offset = sim_probe_offset(pc), .order = order};
    path->loads[order] = (struct load){.size = 0};
    return &path->loads[order];
}

/* A path begins with the calls that are open, as a turn of a trace does. */
static void extend_path(struct watched_thread *thread, enum sim_move move,
                        uintptr_t pc, struct load load)
{
    if (thread->path.count == MOVES_MAX || thread->depth > DEPTH_MAX) {
        thread->path.count = 0;
    }
    if (thread->depth > DEPTH_MAX) {
        return;
    }
    for (size_t i = thread->path.count > 0 ? thread->depth : 0;
         i < thread->depth; i++) {
        add_move(thread, MOVE_FRAME, thread->callers[i]);
    }

    struct load *kept = add_move(thread, move, pc);
    if (move == SIM_LOADS && load.size <= sizeof(load.bits) &&
        sim_probe_peek(&load.bits, load.address, load.size)) {
        *kept = load;
    }
}

static void on_move(enum sim_move move, uintptr_t pc, const void *address,
                    size_t size)
{
    struct watched_thread *thread = watch.running;
    if (!thread || thread->id != sim_thread_id()) {
        thread = watch.running = this_thread();
    }

    if (is_near_end()) {
        extend_path(thread, move, pc, (struct load){address, size, 0});
    }
    if (move == SIM_CALLS && thread->depth++ < DEPTH_MAX) {
        thread->callers[thread->depth - 1] = pc;
    }
    thread->depth -= move == SIM_RETURNS && thread->depth > 0;
}

static void on_pause(enum sim_pause why, sim_ns)
{
    if (why != SIM_YIELDS) {
        struct watched_thread *thread = this_thread();
        thread->path.count = 0;
        thread->awaited = thread->sent;
        thread->sent = 0;
    }
}

/* ---- Messages ------------------------------------------------------------*/

/* NULL: it was not kept. */
static struct watched_call *call_numbered(uint64_t number)
{
    struct watched_call *call = &watch.calls[number % CALLS_KEPT];
    return number > 0 && call->number == number ? call : NULL;
}

/* A request may be long on its way, so its arrival is noted as well. */
static void hear_rpc(const struct labrpc_event *rpc)
{
    struct watched_call *call = &watch.calls[rpc->call % CALLS_KEPT];
    bool is_known = call->number == rpc->call;
    if (!is_near_end()) {
        return;
    }

    if (!is_known &&
        (rpc->what == LABRPC_SENT || rpc->what == LABRPC_DELIVERED)) {
        const char *dot = strchr(rpc->method, '.');
        *call = (struct watched_call){
            .number = rpc->call, .from = rpc->from, .to = rpc->to};
        text_put(&TEXT_IN(call->method), "%s", dot ? dot + 1 : rpc->method);
        message_put(&TEXT_IN(call->request), rpc);
    } else if (is_known && rpc->what == LABRPC_RETURNED) {
        call->has_returned = true;
        message_put(&TEXT_IN(call->reply), rpc);
    } else if (is_known && rpc->what == LABRPC_FAILED) {
        call->has_failed |= rpc->awaited;
    }

    if (rpc->what == LABRPC_SENT && rpc->awaited) {
        this_thread()->sent = rpc->call;
    }
}

static void hear(void *, const struct event *event)
{
    if (event->kind == EVENT_RPC) {
        hear_rpc(event->rpc);
    } else if (event->kind == EVENT_APPLY && event->apply.what == APPLY_TAKEN) {
        struct watched_thread *thread = this_thread();
        thread->index = event->apply.msg->index;
        thread->is_snapshot = event->apply.msg->is_snapshot;
    }
}

/* A call between the test and a server names neither of them as its target. */
static struct in_hand in_hand_of(const struct watched_thread *thread)
{
    const struct watched_call *served =
        call_numbered(labrpc_any_served_here(lab_running()->net));
    const struct watched_call *call =
        served ? served : call_numbered(thread->awaited);
    struct in_hand hand = {.host = sim_server()};

    if (served || (call && (call->has_returned || call->has_failed))) {
        hand.kind = served               ? HAS_REQUEST
                    : call->has_returned ? HAS_REPLY
                                         : HAS_NO_REPLY;
        hand.host = served ? hand.host : call->from;
        hand.peer = served ? call->from : call->to;
        memcpy(hand.method, call->method, sizeof(hand.method));
        memcpy(hand.request, call->request, sizeof(hand.request));
        memcpy(hand.reply, call->reply, sizeof(hand.reply));
    } else if (thread->index > 0) {
        hand.kind = thread->is_snapshot ? HAS_SNAPSHOT : HAS_ENTRY;
        hand.index = thread->index;
    }
    return hand;
}

/* ---- The end -------------------------------------------------------------*/

static void on_end(void)
{
    static struct scene scene; /* the stack of a signal handler is small */
    struct watched_thread *thread = this_thread();

    scene.in_hand = in_hand_of(thread);
    scene_take(&scene, &watch.plan, &thread->path);

    /* The reader refuses a scene that is not whole. */
    (void)!write(watch.fd, &scene, sizeof(scene));
}

void scene_begin(const void *plan, int fd)
{
    watch.plan = *(const struct scene_plan *)plan;
    watch.fd = fd;
    watch.calls = lab_xcalloc(CALLS_KEPT, sizeof(watch.calls[0]));

    if (watch.plan.is_fenced) {
        sim_fence_heaps(watch.plan.side);
    }
    observe(hear, NULL);
    observe_direct = hear_rpc;
    sim_probe_set(
        (struct sim_probe){.pause = on_pause, .move = on_move, .end = on_end});
}
