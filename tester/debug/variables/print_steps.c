/* print_steps.c - the last steps of a run that differ from each other.
 * Layer: tester/debug/variables. See views.h.
 *
 * Two steps are alike if they ran the same code, and either both changed
 * something or neither did. Without lines, they must have the same thread
 * function and change the same rows. The latest one stands for them all.
 *
 * Steps overlap, and are listed by their first writes: a step that wakes
 * another has written before it, but may well end after it. */
#include "tester/debug/variables/views.h"

#include <stdlib.h>
#include <string.h>

#include "tester/util/text.h"

enum {
    /* A cluster that is stuck repeats about eight kinds of steps, and the one
     * that matters often comes just before them. */
    KINDS_SHOWN = 12,
    BLAMED_SHOWN = 3, /* steps that overlap the blamed moment */
    STEPS_SHOWN = KINDS_SHOWN + BLAMED_SHOWN + 1,
    CHANGES_SHOWN = 12, /* of one step */
    LINES_SHOWN = 40,
    SOURCE_WIDTH = 110,
    PATHS_COMPARED = 4096, /* by their lines; others only by their number */
};

struct kind {
    uint32_t step;
    uint32_t count; /* of the steps for which it stands */
};

static uint64_t mixed(uint64_t number)
{
    number = (number ^ number >> 31) * UINT64_C(0x9e3779b97f4a7c15);
    return (number ^ number >> 29) * UINT64_C(0xbf58476d1ce4e5b9) + 1;
}

/* ---- Choosing ------------------------------------------------------------*/

/* Each path gets a key that does not depend on the order of its lines. */
static uint64_t *keys_of_paths(const struct variables *variables)
{
    const struct journal *journal = &variables->journal;
    uint64_t *keys = lab_xcalloc(journal->paths.count, sizeof(*keys));
    struct code_lines lines;
    for (uint32_t i = 1; variables->code && i < journal->paths.count; i++) {
        if (i > PATHS_COMPARED) {
            keys[i] = i;
            continue;
        }
        code_of_path(variables->code, &journal->paths.at[i], &lines);
        for (size_t k = 0; k < lines.count; k++) {
            keys[i] +=
                mixed((uint64_t)lines.at[k].file << 32 | lines.at[k].line);
        }
    }
    return keys;
}

static bool is_make(const struct journal *journal,
                    const struct journal_step *step)
{
    return text_ends_with(journal->texts.at[step->thread], JOURNAL_MAKER);
}

/* The keys of all steps; 0: a step says nothing about the solution. */
static uint64_t *keys_of_steps(const struct variables *variables)
{
    const struct journal *journal = &variables->journal;
    uint64_t *paths = keys_of_paths(variables);
    uint64_t *keys = lab_xcalloc(journal->steps.count, sizeof(*keys));
    for (uint32_t i = 1; i < journal->writes.count; i++) {
        const struct journal_write *write = &journal->writes.at[i];
        keys[write->step] |= UINT64_C(1)
                             << journal->cells.at[write->cell].name % 64;
    }
    for (uint32_t i = 1; i < journal->steps.count; i++) {
        const struct journal_step *step = &journal->steps.at[i];
        const struct journal_call *call = &journal->calls.at[step->call];
        if (variables->code) {
            keys[i] = paths[step->path] ? paths[step->path] + step->writes : 0;
        } else {
            keys[i] = mixed(mixed(keys[i]) + 4 * (uint64_t)call->method +
                            2 * (uint64_t)step->serves + call->has_returned);
        }
    }
    free(paths);
    return keys;
}

/* 0: there is none. */
static uint32_t last_restart(const struct variables *variables, int server)
{
    const struct journal *journal = &variables->journal;
    bool was_made[JOURNAL_SERVERS_MAX] = {false};
    uint32_t last = 0;
    for (uint32_t i = 1; i < journal->steps.count; i++) {
        const struct journal_step *step = &journal->steps.at[i];
        if ((server < 0 || step->server == server) && is_make(journal, step)) {
            last = was_made[step->server] || variables->is_cut ? i : last;
            was_made[step->server] = true;
        }
    }
    return last;
}

