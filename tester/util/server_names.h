/* server_names.h - names a set of servers in a sentence.
 * Layer: tester/util. Nothing allocates, waits or shares state. */
#ifndef TESTER_UTIL_SERVER_NAMES_H
#define TESTER_UTIL_SERVER_NAMES_H

#include "base/text.h"

enum { LONG_ROW = 6 }; /* of numbers in a sentence */

struct server_names {
    char text[300];
};

/* Append the numbers of a set, which has a bit for each. `least` or more in a
 * row become "4 to 24". `last` comes before the last item. */
static inline void put_servers(struct text *to, uint64_t servers, int least,
                               const char *last)
{
    for (bool is_first = true; servers != 0; is_first = false) {
        uint64_t row = servers & ~(servers + (servers & -servers));
        int first = __builtin_ctzll(row), count = __builtin_popcountll(row);
        servers &= count < least ? servers - 1 : ~row;
        text_put(to, "%s%d", is_first ? "" : servers ? ", " : last, first);
        if (count >= least) {
            text_put(to, " to %d", first + count - 1);
        }
    }
}

/* "server 1", "servers 0, 2 and 3" or "no server". */
static inline struct server_names names_of(uint64_t servers)
{
    struct server_names names = {"no server"};
    struct text text = {names.text, names.text + sizeof(names.text)};
    if (servers != 0) {
        text_put(&text, servers & (servers - 1) ? "servers " : "server ");
        put_servers(&text, servers, LONG_ROW, " and ");
    }
    return names;
}

#endif
