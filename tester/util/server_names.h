/* server_names.h - names a set of servers in a sentence.
 * Layer: tester/util. Nothing allocates, waits or shares state. */
#ifndef TESTER_UTIL_SERVER_NAMES_H
#define TESTER_UTIL_SERVER_NAMES_H

#include "base/text.h"

struct server_names {
    char text[300];
};

/* "server 1", "servers 0, 2 and 3" or "no server"; the set has a bit for each.
 */
static inline struct server_names names_of(uint64_t servers)
{
    struct server_names names = {"no server"};
    struct text text = {names.text, names.text + sizeof(names.text)};
    const char *before = servers & (servers - 1) ? "servers " : "server ";
    while (servers != 0) {
        text_put(&text, "%s%d", before, __builtin_ctzll(servers));
        servers &= servers - 1;
        before = servers & (servers - 1) ? ", " : " and ";
    }
    return names;
}

#endif
