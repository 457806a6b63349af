/* branches.c - which ways the conditions of a solution go in a run.
 * Layer: tester/debug/why. See branches.h. */
#include "tester/debug/why/branches.h"

#include <stddef.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/owned.h"
#include "sim/probe.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/oracle/oracle_members.h"
#include "tester/debug/variables/shadow.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/number_map.h"
#include "tester/util/text.h"

static_assert(CODE_ROWS - 1 <= UINT16_MAX, "a branch holds two rows");

enum {
    /* So many cost about as much as a scheduling step does. */
    BLOCKS_PER_STEP = 16,
    BYTES_PER_STEP = 256,
    REPEATED_WORK = 1000000,
    RUN_CPU_S = 20,
    RECENT_BLOCKS = 2048,
};

struct plan {
    const struct code_map *code;
    uint64_t work, events; /* the run is abandoned at the first of these */
};

/* ---- Blocks --------------------------------------------------------------*/

static uint32_t block_end(const struct code_map *code, uint32_t block)
{
    uint32_t end = block + 1;
    while (end < code->row_count && !code->rows[end].ends_block) {
        end++;
    }
    return end;
}

const struct code_row *block_last_row(const struct code_map *code,
                                      uint32_t block)
{
    for (uint32_t i = block_end(code, block); i-- > block;) {
        if (code->rows[i].line > 0) {
            return &code->rows[i];
        }
    }
    return NULL;
}

bool block_tests(const struct code_map *code, uint32_t block)
{
    uint32_t end = block_end(code, block);
    return end < code->row_count && code->rows[end].follows_test;
}

/* ---- Workloads -----------------------------------------------------------*/

/* Returns the place of a function, or else the first free one or the last. */
static size_t place_in(const struct workload *workload, uint64_t function)
{
    size_t i = 0;
    while (i + 1 < WORKLOAD_MAX && workload->functions[i] != 0 &&
           workload->functions[i] != function) {
        i++;
    }
    return i;
}

bool workload_covers(const struct workload *one, const struct workload *other)
{
    for (size_t i = 0; i < WORKLOAD_MAX && other->functions[i] != 0; i++) {
        uint64_t function = other->functions[i];
        if (one->functions[place_in(one, function)] != function) {
            return false;
        }
    }
    return true;
}

/* Crashes and questions about the state are no work, and what a service asks of
 * its Raft is not the test's choice. */
static void add_call(struct workload *workload, const struct event *event)
{
    const struct lab *lab = lab_running();
    const char *name = event->call.function;
    struct raft_members to;
    if (text_ends_with(name, "_kill") || strcmp(name, "raft_get_state") == 0 ||
        (lab->test->service && text_begins_with(name, "raft_"))) {
        return;
    }

    if (lab->test->voters &&
        oracle_is_change(lab->oracle, event->call.value, &to)) {
        name = "raft_change";
    }
    uint64_t function = hash_or_zero(bytes_of_text(name));
    workload->functions[place_in(workload, function)] = function;
}

/* ---- In the process of the run -------------------------------------------*/

struct block {
    uintptr_t pc; /* 0: not looked up yet */
    bool is_own, is_entry;
    uint16_t row, function;
    uint32_t came_from[2]; /* 1 + blocks whose branches here are noted */
};

static struct {
    struct plan plan;
    struct branches *found;
    struct number_map blocks;  /* by address */
    struct number_map threads; /* for each function, 1 + its latest block */
    struct number_map taken;   /* by branch_key() */
    struct block *recent[RECENT_BLOCKS]; /* a cache of `blocks` */
    uint32_t thread, *latest; /* the entry of `threads` that was used last */
    uint64_t block_count, bytes;
    bool is_over;
} run;

static uint64_t work_done(void)
{
    return sim_probe_steps() + run.block_count / BLOCKS_PER_STEP +
           run.bytes / BYTES_PER_STEP;
}

static size_t size_of(const struct branches *branches)
{
    return offsetof(struct branches, at) +
           branches->count * sizeof(branches->at[0]);
}

static void finish(void)
{
    run.is_over = true;
    run.found->work = work_done();
    run.found->hash = sim_hash();
    /* The reader refuses a recording that is not whole. */
    (void)!write(RUNNER_TRACE_FD, run.found, size_of(run.found));
}

[[noreturn]] static void abandon(void)
{
    run.found->is_cut = true;
    finish();
    for (;;) {
        syscall(SYS_exit_group, 0);
    }
}

static struct block block_at(uintptr_t pc)
{
    const struct code_map *code = run.plan.code;
    uint32_t count = code_rows_up_to(code, sim_probe_offset(pc - 1));
    if (count == 0 || !block_last_row(code, count - 1)) {
        return (struct block){.pc = pc};
    }

    /* Only the function's prologue lies before its first hook. */
    uint32_t row = count - 1, before = row - (row > 0);
    uint16_t function = block_last_row(code, row)->function;
    while (before > 0 && !code->rows[before].ends_block) {
        before--;
    }
    bool is_entry = before == 0 || code->rows[before - 1].function != function;
    return (struct block){pc, true, is_entry, (uint16_t)row, function, {0}};
}

static struct block *find_block(uintptr_t pc)
{
    struct block **recent = &run.recent[pc / 8 % RECENT_BLOCKS];
    if (!*recent || (*recent)->pc != pc) {
        *recent = number_map_get(&run.blocks, pc, sizeof(**recent));
    }
    if ((*recent)->pc == 0) {
        **recent = block_at(pc);
    }
    return *recent;
}

