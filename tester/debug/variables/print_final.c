/* print_final.c - the final variables of all servers, as a table.
 * Layer: tester/debug/variables. See views.h. */
#include "tester/debug/variables/views.h"

#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/debug/variables/layout.h"
#include "tester/util/terminal.h"

enum {
    TABLE_WIDTH = 116,
    COLUMNS_MAX = 7,     /* servers side by side */
    TERMINAL_LEAST = 60, /* a narrower one gets the same table as a file */
    SERVER_WIDTH = 11,   /* the least of a column, with its gap */
    GROUP_WIDTH = 22,
    NAME_WIDTH = 32,
    ENTRY_WIDTH = 48,
    BRIEF_ROWS = 21,
    FULL_ROWS = 100,
    PADDED_EXTRA = 6,  /* columns for an array that is mostly padding */
    REPEATS_SHOWN = 5, /* more equal values are counted */
    GAP_BYTES = CELL_BYTES,
};

/* The values of one name on one server: a range of the sorted cells. */
struct entry {
    uint32_t first, count;
};

struct row {
    uint32_t name;
    struct entry entries[JOURNAL_SERVERS_MAX];
};

struct table {
    const struct journal *journal;
    uint32_t *cells; /* that exist at the end */
    struct row *rows;
    size_t row_count;
    bool is_up[JOURNAL_SERVERS_MAX];
};

static const struct journal_cell *cell_at(const struct table *table,
                                          uint32_t position)
{
    return &table->journal->cells.at[table->cells[position]];
}

static struct value value_at(const struct table *table, uint32_t position)
{
    return table->journal->writes.at[cell_at(table, position)->last].value;
}

static int by_place(const void *a, const void *b, void *cells)
{
    const struct journal_cell *all = cells;
    const struct journal_cell *one = &all[*(const uint32_t *)a];
    const struct journal_cell *other = &all[*(const uint32_t *)b];
    if (one->name != other->name) {
        return one->name > other->name ? 1 : -1;
    }
    for (int i = 0; one->server == other->server && i < JOURNAL_INDEXES_MAX;
         i++) {
        if (one->indexes[i] != other->indexes[i]) {
            return one->indexes[i] > other->indexes[i] ? 1 : -1;
        }
    }
    return one->server - other->server;
}

static bool is_of_service(const struct journal *journal, uint32_t name)
{
    uint64_t root = journal->names.at[name].rank >> 56;
    return root != ROOT_RAFT && root < LAYOUT_ROOTS;
}

static void table_open(struct table *table, const struct journal *journal)
{
    uint32_t count = 0;
    OWNED uint32_t *order = journal_names_in_order(journal);
    OWNED struct row *by_name =
        lab_xcalloc(journal->names.count, sizeof(*by_name));
    *table = (struct table){
        .journal = journal,
        .cells = lab_xcalloc(journal->cells.count, sizeof(*table->cells)),
        .rows = lab_xcalloc(journal->names.count, sizeof(*table->rows))};
    for (uint32_t i = 1; i < journal->cells.count; i++) {
        table->cells[count] = i;
        count += value_at(table, count).kind != VALUE_NONE;
    }
    qsort_r(table->cells, count, sizeof(*table->cells), by_place,
            journal->cells.at);
    for (uint32_t i = 0; i < count; i++) {
        const struct journal_cell *cell = &journal->cells.at[table->cells[i]];
        struct entry *entry = &by_name[cell->name].entries[cell->server];
        entry->first = entry->count++ == 0 ? i : entry->first;
        by_name[cell->name].name = cell->name;
        table->is_up[cell->server] = true;
    }
    for (int first = 1; first >= 0; first--) {
        for (const uint32_t *name = order; *name != 0; name++) {
            if (by_name[*name].name != 0 &&
                is_of_service(journal, *name) == first) {
                table->rows[table->row_count++] = by_name[*name];
            }
        }
    }
}

/* ---- Entries -------------------------------------------------------------*/

/* What goes before the nth value, so that its place is clear: "- " for each of
 * a few absent elements, or else its index. The arrays within an array each
 * begin with their index. Returns the buffer. */
static const char *gap_before(const struct table *table, struct entry entry,
                              uint32_t nth, char gap[GAP_BYTES])
{
    struct text to = {gap, gap + GAP_BYTES};
    const struct journal_cell *cell = cell_at(table, entry.first + nth);
    const uint32_t *before =
        nth > 0 ? cell_at(table, entry.first + nth - 1)->indexes : NULL;
    int last = table->journal->names.at[cell->name].index_count - 1;
    gap[0] = '\0';
    if (last < 0) {
        return gap;
    }
    bool continues = before && memcmp(before, cell->indexes,
                                      (size_t)last * sizeof(*before)) == 0;
    uint32_t absent = cell->indexes[last] - (continues ? before[last] + 1 : 0);
    bool is_far = absent >= COLUMNS_MAX;
    int named = is_far ? last + 1 : continues ? 0 : last;
    for (int i = 0; i < named; i++) {
        text_put(&to, "[%u]%s", cell->indexes[i], i + 1 == named ? ": " : "");
    }
    for (uint32_t i = 0; !is_far && i < absent; i++) {
        text_put(&to, "- ");
    }
    return gap;
}

