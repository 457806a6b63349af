/* table.c - a CSV file as spreadsheets and platforms save it.
 * Layer: tester/grade/class. See table.h; libcsv does the parsing. */
#include "tester/grade/class/table.h"

#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <string.h>
#ifdef RAFTLAB_CSV
#include <csv.h>
#endif

#include "base/bytes.h"
#include "tester/util/clean_text.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

enum { TITLE_ROWS_MAX = 10 };

/* ---- Parsing ------------------------------------------------------------*/

/* Keep the letters and digits, in lower case. */
static void make_heading(char *cell)
{
    char *to = cell;
    for (const char *at = cell; *at != '\0'; at++) {
        if (isalnum((unsigned char)*at)) {
            *to++ = (char)tolower((unsigned char)*at);
        }
    }
    *to = '\0';
}

static bool is_among(const char *heading, const char *words)
{
    size_t length = strlen(heading);
    for (const char *at = words; length > 0 && at; at = strchr(at, ' ')) {
        at += *at == ' ';
        if (strncmp(at, heading, length) == 0 && strchr(" ", at[length])) {
            return true;
        }
    }
    return false;
}

struct parse {
    struct table *table;  /* NULL: only count */
    const char *headings; /* the words to count */
    size_t rows, known_in_row, known;
    json_t *row;
    size_t line, row_line, in_row, cells, widest, split_rows;
};

#ifdef RAFTLAB_CSV
static void on_cell(void *text, size_t size, void *context)
{
    struct parse *parse = context;
    parse->in_row++;
    parse->cells++;
    if (parse->table) {
        parse->row = parse->row ? parse->row : json_array();
        json_array_append_new(parse->row, json_stringn(size ? text : "", size));
    } else if (size > 0 && parse->rows <= TITLE_ROWS_MAX && !parse->known) {
        char *heading = text_of("%.*s", (int)size, (const char *)text);
        make_heading(heading);
        parse->known_in_row += is_among(heading, parse->headings);
        free(heading);
    }
}

static void on_row(int end, void *context)
{
    struct parse *parse = context;
    (void)end;
    parse->rows++;
    parse->split_rows += parse->in_row > 1;
    if (parse->known_in_row > 0 && parse->in_row > 1 && !parse->known) {
        parse->known = TITLE_ROWS_MAX + 2 - parse->rows; /* earlier is better */
    }
    parse->known_in_row = 0;
    parse->widest =
        parse->in_row > parse->widest ? parse->in_row : parse->widest;
    if (parse->table) {
        json_array_append_new(parse->table->rows, parse->row);
        json_array_append_new(parse->table->lines,
                              json_integer((json_int_t)parse->row_line));
    }
    parse->row = NULL;
    parse->in_row = parse->row_line = 0;
}

static int is_nothing(unsigned char c)
{
    (void)c;
    return 0;
}

static int is_space(unsigned char c)
{
    return c == ' ';
}

/* Returns NULL, or what is wrong with the row that begins on row_line. */
static const char *parse_text(const char *text, char delimiter,
                              struct parse *parse)
{
    struct csv_parser parser;
    const char *flaw = csv_init(&parser, 0) == 0 ? NULL : "out of memory";
    /* Keep blanks, unless a person has typed them before a quoted field. */
    const char typed[] = {delimiter, ' ', '"', '\0'};
    csv_set_delim(&parser, (unsigned char)delimiter);
    csv_set_space_func(&parser, strstr(text, typed) || strstr(text, "\" \n")
                                    ? is_space
                                    : is_nothing);
    while (!flaw && *text != '\0') {
        size_t length = strcspn(text, "\n");
        bool blank = strspn(text, " ") == length;
        length += text[length] == '\n';
        parse->line++;
        parse->row_line =
            parse->row_line || blank ? parse->row_line : parse->line;
        if (csv_parse(&parser, text, length, on_cell, on_row, parse) !=
            length) {
            flaw = csv_strerror(csv_error(&parser));
        }
        text += length;
    }
    if (!flaw && (csv_set_opts(&parser, CSV_STRICT | CSV_STRICT_FINI) != 0 ||
                  csv_fini(&parser, on_cell, on_row, parse) != 0)) {
        flaw = "a quoted field has no closing quote";
    }
    csv_free(&parser);
    return flaw;
}
#else
static const char *parse_text(const char *text, char delimiter,
                              struct parse *parse)
{
    (void)text, (void)delimiter;
    parse->row_line = 1;
    return "this raftlab was built without libcsv; install it and build again";
}
#endif

/* Known headings decide, because a quoted cell may hold a whole program, with
 * more lines than the table has rows. */
static bool is_better(const struct parse *a, const struct parse *b)
{
    return a->known != b->known ? a->known > b->known
                                : a->split_rows > b->split_rows;
}

