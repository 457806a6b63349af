/* journal.c - the variables of a run, read from its journal.
 * Layer: tester/debug/variables. See journal.h. */
#include "tester/debug/variables/journal.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/text.h"
#include "tester/util/wire_field.h"

struct reader {
    struct journal *journal;
    struct bytes content;
    size_t used;
    bool is_wrong; /* stays set, so one check per record is enough */
    uint64_t now;
    uint32_t order;
};

void journal_make_printable(char *text, size_t size)
{
    text[size - 1] = '\0';
    for (; *text != '\0'; text++) {
        *text = (char)(*text >= ' ' && *text <= '~' ? *text : '?');
    }
}

/* ---- Numbers -------------------------------------------------------------*/

/* 0 if there is no number, which makes the journal wrong. */
static uint64_t take(struct reader *in)
{
    uint64_t number;
    bool is_taken = wire_take_varint(in->content, &in->used, &number);
    in->is_wrong |= !is_taken;
    return is_taken ? number : 0;
}

/* The same if the number is too large. */
static uint32_t take_below(struct reader *in, uint64_t limit)
{
    uint64_t number = take(in);
    in->is_wrong |= number >= limit;
    return number < limit ? (uint32_t)number : 0;
}

static uint32_t take_word(struct reader *in)
{
    return take_below(in, UINT64_C(1) << 32);
}

/* For a record that changes the element, which therefore must exist. */
static uint32_t take_some(struct reader *in, uint32_t count)
{
    uint32_t number = take_below(in, count);
    in->is_wrong |= number == 0;
    return number;
}

#define TAKE_FROM(in, list) take_below(in, (in)->journal->list.count)

#define ADD(in, list)                                                          \
    ((in)->is_wrong |= (in)->journal->list.count >= JOURNAL_RECORDS_MAX,       \
     JOURNAL_ADD((in)->journal->list))

/* The turn in which a record has happened. */
static uint32_t take_turn(struct reader *in)
{
    uint32_t number = TAKE_FROM(in, turns);
    in->journal->turns.at[number].last_order = number > 0 ? in->order : 0;
    in->journal->turns.at[number].until = in->now;
    return number;
}

/* ---- Variables -----------------------------------------------------------*/

static void read_time(struct reader *in)
{
    uint64_t passed = take(in);
    in->now += passed;
    in->is_wrong |= (passed | in->now) >> 50 != 0;
}

static void read_text(struct reader *in)
{
    size_t size = take_below(in, JOURNAL_TEXT_MAX + 1);
    if (size > in->content.size - in->used) {
        in->is_wrong = true;
        return;
    }
    char *text = lab_xmalloc(size + 1);
    memcpy(text, in->content.data + in->used, size);
    journal_make_printable(text, size + 1);
    in->used += size;
    *ADD(in, texts) = text;
}

static void read_name(struct reader *in)
{
    struct journal_name *name = ADD(in, names);
    name->text = TAKE_FROM(in, texts);
    name->rank = take(in);
    name->index_count = (int)take_below(in, JOURNAL_INDEXES_MAX + 1);
    name->is_in_node = take_below(in, 2);
    const struct journal_name *first = &in->journal->names.at[1];
    while (first->rank != name->rank) {
        first++;
    }
    name->field = first == name ? in->journal->field_count++ : first->field;
    int brackets = 0;
    const char *at = in->journal->texts.at[name->text];
    for (; (at = strstr(at, "[]")) != NULL; at++) {
        brackets++;
    }
    /* A name that was cut may have lost some. */
    in->is_wrong |= brackets > name->index_count ||
                    in->journal->names.count > JOURNAL_NAMES_MAX;
}

static void read_cell(struct reader *in)
{
    struct journal_cell *cell = ADD(in, cells);
    cell->server = (int)take_below(in, JOURNAL_SERVERS_MAX);
    cell->life = TAKE_FROM(in, lives);
    cell->name = take_some(in, in->journal->names.count);
    cell->field = in->journal->names.at[cell->name].field;
    for (int i = 0; i < in->journal->names.at[cell->name].index_count; i++) {
        cell->indexes[i] = take_word(in);
    }
}

