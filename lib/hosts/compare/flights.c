/* flights.c - messages under way, the first to arrive first.
 * Layer: hosts/compare. */
#include "hosts/compare/flights.h"

#include <stdbool.h>

#include "base/assert.h"
#include "base/bytes.h"

static bool is_before(const struct flight *a, const struct flight *b)
{
    return a->at != b->at ? a->at < b->at : a->order < b->order;
}

void flights_add(struct flights *flights, struct flight flight)
{
    if (flights->count == flights->room) {
        flights->room = 2 * flights->room + 64;
        flights->at =
            lab_xrealloc(flights->at, flights->room * sizeof *flights->at);
    }
    size_t i = flights->count++;
    for (; i > 0 && is_before(&flight, &flights->at[(i - 1) / 2]);
         i = (i - 1) / 2) {
        flights->at[i] = flights->at[(i - 1) / 2];
    }
    flights->at[i] = flight;
}

struct flight flights_take(struct flights *flights)
{
    LAB_ASSERT(flights->count > 0);
    struct flight first = flights->at[0];
    struct flight last = flights->at[--flights->count];
    size_t i = 0;
    for (size_t next = 1; next < flights->count; next = 2 * i + 1) {
        next += next + 1 < flights->count &&
                is_before(&flights->at[next + 1], &flights->at[next]);
        if (!is_before(&flights->at[next], &last)) {
            break;
        }
        flights->at[i] = flights->at[next];
        i = next;
    }
    flights->at[i] = last;
    return first;
}
