/* pieces.c - says what is wrong with a value to which clients have appended.
 * Layer: tester/cluster/harness/clients. See pieces.h. */
#include "tester/cluster/harness/clients/pieces.h"

#include <stdio.h>
#include <string.h>

#include "tester/util/occurrences.h"
#include "tester/util/quoted.h"

static struct bytes part(struct bytes value, size_t from)
{
    return from < value.size
               ? (struct bytes){value.data + from, value.size - from}
               : (struct bytes){NULL, 0};
}

/* Where two values begin to differ, at the beginning of a piece. */
static size_t first_difference(struct bytes a, struct bytes b)
{
    size_t at = 0;
    while (at < a.size && at < b.size && a.data[at] == b.data[at]) {
        at++;
    }
    while (at > 0 && a.data[at - 1] != 'y') {
        at--;
    }
    return at;
}

static struct bytes first_piece(struct bytes value)
{
    const uint8_t *end =
        value.size > 0 ? memchr(value.data, 'y', value.size) : NULL;
    return (struct bytes){value.data, end ? (size_t)(end + 1 - value.data) : 0};
}

struct pieces_text pieces_twice(struct bytes value, struct bytes piece)
{
    struct pieces_text twice = {.text = ""};
    if (occurrences(value, piece) > 1) {
        twice.repeated = piece;
        snprintf(twice.text, sizeof(twice.text), "; %s is in it twice",
                 quoted(piece, QUOTED_LONG).text);
    }
    return twice;
}

struct pieces_text pieces_difference(struct bytes got, struct bytes expected)
{
    size_t from = first_difference(got, expected);
    struct bytes is = part(got, from);
    struct bytes should = part(expected, from);
    struct pieces_text twice = pieces_twice(got, first_piece(is));
    struct pieces_text text = {.repeated = twice.repeated};
    snprintf(text.text, sizeof(text.text),
             "from byte %zu on it is %s, not %s%.200s", from,
             quoted(is, QUOTED_LONG).text, quoted(should, QUOTED_LONG).text,
             twice.text);
    return text;
}
