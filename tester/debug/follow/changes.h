/* changes.h - the statements behind the changes that a sentence names.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_CHANGES_H
#define TESTER_DEBUG_FOLLOW_CHANGES_H

#include "tester/debug/follow/excerpt.h"

/* Returns the quote of the statement that has made a write, and adds it to the
 * excerpt if need be. Returns NULL if the trace does not show that statement.
 * The caller sorts the excerpt afterwards. */
struct quote *quote_of_change(struct excerpt *excerpt,
                              const struct facts *facts,
                              const struct source_lines *sources,
                              uint32_t write);

#endif
