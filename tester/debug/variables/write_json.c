/* write_json.c - recorded variables for a page.
 * Layer: tester/debug/variables. See views.h, and tester/debug/README.md for
 * the format. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/owned.h"
#include "tester/debug/variables/find_log.h"
#include "tester/debug/variables/views.h"
#include "tester/util/number_map.h"
#include "tester/util/text.h"

enum { WRITE_BYTES = 36 /* with its share of steps and texts, roughly */ };

struct part {
    FILE *stream;
    char *text;
    size_t size, count;
};

/* One attempt to fit the writes from some position on. */
struct draft {
    const struct variables *variables;
    struct part texts, writes, steps, functions;
    struct number_map known; /* the positions of texts, by their hash */
    /* Positions in the output plus 1, by the numbers in the journal: */
    uint32_t *names, *step_numbers, *sites;
};

static void quote(const char *text, FILE *to)
{
    putc('"', to);
    for (; *text != '\0'; text++) {
        if (strchr("\"\\<\t", *text)) {
            fprintf(to, "\\u%04x", *text);
        } else {
            putc(*text, to);
        }
    }
    putc('"', to);
}

static FILE *next_in(struct part *part)
{
    fputs(part->count++ > 0 ? "," : "", part->stream);
    return part->stream;
}

/* Its position plus 1; 0 for an empty text. */
static uint32_t number_text(struct draft *draft, const char *text)
{
    uint32_t *number = number_map_get(
        &draft->known, XXH3_64bits(text, strlen(text)), sizeof(*number));
    if (*number == 0 && text[0] != '\0') {
        quote(text, next_in(&draft->texts));
        *number = (uint32_t)draft->texts.count;
    }
    return *number;
}

static long site_text(struct draft *draft, uint32_t site)
{
    const struct variables *variables = draft->variables;
    char words[512] = "";
    if (draft->sites[site] == 0 && site > 0 && variables->code) {
        const char *function =
            code_put_site(&(struct text){words, words + sizeof(words)},
                          variables->code, &variables->journal.sites.at[site]);
        draft->sites[site] = number_text(draft, words);
        long name = (long)number_text(draft, function) - 1;
        fprintf(next_in(&draft->functions), "[%ld,%ld]",
                (long)draft->sites[site] - 1, name);
    }
    return (long)draft->sites[site] - 1;
}

static void add_step(struct draft *draft, uint32_t number)
{
    const struct journal *journal = &draft->variables->journal;
    const struct turn *turn = &journal->turns.at[number];
    const struct journal_call *call = &journal->calls.at[turn->call];
    const char *thread = journal->texts.at[turn->thread];
    bool serves = turn->kind == TURN_HANDLER;
    bool follows = turn->call > 0 && (serves || call->has_returned);
    fprintf(next_in(&draft->steps),
            "[%" PRIu64 ",%" PRIu64 ",%d,%ld,%d,%" PRId64 ",%d]", turn->at,
            turn->until, turn->host,
            (long)number_text(draft, thread[0] != '\0' ? thread : "?") - 1,
            follows ? call->from : -1, follows ? (int64_t)call->at : -1,
            follows && !serves);
    draft->step_numbers[number] = (uint32_t)draft->steps.count;
}

static void add_write(struct draft *draft, struct journal_write write)
{
    const struct journal *journal = &draft->variables->journal;
    const struct journal_cell *cell = &journal->cells.at[write.cell];
    char value[VALUE_BYTES];
    journal_value(journal, write.value, value);
    FILE *to = next_in(&draft->writes);
    fprintf(to, "[%" PRIu64 ",%d,%" PRIu32 ",%ld,%ld,%ld", write.at,
            cell->server, draft->names[cell->name] - 1,
            write.value.kind == VALUE_NONE
                ? -1
                : (long)number_text(draft, value) - 1,
            (long)draft->step_numbers[write.turn] - 1,
            site_text(draft, write.site));
    for (int i = 0; i < journal->names.at[cell->name].index_count; i++) {
        fprintf(to, ",%" PRIu32, cell->indexes[i]);
    }
    putc(']', to);
}

static int by_end(const void *a, const void *b, void *steps)
{
    const struct turn *all = steps;
    uint32_t one = *(const uint32_t *)a, other = *(const uint32_t *)b;
    return all[one].until != all[other].until
               ? (all[one].until > all[other].until ? 1 : -1)
               : (one > other) - (one < other);
}

static void add_steps(struct draft *draft, uint32_t first_write)
{
    const struct journal *journal = &draft->variables->journal;
    OWNED uint32_t *steps = lab_xcalloc(journal->turns.count, sizeof(*steps));
    size_t count = 0;
    for (uint32_t i = first_write; i < journal->writes.count; i++) {
        uint32_t step = journal->writes.at[i].turn;
        if (step > 0 && draft->step_numbers[step] == 0) {
            draft->step_numbers[step] = 1;
            steps[count++] = step;
        }
    }
    qsort_r(steps, count, sizeof(*steps), by_end, journal->turns.at);
    for (size_t i = 0; i < count; i++) {
        add_step(draft, steps[i]);
    }
}

