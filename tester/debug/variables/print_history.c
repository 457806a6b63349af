/* print_history.c - each write of one variable.
 * Layer: tester/debug/variables. See views.h. */
#include "tester/debug/variables/views.h"

#include <stdlib.h>
#include <string.h>

#include "base/owned.h"

enum { COLUMN_MAX = 44 };

/* Does a name go on as the pattern does, up to the end of a member? An index
 * that the pattern leaves out, or leaves empty, can be any. */
static bool continues_as(const char *name, const char *pattern)
{
    while (*pattern != '\0') {
        bool is_empty = strncmp(pattern, "[]", 2) == 0;
        if (*name == '[' && (*pattern != '[' || is_empty)) {
            name += strcspn(name, "]");
            name += *name != '\0';
            pattern += is_empty ? 2 : 0;
        } else if (*name++ != *pattern++) {
            return false;
        }
    }
    return *name == '\0' || strchr(".[-", *name);
}

/* A pattern may leave out the structs around a member. */
static bool matches(const char *name, const char *pattern, bool inside)
{
    for (const char *at = name; *at != '\0' && (inside || at == name); at++) {
        if ((at == name || at[-1] == '.' || at[-1] == '>') &&
            continues_as(at, pattern)) {
            return true;
        }
    }
    return false;
}

/* Mark the cells that a pattern selects, and return how many there are. */
static size_t select_cells(const struct journal *journal, const char *pattern,
                           bool inside, bool *selected)
{
    char name[CELL_BYTES];
    size_t count = 0;
    for (uint32_t i = 1; i < journal->cells.count; i++) {
        selected[i] =
            matches(journal_cell_name(journal, i, name), pattern, inside);
        count += selected[i];
    }
    return count;
}

enum { THREAD, CHANGE, SITE, COLUMNS };

struct line {
    char columns[COLUMNS][CELL_BYTES + 2 * VALUE_BYTES + 8];
};

static void format_write(const struct variables *variables,
                         const struct journal_write *write, struct line *line)
{
    const struct journal *journal = &variables->journal;
    char name[CELL_BYTES], value[VALUE_BYTES];
    struct value before = journal->writes.at[write->before].value;
    struct text texts[COLUMNS];
    for (int i = 0; i < COLUMNS; i++) {
        line->columns[i][0] = '\0';
        texts[i] = (struct text){line->columns[i],
                                 line->columns[i] + sizeof(line->columns[i])};
    }
    text_put(&texts[CHANGE],
             "%s: ", journal_cell_name(journal, write->cell, name));
    if (before.kind != VALUE_NONE) {
        text_put(&texts[CHANGE], "%s -> ",
                 journal_value(journal, before, value));
    }
    text_put(&texts[CHANGE], "%s",
             write->value.kind == VALUE_NONE
                 ? "(gone)"
                 : journal_value(journal, write->value, value));
    if (write->turn == 0) {
        text_put(&texts[THREAD], "server%d",
                 journal->cells.at[write->cell].server);
        text_put(&texts[SITE], "%s",
                 write->value.kind == VALUE_NONE ? "the server has stopped"
                 : before.kind == VALUE_NONE     ? "its first value"
                                                 : "");
        return;
    }
    text_put(&texts[THREAD], "%s",
             journal->texts.at[journal->turns.at[write->turn].thread]);
    if (variables->code) {
        code_put_site(&texts[SITE], variables->code,
                      &journal->sites.at[write->site]);
    }
}

static void print_writes(const struct variables *variables,
                         const uint32_t *writes, size_t count, FILE *to)
{
    const struct journal *journal = &variables->journal;
    struct line line;
    int widths[SITE] = {0, 0};
    for (size_t i = 0; i < count; i++) {
        format_write(variables, &journal->writes.at[writes[i]], &line);
        for (int k = 0; k < SITE; k++) {
            int length = (int)strnlen(line.columns[k], COLUMN_MAX);
            widths[k] = length > widths[k] ? length : widths[k];
        }
    }
    for (size_t i = 0; i < count; i++) {
        const struct journal_write *write = &journal->writes.at[writes[i]];
        format_write(variables, write, &line);
        bool has_site = line.columns[SITE][0] != '\0';
        fprintf(to, "  %10.6f s  %-*s  %-*s%s%s\n", (double)write->at / 1e6,
                widths[THREAD], line.columns[THREAD],
                has_site ? widths[CHANGE] : 0, line.columns[CHANGE],
                has_site ? "  " : "", line.columns[SITE]);
    }
}

bool variables_print_history(const struct variables *variables,
                             const char *name, int server, size_t most,
                             size_t *left_out, FILE *to)
{
    const struct journal *journal = &variables->journal;
    if (!variables_exist(variables) || name[0] == '\0') {
        return false;
    }
    OWNED bool *selected = lab_xcalloc(journal->cells.count, sizeof(*selected));
    OWNED uint32_t *writes =
        lab_xcalloc(journal->writes.count, sizeof(*writes));
    size_t count = 0;
    bool exists = select_cells(journal, name, false, selected) > 0 ||
                  select_cells(journal, name, true, selected) > 0;
    for (uint32_t i = 1; i < journal->writes.count; i++) {
        uint32_t cell = journal->writes.at[i].cell;
        if (selected[cell] &&
            (server < 0 || journal->cells.at[cell].server == server)) {
            writes[count++] = i;
        }
    }
    size_t first = *left_out = count > most ? count - most : 0;
    if (exists) {
        fprintf(to, "%s changes of %s", first > 0 ? "the last" : "the", name);
        if (server >= 0) {
            fprintf(to, " on server %d", server);
        }
        if (variables->is_cut) {
            fprintf(to, " from %.3f s on", (double)journal->begin / 1e6);
        }
        fputs(count > 0 ? ":\n" : ": none\n", to);
        print_writes(variables, writes + first, count - first, to);
    }
    return exists;
}

void variables_put_names(struct text *to, const struct variables *variables)
{
    OWNED uint32_t *order = journal_names_in_order(&variables->journal);
    for (const uint32_t *at = order; *at != 0; at++) {
        const char *name = journal_name(&variables->journal, *at);
        bool fits =
            strlen(name) + sizeof(", , ...") < (size_t)(to->end - to->at);
        text_put(to, "%s%s", at > order ? ", " : "", fits ? name : "...");
        if (!fits) {
            break;
        }
    }
}
