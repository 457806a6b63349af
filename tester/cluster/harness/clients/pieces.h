/* pieces.h - says what is wrong with a value to which clients have appended.
 * Layer: tester/cluster/harness/clients; includes base. For the texts of
 * failures.
 *
 * Clients append pieces that begin with an x and end with a y, such as
 * "x 1 3 y". */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_PIECES_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_PIECES_H

#include "base/bytes.h"

struct pieces_text {
    char text[400];
    struct bytes repeated; /* the piece that the text says is there twice */
};

/* Compare what a get returned with what it should have returned: "from byte 21
 * on it is "...", not "..."; and whether the piece there was executed twice. */
struct pieces_text pieces_difference(struct bytes got, struct bytes expected);

/* "; "x 1 3 y" is in it twice" if the value
 * has this piece twice, else "". */
struct pieces_text pieces_twice(struct bytes value, struct bytes piece);

#endif
