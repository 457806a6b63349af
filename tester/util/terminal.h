/* terminal.h - fits text to the user's terminal: its width, and a pager.
 * Layer: tester/util. For the main thread only.
 *
 * Lines are wrapped at spaces, below their own indentation or their last
 * column. A word that is too long stays whole. A command for the user to copy
 * ends its line and follows a label, as in "Next: make why SEED=3"; it is
 * broken with backslashes, and never within quotes. */
#ifndef TESTER_UTIL_TERMINAL_H
#define TESTER_UTIL_TERMINAL_H

#include <stdio.h>

/* 0: the descriptor is no terminal, or its size is not known. */
size_t terminal_columns(int fd);
size_t terminal_height(int fd);

/* $COLUMNS, or else the width of standard output. With 0 nothing is wrapped, so
 * that a pipe or a file gets one line for each fact. */
size_t terminal_width(void);

/* The wrapped form of a UTF-8 text; the caller frees it. */
char *terminal_wrapped(const char *text, size_t columns);

/* Print a text at a width of its own, even into a pipe, and free it. */
void print_wrapped(size_t columns, char *text);

/* The rows that a text, which may be NULL, takes once it is wrapped. */
size_t terminal_rows(const char *text, size_t columns);

/* Wrap all that this process prints to stdout from now on. */
void terminal_wrap_stdout(void);

/* Print a label and the arguments of a command as one clean line. Each argument
 * follows a space, and they are wrapped as a command is. */
void terminal_print_arguments(const char *label, const char *arguments);

/* Print a finished text, wrapped. If it is higher than the terminal, it goes
 * through $RAFTLAB_PAGER, $PAGER or less, and this blocks until that ends. */
void terminal_show(const char *text);

/* Collect what is printed to stdout, unwrapped. The caller frees the text.
 * Ending changes stdout, so never pass both to one function call. */
struct capture {
    FILE *former;
    char *text;
    size_t size;
};
void capture_begin(struct capture *capture);
char *capture_end(struct capture *capture);

#endif
