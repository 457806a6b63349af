/* runs.c - the source lines that a turn has run, in their order.
 * Layer: tester/debug/follow. See runs.h.
 *
 * Moves mark only blocks, calls and accesses to memory. The lines between two
 * moves of one function have run, too, and one of them has made any change that
 * is found at the second move. */
#include "tester/debug/follow/runs.h"

#include "sim/probe.h"

enum { FRAMES_MAX = 64, RUNS_MAX = 1 << 17, ROWS_OF_BLOCK = 256 };

struct walk {
    const struct code_map *code;
    struct runs runs;
    struct frame {
        uint32_t number, caller;
        uint32_t at; /* 0: not known */
    } frames[FRAMES_MAX];
    size_t depth, lost; /* lost: frames beyond FRAMES_MAX */
    const struct move *before, *move;
    uint32_t blurred; /* as in struct turn */
};

static void add_run(struct walk *walk, const struct code_row *row)
{
    const struct frame *frame = &walk->frames[walk->depth];
    uint32_t count = walk->runs.count;
    if (row->line == 0 || count == RUNS_MAX) {
        return;
    }
    bool is_first =
        count == 0 || walk->runs.at[count - 1].until != walk->move->order;
    *JOURNAL_ADD(walk->runs) = (struct run){
        .row = row,
        .frame = frame->number,
        .is_blurred = walk->blurred > 0 && walk->move->order > walk->blurred,
        .caller = frame->caller,
        .after = walk->before ? walk->before->order : walk->move->order,
        .until = walk->move->order,
        .is_store =
            is_first && walk->before && walk->before->kind == SIM_STORES,
        .is_stale = walk->move->kind == MOVE_FRAME};
}

/* Add the lines from the frame's place to the end of its block, or to the move.
 */
static void advance(struct walk *walk)
{
    const struct code_map *code = walk->code;
    struct frame *frame = &walk->frames[walk->depth];
    bool begins_block = walk->move->kind == SIM_BRANCHES;
    uint32_t to = walk->move->offset - !begins_block;
    uint32_t first = code_rows_up_to(code, frame->at);
    uint32_t last = code_rows_up_to(code, to), added = walk->runs.count;
    /* gcc reports a function's last block after its return. */
    if (first > 0 && last > 0 && frame->at > 0 &&
        code->rows[first - 1].line > 0 &&
        code->rows[first - 1].function != code->rows[last - 1].function) {
        return;
    }
    /* A block may be empty, so that the next one begins behind its hook. */
    if (first > 0 && code->rows[first - 1].offset == frame->at &&
        code->rows[first - 1].ends_block && begins_block) {
        frame->at = to;
        return;
    }
    if (frame->at > 0 && first > 0 && !code->rows[first - 1].inherits) {
        add_run(walk, &code->rows[first - 1]);
    }
    for (uint32_t i = first;
         frame->at > 0 && first > 0 && i < code->row_count &&
         i - first < ROWS_OF_BLOCK && !code->rows[i].ends_block &&
         (begins_block || i < last);
         i++) {
        add_run(walk, &code->rows[i]);
    }
    /* A block without a line of its own has that of code that did not run. */
    if (last > 0 && !begins_block && walk->move->kind != SIM_RETURNS &&
        (walk->runs.count == added ||
         walk->runs.at[walk->runs.count - 1].row != &code->rows[last - 1])) {
        add_run(walk, &code->rows[last - 1]);
    }
    frame->at = to;
}

/* Returns whether the move lies on a line, which is then that of the last run.
 */
