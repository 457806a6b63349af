/* types.h - tells the number 4 from the string "4", and :a from "a".
 * Layer: lincheck, internal.
 *
 * Models compare bytes. Most histories use one type for each spelling, so a
 * number can be kept as its digits. A history in which two types could be
 * confused is read a second time, with marks:
 *
 *     value      4    :a    "4"   "#4"   "" where it differs from nil
 *     bytes      #4   #:a   4     ##4    #""
 *
 * A string has no mark, so appending strings is still appending bytes. */
#ifndef LINCHECK_TYPES_H
#define LINCHECK_TYPES_H

#include "lincheck/reader.h"

enum value_type { TYPE_STRING, TYPE_NUMBER, TYPE_KEYWORD, TYPE_NIL };
enum value_role { ROLE_OF_KEY, ROLE_OF_VALUE };

struct types {
    bool ignored;           /* lin_read_untyped(): no types ever clash */
    bool marks;             /* this is the second reading */
    bool empty_is_nil;      /* lin_write() writes nil as "" in some models */
    unsigned seen[2];       /* by role: what has occurred */
    struct scratch element; /* for callers that copy the result at once */
};

/* Record that this value occurs in reader->history, and return its bytes,
 * which may be in `scratch`. For TYPE_NIL they are empty. */
struct bytes types_take(const struct reader *reader, enum value_role role,
                        enum value_type type, struct bytes spelling,
                        struct scratch *scratch);

/* Could two keys, or two values, of different types have equal bytes? */
bool types_clash(const struct types *types, enum value_role role);

/* Call this after the second reading. Appending to a number has no type, so
 * keys on which that may happen lose their marks, with a warning. */
void types_finish(struct reader *reader);

/* Return the type of marked bytes. *spelling is a zero-terminated copy without
 * the marks, which the caller frees. */
enum value_type types_unmark(struct bytes marked, struct bytes *spelling);

/* Return the type of a register's name or value in any history. Without marks,
 * no two of the types that occur share a spelling. The caller frees *spelling.
 */
enum value_type types_recover(const struct lin_history *history,
                              enum value_role role, struct bytes bytes,
                              struct bytes *spelling);

/* Return the marked bytes of a value typed on a command line: 4 is a number,
 * and "4" and anything else is a string. The caller frees them. */
struct bytes types_of_argument(const char *argument);

#endif