static void read_write(struct reader *in)
{
    struct journal *journal = in->journal;
    struct journal_write write = {.at = in->now, .order = in->order};
    write.cell = take_some(in, journal->cells.count);
    write.site = TAKE_FROM(in, sites);
    write.turn = take_turn(in);
    write.value.kind = take_below(in, VALUE_COMMAND + 1);
    write.value.bits =
        write.value.kind == VALUE_TEXT ? TAKE_FROM(in, texts) : take(in);
    write.digest = take(in);
    write.copies = take_word(in);
    write.flags = take_word(in);
    write.before = journal->cells.at[write.cell].last;
    journal->cells.at[write.cell].last = journal->writes.count;
    journal->turns.at[write.turn].has_writes = write.turn > 0;
    *ADD(in, writes) = write;
}

/* ---- Calls ---------------------------------------------------------------*/

static void read_sent(struct reader *in)
{
    struct journal_call call = {.at = in->now, .order = in->order};
    call.turn = take_turn(in);
    call.from = (int)take_below(in, JOURNAL_HOSTS_MAX) - 1;
    call.to = (int)take_below(in, JOURNAL_HOSTS_MAX) - 1;
    call.method = TAKE_FROM(in, texts);
    call.request = TAKE_FROM(in, texts);
    call.digest = take(in);
    call.flags = take_word(in);
    call.number = (int64_t)take(in);
    for (size_t i = 0; i < CALL_NAMES; i++) {
        call.names[i] = take(in);
    }
    if (call.turn > 0 && in->journal->turns.at[call.turn].life == 0) {
        in->journal->turns.at[call.turn].host = call.from;
    }
    *ADD(in, calls) = call;
}

static void read_reply(struct reader *in)
{
    struct journal_call *call =
        &in->journal->calls.at[take_some(in, in->journal->calls.count)];
    uint32_t turn = take_turn(in);
    call->handler = turn > 0 ? turn : call->handler;
    call->reply = TAKE_FROM(in, texts);
    call->flags |= take_word(in);
    call->answered = in->order;
    call->answered_at = in->now;
}

static void read_outcome(struct reader *in)
{
    struct journal_call *call =
        &in->journal->calls.at[take_some(in, in->journal->calls.count)];
    call->has_returned = take_below(in, 2);
    call->ended = in->order;
}

static void read_size(struct reader *in)
{
    struct journal_call *call =
        &in->journal->calls.at[take_some(in, in->journal->calls.count)];
    uint32_t *bytes =
        take_below(in, 2) ? &call->reply_bytes : &call->request_bytes;
    *bytes = take_word(in);
}

static void read_site(struct reader *in)
{
    struct journal_places *site = ADD(in, sites);
    site->count = take_below(in, JOURNAL_FRAMES_MAX + 1);
    for (uint32_t i = 0; i < site->count; i++) {
        site->at[i] = take_word(in);
    }
}

static void read_command(struct reader *in)
{
    uint32_t command = take_below(in, JOURNAL_RECORDS_MAX);
    while (in->journal->terms.count <= command) {
        *ADD(in, terms) = 0;
    }
    in->journal->terms.at[command] = take(in);
}

/* ---- Turns ---------------------------------------------------------------*/

static void read_life(struct reader *in)
{
    struct journal_life *life = ADD(in, lives);
    life->server = (int)take_below(in, JOURNAL_SERVERS_MAX);
    life->group = (int)take_below(in, JOURNAL_SERVERS_MAX);
    life->gid = (int)take_below(in, (uint64_t)INT32_MAX + 1);
    life->role = take_word(in);
    in->is_wrong |= in->journal->lives.count > JOURNAL_LIVES_MAX;
}

