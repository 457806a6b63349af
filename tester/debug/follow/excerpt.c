/* excerpt.c - ranks the statements that a turn has run.
 * Layer: tester/debug/follow. See excerpt.h. */
#include "tester/debug/follow/excerpt.h"

#include <stdlib.h>

#include "tester/debug/follow/runs.h"
#include "tester/util/text.h"

/* What makes a statement worth quoting. */
enum {
    SCORE_ANCHOR = 20,
    SCORE_NEIGHBOR = 16,    /* it may have been the anchor just as well */
    SCORE_NEAR_CALLER = 12, /* of the anchor; a far one gets SCORE_GUARD */
    SCORE_FIELD = 10,
    SCORE_MEMBER = 12, /* it fills in a member of the message */
    SCORE_CONDITION = 8,
    SCORE_COMPARISON = 7,
    SCORE_HANDLER = 7, /* of a call in a handler's own function */
    SCORE_WRITE = 6,
    SCORE_STATE = 4, /* it loads or stores state; twice as much for AIM_DATA */
    SCORE_GUARD = 4, /* in a caller of the anchor, or in a condition's callee */
    SCORE_LATE = 3,  /* at most, by its position */
    PENALTY_LOOKUP = 9,
    PENALTY_ROUTINE = 6,
    PENALTY_REPEATED = 4,
    PENALTY_DEEP = 3, /* for each level of helpers */
};

/* What is known of one call of a function. */
struct activation {
    bool leads_to_anchor, has_anchor, has_caller, is_predicate, loops, calls,
        stores, writes;
    uint32_t statements;
};

/* What is known of one statement. */
struct tally {
    uint32_t frame, level, position, times, latest;
    int bonus; /* as the anchor or its caller */
    bool writes, touches_state, touches_field, loads_capacity;
};

struct ranking {
    const struct facts *facts;
    struct aim aim;
    struct excerpt *excerpt;
    struct tally tallies[QUOTES_MAX];
    struct activation *frames;
    uint32_t level; /* of the call of raft_snapshot() */
    uint32_t line;  /* of the anchor */
};

/* The quote for the statement of a run; QUOTES_MAX: there is no room. */
static size_t quote_of(struct excerpt *excerpt,
                       const struct source_lines *sources,
                       const struct code_row *row)
{
    for (size_t i = excerpt->count; i-- > 0;) {
        const struct statement *known = &excerpt->at[i].statement;
        if (known->file == row->file && known->first <= row->line &&
            row->line <= known->last) {
            return i;
        }
    }
    struct statement statement = statement_at(sources, row->file, row->line);
    if (excerpt->count == QUOTES_MAX || statement.kind == STATEMENT_ROUTINE) {
        return QUOTES_MAX;
    }
    excerpt->at[excerpt->count] =
        (struct quote){.statement = statement, .function = row->function};
    return excerpt->count++;
}

static void count_load(struct ranking *ranking, size_t number, uint32_t load)
{
    const struct journal *trace = ranking->facts->trace;
    const struct journal_write *write = &trace->writes.at[load];
    uint32_t field = trace->cells.at[write->cell].field;
    const struct field_facts *facts = &ranking->facts->fields[field];
    struct tally *tally = &ranking->tallies[number];
    uint32_t *loads = ranking->excerpt->at[number].loads;
    tally->touches_state |= facts->is_state;
    tally->touches_field |= field == ranking->aim.field;
    tally->loads_capacity |= facts->is_capacity;
    if ((facts->changes ||
         (write->turn > 0 &&
          turn_at(ranking->facts, write->turn)->kind != TURN_MAKE)) &&
        !facts->is_capacity && trace->writes.at[loads[0]].cell != write->cell &&
        !(write->flags & WRITE_IS_BYTES)) {
        loads[loads[0] != 0] = load;
    }
}