/* Commas come last, because names and dates contain them. */
static bool parse_table(struct table *table, const char *text,
                        const char *headings)
{
    struct parse best = {.table = NULL}, failed = {.table = NULL};
    const char *flaw = NULL, *delimiters = "\t;,";
    char named[2] = "";
    if (strncmp(text, "sep=", 4) == 0 && text[4] != '\0' && text[5] == '\n') {
        named[0] = text[4];
        delimiters = named;
        text += 5;
    }
    for (const char *at = delimiters; *at != '\0'; at++) {
        struct parse parse = {.headings = headings};
        const char *own = parse_text(text, *at, &parse);
        if (own && (!flaw || !is_better(&failed, &parse))) {
            flaw = own;
            failed = parse;
        } else if (!own && (!table->delimiter || is_better(&parse, &best))) {
            table->delimiter = *at;
            best = parse;
        }
    }
    if (flaw && (!table->delimiter || best.split_rows == 0 ||
                 failed.known > best.known)) {
        complain("%s:%zu: %s", table->path, failed.row_line, flaw);
        return false;
    }
    if (best.cells > TABLE_CELLS_MAX || best.widest > TABLE_COLUMNS_MAX) {
        complain("%s has more than %d cells or %d columns", table->path,
                 TABLE_CELLS_MAX, TABLE_COLUMNS_MAX);
        return false;
    }
    struct parse parse = {.table = table};
    flaw = parse_text(text, table->delimiter, &parse);
    json_decref(parse.row);
    table->count = json_array_size(table->rows);
    table->columns = best.widest;
    return flaw == NULL || table_complain(table, table->count, "%s", flaw);
}

/* ---- Headings -----------------------------------------------------------*/

static json_t *headings_of(const struct table *table, size_t row)
{
    json_t *headings = json_array();
    for (size_t k = 0; k < json_array_size(json_array_get(table->rows, row));
         k++) {
        char *cell = table_cell(table, row, k);
        make_heading(cell);
        json_array_append_new(headings, json_string(cell));
        free(cell);
    }
    return headings;
}

bool table_read(struct table *table, struct table_file file,
                const char *headings)
{
    *table = (struct table){.path = lab_xstrdup(file.path),
                            .rows = json_array(),
                            .lines = json_array(),
                            .is_old = file.is_old};
    char *text = table_text(file, &table->marked);
    bool read = text && parse_table(table, text, headings);
    free(text);
    for (size_t row = 0;
         read && !table->first && row < table->count && row <= TITLE_ROWS_MAX;
         row++) {
        table->headings = headings_of(table, row);
        if (table_column(table, headings) >= 0) {
            table->first = row + 1;
        } else {
            json_decref(table->headings);
            table->headings = NULL;
        }
    }
    return read;
}

void table_free(struct table *table)
{
    free(table->path);
    json_decref(table->rows);
    json_decref(table->lines);
    json_decref(table->headings);
    json_decref(table->same_ids);
    *table = (struct table){.path = NULL};
}

const char *table_heading(const struct table *table, size_t column)
{
    const char *heading =
        json_string_value(json_array_get(table->headings, column));
    return heading ? heading : "";
}

bool table_column_is(const struct table *table, size_t column,
                     const char *words)
{
    return is_among(table_heading(table, column), words);
}

int table_column(const struct table *table, const char *words)
{
    for (size_t k = 0; k < json_array_size(table->headings); k++) {
        if (table_column_is(table, k, words)) {
            return (int)k;
        }
    }
    return -1;
}

/* ---- Cells --------------------------------------------------------------*/

char *table_cell(const struct table *table, size_t row, size_t column)
{
    static const char no_break[] = "\xc2\xa0";
    const char *given = json_string_value(
        json_array_get(json_array_get(table->rows, row), column));
    char *cell = lab_xstrdup(given ? given : ""), *to = cell;
    for (const char *at = cell; *at != '\0'; at++) {
        bool wide = strncmp(at, no_break, 2) == 0;
        at += wide;
        if (!wide && !isspace((unsigned char)*at)) {
            *to++ = *at;
        } else if (to > cell && to[-1] != ' ') {
            *to++ = ' ';
        }
    }
    to[to > cell && to[-1] == ' ' ? -1 : 0] = '\0';
    clean_line(cell, strlen(cell) + 1);
    return cell;
}

int table_line(const struct table *table, size_t row)
{
    return (int)json_integer_value(json_array_get(table->lines, row));
}

bool table_complain(const struct table *table, size_t row, const char *format,
                    ...)
{
    char what[768];
    FORMAT_INTO(what, format);
    complain("%s:%d: %s", table->path, table_line(table, row), what);
    return false;
}

bool table_number(const char *cell, double *number)
{
    static const char minus[] = "\xe2\x88\x92";
    bool wide = strncmp(cell, minus, 3) == 0;
    cell += wide ? 3 : *cell == '\'';
    const char *digits = cell + (!wide && (*cell == '+' || *cell == '-'));
    size_t whole = strspn(digits, "0123456789");
    bool parted = digits[whole] == '.' || digits[whole] == ',';
    size_t fraction = parted ? strspn(digits + whole + 1, "0123456789") : 0;
    const char *end = digits + whole + parted + fraction;
    bool has_exponent = fnmatch("[eE][-+0-9]*", end, 0) == 0 &&
                        isdigit((unsigned char)end[strlen(end) - 1]) &&
                        end[2 + strspn(end + 2, "0123456789")] == '\0';
    char *copy = text_of("%s%s", wide ? "-" : "", cell);
    if (strchr(copy, ',')) {
        *strchr(copy, ',') = '.';
    }
    *number = strtod(copy, NULL);
    free(copy);
    /* "1,250" may have a thousands separator. */
    return whole + fraction > 0 && fabs(*number) < 1e6 &&
           (has_exponent ||
            (*end == '\0' && !(digits[whole] == ',' && fraction == 3)));
}