static void read_turn(struct reader *in)
{
    struct journal *journal = in->journal;
    struct turn turn = {
        .until = in->now, .order = in->order, .last_order = in->order};
    turn.host = (int)take_below(in, JOURNAL_HOSTS_MAX);
    turn.life = TAKE_FROM(in, lives);
    turn.kind = take_below(in, TURN_KINDS);
    turn.thread = TAKE_FROM(in, texts);
    turn.call = TAKE_FROM(in, calls);
    turn.index = take(in);
    turn.origin = TAKE_FROM(in, turns);
    turn.previous = TAKE_FROM(in, turns);
    turn.has_value = take_below(in, 2);
    turn.at = in->now - take_below(in, in->now + 1);
    struct journal_call *call = &journal->calls.at[turn.call];
    if (turn.life == 0) {
        turn.host =
            journal->turns.at[turn.previous > 0 ? turn.previous : turn.origin]
                .host;
    }
    if (turn.kind == TURN_THREAD && turn.index < journal->spawns.count) {
        turn.spawned = journal->spawns.at[turn.index];
    }
    if (turn.kind == TURN_HANDLER && turn.call > 0 && call->handler == 0) {
        call->handler = journal->turns.count;
        call->to = turn.host;
    } else if (turn.kind == TURN_MAKE && turn.life > 0) {
        journal->lives.at[turn.life].make = journal->turns.count;
    }
    *ADD(in, turns) = turn;
}

static void read_handed(struct reader *in)
{
    struct turn *turn = &in->journal->turns.at[take_turn(in)];
    struct handed *handed =
        take_below(in, 2) ? &turn->snapshot : &turn->started;
    in->is_wrong |= turn == in->journal->turns.at;
    handed->order = in->order;
    handed->index = take(in);
    handed->has_value = take_below(in, 2);
}

static void read_move(struct reader *in)
{
    struct move *move = ADD(in, moves);
    move->turn = take_turn(in);
    move->kind = take_below(in, MOVE_FRAME + 1);
    move->offset = take_word(in);
    move->cell = TAKE_FROM(in, cells);
    move->order = in->order;
}

static void read_pause(struct reader *in)
{
    struct turn *turn = &in->journal->turns.at[take_turn(in)];
    turn->breadth = take_word(in);
    turn->thread = TAKE_FROM(in, texts);
}

static void read_save(struct reader *in)
{
    struct journal_save save = {.order = in->order, .at = in->now};
    save.turn = take_turn(in);
    save.bytes = take_word(in);
    *ADD(in, saves) = save;
}

static void read_wait(struct reader *in)
{
    struct turn *turn = &in->journal->turns.at[take_turn(in)];
    turn->has_exited = take_below(in, 2);
    turn->timeout = take(in);
}

static void read_step(struct reader *in)
{
    struct turn *turn = &in->journal->turns.at[take_turn(in)];
    turn->step = take(in);
    turn->thread_id = take(in);
}

static void read_blur(struct reader *in)
{
    struct turn *turn = &in->journal->turns.at[take_turn(in)];
    turn->blurred = turn->blurred > 0 ? turn->blurred : in->order;
}

static void read_spawn(struct reader *in)
{
    take_turn(in);
    *ADD(in, spawns) = in->order;
}

/* ---- The whole -----------------------------------------------------------*/

static void read_end(struct reader *in)
{
    in->journal->block = take_word(in);
    in->journal->hash = take(in);
}

static void (*const readers[JOURNAL_KINDS])(struct reader *) = {
    [JOURNAL_TIME] = read_time,     [JOURNAL_TEXT] = read_text,
    [JOURNAL_NAME] = read_name,     [JOURNAL_CELL] = read_cell,
    [JOURNAL_WRITE] = read_write,   [JOURNAL_SENT] = read_sent,
    [JOURNAL_REPLY] = read_reply,   [JOURNAL_OUTCOME] = read_outcome,
    [JOURNAL_SITE] = read_site,     [JOURNAL_COMMAND] = read_command,
    [JOURNAL_LIFE] = read_life,     [JOURNAL_TURN] = read_turn,
    [JOURNAL_PAUSE] = read_pause,   [JOURNAL_SPAWN] = read_spawn,
    [JOURNAL_HANDED] = read_handed, [JOURNAL_MOVE] = read_move,
    [JOURNAL_END] = read_end,       [JOURNAL_SIZE] = read_size,
    [JOURNAL_SAVE] = read_save,     [JOURNAL_WAIT] = read_wait,
    [JOURNAL_BLUR] = read_blur,     [JOURNAL_STEP] = read_step,
};