static void count_run(struct ranking *ranking, size_t number,
                      const struct run *run, uint32_t position, bool is_again)
{
    struct quote *quote = &ranking->excerpt->at[number];
    struct tally *tally = &ranking->tallies[number];
    if (tally->frame != run->frame || tally->times == 0) {
        tally->position = position;
        tally->times = 0;
        ranking->frames[run->frame].statements++;
    }
    if (is_again || tally->times == 0) {
        tally->times++;
        memset(quote->loads, 0, sizeof(quote->loads));
    }
    tally->frame = run->frame;
    tally->level = run->level;
    tally->latest = position;
    tally->writes |= run->write > 0;
    tally->touches_state |= run->write > 0;
    /* Only after a store is it certain which line has made the change. */
    if (run->is_store && run->write > 0 &&
        write_at(ranking->facts, run->write)->value.kind != VALUE_NONE &&
        !(write_at(ranking->facts, run->write)->flags & WRITE_IS_BYTES)) {
        quote->store = run->write;
    }
    /* What is packed stands for the field, even if it is the wrong thing. */
    tally->touches_field |=
        run->writes_field || (ranking->aim.style == AIM_DATA &&
                              strstr(quote->statement.text, "PACK("));
    ranking->frames[run->frame].loops |=
        quote->statement.kind == STATEMENT_LOOP ||
        text_begins_with(quote->statement.text, "while");
    ranking->frames[run->frame].stores |= run->is_store;
    ranking->frames[run->frame].writes |= run->write > 0;
    if (run->load > 0) {
        count_load(ranking, number, run->load);
    }
}

/* Calls of the labs' interfaces that every solution makes in the same way. */
static bool is_boilerplate(const struct ranking *ranking, const char *text)
{
    bool is_entry =
        turn_at(ranking->facts, ranking->aim.turn)->kind == TURN_ENTRY;
    return strstr(text, "free(") || strstr(text, "pthread_") ||
           strstr(text, "raft_make(") ||
           (is_entry &&
            (strstr(text, "is_snapshot") || strstr(text, "max_raft_state") ||
             strstr(text, "persister_")));
}

/* Does the statement only search for an equal element? */
static bool is_lookup(const struct ranking *ranking, size_t number)
{
    const struct tally *tally = &ranking->tallies[number];
    const struct activation *frame = &ranking->frames[tally->frame];
    const char *text = ranking->excerpt->at[number].statement.text;
    bool is_choice = strncmp(text, "if", 2) == 0 &&
                     (strpbrk(text, "|") || strstr(text, "&&") ||
                      strstr(text, " < ") || strstr(text, " > "));
    return frame->loops && !frame->calls && !ranking->facts->is_of_raft &&
           !(frame->stores && strncmp(text, "if", 2) == 0) &&
           !frame->leads_to_anchor && frame->has_caller && !is_choice &&
           !tally->touches_field && ranking->aim.style != AIM_DATA;
}

/* Does the text assign to a member of a message such as {term:2, ok:true}? */
static bool fills_member(const char *text, const char *message)
{
    char name[CELL_BYTES];
    for (const char *at = message; at && (at = strpbrk(at, "{ "));) {
        at++;
        snprintf(name, sizeof(name), ".%.*s = ", (int)strcspn(at, ": "), at);
        const char *found = strstr(text, name + 1);
        if (found && found > text && strchr(".>", found[-1])) {
            return true;
        }
    }
    return false;
}

/* The bounds of a Raft's loop decide which entries count. */
static bool is_main_loop(const struct ranking *ranking,
                         const struct tally *tally,
                         const struct statement *statement)
{
    return statement->kind == STATEMENT_LOOP && ranking->facts->is_of_raft &&
           ranking->frames[tally->frame].leads_to_anchor;
}

static int base_score(const struct ranking *ranking, const struct tally *tally,
                      const struct statement *statement)
{
    enum statement_kind kind = statement->kind;
    if (ranking->aim.style == AIM_DATA) {
        uint32_t shallow = (ranking->level > 1 ? ranking->level : 1) + 1;
        return SCORE_CONDITION - (kind == STATEMENT_JUMP ? SCORE_LATE : 0) +
               (tally->touches_state ? SCORE_STATE : 0) -
               (tally->level > shallow && !ranking->aim.message
                    ? PENALTY_DEEP * (int)(tally->level - shallow)
                    : 0);
    }
    if (kind == STATEMENT_CONDITION ||
        is_main_loop(ranking, tally, statement) ||
        (kind == STATEMENT_DISPATCH && tally->touches_state)) {
        return SCORE_CONDITION;
    }
    if (kind == STATEMENT_COMPARISON ||
        (kind == STATEMENT_PLAIN &&
         ranking->frames[tally->frame].is_predicate &&
         text_begins_with(statement->text, "return "))) {
        return SCORE_COMPARISON;
    }
    if (tally->writes) {
        return SCORE_WRITE;
    }
    /* A handler's mistake may be a step that it leaves out. */
    return kind == STATEMENT_PLAIN && tally->level == 0 &&
                   turn_at(ranking->facts, ranking->aim.turn)->kind ==
                       TURN_HANDLER &&
                   (tally->touches_state || strchr(statement->text, '('))
               ? SCORE_HANDLER
               : 0;
}

