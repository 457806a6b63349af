/* fuzz_journal.c - libFuzzer target: the reader of journals, the views of
 * variables and the explanations. Layer: tests. The input is a journal. It is
 * also taken for the rows of a map of the code and for a source file, and its
 * last byte chooses the question. Whatever is read must print as plain ASCII,
 * and fit its rows or its limit of JSON. Built by make fuzz. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/debug/follow/account.h"
#include "tester/debug/follow/functions.h"
#include "tester/debug/why/fit.h"
#include "tester/util/terminal.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { JSON_BYTES = 2000, BRIEF_LINES = 25 };

struct output {
    FILE *stream;
    char *text;
    size_t size;
};

static FILE *output_open(struct output *output)
{
    output->stream = open_memstream(&output->text, &output->size);
    LAB_ASSERT(output->stream);
    return output->stream;
}

/* Returns the number of lines. The caller frees the text. */
static size_t output_close(struct output *output)
{
    size_t lines = 0;
    fclose(output->stream);
    for (size_t i = 0; i < output->size; i++) {
        char c = output->text[i];
        LAB_ASSERT(c == '\n' || (c >= ' ' && c <= '~'));
        lines += c == '\n';
    }
    return lines;
}

static void show(const struct variables *variables)
{
    struct output output;
    char names[200] = "";
    size_t left_out;
    variables_print_final(variables, true, 8, output_open(&output));
    LAB_ASSERT(output_close(&output) <= BRIEF_LINES);
    free(output.text);

    variables_print_final(variables, false, -1, output_open(&output));
    variables_print_history(variables, "log[1]", -1, SIZE_MAX, &left_out,
                            output.stream);
    variables_print_history(variables, "term", 0, 3, &left_out, output.stream);
    variables_put_names(&(struct text){names, names + sizeof(names)},
                        variables);
    fputs(names, output.stream);
    output_close(&output);
    free(output.text);

    variables_write_json(variables, JSON_BYTES, output_open(&output));
    output_close(&output);
    json_t *json = json_loads(output.text, JSON_DECODE_INT_AS_REAL, NULL);
    LAB_ASSERT(json && output.size <= JSON_BYTES && !strchr(output.text, '<'));
    json_decref(json);
    free(output.text);
}

static void fill_map(struct code_map *map, const uint8_t *data, size_t size)
{
    map->row_count = (uint32_t)(size / 4 % CODE_ROWS);
    map->file_count = map->function_count = 3;
    memcpy(map->files, data, size < 600 ? size : 600);
    memcpy(map->functions, data, size < 150 ? size : 150);
    for (uint32_t i = 0; i < map->row_count; i++, data += 4) {
        map->rows[i] = (struct code_row){.offset = 8 * i + data[0],
                                         .line = data[1] % 8,
                                         .file = data[2] % 4,
                                         .function = data[2] / 4 % 4,
                                         .ends_block = data[3] % 4 == 0,
                                         .inherits = data[3] > 200};
    }
    code_map_check(map);
}

enum { ROWS = 30, WIDTH = 60, SERVERS = 3, LINES = 12 };

static char source[] = "if (op->kind == GET) {\n"
                       "if (seq <= last[clerk] &&\n"
                       "    is_mine(key)) { /* a comment */\n"
                       "return false;\n"
                       "for (int i = 0; i < count;\n"
                       "     i++) {\n"
                       "value = persister_snapshot(\"\x1b\");\n"
                       "raft_start(rf, command);\n"
                       "raft_snapshot(rf, index, packed);\n"
                       "}\n";

static void fill_map_of_source(struct code_map *map)
{
    map->file_count = 1;
    map->function_count = 2;
    for (map->row_count = 0; map->row_count < 4 * LINES; map->row_count++) {
        uint32_t row = map->row_count;
        map->rows[row] = (struct code_row){.offset = 2 * row + 1,
                                           .line = row % LINES,
                                           .function = row >= 2 * LINES,
                                           .ends_block = row % 3 == 0,
                                           .inherits = row % 5 == 0};
    }
}

static void explain(const struct journal *trace, uint8_t choice)
{
    static struct code_map map;
    static struct account account;
    static struct explanation explanation;
    static struct verdict verdict;
    static struct survey survey;
    struct source_lines sources;
    struct facts facts;
    struct focus wanted = {0};
    struct output output;
    survey.question = choice % QUESTIONS;
    survey.subject.kind = choice / QUESTIONS % 4 % 3;
    survey.subject.role = trace->turns.count % (SUBJECT_COST + 1);
    survey.subject.server = (int)(trace->calls.count % 2) - 1;
    survey.value.size = choice & 0x80 ? SHORTEST_NEEDLE : 1;
    survey.write = (struct clerk_op){SERVERS, 0, NEVER - 1, .text = "put"};
    survey.failed = (struct clerk_op){SERVERS + (choice >> 6 & 1), 0, NEVER,
                                      choice & 1, "get"};
    fill_map_of_source(&map);
    source_lines_open(&sources,
                      &(struct variables){.code = &map, .sources = {source}});
    facts_open(&facts, &survey, trace, SERVERS);
    struct inquiry inquiry = {
        .kind = choice / 32 % 4 == 3 ? INTO_STALL : INTO_SERVICE,
        .verdict = &verdict,
        .server = survey.subject.server,
        .is_refusing = choice & 2,
        .moment = {.at = choice % 2 * SIM_MS},
        .place = &(struct code_site){.line = choice % LINES},
    };
    account_write(&account, &inquiry, &facts, &sources, &wanted);
    account_quote(&account, &explanation);

    struct passages passages;
    passages_open(&passages);
    fit_print(&(struct remarks){.count = 0}, &(struct retold){NULL, 0},
              &explanation, (struct room){ROWS, WIDTH}, &passages);
    fputs(passages_text(&passages), output_open(&output));
    output_close(&output);
    LAB_ASSERT(terminal_rows(output.text, WIDTH) <= ROWS);
    free(output.text);

    functions_list(&explanation, &sources);
    listed_code_mark(&explanation.code, passages.quoted, passages.quoted_count);
    listed_code_write(&explanation.code, output_open(&output));
    output_close(&output);
    LAB_ASSERT(!strchr(output.text, '<'));
    free(output.text);

    listed_code_release(&explanation.code);
    passages_close(&passages);
    facts_close(&facts);
    source_lines_close(&sources);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct code_map map;
    struct variables variables = {.servers = 12};
    bool is_read = journal_read(&variables.journal, bytes_of(data, size));
    LAB_ASSERT(is_read || !variables_exist(&variables));
    if (is_read) {
        explain(&variables.journal, data[size - 1] ^ (uint8_t)(size << 7));
        show(&variables);
        fill_map(&map, data, size);
        variables.code = &map;
        variables.sources[0] = strndup((const char *)data, size);
        show(&variables);
        free(variables.sources[0]);
    }
    journal_free(&variables.journal);
    return 0;
}
