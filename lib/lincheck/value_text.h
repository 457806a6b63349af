/* value_text.h - single values as text: escaped, and shortened if long.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_VALUE_TEXT_H
#define LINCHECK_VALUE_TEXT_H

#include "base/text.h"
#include "lincheck/types.h"

/* As many bytes as fit into these columns, without quotes. */
void value_put_bare(struct text *text, struct bytes bytes, size_t columns);

/* "a", :a or 4. The type is not TYPE_NIL. */
void value_put(struct text *text, enum value_type type, struct bytes spelling);

#endif
