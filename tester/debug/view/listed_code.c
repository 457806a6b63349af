/* listed_code.c - the whole functions that a page lists for an explanation.
 * Layer: tester/debug/view. See listed_code.h. */
#include "tester/debug/view/listed_code.h"

#include <inttypes.h>
#include <stdlib.h>

#include "tester/debug/view/quote.h"

enum { TEXT_MOST = 500 };

static bool has_line(struct quoted_lines quoted,
                     const struct listed_function *function, uint32_t line)
{
    return quoted.step == function->step &&
           quoted.file_number == function->file_number &&
           quoted.first <= line && line <= quoted.last;
}

void listed_code_mark(struct listed_code *code,
                      const struct quoted_lines *quoted, size_t count)
{
    for (size_t i = 0; i < code->count; i++) {
        struct listed_function *function = &code->functions[i];
        for (uint32_t k = 0; k < function->count; k++) {
            bool *is_marked = &function->lines[k].is_on_screen;
            *is_marked = false;
            for (size_t n = 0; n < count; n++) {
                *is_marked |=
                    has_line(quoted[n], function, function->first + k);
            }
        }
    }
}

static void write_function(const struct listed_function *function, FILE *to)
{
    fprintf(to, "\n{\"step\":%zu,\"isNear\":%d,\"first\":%" PRIu32,
            function->step, function->is_near, function->first);
    quote_member("name", function->name, TEXT_MOST, to);
    quote_member("file", function->file, TEXT_MOST, to);

    fputs(",\"lines\":[", to);
    for (uint32_t i = 0; i < function->count; i++) {
        const struct listed_line *line = &function->lines[i];
        fprintf(to, "%s[%d,%d,", i > 0 ? "," : "", line->has_run,
                line->is_on_screen);
        quote_text(line->text, TEXT_MOST, to);
        putc(',', to);
        quote_text(line->values, TEXT_MOST, to);
        putc(']', to);
    }
    fputs("]}", to);
}

void listed_code_write(const struct listed_code *code, FILE *to)
{
    fprintf(to, "{\"isCut\":%d,\"steps\":[", code->is_cut);
    for (size_t i = 0; i < code->step_count; i++) {
        fputs(i > 0 ? "," : "", to);
        quote_text(code->steps[i], TEXT_MOST, to);
    }

    fputs("],\"functions\":[", to);
    for (size_t i = 0; i < code->count; i++) {
        fputs(i > 0 ? "," : "", to);
        write_function(&code->functions[i], to);
    }
    fputs("]}", to);
}

void listed_code_release(struct listed_code *code)
{
    for (size_t i = 0; i < code->count; i++) {
        struct listed_function *function = &code->functions[i];
        for (uint32_t k = 0; k < function->count; k++) {
            free(function->lines[k].text);
            free(function->lines[k].values);
        }
        free(function->lines);
        free(function->name);
        free(function->file);
    }

    for (size_t i = 0; i < code->step_count; i++) {
        free(code->steps[i]);
    }
    free((void *)code->steps);
    free(code->functions);
    *code = (struct listed_code){};
}