/* Put the values that end before position *end, as "7" or "7*12", and move *end
 * before them. */
static void put_last(const struct table *table, struct entry entry,
                     uint32_t *end, struct text *to)
{
    char value[VALUE_BYTES], gap[GAP_BYTES];
    struct value last = value_at(table, entry.first + *end - 1);
    uint32_t repeats = 1;
    while (
        repeats < *end &&
        gap_before(table, entry, *end - repeats, gap)[0] == '\0' &&
        value_equal(value_at(table, entry.first + *end - 1 - repeats), last)) {
        repeats++;
    }
    repeats =
        repeats > REPEATS_SHOWN && entry.count > COLUMNS_MAX ? repeats : 1;
    text_put(to, "%s%s", gap_before(table, entry, *end - repeats, gap),
             journal_value(table->journal, last, value));
    if (repeats > 1) {
        text_put(to, "*%u", repeats);
    }
    *end -= repeats;
}

/* Is it an array such as next[MAX_PEERS], with only zeros after a few values?
 */
static bool is_padded(const struct table *table, struct entry entry)
{
    uint32_t used = entry.count;
    while (used > 0 && value_at(table, entry.first + used - 1).bits == 0) {
        used--;
    }
    return used <= COLUMNS_MAX && entry.count > COLUMNS_MAX &&
           entry.count > used + 1;
}

static void put_beginning(const struct table *table, struct entry entry,
                          struct text *to)
{
    char value[VALUE_BYTES], gap[GAP_BYTES];
    for (uint32_t i = 0; i < entry.count; i++) {
        gap_before(table, entry, i, gap);
        journal_value(table->journal, value_at(table, entry.first + i), value);
        if (strlen(gap) + strlen(value) + sizeof(" ..") >
            (size_t)(to->end - to->at)) {
            break;
        }
        text_put(to, "%s%s ", gap, value);
    }
    text_put(to, "..");
}

/* In a simple array, absent elements count, too. */
static uint32_t length_of(const struct table *table, struct entry entry)
{
    const struct journal_cell *last =
        entry.count > 0 ? cell_at(table, entry.first + entry.count - 1) : NULL;
    return last && table->journal->names.at[last->name].index_count == 1
               ? last->indexes[0] + 1
               : entry.count;
}

/* An array that does not fit keeps its end, after its length,
 * unless that end is padding. */
static size_t format_entry(const struct table *table, struct entry entry,
                           size_t width, char to[ENTRY_WIDTH + 1])
{
    char all[ENTRY_WIDTH + 1] = "", kept[ENTRY_WIDTH + 1] = "", head[24];
    size_t head_length = (size_t)snprintf(head, sizeof(head), "(%u) .. ",
                                          length_of(table, entry));
    uint32_t end = entry.count;
    size_t length = 0;
    while (end > 0 && length <= width) {
        char longer[GAP_BYTES + VALUE_BYTES + ENTRY_WIDTH + 16] = "";
        struct text text = {longer, longer + sizeof(longer)};
        put_last(table, entry, &end, &text);
        text_put(&text, "%s%s", all[0] != '\0' ? " " : "", all);
        length = strlen(longer);
        memcpy(all, longer, ENTRY_WIDTH);
        if (kept[0] == '\0' || head_length + length <= width) {
            memcpy(kept, all, sizeof(kept));
        }
    }
    struct text text = {to, to + width + 1};
    if (length <= width) {
        text_put(&text, "%s", entry.count > 0 ? all : "-");
        return strlen(to);
    }
    if (entry.count == 1) {
        text_put(&text, "%.*s..", (int)width - 2, kept);
    } else if (is_padded(table, entry)) {
        put_beginning(table, entry, &text);
    } else if (head_length + strlen(kept) <= width) {
        text_put(&text, "%s%s", head, kept);
    } else {
        text_put(&text, "(%u) ..", length_of(table, entry));
    }
    return strlen(to);
}

static bool differs_between(const struct table *table, const struct row *row,
                            const int *servers, int count)
{
    struct entry first = row->entries[servers[0]];
    for (int i = 1; i < count; i++) {
        struct entry other = row->entries[servers[i]];
        for (uint32_t k = 0; k < first.count && k < other.count; k++) {
            if (!value_equal(value_at(table, first.first + k),
                             value_at(table, other.first + k)) ||
                memcmp(cell_at(table, first.first + k)->indexes,
                       cell_at(table, other.first + k)->indexes,
                       sizeof(table->journal->cells.at->indexes)) != 0) {
                return true;
            }
        }
        if (other.count != first.count) {
            return true;
        }
    }
    return false;
}

