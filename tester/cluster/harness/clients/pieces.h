/* pieces.h - says where a value to which clients have appended goes wrong.
 * Layer: tester/cluster/harness/clients; includes base. For the texts of
 * failures.
 *
 * Clients append pieces that begin with an x and end with a y, such as
 * "x 1 3 y". operations_wrong_write() decides which one is lost or repeated. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_PIECES_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_PIECES_H

#include "base/bytes.h"

struct pieces_text {
    char text[400];
};

/* Compare what a get returned with what it should have returned: "from byte 21
 * on it is "...", not "..."". */
struct pieces_text pieces_difference(struct bytes got, struct bytes expected);

#endif
