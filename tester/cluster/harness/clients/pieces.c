/* pieces.c - says where a value to which clients have appended goes wrong.
 * Layer: tester/cluster/harness/clients. See pieces.h. */
#include "tester/cluster/harness/clients/pieces.h"

#include <stdio.h>

#include "tester/util/quoted.h"

static struct bytes part(struct bytes value, size_t from)
{
    return from < value.size
               ? (struct bytes){value.data + from, value.size - from}
               : (struct bytes){NULL, 0};
}

/* Where two values begin to differ, or up to 16 bytes earlier where a piece
 * does. */
static size_t first_difference(struct bytes a, struct bytes b)
{
    size_t at = 0;
    while (at < a.size && at < b.size && a.data[at] == b.data[at]) {
        at++;
    }
    for (int back = 0; back < 16 && at > 0 && a.data[at - 1] != 'y'; back++) {
        at--;
    }
    return at;
}

struct pieces_text pieces_difference(struct bytes got, struct bytes expected)
{
    size_t from = first_difference(got, expected);
    struct pieces_text text;
    snprintf(text.text, sizeof(text.text), "from byte %zu on it is %s, not %s",
             from, quoted(part(got, from), QUOTED_LONG).text,
             quoted(part(expected, from), QUOTED_LONG).text);
    return text;
}
