/* explain.h - why a history is not linearizable, as text and as JSON.
 * Layer: lincheck; public. */
#ifndef LINCHECK_EXPLAIN_H
#define LINCHECK_EXPLAIN_H

#include <jansson.h>
#include <stdio.h>

#include "lincheck/lincheck.h"

/* Print a time of a history as text. NULL: show lines, or numbers. */
typedef void (*lin_time_text)(int64_t at, char *text, size_t bytes);

/* Let texts call a numbered client by this word, such as "clerk". It is
 * borrowed until the history is freed. JSON is not affected. */
void lin_set_client_word(struct lin_history *history, const char *word);

/* Let texts say how the program has put the response of an operation, such as
 * "KV_NO_KEY". The name replaces an outcome, and follows a value in
 * parentheses. It is copied. The check and JSON are not affected. */
void lin_name_response(struct lin_history *history, size_t op,
                       const char *name);

/* Print an operation without times: client 2  append "x 1 4 y". Truncates it
 * to `bytes`, and long values in their middle. */
void lin_op_text(const struct lin_history *history, size_t op, char *text,
                 size_t bytes);

/* The same without the number of the client: append "x 1 4 y". */
void lin_op_brief(const struct lin_history *history, size_t op, char *text,
                  size_t bytes);

/* Return the times of call and return. False: the operation is open. */
bool lin_op_times(const struct lin_history *history, size_t op, int64_t *call,
                  int64_t *ret);

/* Return its client and its key, which is borrowed until the history is used
 * again. False: it was withdrawn. */
bool lin_op_origin(const struct lin_history *history, size_t op,
                   uint32_t *client, struct bytes *key);

/* Write the key of an operation in quotes, escaped, and shortened if it is
 * long. */
void lin_op_key_text(const struct lin_history *history, size_t op, char *buffer,
                     size_t bytes);

/* Write any bytes in that way. */
void lin_bytes_text(struct bytes value, char *buffer, size_t bytes);

/* Is the operation on this key? */
bool lin_op_has_key(const struct lin_history *history, size_t op,
                    struct bytes key);

/* Is it a read that returned what an append has added to its key at least
 * twice, and more often than it was written? */
bool lin_op_repeats_append(const struct lin_history *history, size_t op);

/* Print the state after the longest linearizable prefix of a key that is not
 * linearizable. Truncates it to `bytes`, which is at least 1. */
void lin_state_text(const struct lin_history *history,
                    const struct lin_key_result *key, char *text, size_t bytes);

/* Print, for each key that is not linearizable: the operation without a
 * linearization point; the end of the longest linearizable prefix, and the
 * state after it; from which operations the response could come, and why it
 * does not come from them; and the operations that were pending. For
 * transactions, print the proof of anomaly.h instead if there is one. time_text
 * may be NULL. */
void lin_explain(const struct lin_history *history,
                 const struct lin_result *result, lin_time_text time_text,
                 FILE *to);

/* Return the same as JSON, with all operations on these keys, so that it can be
 * drawn. The caller owns the reference. docs/lincheck.md lists the members. */
json_t *lin_explain_json(const struct lin_history *history,
                         const struct lin_result *result);

#endif
