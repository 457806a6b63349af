/* output.h - stamps what the code under test prints with time and server.
 * Layer: tester/cluster/harness. In the process that runs one test.
 *
 *     [  1.234567] server2: text
 *
 * Replaces stdout and stderr. A line is written when its newline arrives, with
 * the virtual time of its first byte. What the code writes directly to the
 * descriptors passes unchanged. Printing does not influence the run. */
#ifndef TESTER_CLUSTER_HARNESS_OUTPUT_H
#define TESTER_CLUSTER_HARNESS_OUTPUT_H

#include <stddef.h>

/* Lines that have not been written yet. In shared memory, they reach the runner
 * however the run ends. The code under test can overwrite them. */
struct held_output {
    size_t size;
    char text[16384];
};

/* 0 if the size has been overwritten with an impossible one. */
static inline size_t held_output_size(const struct held_output *held)
{
    size_t size = *(const volatile size_t *)&held->size;
    return size <= sizeof(held->text) ? size : 0;
}

/* Nobody is watching, so collect the lines there and write many at once. It is
 * borrowed until the next call. NULL, as at first: write each line at once. */
void output_hold(struct held_output *held);

/* Begin to stamp the output of servers 0 to count - 1 and of the tester. */
void output_begin(int count);

/* Write lines of the log, in order with those of the code under test, and at
 * the latest when output_flush() is called. At most 64 KiB. */
void output_log(const char *text, size_t size);

/* Write incomplete lines too: those of a server that has crashed, or all (-1)
 * because the run ends. Async-signal-safe. */
void output_flush(int server);

/* Write what is left and restore the former streams. Returns the number of
 * bytes that the tester itself has printed. */
size_t output_end(void);

#endif
