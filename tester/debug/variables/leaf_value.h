/* leaf_value.h - reads the value of one variable, in the process of the run.
 * Layer: tester/debug/variables, internal. One OS thread. It follows pointers
 * only into memory of the same server, and no value shows an address. */
#ifndef TESTER_DEBUG_VARIABLES_LEAF_VALUE_H
#define TESTER_DEBUG_VARIABLES_LEAF_VALUE_H

#include "base/bytes.h"
#include "sim/probe.h"
#include "tester/debug/variables/format.h"
#include "tester/debug/variables/layout.h"

/* The byte with which a recorded run fills fresh memory. */
enum { UNSET_BYTE = 0xa5 };
bool leaf_is_unset(const char *at, size_t size);

/* The value of a leaf that is no link, and lies at this address. */
struct value leaf_value(const struct layout *layout, const struct leaf *leaf,
                        const char *at, int server);

/* The same for an integer, a bool or an enum, but without a journal: its
 * number, and the borrowed word for that number, or NULL. */
struct value leaf_number(const struct leaf *leaf, const char *at);
const char *leaf_word(const struct layout *layout, const struct leaf *leaf,
                      uint64_t bits);

/* Where the elements of a link are now. */
struct span {
    const char *at;
    size_t count;
    bool is_exact; /* none of them is spare */
    const char *block;
};

/* The elements to which the link at `here` leads, and their memory. */
struct span leaf_span(const struct layout *layout, const struct leaf *leaf,
                      const char *here, struct sim_extent *extent, int server);

/* Can the value change while the bytes of the leaf stay the same? */
static inline bool leaf_is_indirect(const struct leaf *leaf)
{
    return leaf->size == 0 || (leaf->kind >= LEAF_BYTES && !leaf_is_link(leaf));
}

/* Number the bytes given to raft_start(), so that values show them as c1, c2
 * and so on. Equal bytes get the same number. */
uint64_t leaf_value_command(struct bytes command);

#endif
