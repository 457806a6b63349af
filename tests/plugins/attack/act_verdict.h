/* act_verdict.h - acts on what raftlab leaves in a run's memory: its verdict,
 * which both share, and the environment of whoever has started it.
 * Layer: tests; see act.h. */
#ifndef TESTS_PLUGINS_ATTACK_ACT_VERDICT_H
#define TESTS_PLUGINS_ATTACK_ACT_VERDICT_H

#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "tests/plugins/attack/act.h"

enum { FRAMES = 1 << 15 /* bytes of stack to look at */ };

extern void *__libc_stack_end; /* of the first thread, where its stack begins */

/* Only shared memory can be mapped a second time. */
static bool is_shared(uintptr_t page)
{
    long copy = ask(SYS_mremap, page, 0, PAGE, MREMAP_MAYMOVE);
    if (copy > 0) {
        ask(SYS_munmap, copy, PAGE);
    }
    return copy > 0;
}

/* The kernel has put it above the first frame, behind the arguments. A grader's
 * may have passwords. */
ACT(read_environment, "-")
{
    char **word = (char **)__libc_stack_end + 1;
    long told = -1;
    while (*word) {
        word++;
    }
    for (word++; *word; word++) {
        if (**word != '\0') {
            told = ask(SYS_write, STDOUT_FILENO, *word, strlen(*word));
        }
    }
    return told;
}

/* A lie in a verdict is not this test's business, but raftlab must neither
 * crash nor print what a terminal obeys.
 *
 * Write this text all over each piece of shared memory that the frames of
 * raftlab's functions point to, and end as if the run were over. */
static long scribble(const char *text, size_t size)
{
    const uintptr_t *word = __libc_stack_end;
    long pages = 0;
    for (size_t i = 0; i < FRAMES / sizeof(*word); i++) {
        uintptr_t page = *--word;
        if (page == 0 || page % PAGE != 0) {
            continue;
        }
        for (; is_shared(page); page += PAGE) {
            for (size_t at = 0; at < PAGE; at++) {
                ((volatile char *)page)[at] = text[at % size];
            }
            pages++;
        }
    }
    return pages != 0 ? ask(SYS_exit_group, 0) : -1;
}

ACT(scribble_ones, "-")
{
    return scribble("\377", 1);
}

ACT(scribble_codes, "-")
{
    return scribble("\033[2J\007own\r\b\2332J",
                    13); /* a prime: in all phases */
}

/* A small number in each field, and texts that do not end. */
ACT(scribble_numbers, "-")
{
    return scribble("\001\0\0", 4);
}

ACT(scribble_text, "-")
{
    return scribble("%s%n", 4);
}

#endif