/* A function that only returns a value, other than the truth of a condition. */
static bool is_accessor(const struct activation *frame,
                        const struct statement *statement)
{
    return frame->has_caller && frame->statements == 1 &&
           !frame->leads_to_anchor &&
           text_begins_with(statement->text, "return ") &&
           (statement->kind != STATEMENT_COMPARISON ||
            strchr(statement->text, '?'));
}

/* Every handler of a Raft checks terms and roles. A mistake is more likely in
 * a handler's own function, in one that changes something, or near the end. */
static int raft_score(const struct ranking *ranking, const struct tally *tally,
                      size_t end)
{
    const struct activation *frame = &ranking->frames[tally->frame];
    bool is_on_path = frame->leads_to_anchor && !frame->has_anchor;
    bool is_handler =
        turn_at(ranking->facts, ranking->aim.turn)->kind == TURN_HANDLER;
    int late = is_handler ? SCORE_GUARD : SCORE_NEAR_CALLER;
    return (tally->level == 0 && is_handler ? SCORE_GUARD : 0) +
           (frame->writes ? SCORE_GUARD : 0) + (is_on_path ? SCORE_GUARD : 0) +
           (int)((size_t)late * tally->latest / end) - SCORE_LATE;
}

static int score_of(const struct ranking *ranking, size_t number, size_t end)
{
    const struct tally *tally = &ranking->tallies[number];
    const struct activation *frame = &ranking->frames[tally->frame];
    const struct statement *statement = &ranking->excerpt->at[number].statement;
    bool is_data = ranking->aim.style == AIM_DATA;
    /* The last steps of a helper that stores are the same in each solution. */
    bool is_detail = frame->has_anchor && frame->writes && tally->level > 1 &&
                     !tally->touches_state && !strpbrk(statement->text, "&|[");
    int score = base_score(ranking, tally, statement);
    bool only_stores = ranking->aim.style == AIM_GUARDS && frame->has_anchor &&
                       !ranking->aim.row && tally->level > 0 &&
                       statement->kind == STATEMENT_PLAIN;
    if (is_accessor(frame, statement) || only_stores) {
        return -1;
    }
    /* What is handed on is often prepared just before. */
    score +=
        is_data && frame->has_anchor && ranking->line - statement->first <= 3
            ? SCORE_FIELD
            : 0;
    score += ranking->facts->is_of_raft ? raft_score(ranking, tally, end) : 0;
    score += tally->touches_state ? SCORE_STATE : 0;
    score +=
        !tally->writes && fills_member(statement->text, ranking->aim.message)
            ? SCORE_MEMBER
            : 0;
    score += tally->touches_field ? SCORE_FIELD : 0;
    score += is_detail                                       ? -PENALTY_DEEP
             : frame->is_predicate || frame->leads_to_anchor ? SCORE_GUARD
                                                             : 0;
    score += (int)(SCORE_LATE * (size_t)tally->latest / end);
    score -= is_data || frame->is_predicate || frame->leads_to_anchor ||
                     tally->level < 2
                 ? 0
                 : (int)tally->level - 1;
    score -= tally->times > 2 && !is_data ? PENALTY_REPEATED : 0;
    score -= is_boilerplate(ranking, statement->text) ? PENALTY_ROUTINE : 0;
    if (tally->loads_capacity ||
        (statement->kind == STATEMENT_LOOP && !is_data &&
         !is_main_loop(ranking, tally, statement)) ||
        is_lookup(ranking, number)) {
        score -= PENALTY_LOOKUP;
    }
    /* What goes into a request says more than the line that sends it. */
    return tally->bonus > 0 && !ranking->aim.message && tally->bonus > score
               ? tally->bonus
               : score;
}

/* A number or flag such as "uint64_t m = ...;" counts almost as much as the
 * best statement that uses it. */
static void favor_locals(struct excerpt *excerpt)
{
    char name[32], equals;
    for (struct quote *own = excerpt->at; own < excerpt->at + excerpt->count;
         own++) {
        if (sscanf(own->statement.text, "%*[a-z0-9_] %31[A-Za-z0-9_] %c", name,
                   &equals) != 2 ||
            equals != '=') {
            continue;
        }
        for (struct quote *user = own + 1; user < excerpt->at + excerpt->count;
             user++) {
            if (user->function == own->function &&
                user->score - 1 > own->score &&
                has_word(user->statement.text, name)) {
                own->score = user->score - 1;
            }
        }
    }
}

