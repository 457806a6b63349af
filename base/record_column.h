/* record_column.h - checks one BYTES field of many list elements at once.
 * Layer: base. */
#ifndef BASE_RECORD_COLUMN_H
#define BASE_RECORD_COLUMN_H

#include <stddef.h>

/* The hook borrows `count` values of struct bytes, `stride` bytes apart. If it
 * returns true, they are packed without a call of the claim hook (record.h) for
 * each. Set it while there is one thread; NULL, the default, means false. */
void record_set_column_hook(bool (*hook)(const void *first, size_t count,
                                         size_t stride));

#endif