/* Returns their number. The latest comes first. */
static size_t choose(const struct variables *variables, int server,
                     struct blame blame, struct kind shown[STEPS_SHOWN])
{
    const struct journal *journal = &variables->journal;
    uint64_t *keys = keys_of_steps(variables);
    uint32_t restart = last_restart(variables, server);
    size_t count = 0, kinds = 0, blamed = 0;
    for (uint32_t i = journal->steps.count - 1; i > 0; i--) {
        const struct journal_step *step = &journal->steps.at[i];
        if (keys[i] == 0 || (server >= 0 && step->server != server)) {
            continue;
        }
        size_t alike = count; /* the earliest of its kind that is shown, + 1 */
        while (alike > 0 && keys[shown[alike - 1].step] != keys[i]) {
            alike--;
        }
        bool is_blamed = step->server == blame.server &&
                         step->begin <= blame.at && blame.at <= step->end &&
                         blamed++ < BLAMED_SHOWN;
        if (is_blamed || i == restart ||
            (alike == 0 && kinds++ < KINDS_SHOWN)) {
            shown[count++] = (struct kind){i, 1};
        } else if (alike > 0) {
            shown[alike - 1].count++;
        }
    }
    free(keys);
    return count;
}

/* ---- Printing ------------------------------------------------------------*/

static void print_party(const struct variables *variables, int host, FILE *to)
{
    if (host >= variables->servers) {
        fprintf(to, "clerk %d", host - variables->servers);
    } else if (host >= 0) {
        fprintf(to, "server %d", host);
    } else {
        fputs("another host", to);
    }
}

static void print_call(const struct variables *variables,
                       const struct journal_step *step, FILE *to)
{
    const struct journal *journal = &variables->journal;
    const struct journal_call *call = &journal->calls.at[step->call];
    const char *method = journal->texts.at[call->method];
    if (step->serves) {
        bool is_named = text_ends_with(journal->texts.at[step->thread], method);
        fprintf(to, " handles %s from ", is_named ? "a request" : method);
    } else {
        fprintf(to, " continues after %s %s ",
                call->has_returned ? "the reply to its" : "its failed", method);
        fputs(call->has_returned ? "from " : "to ", to);
    }
    print_party(variables, step->serves ? call->from : call->to, to);
}

static void print_heading(const struct variables *variables, struct kind kind,
                          FILE *to)
{
    const struct journal *journal = &variables->journal;
    const struct journal_step *step = &journal->steps.at[kind.step];
    const struct journal_call *call = &journal->calls.at[step->call];
    fprintf(to, "  at %.3f s, %s", (double)step->at / 1e6,
            journal->texts.at[step->thread]);
    if (step->call > 0) {
        print_call(variables, step, to);
    }
    if (kind.count > 1) {
        fprintf(to, " (the last of %u such steps)", kind.count);
    }
    putc('\n', to);
    if (call->request > 0) {
        fprintf(to, "    request: %s\n", journal->texts.at[call->request]);
    }
    if (call->reply > 0 && (step->serves || call->has_returned)) {
        fprintf(to, "    reply:   %s\n", journal->texts.at[call->reply]);
    }
}

/* Copy a line without its indentation. False: the file has no such line. */
static bool find_line(const char *source, uint32_t number,
                      char to[SOURCE_WIDTH + 4])
{
    for (; source && number > 1; number--) {
        source = strchr(source, '\n');
        source = source ? source + 1 : NULL;
    }
    if (!source) {
        return false;
    }
    source += strspn(source, " \t");
    size_t length = strcspn(source, "\r\n");
    for (size_t i = 0; i < length && i < SOURCE_WIDTH; i++) {
        to[i] = (char)(source[i] >= ' ' && source[i] <= '~' ? source[i]
                       : source[i] == '\t'                  ? ' '
                                                            : '?');
    }
    const char *end = length > SOURCE_WIDTH ? "..." : "";
    memcpy(to + (length > SOURCE_WIDTH ? SOURCE_WIDTH : length), end,
           strlen(end) + 1);
    return true;
}

/* A compiler may count the jump at the end of a branch as such a line. */
static bool is_punctuation(const char *line)
{
    line += strspn(line, "{}; ");
    line += strncmp(line, "else", 4) == 0 ? 4 : 0;
    return line[strspn(line, "{}; ")] == '\0';
}

/* The lines whose text has been printed. */
struct quoted {
    size_t count;
    struct code_row at[STEPS_SHOWN * LINES_SHOWN];
};

static bool is_quoted(const struct quoted *quoted, const struct code_row *row)
{
    for (size_t i = 0; i < quoted->count; i++) {
        if (quoted->at[i].file == row->file &&
            quoted->at[i].line == row->line) {
            return true;
        }
    }
    return false;
}