/* An early exit reads best beside its condition. */
static void join_jumps(struct ranking *ranking)
{
    struct excerpt *excerpt = ranking->excerpt;
    for (size_t i = 0; i < excerpt->count; i++) {
        struct statement *condition = &excerpt->at[i].statement;
        for (size_t k = 0;
             condition->kind >= STATEMENT_DISPATCH && k < excerpt->count; k++) {
            const struct statement *jump = &excerpt->at[k].statement;
            if (jump->kind == STATEMENT_JUMP && jump->file == condition->file &&
                jump->first == condition->last + 1 &&
                text_ends_with(condition->text, ")") &&
                ranking->tallies[k].latest > ranking->tallies[i].latest) {
                size_t size = strlen(condition->text);
                text_put(&(struct text){condition->text + size,
                                        condition->text + STATEMENT_BYTES},
                         " %s", jump->text);
                excerpt->at[i].score += is_lookup(ranking, i) ? 0 : SCORE_GUARD;
                condition->last = jump->last;
                excerpt->at[k].score = -1;
            }
        }
    }
}

static void sort_by_position(struct ranking *ranking)
{
    struct excerpt *excerpt = ranking->excerpt;
    for (size_t i = 1; i < excerpt->count; i++) {
        struct quote quote = excerpt->at[i];
        struct tally tally = ranking->tallies[i];
        size_t k = i;
        for (; k > 0 && ranking->tallies[k - 1].position > tally.position;
             k--) {
            excerpt->at[k] = excerpt->at[k - 1];
            ranking->tallies[k] = ranking->tallies[k - 1];
        }
        excerpt->at[k] = quote;
        ranking->tallies[k] = tally;
    }
}

static void favor_anchor(struct ranking *ranking, const struct runs *all,
                         const struct source_lines *sources, size_t anchor)
{
    const struct run *runs = all->at;
    /* All entries are started by the same line. */
    bool is_detail =
        ranking->aim.style == AIM_GUARDS ||
        (ranking->aim.word && strcmp(ranking->aim.word, "raft_start") == 0);
    int level = is_detail ? 2 : 0;
    ranking->frames[runs[anchor].frame].has_anchor = true;
    ranking->line = runs[anchor].row->line;
    ranking->level = ranking->aim.word ? runs[anchor].level : 0;
    for (size_t i = anchor; i-- > 0 && runs[i].after == runs[anchor].after &&
                            !runs[anchor].is_store && level == 0;) {
        size_t number = quote_of(ranking->excerpt, sources, runs[i].row);
        if (number < QUOTES_MAX && i + 3 > anchor &&
            ranking->excerpt->at[number].statement.kind == STATEMENT_PLAIN) {
            ranking->tallies[number].bonus = SCORE_NEIGHBOR;
        }
    }
    for (size_t at = anchor + 1; at > 0; at = runs[at - 1].caller) {
        size_t number = quote_of(ranking->excerpt, sources, runs[at - 1].row);
        ranking->frames[runs[at - 1].frame].leads_to_anchor =
            ranking->aim.style != AIM_GUARDS || at <= anchor ||
            runs[anchor].level == 0;
        if (number < QUOTES_MAX) {
            ranking->tallies[number].position = (uint32_t)at - 1;
            ranking->tallies[number].bonus = level == 0   ? SCORE_ANCHOR
                                             : level == 1 ? SCORE_NEAR_CALLER
                                                          : SCORE_GUARD;
            level++;
        }
    }
}

/* A condition depends on all that its callees read. */
static void count_callers(struct ranking *ranking, const struct runs *all,
                          const struct source_lines *sources,
                          const struct run *run, bool touches_state)
{
    const struct run *caller = &all->at[run->caller - 1];
    struct activation *frame = &ranking->frames[run->frame];
    if (frame->has_caller && !touches_state) {
        return;
    }
    size_t number = caller->is_stale || caller->until < ranking->aim.from
                        ? QUOTES_MAX
                        : quote_of(ranking->excerpt, sources, caller->row);
    frame->has_caller = ranking->frames[caller->frame].calls = true;
    if (number < QUOTES_MAX && touches_state) {
        bool decides =
            ranking->excerpt->at[number].statement.kind == STATEMENT_CONDITION;
        frame->is_predicate = decides;
        ranking->tallies[number].writes |=
            ranking->facts->is_of_raft && run->write > 0;
        ranking->tallies[number].touches_state |=
            decides || ranking->aim.style == AIM_DATA;
    }
}