static uint32_t *latest_blocks(void)
{
    /* The low half of an id is a slot, which later threads use again. */
    uint32_t thread = (uint32_t)sim_thread_id();
    if (!run.latest || run.thread != thread) {
        run.thread = thread;
        run.latest =
            number_map_get(&run.threads, thread,
                           run.plan.code->function_count * sizeof(*run.latest));
    }
    return run.latest;
}

static void take(struct branch branch)
{
    bool *is_taken =
        number_map_get(&run.taken, branch_key(branch), sizeof(bool));
    if (*is_taken) {
        return;
    }
    if (run.found->count == BRANCHES_MAX) {
        abandon();
    }

    *is_taken = true;
    run.found->at[run.found->count++] = branch;
}

static void on_move(enum sim_move, uintptr_t pc, const void *, size_t)
{
    if (run.is_over) {
        return;
    }

    /* An endless loop causes no event at which hear() could end it. */
    if (++run.block_count / BLOCKS_PER_STEP / 2 > run.plan.work) {
        abandon();
    }

    struct block *block = find_block(pc);
    if (!block->is_own) {
        return;
    }

    uint32_t *latest = &latest_blocks()[block->function];
    if (!block->is_entry && *latest > 0 && *latest != block->came_from[0] &&
        *latest != block->came_from[1]) {
        take((struct branch){(uint16_t)(*latest - 1), block->row});
        block->came_from[1] = block->came_from[0];
        block->came_from[0] = *latest;
    }
    *latest = block->row + 1U;
}

static void hear(void *, const struct event *event)
{
    if (run.is_over) {
        return;
    }

    run.found->events++;
    if (event->kind == EVENT_RPC && event->rpc->what == LABRPC_SENT) {
        run.bytes += event->rpc->content.size;
    } else if (event->kind == EVENT_SAVE) {
        run.bytes += event->save->state.size;
    } else if (event->kind == EVENT_CALL) {
        add_call(&run.found->workload, event);
    }

    if (event->kind == EVENT_END || event->kind == EVENT_FAIL) {
        finish();
    } else if (work_done() >= run.plan.work ||
               run.found->events == run.plan.events) {
        abandon();
    }
}

static void record(const struct runner_job *job, struct verdict *verdict,
                   void *context)
{
    struct lab_run untaped = job->run;
    untaped.tape_fd = 0;
    close(RUNNER_VERDICT_FD);

    run.plan = *(const struct plan *)context;
    run.found = lab_xcalloc(1, sizeof(*run.found));
    observe(hear, NULL);
    sim_probe_set((struct sim_probe){.move = on_move, .only_branches = true});
    lab_test_run(job->test, &untaped, verdict);
}

/* ---- Outside it ----------------------------------------------------------*/

/* The code under test may have written the file. */
static bool read_branches(struct branches *to, FILE *file,
                          const struct code_map *code)
{
    ssize_t size = pread(fileno(file), to, sizeof(*to), 0);
    bool is_valid = size >= (ssize_t)offsetof(struct branches, at) &&
                    to->count <= BRANCHES_MAX && (size_t)size == size_of(to);

    for (uint32_t i = 0; is_valid && i < to->count; i++) {
        is_valid =
            to->at[i].from < code->row_count && to->at[i].to < code->row_count;
    }
    return is_valid;
}

/* NULL: there is no valid recording. */
static struct verdict *play(struct branches *to, struct plan plan,
                            struct runner_job job)
{
    FILE *file = tmpfile();
    if (!file) {
        return NULL;
    }

    struct repeat how = {
        .runner = {.child = record,
                   .limit_s = RUN_CPU_S,
                   .unexplained = true,
                   .trace_bytes = JOURNAL_BYTES_MAX,
                   .stop = interrupt_watch()},
        .context = &plan,
        .output_fd = fileno(file),
    };
    struct verdict *verdict = repeat_run(job, how).verdict;
    if (!read_branches(to, file, plan.code)) {
        free(verdict);
        verdict = NULL;
    }

    fclose(file);
    return verdict;
}

struct verdict *branches_play(struct branches *to, struct branch_source source,
                              struct runner_job job, uint64_t work)
{
    struct verdict *verdict =
        recordable_instrument(source.solution, true, &job)
            ? play(to, (struct plan){source.code, work, UINT64_MAX}, job)
            : NULL;

    to->work = verdict && to->work < work ? to->work : work;
    if (verdict && to->is_cut) {
        free(verdict);
        return NULL;
    }
    return verdict;
}

bool branches_repeat(struct branches *to, struct branch_source source,
                     struct runner_job job, uint64_t hash)
{
    static struct branches control;
    struct plan plan = {source.code, REPEATED_WORK, UINT64_MAX};
    struct runner_job lined = job;
    OWNED struct verdict *verdict =
        recordable_instrument(source.solution, true, &lined)
            ? play(to, plan, lined)
            : NULL;
    bool is_same = repeat_compare(verdict, hash) == REPEAT_SAME;

    /* The plain build must have the same hash at the same event. */
    if (verdict && to->is_cut) {
        free(verdict);
        plan.events = to->events;
        verdict = play(&control, plan, job);
        is_same = verdict && control.hash == to->hash;
    }

    return is_same;
}