static uint64_t time_of(const struct journal *journal, uint32_t write)
{
    return write < journal->writes.count ? journal->writes.at[write].at
                                         : journal->end;
}

/* The values before the first write that is kept come first. */
static void add_writes(struct draft *draft, uint32_t first)
{
    const struct journal *journal = &draft->variables->journal;
    for (uint32_t i = 1; i < journal->cells.count; i++) {
        uint32_t write = journal->cells.at[i].last;
        while (write >= first) {
            write = journal->writes.at[write].before;
        }
        struct value value = journal->writes.at[write].value;
        if (value.kind != VALUE_NONE) {
            add_write(draft,
                      (struct journal_write){.at = time_of(journal, first),
                                             .value = value,
                                             .cell = i});
        }
    }
    for (uint32_t i = first; i < journal->writes.count; i++) {
        add_write(draft, journal->writes.at[i]);
    }
}

static void write_names(struct draft *draft, FILE *to)
{
    const struct journal *journal = &draft->variables->journal;
    uint32_t *order = journal_names_in_order(journal);
    fputs("\"names\":[", to);
    for (uint32_t i = 0; order[i] != 0; i++) {
        fputs(i > 0 ? "," : "", to);
        quote(journal_name(journal, order[i]), to);
        draft->names[order[i]] = i + 1;
    }
    fputs("]", to);
    free(order);
    struct found_log log = find_log(journal);
    if (log.command != 0) {
        fprintf(to,
                ",\"log\":{\"command\":%ld,\"term\":%ld,\"length\":%ld,"
                "\"adds\":%d}",
                (long)draft->names[log.command] - 1,
                (long)draft->names[log.term] - 1,
                (long)draft->names[log.length] - 1, log.adds);
    }
}

static void part_open(struct part *part)
{
    part->stream = text_stream(&part->text, &part->size);
}

static void part_close(struct part *part, const char *name, FILE *to)
{
    fclose(part->stream);
    fprintf(to, ",\n\"%s\":[%s]", name, part->text);
    free(part->text);
}

static void write_from(const struct variables *variables, uint32_t first,
                       FILE *to)
{
    const struct journal *journal = &variables->journal;
    struct draft draft = {
        .variables = variables,
        .names = lab_xcalloc(journal->names.count, sizeof(uint32_t)),
        .step_numbers = lab_xcalloc(journal->turns.count, sizeof(uint32_t)),
        .sites = lab_xcalloc(journal->sites.count, sizeof(uint32_t)),
    };
    fputs("{\"note\":", to);
    quote(variables->note ? variables->note : "", to);
    fprintf(to, ",\"since\":%" PRIu64 ",",
            first > 1 || variables->is_cut ? time_of(journal, first) : 0);
    write_names(&draft, to);
    part_open(&draft.texts);
    part_open(&draft.writes);
    part_open(&draft.steps);
    part_open(&draft.functions);
    add_steps(&draft, first);
    add_writes(&draft, first);
    part_close(&draft.texts, "texts", to);
    part_close(&draft.writes, "writes", to);
    part_close(&draft.steps, "steps", to);
    part_close(&draft.functions, "functions", to);
    putc('}', to);
    number_map_free(&draft.known);
    free(draft.names);
    free(draft.step_numbers);
    free(draft.sites);
}

void variables_write_json(const struct variables *variables, size_t most,
                          FILE *to)
{
    const char *note = variables->note;
    if (variables_exist(variables)) {
        uint32_t count = variables->journal.writes.count;
        size_t kept =
            count - 1 < most / WRITE_BYTES ? count - 1 : most / WRITE_BYTES;
        for (bool may_cut = true; may_cut;
             kept = kept > 64 ? kept / 3 * 2 : 0) {
            struct part whole = {NULL, NULL, 0, 0};
            part_open(&whole);
            write_from(variables, count - (uint32_t)kept, whole.stream);
            fclose(whole.stream);
            fputs(whole.size <= most ? whole.text : "", to);
            free(whole.text);
            if (whole.size <= most) {
                return;
            }
            /* Far beyond the limit, the first values alone are too many. */
            may_cut = kept > 0 && whole.size / 16 < most;
            kept = whole.size > 2 * most ? kept / 8 : kept;
        }
        note = "your variables are not shown, because they are too many for a "
               "page";
    }
    fputs("{\"note\":", to);
    quote(note ? note : "", to);
    fputs(",\"since\":0,\"names\":[],\"texts\":[],\"writes\":[],\"steps\":[]}",
          to);
}
