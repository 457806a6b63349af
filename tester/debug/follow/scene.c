/* scene.c - the statements that the open calls of a thread have run.
 * Layer: tester/debug/follow. See scene.h.
 *
 * The unwinder says which calls are open, and the thread's moves say how each
 * has come to its unfinished statement. The moves count only if both agree. */
#include "tester/debug/follow/scene.h"

#include <stdlib.h>

#include "base/owned.h"
#include "tester/debug/follow/runs.h"

enum { UNWOUND_MAX = 48 };

static bool holds_row(const struct statement *statement,
                      const struct code_row *row)
{
    return statement->file == row->file && statement->first <= row->line &&
           row->line <= statement->last;
}

static struct execution *add_execution(struct open_call *call,
                                       const struct source_lines *sources,
                                       const struct code_row *row)
{
    struct execution *execution = &call->at[call->count++];
    execution->row = row;
    execution->statement = statement_at(sources, row->file, row->line);
    execution->load_count = 0;
    return execution;
}

/* Returns how many calls of the solution's own functions are open. */
static size_t unwind(struct open_call calls[SCENE_FRAMES],
                     const struct source_lines *sources)
{
    struct sim_frame frames[UNWOUND_MAX];
    size_t all = sim_probe_frames(frames, UNWOUND_MAX), count = 0;

    for (size_t i = 0; i < all && count < SCENE_FRAMES; i++) {
        uint32_t rows = code_rows_up_to(sources->code, frames[i].offset);
        const struct code_row *row = &sources->code->rows[rows - (rows > 0)];
        if (rows == 0 || row->line == 0) {
            continue;
        }

        /* A screen could not tell two calls of one function apart. */
        for (size_t k = 0; k < count; k++) {
            if (calls[k].at[0].row->function == row->function) {
                return count;
            }
        }
        calls[count].frame = frames[i];
        calls[count].is_innermost = count == 0;
        add_execution(&calls[count++], sources, row);
    }
    return count;
}

/* Let the path end at an instruction of the innermost open call. If that calls
 * an instrumented library, the library's moves are cut off. */
static void end_path(struct path *path, uint32_t offset)
{
    uint32_t returns = 0;
    for (uint32_t i = path->count; i-- > 0;) {
        const struct move *move = &path->moves[i];
        bool calls = move->kind == SIM_CALLS || move->kind == MOVE_FRAME;
        if (calls && returns == 0 && move->offset == offset + 1) {
            path->count = i + 1;
            return;
        }
        returns += move->kind == SIM_RETURNS;
        returns -= calls && returns > 0;
    }

    path->moves[path->count] = (struct move){
        .kind = SIM_LOADS, .offset = offset + 1, .order = path->count};
    path->loads[path->count++] = (struct load){.size = 0};
}

static bool runs_agree(const struct runs *runs, const struct open_call *calls,
                       size_t count)
{
    uint32_t at = runs->count;
    for (size_t i = 0; i < count; i++) {
        if (at == 0 || runs->at[at - 1].row != calls[i].at[0].row) {
            return false;
        }
        at = runs->at[at - 1].caller;
    }
    return true;
}

static bool has_execution(const struct open_call *call,
                          const struct code_row *row)
{
    for (size_t i = 0; i < call->count; i++) {
        if (holds_row(&call->at[i].statement, row)) {
            return true;
        }
    }
    return false;
}

/* Go back from the run of a call's unfinished statement. Of a statement in a
 * loop, only the last execution counts. */