/* The first run from `first` on that has one of two words; SIZE_MAX: none has.
 */
static size_t find_run(const struct runs *all,
                       const struct source_lines *sources, size_t first,
                       const char *word, const char *other)
{
    struct excerpt *seen = lab_xmalloc(sizeof(*seen));
    size_t found = SIZE_MAX;
    seen->count = 0;
    for (size_t i = first; i < all->count && found == SIZE_MAX; i++) {
        size_t number = quote_of(seen, sources, all->at[i].row);
        const char *text =
            number < QUOTES_MAX ? seen->at[number].statement.text : "";
        found =
            !all->at[i].is_stale && (strstr(text, word) || strstr(text, other))
                ? i
                : found;
    }
    free(seen);
    return found;
}

/* A make function restores between its first look at the persister and the
 * start of its Raft or threads. An entry's own work ends with that look, and
 * the making of a snapshot follows. Returns the first run that counts. */
static size_t narrow(const struct ranking *ranking, const struct runs *all,
                     const struct source_lines *sources, size_t *end)
{
    const struct turn *turn = turn_at(ranking->facts, ranking->aim.turn);
    size_t disk =
        turn->kind == TURN_MAKE || turn->snapshot.order > 0
            ? find_run(all, sources, 0, "persister_", "max_raft_state")
            : SIZE_MAX;
    if (disk >= *end) {
        return 0;
    }
    if (turn->kind == TURN_MAKE) {
        disk = find_run(all, sources, disk, "persister_snapshot",
                        "persister_read");
        size_t start =
            find_run(all, sources, disk, "raft_make(", "pthread_create(");
        *end = start < *end ? start : *end;
        return disk < *end ? disk : 0;
    }
    *end = ranking->aim.anchor > 0 ? *end : disk + 1;
    return ranking->aim.anchor == turn->snapshot.order ? disk : 0;
}

static void rank(struct ranking *ranking, const struct runs *all,
                 const struct source_lines *sources)
{
    struct aim aim = ranking->aim;
    size_t anchor = aim.anchor > 0
                        ? run_behind(all, sources, aim.anchor, aim.word)
                        : SIZE_MAX;
    for (size_t i = 0; aim.row && i < all->count; i++) {
        const struct code_row *row = all->at[i].row;
        anchor = row->file == aim.row->file && row->line == aim.row->line
                     ? i
                     : anchor;
    }
    size_t end = anchor != SIZE_MAX ? anchor + 1 : all->count;
    size_t first = narrow(ranking, all, sources, &end);
    /* The latest statement of each frame, to tell when one runs again. */
    size_t *latest = lab_xcalloc(all->frame_count + 1, sizeof(*latest));
    for (size_t i = first; i < end; i++) {
        const struct run *run = &all->at[i];
        size_t number = run->is_stale || run->until < aim.from
                            ? QUOTES_MAX
                            : quote_of(ranking->excerpt, sources, run->row);

        if (number < QUOTES_MAX) {
            count_run(ranking, number, run, (uint32_t)i,
                      latest[run->frame] != number + 1);
            latest[run->frame] = number + 1;
        }
        if (run->caller > 0) {
            count_callers(ranking, all, sources, run,
                          number < QUOTES_MAX &&
                              ranking->tallies[number].touches_state);
        }
    }
    free(latest);
    if (anchor != SIZE_MAX) {
        favor_anchor(ranking, all, sources, anchor);
    }
    for (size_t i = 0; i < ranking->excerpt->count; i++) {
        struct quote *quote = &ranking->excerpt->at[i];
        quote->score = score_of(ranking, i, end);
        quote->is_anchor =
            (ranking->tallies[i].bonus == SCORE_ANCHOR && !aim.message) ||
            fills_member(quote->statement.text, aim.message);
    }
    join_jumps(ranking);
    sort_by_position(ranking);
    if (ranking->facts->is_of_raft) {
        favor_locals(ranking->excerpt);
    }
}

void excerpt_of(struct excerpt *excerpt, const struct facts *facts,
                const struct source_lines *sources, struct aim aim)
{
    struct runs runs = runs_of(facts, sources, aim.turn, aim.field);
    struct ranking ranking = {
        .facts = facts,
        .aim = aim,
        .excerpt = excerpt,
        .frames = lab_xcalloc(runs.frame_count + 1, sizeof(struct activation))};
    excerpt->count = 0;
    if (runs.count > 0) {
        rank(&ranking, &runs, sources);
    }
    free(ranking.frames);
    free(runs.at);
}
