/* subset_sum.c - which of some amounts add up to a value?
 * Layer: lincheck. See subset_sum.h.
 *
 * Leaving out a negative amount raises the sum, as taking a positive one does.
 * So the search begins at the lowest sum and picks magnitudes, the largest
 * first. It takes linear time if each exceeds the sum of the smaller ones. */
#include "lincheck/subset_sum.h"

#include <stdckdint.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/owned.h"

enum { STEPS_MOST = 10000000, STEPS_FOR_SECOND = 10000 };

struct place {
    int64_t size, rest; /* its magnitude, and the sum of all from here on */
    size_t smaller;     /* the next place with another magnitude */
};

static int by_magnitude(const void *a, const void *b)
{
    const struct summand *one = a, *other = b;
    if (llabs(one->amount) != llabs(other->amount)) {
        return llabs(one->amount) > llabs(other->amount) ? -1 : 1;
    }
    return (one->number > other->number) - (one->number < other->number);
}

/* The list has one place more, of zeros. The caller frees it. */
static struct place *places_of(const struct summand *summands, size_t count)
{
    struct place *places = lab_xcalloc(count + 1, sizeof(*places));
    for (size_t i = count; i-- > 0;) {
        const struct place *next = &places[i + 1];
        int64_t size = llabs(summands[i].amount);
        places[i] = (struct place){size, size + next->rest,
                                   size == next->size ? next->smaller : i + 1};
    }
    return places;
}

/* Picking only some of several equal magnitudes leaves a choice. */
static enum subsets mark(struct summand *summands, size_t count,
                         const size_t *picks, size_t pick_count)
{
    enum subsets found = SUBSETS_ONE;
    bool was_picked = false;
    for (size_t i = 0, k = 0; i < count; i++) {
        bool is_picked = k < pick_count && picks[k] == i;
        k += is_picked;
        summands[i].is_taken = is_picked == (summands[i].amount > 0);
        if (was_picked && !is_picked &&
            llabs(summands[i].amount) == llabs(summands[i - 1].amount)) {
            found = SUBSETS_SOME;
        }
        was_picked = is_picked;
    }
    return found;
}

static enum subsets search(struct summand *summands, size_t count,
                           const struct place *places, size_t *picks,
                           int64_t left)
{
    enum subsets found = SUBSETS_NONE;
    size_t at = 0, pick_count = 0;
    for (size_t steps = STEPS_MOST; steps > 0; steps--) {
        if (left == 0) {
            if (found == SUBSETS_ONE ||
                mark(summands, count, picks, pick_count) == SUBSETS_SOME) {
                return SUBSETS_SOME;
            }
            found = SUBSETS_ONE;
            steps = STEPS_FOR_SECOND + 2 * count;
        }
        if (left == 0 || left > places[at].rest) {
            if (pick_count == 0) {
                return found;
            }
            at = picks[--pick_count];
            left += places[at].size;
            at = places[at].smaller;
        } else if (places[at].size > left) {
            at = places[at].smaller;
        } else {
            left -= places[at].size;
            picks[pick_count++] = at++;
        }
    }
    return found == SUBSETS_ONE ? SUBSETS_SOME : SUBSETS_UNKNOWN;
}

enum subsets subset_sum(struct summand *summands, size_t count, int64_t value)
{
    int64_t lowest = 0, left;
    for (size_t i = 0; i < count; i++) {
        lowest += summands[i].amount < 0 ? summands[i].amount : 0;
    }
    if (ckd_sub(&left, value, lowest) || left < 0) {
        return SUBSETS_NONE;
    }
    qsort(summands, count, sizeof(*summands), by_magnitude);
    OWNED struct place *places = places_of(summands, count);
    OWNED size_t *picks = lab_xcalloc(count + 1, sizeof(*picks));
    return search(summands, count, places, picks, left);
}
