/* pieces.h - says what is wrong with a value to which clients have appended.
 * Layer: tester/harness/clients; includes base. For the texts of failures.
 *
 * Clients append pieces that begin with an x and end with a y, such as
 * "x 1 3 y". */
#ifndef TESTER_HARNESS_CLIENTS_PIECES_H
#define TESTER_HARNESS_CLIENTS_PIECES_H

#include "base/bytes.h"

struct cluster;

struct pieces_text {
    char text[400];
};

/* Compare what a get returned with what it should have returned: "from byte 21
 * on it is "...", not "..."; and if the reason is a piece that was executed
 * twice, by which entries of the log. */
struct pieces_text pieces_difference(const struct cluster *c, struct bytes got,
                                     struct bytes expected);

/* "; "x 1 3 y" was executed twice, by the entries at indexes 12 and 14" if the
 * value has this piece twice, else "". */
struct pieces_text pieces_twice(const struct cluster *c, struct bytes value,
                                struct bytes piece);

#endif