static void print_lines(const struct variables *variables,
                        const struct journal_step *step, struct quoted *quoted,
                        FILE *to)
{
    const struct code_map *code = variables->code;
    char words[1024] = "", source[SOURCE_WIDTH + 4];
    struct code_lines lines;
    size_t first = quoted->count;
    int function = -1;
    code_of_path(code, &variables->journal.paths.at[step->path], &lines);
    code_put_lines(&(struct text){words, words + sizeof(words)}, code, &lines);
    fprintf(to, "    ran %s\n", words);
    code_lines_group(&lines);
    for (size_t i = 0; i < lines.count; i++) {
        const struct code_row *row = &lines.at[i];
        if (is_quoted(quoted, row) ||
            !find_line(variables->sources[row->file], row->line, source) ||
            is_punctuation(source)) {
            continue;
        }
        if (quoted->count - first == LINES_SHOWN) {
            fputs("      ...\n", to);
            return;
        }
        if (row->function != function) {
            fprintf(to, "      in %s:\n", code->functions[row->function]);
            function = row->function;
        }
        fprintf(to, "      %5u  %s\n", row->line, source);
        quoted->at[quoted->count++] = *row;
    }
}

static bool is_in_array(const struct journal *journal, uint32_t cell)
{
    return journal->names.at[journal->cells.at[cell].name].index_count > 0;
}

/* What a step has done to a cell in all. */
struct net_change {
    struct value before;
    uint32_t last; /* write; 0: there was none */
};

static void print_change(const struct variables *variables,
                         struct net_change change, FILE *to)
{
    const struct journal *journal = &variables->journal;
    const struct journal_write *write = &journal->writes.at[change.last];
    char name[CELL_BYTES], before[VALUE_BYTES], after[VALUE_BYTES];
    journal_cell_name(journal, write->cell, name);
    journal_value(journal, change.before, before);
    journal_value(journal, write->value, after);
    if (write->value.kind == VALUE_NONE) {
        fprintf(to, "    removed %s: %s", name, before);
    } else if (change.before.kind == VALUE_NONE) {
        fprintf(to, "    added %s: %s", name, after);
    } else {
        fprintf(to, "    changed %s: %s -> %s", name, before, after);
    }
    const struct code_row *row =
        variables->code
            ? code_of_site(variables->code, &journal->sites.at[write->site])
            : NULL;
    if (row) {
        fprintf(to, " (%s:%u)", code_file_name(variables->code, row->file),
                row->line);
    }
    putc('\n', to);
}

/* The net changes by cell, for the caller to free. counts: how many there are
 * outside of arrays, and in them. */
static struct net_change *changes_of(const struct journal *journal,
                                     uint32_t step, size_t counts[2])
{
    struct net_change *changes =
        lab_xcalloc(journal->cells.count, sizeof(*changes));
    const struct journal_step *own = &journal->steps.at[step];
    bool makes = is_make(journal, own);
    for (uint32_t i = 1; i < journal->writes.count; i++) {
        const struct journal_write *write = &journal->writes.at[i];
        struct net_change *change = &changes[write->cell];
        /* First values belong to no step in the journal. */
        bool is_own =
            write->step == step ||
            (makes && write->step == 0 && write->value.kind != VALUE_NONE &&
             journal->cells.at[write->cell].server == own->server &&
             own->begin <= write->at && write->at <= own->end);
        if (is_own && change->last == 0) {
            change->before = journal->writes.at[write->before].value;
        }
        change->last = is_own ? i : change->last;
    }
    for (uint32_t i = 1; i < journal->cells.count; i++) {
        if (value_equal(changes[i].before,
                        journal->writes.at[changes[i].last].value)) {
            changes[i].last = 0;
        }
        counts[is_in_array(journal, i)] += changes[i].last > 0;
    }
    return changes;
}

/* In a step with many changes, those of arrays give way to the others. */
static size_t print_changes(const struct variables *variables, uint32_t step,
                            size_t most, FILE *to)
{
    const struct journal *journal = &variables->journal;
    size_t counts[2] = {0, 0}, shown = 0;
    struct net_change *changes = changes_of(journal, step, counts);
    size_t room[2] = {most, counts[0] < most ? most - counts[0] : 0};
    for (uint32_t i = 1; i < journal->writes.count; i++) {
        uint32_t cell = journal->writes.at[i].cell;
        if (changes[cell].last == i && room[is_in_array(journal, cell)] > 0) {
            room[is_in_array(journal, cell)]--;
            shown++;
            print_change(variables, changes[cell], to);
        }
    }
    if (shown == 0) {
        fputs("    changed nothing\n", to);
    } else if (shown < counts[0] + counts[1]) {
        fprintf(to, "    and made %zu more changes\n",
                counts[0] + counts[1] - shown);
    }
    free(changes);
    return shown + (shown == 0 || shown < counts[0] + counts[1]);
}