static void begin_lists(struct reader *in)
{
    *in->journal = (struct journal){.field_count = 1};
    *ADD(in, texts) = lab_xstrdup("");
    (void)ADD(in, names);
    (void)ADD(in, cells);
    (void)ADD(in, writes);
    (void)ADD(in, sites);
    (void)ADD(in, terms);
    (void)ADD(in, moves);
    (void)ADD(in, saves);
    (void)ADD(in, spawns);
    *ADD(in, calls) = (struct journal_call){.from = -1, .to = -1};
    *ADD(in, lives) = (struct journal_life){.server = -1, .group = -1};
    *ADD(in, turns) = (struct turn){.host = -1};
}

bool journal_read(struct journal *journal, struct bytes content)
{
    struct reader in = {journal, content,
                        .is_wrong = content.size > JOURNAL_BYTES_MAX};
    enum journal_record kind = JOURNAL_TIME;
    begin_lists(&in);
    while (!in.is_wrong && kind != JOURNAL_END) {
        kind = take_below(&in, JOURNAL_KINDS);
        in.order++;
        readers[kind](&in);
    }
    if (in.is_wrong || in.used != content.size) {
        journal_free(journal);
        begin_lists(&in);
        return false;
    }
    journal->begin = journal->writes.at[journal->writes.count > 1].at;
    journal->end = in.now;
    return true;
}

void journal_free(struct journal *journal)
{
    for (uint32_t i = 0; i < journal->texts.count; i++) {
        free(journal->texts.at[i]);
    }
    free(journal->texts.at);
    free(journal->names.at);
    free(journal->cells.at);
    free(journal->writes.at);
    free(journal->calls.at);
    free(journal->sites.at);
    free(journal->terms.at);
    free(journal->lives.at);
    free(journal->turns.at);
    free(journal->moves.at);
    free(journal->saves.at);
    free(journal->spawns.at);
    *journal = (struct journal){.end = 0};
}

uint32_t journal_write_before(const struct journal *journal, uint32_t cell,
                              uint32_t order)
{
    uint32_t write = journal->cells.at[cell].last;
    while (write > 0 && journal->writes.at[write].order >= order) {
        write = journal->writes.at[write].before;
    }
    return write;
}

/* ---- Words ---------------------------------------------------------------*/

const char *journal_name(const struct journal *journal, uint32_t name)
{
    return journal->texts.at[journal->names.at[name].text];
}

const char *journal_value(const struct journal *journal, struct value value,
                          char to[VALUE_BYTES])
{
    if (value.kind == VALUE_SIGNED) {
        snprintf(to, VALUE_BYTES, "%" PRId64, (int64_t)value.bits);
    } else if (value.kind == VALUE_UNSIGNED || value.kind == VALUE_COMMAND) {
        snprintf(to, VALUE_BYTES, "%s%" PRIu64,
                 value.kind == VALUE_COMMAND ? "c" : "", value.bits);
    } else {
        snprintf(to, VALUE_BYTES, "%s",
                 value.kind == VALUE_TEXT ? journal->texts.at[value.bits]
                                          : "-");
    }
    return to;
}

const char *journal_cell_name(const struct journal *journal, uint32_t cell,
                              char to[CELL_BYTES])
{
    struct text text = {to, to + CELL_BYTES};
    const uint32_t *index = journal->cells.at[cell].indexes;
    const char *rest = journal_name(journal, journal->cells.at[cell].name);
    for (const char *open; (open = strstr(rest, "[]")) != NULL;
         rest = open + 1) {
        text_put(&text, "%.*s[%" PRIu32, (int)(open - rest), rest, *index++);
    }
    text_put(&text, "%s", rest);
    return to;
}

static int by_rank(const void *a, const void *b, void *names)
{
    uint32_t one = *(const uint32_t *)a, other = *(const uint32_t *)b;
    uint64_t first = ((const struct journal_name *)names)[one].rank;
    uint64_t second = ((const struct journal_name *)names)[other].rank;
    return first != second ? (first > second) - (first < second)
                           : (one > other) - (one < other);
}

uint32_t *journal_names_in_order(const struct journal *journal)
{
    uint32_t count = journal->names.count - 1;
    uint32_t *order = lab_xcalloc(count + 1, sizeof(*order));
    for (uint32_t i = 0; i < count; i++) {
        order[i] = i + 1;
    }
    qsort_r(order, count, sizeof(*order), by_rank, journal->names.at);
    return order;
}
