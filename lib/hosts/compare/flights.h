/* flights.h - messages under way, the first to arrive first.
 * Layer: hosts/compare; inner. */
#ifndef HOSTS_COMPARE_FLIGHTS_H
#define HOSTS_COMPARE_FLIGHTS_H

#include <stddef.h>
#include <stdint.h>

struct flight {
    int64_t at;
    uint64_t order; /* of sending; decides between equal times */
    int to;
    void *message;
};

/* A binary heap. All zero: empty. Free `at` at the end. */
struct flights {
    struct flight *at;
    size_t count, room;
};

void flights_add(struct flights *flights, struct flight flight);

/* Remove and return the first; there must be one. */
struct flight flights_take(struct flights *flights);

#endif