void variables_print_steps(const struct variables *variables, int server,
                           struct blame blame, FILE *to)
{
    struct kind shown[STEPS_SHOWN] = {{0, 0}};
    struct quoted quoted = {.count = 0};
    if (!variables_exist(variables)) {
        return;
    }
    size_t count = choose(variables, server, blame, shown);
    if (count > 0) {
        fputs("the last different steps of your code", to);
        if (variables->is_cut) {
            fprintf(to, ", counted from %.3f s",
                    (double)variables->journal.begin / 1e6);
        }
        fputs(variables->sources[0] ? " (each line is quoted once):\n" : ":\n",
              to);
    }
    for (size_t i = count; i-- > 0;) {
        print_heading(variables, shown[i], to);
        if (variables->code) {
            print_lines(variables, &variables->journal.steps.at[shown[i].step],
                        &quoted, to);
        }
        print_changes(variables, shown[i].step, CHANGES_SHOWN, to);
    }
}

/* ---- One moment ----------------------------------------------------------*/

/* Several steps may overlap the moment. Prefer those of the thread that ran,
 * and then the one that acted closest to it. */
uint32_t variables_blamed_step(const struct variables *variables,
                               struct blame blame)
{
    const uint64_t other_thread = UINT64_C(1) << 62;
    const struct journal *journal = &variables->journal;
    uint32_t best = 0;
    uint64_t least = UINT64_MAX;
    for (uint32_t i = 1; i < journal->steps.count; i++) {
        const struct journal_step *step = &journal->steps.at[i];
        uint64_t distance =
            step->at > blame.at ? step->at - blame.at : blame.at - step->at;
        if (!blame.thread ||
            strcmp(blame.thread, journal->texts.at[step->thread]) != 0) {
            distance |= other_thread;
        }
        if (step->server == blame.server && step->begin <= blame.at &&
            blame.at <= step->end && distance < least) {
            best = i;
            least = distance;
        }
    }
    return best;
}

/* The step's own function comes first, then those that changed a variable, and
 * helpers last. The caller frees the ranks, which are by function. */
enum { RANKS = 3 };
static uint8_t *rank_functions(const struct variables *variables, uint32_t step,
                               const struct code_lines *lines)
{
    const struct journal *journal = &variables->journal;
    uint8_t *ranks = lab_xcalloc(CODE_FUNCTIONS, 1);
    for (uint32_t i = 1; i < journal->writes.count; i++) {
        const struct journal_write *write = &journal->writes.at[i];
        const struct code_row *row =
            write->step == step
                ? code_of_site(variables->code, &journal->sites.at[write->site])
                : NULL;
        if (row) {
            ranks[row->function] = 1;
        }
    }
    ranks[lines->at[0].function] = RANKS - 1;
    return ranks;
}

/* Quote as many of a step's lines as fit, each with its place. */
static void print_excerpt(const struct variables *variables, uint32_t step,
                          size_t room, FILE *to)
{
    const struct code_map *code = variables->code;
    const struct journal *journal = &variables->journal;
    char source[SOURCE_WIDTH + 4];
    bool is_shown[CODE_LINES_MAX] = {false};
    struct code_lines lines = {.count = 0};
    size_t shown = 0, left_out = 0;
    code_of_path(code, &journal->paths.at[journal->steps.at[step].path],
                 &lines);
    code_lines_group(&lines);
    uint8_t *ranks = rank_functions(variables, step, &lines);
    for (int rank = RANKS - 1; rank >= 0; rank--) {
        for (size_t i = 0; i < lines.count; i++) {
            const struct code_row *row = &lines.at[i];
            if (ranks[row->function] == rank &&
                find_line(variables->sources[row->file], row->line, source) &&
                !is_punctuation(source)) {
                is_shown[i] = shown + 1 < room;
                shown += is_shown[i];
                left_out += !is_shown[i];
            }
        }
    }
    for (size_t i = 0; i < lines.count; i++) {
        const struct code_row *row = &lines.at[i];
        if (is_shown[i] &&
            find_line(variables->sources[row->file], row->line, source)) {
            fprintf(to, "      %s:%-4u %s\n", code_file_name(code, row->file),
                    row->line, source);
        }
    }
    if (left_out > 0) {
        fprintf(to, "      and %zu more lines\n", left_out);
    }
    free(ranks);
}

void variables_print_moment(const struct variables *variables,
                            struct blame blame, size_t lines, FILE *to)
{
    enum { HEADING_LINES = 4, CHANGES = 4 };
    uint32_t step = variables_blamed_step(variables, blame);
    if (step == 0) {
        return;
    }
    fputs("what your code ran at that moment:\n", to);
    print_heading(variables, (struct kind){step, 1}, to);
    size_t used = HEADING_LINES + print_changes(variables, step, CHANGES, to);
    if (variables->code) {
        print_excerpt(variables, step, lines - used, to);
    }
}
