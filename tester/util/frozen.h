/* frozen.h - carries the lists of runs through a regrade as text.
 * Layer: tester/util. Not thread-safe; nothing blocks.
 *
 * These lists are most of a report, and a regrade never looks into them.
 * Parsing, hashing and printing them would be most of its work. */
#ifndef TESTER_UTIL_FROZEN_H
#define TESTER_UTIL_FROZEN_H

#include <jansson.h>
#include <stdbool.h>

/* Parse a report that text_write_json() wrote, with a placeholder for the
 * "runs" of each test. The text must stay valid until the process ends. The
 * caller owns the result, which is NULL if the text is not JSON. */
json_t *frozen_load(const char *text);

/* As json_dumps(), but with the text of the runs in place of each placeholder.
 * flags must be those of text_write_json(), or include JSON_COMPACT. */
char *frozen_dumps(const json_t *json, size_t flags);

#endif
