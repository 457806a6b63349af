/* retold.c - chooses and prints the lines of a shrunk run.
 * Layer: tester/debug/shrink. See retell.h. */
#include "tester/debug/shrink/retell.h"

#include <stdlib.h>
#include <string.h>

enum { CALLS_SHOWN = 8, RETRIES_SHOWN = 2 };

/* Show the last so many lines of a kind, and return how many there were. */
static size_t choose(const struct retold *told, bool *shown, bool is_action,
                     enum retold_kind kind, size_t most)
{
    size_t chosen = 0;
    for (size_t i = told->count; i > 0 && chosen < most; i--) {
        const struct retold_line *line = &told->lines[i - 1];
        if (line->is_action == is_action && line->kind == kind) {
            shown[i - 1] = true;
            chosen++;
        }
    }
    return chosen;
}

/* A test that polls makes many calls, but few different ones. */
static void choose_new_calls(const struct retold *told, bool *shown)
{
    size_t firsts[CALLS_SHOWN + 1], count = 0;
    for (size_t i = 0; i < told->count && count <= CALLS_SHOWN; i++) {
        const struct retold_line *line = &told->lines[i];
        bool is_new = line->kind == RETOLD_CALL && !line->is_action;
        for (size_t k = 0; k < count; k++) {
            is_new &= strcmp(told->lines[firsts[k]].text, line->text) != 0;
        }
        if (is_new) {
            firsts[count++] = i;
        }
    }
    for (size_t k = 0; k < count && count <= CALLS_SHOWN; k++) {
        shown[firsts[k]] = true;
    }
}

size_t retold_actions(const struct retold *told)
{
    size_t actions = 0;
    for (size_t i = 0; i < told->count; i++) {
        actions += told->lines[i].is_action;
    }
    return actions;
}

/* Of many lines, the faults say most. */
static bool *choose_lines(const struct retold *told, size_t most)
{
    bool *shown = lab_xcalloc(told->count + 1, sizeof(*shown));
    bool few = retold_actions(told) <= most;
    size_t used =
        choose(told, shown, true, RETOLD_FAULT, few ? most : most / 2);
    used += choose(told, shown, true, RETOLD_CALL, few ? most : 0);
    choose(told, shown, false, RETOLD_FAULT, most / (used < most / 2 ? 2 : 5));
    choose(told, shown, false, RETOLD_RETRY, few ? RETRIES_SHOWN : 0);
    choose(told, shown, false, RETOLD_CALL, 1);
    choose_new_calls(told, shown);
    return shown;
}

static void print_gap(size_t faults, size_t calls, FILE *to)
{
    if (faults > 0) {
        fputs("      ...\n", to);
    } else if (calls > 0) {
        fprintf(to, "      the test makes %zu call%s\n", calls,
                calls == 1 ? "" : "s");
    }
}

void retold_print(const struct retold *told, size_t most, FILE *to)
{
    bool *shown = choose_lines(told, most);
    size_t number = 0, faults = 0, calls = 0;
    for (size_t i = 0; i < told->count; i++) {
        const struct retold_line *line = &told->lines[i];
        number += line->is_action;
        if (!shown[i]) {
            faults += line->kind == RETOLD_FAULT;
            calls += line->kind == RETOLD_CALL;
            continue;
        }
        print_gap(faults, calls, to);
        faults = calls = 0;
        fprintf(to, line->is_action ? "%4zu. " : "      ", number);
        fprintf(to, "at %.3f s: %s\n", (double)line->at / 1e9, line->text);
    }
    print_gap(faults, calls, to);
    free(shown);
}

void retold_print_step(const struct retold *told, int step, bool all_kinds,
                       FILE *to)
{
    enum { MOST = 16 };
    bool *shown = choose_lines(told, MOST);
    size_t faults = 0, calls = 0;
    for (size_t i = 0; i < told->count; i++) {
        const struct retold_line *line = &told->lines[i];
        bool is_retry = line->kind == RETOLD_RETRY;
        if (line->step != step || line->text[0] == '\0' ||
            !(all_kinds || is_retry)) {
            continue;
        }
        if (shown[i] || line->kind == RETOLD_REPLY ||
            (is_retry && !all_kinds)) {
            print_gap(faults, calls, to);
            faults = calls = 0;
            fprintf(to, "      %s\n", line->text);
        } else {
            faults += line->kind == RETOLD_FAULT;
            calls += line->kind == RETOLD_CALL;
        }
    }
    print_gap(faults, calls, to);
    free(shown);
}
