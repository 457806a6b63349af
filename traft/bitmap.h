/* bitmap.h - TailBitmap: a set of slots that is full at its beginning.
 * Layer: traft. Any thread; calls on one set must not overlap. docs/traft.md.
 *
 *     struct tail_bitmap accepted = {0};
 *     if (!tb_set(&accepted, seq)) { ... too far ahead ... }
 *     int64_t hole = tb_first_hole(&accepted);
 *     tb_release(&accepted);
 *
 * Every slot below offset, a multiple of 64, is a member; slot offset + i is
 * one if bit i % 64 of words[i / 64] is set; nothing behind the last word is.
 * The form is canonical: the first word is never full, the last one never
 * empty. So a log without holes needs no words, however long it is.
 *
 * {0} is the empty set. A set owns its words: copy it by tb_copy(), not by
 * assignment, unless the source is given up. Slots are not negative. NULL is
 * the empty set wherever a set is only read.
 *
 * No set spans more than TB_SPAN slots from its offset, so a corrupt number
 * allocates 128 KiB at most: what can grow a set returns false, and leaves it
 * as it was, if the result would not fit. */
#ifndef TRAFT_BITMAP_H
#define TRAFT_BITMAP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"

#ifdef __cplusplus
extern "C" {
#endif

enum {
    TB_FEW = 2, /* words that need no memory: most sets of a log have one */
    TB_SPAN = 1 << 20,
    /* Storage is given back each time offset has passed this many slots. */
    TB_RECLAIM = 1024 * 64,
};

struct tail_bitmap {
    int64_t offset;
    int64_t reclaimed; /* offset when storage was last given back; no part of
                          the set, but of its wire form */
    size_t count;      /* of words */
    size_t room; /* for how many memory is allocated; 0: they are in few */
    union {
        uint64_t few[TB_FEW];
        uint64_t *many;
    } words;
};

/* Return the words, borrowed until the set changes. */
static inline const uint64_t *tb_words(const struct tail_bitmap *set)
{
    return set->room ? set->words.many : set->words.few;
}

/* ---- Making --------------------------------------------------------------*/

/* Return the set of all slots below end. */
struct tail_bitmap tb_below(int64_t end);

/* Return a copy that the caller releases. */
struct tail_bitmap tb_copy(const struct tail_bitmap *from);

/* Set *made from its parts on the wire, which may be anything; bring it into
 * canonical form. false: there is no such set, nothing is allocated. */
bool tb_from_parts(int64_t offset, const uint64_t *words, size_t count,
                   int64_t reclaimed, struct tail_bitmap *made);

/* Free the words; the set is empty then. */
void tb_release(struct tail_bitmap *set);

/* ---- Changing ------------------------------------------------------------*/

bool tb_set(struct tail_bitmap *set, int64_t slot);

/* *set becomes the union, intersection or difference with other. The first two
 * always fit. */
void tb_union(struct tail_bitmap *set, const struct tail_bitmap *other);
void tb_intersect(struct tail_bitmap *set, const struct tail_bitmap *other);
bool tb_subtract(struct tail_bitmap *set, const struct tail_bitmap *other);

/* ---- Asking --------------------------------------------------------------*/

static inline bool tb_has(const struct tail_bitmap *set, int64_t slot)
{
    LAB_ASSERT(slot >= 0);
    if (slot < set->offset) {
        return true;
    }
    uint64_t i = (uint64_t)(slot - set->offset);
    return i / 64 < set->count && (tb_words(set)[i / 64] >> i % 64 & 1) != 0;
}

/* Return 1 + the greatest member, 0 of the empty set. */
int64_t tb_end(const struct tail_bitmap *set);

/* Return the smallest slot >= from that is no member. */
int64_t tb_next_hole(const struct tail_bitmap *set, int64_t from);

/* Return the smallest member >= from; -1: there is none. */
int64_t tb_next_member(const struct tail_bitmap *set, int64_t from);

/* Return the smallest slot that is no member: the length of the prefix that is
 * full. */
static inline int64_t tb_first_hole(const struct tail_bitmap *set)
{
    return tb_next_hole(set, 0);
}

/* Are all slots in [from, to) members? */
static inline bool tb_has_range(const struct tail_bitmap *set, int64_t from,
                                int64_t to)
{
    return from >= to || tb_next_hole(set, from) >= to;
}

/* Return the smallest member of set that neither a nor b has; -1: there is
 * none, set is within the union of both. */
int64_t tb_first_outside(const struct tail_bitmap *set,
                         const struct tail_bitmap *a,
                         const struct tail_bitmap *b);

static inline bool tb_is_subset(const struct tail_bitmap *set,
                                const struct tail_bitmap *of)
{
    return tb_first_outside(set, of, NULL) < 0;
}

/* Have both the same members? */
bool tb_equal(const struct tail_bitmap *a, const struct tail_bitmap *b);

/* ---- Text, for the caller to free ----------------------------------------*/

/* "64:1:2": the offset, then the words in hexadecimal. */
char *tb_text(const struct tail_bitmap *set);

/* "64,10000000 ...": the words as 8 groups of 8 digits, smallest slot first. */
char *tb_bits_text(const struct tail_bitmap *set);

#ifdef __cplusplus
}
#endif

#endif
