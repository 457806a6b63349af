/* unset_trial.c - fills each suspect of a run with junk or with zeros.
 * Layer: tester/debug/follow. See unset.h. */
#include <sys/syscall.h>
#include <unistd.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"
#include "tester/debug/follow/unset.h"
#include "tester/debug/variables/leaf_value.h"

enum { BLOCK_SLOTS = 1 << 12, UNWOUND_MAX = 16 };

static struct {
    struct trial_plan plan;
    int fd;
    struct trial trial;
    uint32_t *entries; /* by local: its function's first block; 0: not known */
    uintptr_t plain_blocks[BLOCK_SLOTS]; /* that begin no such function */
} run;

static void fill(struct suspect suspect, const void *address, size_t size)
{
    struct trial *trial = &run.trial;
    uint32_t number = 0;
    while (number < trial->count &&
           memcmp(&trial->at[number], &suspect, sizeof(suspect)) != 0) {
        number++;
    }
    if (number == trial->count && number < SUSPECTS_MAX) {
        trial->at[trial->count++] = suspect;
    }

    memset((void *)(uintptr_t)address,
           number < run.plan.junk_count ? run.plan.junk : 0, size);
}

/* The first block that a function ever runs is the one that begins it. */
static void on_branch(enum sim_move, uintptr_t pc, const void *, size_t)
{
    uintptr_t *slot = &run.plain_blocks[pc % BLOCK_SLOTS];
    if (*slot == pc) {
        return;
    }

    uint32_t offset = sim_probe_offset(pc);
    struct sim_frame frame;
    bool has_frame = false;
    for (uint32_t i = 0; i < run.plan.locals->count; i++) {
        const struct local *local = &run.plan.locals->at[i];
        if (run.entries[i] == 0 && range_has(local->function, offset)) {
            run.entries[i] = offset;
        }
        if (offset > 0 && run.entries[i] == offset &&
            (has_frame || sim_probe_frames(&frame, 1) == 1)) {
            has_frame = true;
            fill((struct suspect){.local = i + 1}, local_address(local, &frame),
                 local->size);
        }
    }
    *slot = has_frame ? *slot : pc;
}

/* Other statements allocate only through the framework or the C++ library. */
static bool allocates(const struct code_row *row)
{
    struct statement statement =
        statement_at(run.plan.sources, row->file, row->line);
    return strstr(statement.text, "alloc") || has_word(statement.text, "new");
}

/* The solution's two innermost lines among so many frames. The caller counts
 * too, since a solution may wrap malloc(). */
static struct suspect block_here(size_t most)
{
    const struct code_map *code = run.plan.sources->code;
    struct sim_frame frames[UNWOUND_MAX];
    size_t count = sim_probe_frames(frames, most);
    struct suspect suspect = {.local = 0};

    for (size_t i = 0; i < count && suspect.caller == 0; i++) {
        uint32_t rows = code_rows_up_to(code, frames[i].offset);
        if (rows > 0 && code->rows[rows - 1].line > 0) {
            *(suspect.row == 0 ? &suspect.row : &suspect.caller) = rows;
        }
    }
    return suspect;
}

/* Unwinding is slow, and one frame rules out most blocks. */
static void on_fresh(void *address, size_t size)
{
    const struct code_row *rows = run.plan.sources->code->rows;
    struct suspect suspect = block_here(1);
    if (suspect.row > 0 && !allocates(&rows[suspect.row - 1])) {
        return;
    }

    suspect = block_here(UNWOUND_MAX);
    if (suspect.row > 0 && allocates(&rows[suspect.row - 1])) {
        fill(suspect, address, size);
    }
}

/* The reader refuses a trial that is not whole. */
[[noreturn]] static void finish(uint64_t hash)
{
    run.trial.hash = hash;
    (void)!write(run.fd, &run.trial, sizeof(run.trial));
    for (;;) {
        syscall(SYS_exit_group, 0);
    }
}

static void on_pause(enum sim_pause, sim_ns)
{
    if (sim_probe_steps() > run.plan.last_step) {
        finish(sim_hash());
    }
}

/* Where a limit on CPU time ends a run differs from one trial to the next. */
static void hear(void *, const struct event *event)
{
    const struct sim_result *result = &lab_running()->verdict->run;
    if (event->kind == EVENT_END && result->end != SIM_CPU_LIMIT) {
        finish(result->hash);
    }
}

void trial_begin(const void *plan, int fd)
{
    run.plan = *(const struct trial_plan *)plan;
    run.fd = fd;
    run.entries = lab_xcalloc(run.plan.locals->count + 1, sizeof(uint32_t));

    observe(hear, NULL);
    sim_probe_set(
        (struct sim_probe){.pause = on_pause,
                           .move = on_branch,
                           .only_branches = true,
                           .fresh = run.plan.with_blocks ? on_fresh : NULL});
}