static void recall(struct open_call *call, const struct source_lines *sources,
                   const struct path *path, const struct runs *runs,
                   uint32_t last)
{
    struct execution *execution = &call->at[0];

    for (uint32_t i = last + 1; i-- > 0;) {
        const struct run *run = &runs->at[i];
        if (run->frame != runs->at[last].frame) {
            continue;
        }

        if (!execution || !holds_row(&execution->statement, run->row)) {
            bool is_new =
                call->count < SCENE_LINES && !has_execution(call, run->row);
            execution = is_new ? add_execution(call, sources, run->row) : NULL;
        }

        bool has_move = i + 1 == runs->count || run[1].until != run->until;
        if (execution && has_move && path->loads[run->until].size > 0 &&
            execution->load_count < LOADS_MAX) {
            execution->loads[execution->load_count++] = path->loads[run->until];
        }
    }
}

static void recall_all(struct open_call *calls, size_t count,
                       const struct source_lines *sources, struct path *path)
{
    end_path(path, calls[0].frame.offset);
    struct runs runs = runs_of_moves(sources->code, path->moves, path->count);

    /* A path may have more lines than runs_of_moves() keeps. */
    if (runs_agree(&runs, calls, count) &&
        runs.at[runs.count - 1].until == path->count - 1) {
        uint32_t at = runs.count;
        for (size_t i = 0; i < count; i++, at = runs.at[at - 1].caller) {
            recall(&calls[i], sources, path, &runs, at - 1);
        }
    }
    free(runs.at);
}

void scene_take(struct scene *scene, const struct scene_plan *plan,
                struct path *path)
{
    const struct source_lines *sources = plan->sources;
    OWNED struct open_call *calls = lab_xcalloc(SCENE_FRAMES, sizeof(*calls));
    size_t count = unwind(calls, sources);
    if (count > 0 && path->count > 0) {
        recall_all(calls, count, sources, path);
    }

    scene->frame_count = (uint32_t)count;
    for (size_t i = 0; i < count; i++) {
        struct scene_frame *frame = &scene->frames[i];
        for (; frame->count < calls[i].count; frame->count++) {
            frame->rows[frame->count] =
                (uint32_t)(calls[i].at[frame->count].row - sources->code->rows);
        }
        scene_add_current(&scene->values, plan, &calls[i]);
    }

    /* If there are too many values, those of the oldest statements are lost. */
    for (size_t age = 1; age < SCENE_LINES; age++) {
        for (size_t i = 0; i < count; i++) {
            if (age < calls[i].count) {
                scene_add_earlier(&scene->values, plan, &calls[i], age);
            }
        }
    }
}

/* ---- In the process that explains ----------------------------------------*/

static bool is_frame_sound(const struct scene_frame *frame,
                           const struct code_map *code)
{
    bool is_sound = frame->count > 0 && frame->count <= SCENE_LINES;
    for (uint32_t i = 0; is_sound && i < frame->count; i++) {
        is_sound = frame->rows[i] < code->row_count &&
                   code->rows[frame->rows[i]].line > 0;
    }
    return is_sound;
}

bool scene_read(struct scene *scene, struct bytes written,
                const struct code_map *code)
{
    if (written.size != sizeof(*scene)) {
        return false;
    }
    memcpy(scene, written.data, sizeof(*scene));

    struct in_hand *hand = &scene->in_hand;
    journal_make_printable(hand->method, sizeof(hand->method));
    journal_make_printable(hand->request, sizeof(hand->request));
    journal_make_printable(hand->reply, sizeof(hand->reply));

    bool is_sound = (unsigned)hand->kind < HAS_KINDS &&
                    scene->frame_count > 0 &&
                    scene->frame_count <= SCENE_FRAMES &&
                    scene->values.count <= CRASH_VALUES_MAX;
    for (uint32_t i = 0; is_sound && i < scene->frame_count; i++) {
        is_sound = is_frame_sound(&scene->frames[i], code);
    }
    for (uint32_t i = 0; is_sound && i < scene->values.count; i++) {
        struct crash_value *value = &scene->values.at[i];
        journal_make_printable(value->name, sizeof(value->name));
        journal_make_printable(value->value, sizeof(value->value));
        is_sound = (unsigned)value->kind < IS_KINDS;
    }
    return is_sound;
}