/* ---- The table -----------------------------------------------------------*/

struct part {
    const int *servers;
    const int *gids; /* by server, if each stands for its group; else NULL */
    int count;
    size_t width;
    const struct row *rows[FULL_ROWS];
    size_t row_count, left_out;
    size_t name_width, widths[COLUMNS_MAX];
};

/* The monotonic clock starts at one hour. Timers always differ, and say little.
 */
static bool is_time(const struct table *table, struct entry entry)
{
    enum { HOUR_MS = 3600000 };
    struct value value =
        entry.count > 0 ? value_at(table, entry.first) : (struct value){0};
    return value.kind <= VALUE_UNSIGNED && (int64_t)value.bits >= HOUR_MS;
}

/* A service's variables come first,
 * then those in which the servers differ, and among these the ones near the top
 * of the struct. 0: these servers have no such variable. */
enum { SERVICE_WORTH = 4, WORTHS = 9 };
static int worth_of(const struct table *table, const struct row *row,
                    const struct part *part)
{
    const struct journal_name *name = &table->journal->names.at[row->name];
    uint32_t values = 0;
    bool is_timer = false;
    for (int i = 0; i < part->count; i++) {
        is_timer |= is_time(table, row->entries[part->servers[i]]);
        values += row->entries[part->servers[i]].count;
    }
    bool is_deep = (name->rank << 24) != 0 || name->index_count > 1;
    return values == 0 ? 0
           : is_timer
               ? 1
               : 1 + !is_deep +
                     SERVICE_WORTH * is_of_service(table->journal, row->name) +
                     2 * differs_between(table, row, part->servers,
                                         part->count);
}

static void choose_rows(const struct table *table, struct part *part,
                        size_t most)
{
    size_t room[WORTHS] = {0};
    OWNED int *worths = lab_xcalloc(table->row_count + 1, sizeof(*worths));
    for (size_t i = 0; i < table->row_count; i++) {
        worths[i] = worth_of(table, &table->rows[i], part);
        room[worths[i]] += worths[i] > 0;
    }
    for (int worth = WORTHS - 1; worth > 0; worth--) {
        size_t taken = room[worth] < most ? room[worth] : most;
        part->left_out += room[worth] - taken;
        room[worth] = taken;
        most -= taken;
    }
    for (size_t i = 0; i < table->row_count; i++) {
        if (room[worths[i]] > 0) {
            room[worths[i]]--;
            part->rows[part->row_count++] = &table->rows[i];
        }
    }
}

static void format_heading(const struct part *part, int column,
                           char to[ENTRY_WIDTH + 1])
{
    int server = part->servers[column];
    if (part->gids) {
        snprintf(to, ENTRY_WIDTH + 1, "group %d (server %d)",
                 part->gids[server], server);
    } else {
        snprintf(to, ENTRY_WIDTH + 1, "server %d", server);
    }
}

static void choose_widths(const struct table *table, struct part *part)
{
    char entry[ENTRY_WIDTH + 1];
    for (size_t i = 0; i < part->row_count; i++) {
        size_t length =
            strlen(journal_name(table->journal, part->rows[i]->name));
        length = length < NAME_WIDTH ? length : NAME_WIDTH;
        part->name_width =
            length > part->name_width ? length : part->name_width;
    }
    size_t most = (part->width - part->name_width) / (size_t)part->count - 2;
    most = most < ENTRY_WIDTH ? most : ENTRY_WIDTH;
    for (int k = 0; k < part->count; k++) {
        size_t *width = &part->widths[k];
        format_heading(part, k, entry);
        *width = part->gids ? strlen(entry) : strlen("server 00");
        for (size_t i = 0; i < part->row_count; i++) {
            struct entry values = part->rows[i]->entries[part->servers[k]];
            size_t room =
                most + (is_padded(table, values) && part->width == TABLE_WIDTH
                            ? PADDED_EXTRA
                            : 0);
            size_t length = format_entry(
                table, values, room < ENTRY_WIDTH ? room : ENTRY_WIDTH, entry);
            *width = length > *width ? length : *width;
        }
    }
}