static bool take_move(struct walk *walk, const struct move *move)
{
    walk->before = walk->move;
    walk->move = move;
    uint32_t count = walk->runs.count;
    bool calls = move->kind == SIM_CALLS || move->kind == MOVE_FRAME;
    if (walk->lost > 0 || (calls && walk->depth + 1 == FRAMES_MAX)) {
        walk->lost += calls;
        walk->lost -= move->kind == SIM_RETURNS;
        return false;
    }
    if (move->offset > 0) {
        advance(walk);
    }
    bool has_line = walk->runs.count > count;
    if (calls) {
        uint32_t caller =
            has_line ? walk->runs.count : walk->frames[walk->depth].caller;
        walk->frames[++walk->depth] =
            (struct frame){++walk->runs.frame_count, caller, 0};
    } else if (move->kind == SIM_RETURNS && walk->depth > 0) {
        walk->depth--;
    }
    return has_line;
}

struct runs runs_of_moves(const struct code_map *code, const struct move *moves,
                          size_t count)
{
    struct walk walk = {.code = code};
    for (size_t i = 0; i < count; i++) {
        take_move(&walk, &moves[i]);
    }
    return walk.runs;
}

static size_t runs_before(const struct runs *all, uint32_t order)
{
    size_t end = 0, high = all->count;
    while (end < high) {
        size_t middle = end + (high - end) / 2;
        if (all->at[middle].after < order) {
            end = middle + 1;
        } else {
            high = middle;
        }
    }
    return end;
}

/* Between two moves, only the store of the first and calls of libraries change
 * anything. The last line before a move has only begun, so it counts only if
 * there is no other. */
struct author_run run_behind(const struct runs *all,
                             const struct source_lines *sources, uint32_t order,
                             const char *word)
{
    const struct run *runs = all->at;
    size_t end = runs_before(all, order), candidates = 0;
    if (end == 0) {
        return (struct author_run){.run = SIZE_MAX};
    }

    size_t best = end - 1;
    uint32_t line =
        statement_at(sources, runs[best].row->file, runs[best].row->line).first;
    for (size_t i = end; i-- > 0 && runs[i].after == runs[end - 1].after &&
                         runs[i].until > order;) {
        struct statement statement =
            statement_at(sources, runs[i].row->file, runs[i].row->line);
        if (word && strstr(statement.text, word)) {
            return (struct author_run){i, !runs[i].is_blurred};
        }

        bool stores = !word && runs[i].is_store;
        bool calls =
            statement.kind == STATEMENT_PLAIN && strchr(statement.text, '(');
        if (stores || (calls && statement.first != line)) {
            best = stores || candidates == 0 ? i : best;
            candidates += statement.first != line;
            line = statement.first;
        }
    }
    return (struct author_run){best, !word && candidates <= 1 &&
                                         !runs[best].is_blurred};
}

static void mark_writes(struct walk *walk, const struct facts *facts,
                        const struct source_lines *sources, uint32_t turn,
                        uint32_t wanted)
{
    const struct journal *trace = facts->trace;
    for (uint32_t i = 1; i < trace->writes.count; i++) {
        const struct journal_write *write = &trace->writes.at[i];
        uint32_t field = trace->cells.at[write->cell].field;
        size_t run =
            write->turn == turn && facts->fields[field].is_state &&
                    trace->turns.at[turn].kind != TURN_MAKE
                ? run_behind(&walk->runs, sources, write->order, NULL).run
                : SIZE_MAX;
        if (run != SIZE_MAX) {
            walk->runs.at[run].write = i;
            walk->runs.at[run].writes_field |= field == wanted;
        }
    }
}

struct runs runs_of(const struct facts *facts,
                    const struct source_lines *sources, uint32_t turn,
                    uint32_t field)
{
    const struct journal *trace = facts->trace;
    struct walk walk = {.code = sources->code,
                        .blurred = turn_at(facts, turn)->blurred};
    for (uint32_t i = 1; turn > 0 && i < trace->moves.count; i++) {
        const struct move *move = &trace->moves.at[i];
        if (move->turn == turn && take_move(&walk, move) && move->cell > 0) {
            walk.runs.at[walk.runs.count - 1].load =
                journal_write_before(trace, move->cell, move->order);
        }
    }
    if (walk.runs.count > 0) {
        mark_writes(&walk, facts, sources, turn, field);
    }
    return walk.runs;
}
