/* listed_code.h - the whole functions that a page lists for an explanation.
 * Layer: tester/debug/view. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_VIEW_LISTED_CODE_H
#define TESTER_DEBUG_VIEW_LISTED_CODE_H

#include <stdint.h>
#include <stdio.h>

struct listed_line {
    char *text;
    char *values;      /* NULL: none are known */
    bool has_run;      /* in its function's step */
    bool is_on_screen; /* of the terminal */
};

/* A function that has run in several steps is listed for each. */
struct listed_function {
    size_t step;
    char *name, *file;
    uint16_t file_number;
    bool is_near; /* it has a statement that has led to the step's event */
    uint32_t first, count;
    struct listed_line *lines;
};

/* It owns all that it points to, and zeros are an empty one. */
struct listed_code {
    size_t step_count, count;
    char **steps;                      /* a sentence for each */
    struct listed_function *functions; /* the most important first */
    bool is_cut; /* further functions have found no room */
};

/* A statement that the terminal quotes. */
struct quoted_lines {
    size_t step;
    uint16_t file_number;
    uint32_t first, last;
};

/* These lines are on the screen, and no others. */
void listed_code_mark(struct listed_code *code,
                      const struct quoted_lines *quoted, size_t count);

/* Write a JSON object without "<". Errors are left in the stream. */
void listed_code_write(const struct listed_code *code, FILE *to);

void listed_code_release(struct listed_code *code);

#endif