/* Returns the number of rows that did not fit. */
static size_t print_part(const struct table *table, struct part *part,
                         int indent, size_t most, FILE *to)
{
    char entry[ENTRY_WIDTH + 1];
    choose_rows(table, part, most);
    choose_widths(table, part);
    for (size_t i = 0; i <= part->row_count; i++) {
        const struct row *row = i > 0 ? part->rows[i - 1] : NULL;
        const char *name = row ? journal_name(table->journal, row->name) : "";
        size_t length = strlen(name);
        bool is_long = length > part->name_width;
        fprintf(to, "%*s%s%-*s", indent + 2, "", is_long ? ".." : "",
                is_long ? 0 : (int)part->name_width,
                is_long ? name + length - part->name_width + 2 : name);
        for (int k = 0; k < part->count; k++) {
            if (row) {
                format_entry(table, row->entries[part->servers[k]],
                             part->widths[k], entry);
            } else {
                format_heading(part, k, entry);
            }
            fprintf(to, "  %-*s",
                    k + 1 < part->count ? (int)part->widths[k] : 0, entry);
        }
        putc('\n', to);
    }
    return part->left_out;
}

static void print_heading(const struct variables *variables,
                          const struct table *table, int indent, bool by_group,
                          FILE *to)
{
    int down = 0;
    fprintf(to, "%*syour variables at %.3f s", indent, "",
            (double)variables->journal.end / 1e6);
    for (int i = 0; i < variables->servers; i++) {
        if (!table->is_up[i] && !by_group) {
            fprintf(to, "%s%d",
                    down++ > 0 ? ", " : " (there are none on server ", i);
        }
    }
    fputs(down > 0 ? "):\n" : ":\n", to);
}

/* Choose one server of each group that holds shards, and `focus` for its own.
 * Returns their number; 0: there are no such groups, or `focus` is in none. */
static int choose_groups(const struct variables *variables,
                         const struct table *table, int focus,
                         int servers[JOURNAL_SERVERS_MAX])
{
    int count = 0;
    bool has_focus =
        focus >= 0 && focus < variables->servers && table->is_up[focus];
    for (int i = 0;
         i < variables->servers && !(has_focus && variables->gids[focus] == 0);
         i++) {
        int gid = variables->gids[i];
        if (gid > 0 && table->is_up[i] &&
            (count == 0 || variables->gids[servers[count - 1]] != gid)) {
            servers[count++] =
                has_focus && variables->gids[focus] == gid ? focus : i;
        }
    }
    return count;
}

/* With fewer rows than FULL_ROWS, print only the servers around `focus`.
 * Returns what is left out. */
struct rest {
    size_t rows;
    bool servers;
};
static struct rest print_table(const struct variables *variables, size_t rows,
                               int indent, int focus, FILE *to)
{
    struct table table;
    int up[JOURNAL_SERVERS_MAX], count = 0, focused = 0;
    bool brief = rows < FULL_ROWS;
    size_t left_out = 0;
    if (!variables_exist(variables)) {
        return (struct rest){0, false};
    }
    table_open(&table, &variables->journal);
    count = brief ? choose_groups(variables, &table, focus, up) : 0;
    bool by_group = count > 0;
    for (int i = 0; i < variables->servers && !by_group; i++) {
        up[count] = i;
        count += table.is_up[i];
    }
    for (int i = 0; i < count; i++) {
        focused = up[i] == focus ? i : focused;
    }
    print_heading(variables, &table, indent, by_group, to);
    size_t width = terminal_width();
    width = width >= TERMINAL_LEAST && width < TABLE_WIDTH + 4 ? width - 4
                                                               : TABLE_WIDTH;
    int fit =
        (int)(width - NAME_WIDTH) / (by_group ? GROUP_WIDTH : SERVER_WIDTH);
    /* Groups usually have three servers. */
    int each = count <= fit ? fit : fit > 3 ? fit / 3 * 3 : fit;
    for (int first = 0; first < count; first += each) {
        struct part part = {.servers = up + first,
                            .gids = by_group ? variables->gids : NULL,
                            .count =
                                count - first < each ? count - first : each,
                            .width = width};
        if (!brief || first == (focused < count ? focused / each * each : 0)) {
            left_out += print_part(&table, &part, indent, rows, to);
        }
    }
    free(table.cells);
    free(table.rows);
    return (struct rest){left_out, brief && (by_group || count > each)};
}

void variables_print_final(const struct variables *variables, bool brief,
                           int focus, FILE *to)
{
    struct rest rest = print_table(variables, brief ? BRIEF_ROWS : FULL_ROWS,
                                   brief ? 2 : 0, focus, to);
    if (brief && (rest.rows > 0 || rest.servers)) {
        fprintf(to, "    'why --verbose' shows the other %s\n",
                !rest.servers   ? "variables"
                : rest.rows > 0 ? "variables and servers"
                                : "servers");
    } else if (rest.rows > 0) {
        fprintf(to, "  %zu more rows are left out; --var shows any of them\n",
                rest.rows);
    }
}

void variables_print_some(const struct variables *variables, size_t lines,
                          int focus, FILE *to)
{
    print_table(variables, lines - 2, 0, focus, to);
}

void variables_print_note(const struct variables *variables, int indent,
                          FILE *to)
{
    if (variables->note) {
        fprintf(to, "%*s%s\n", indent, "", variables->note);
    }
}
