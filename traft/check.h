/* check.h - what no correct node can have sent or saved.
 * Layer: traft; inner. */
#ifndef TRAFT_CHECK_H
#define TRAFT_CHECK_H

#include "traft/traft.h"

bool is_sound_ballot(struct tr_ballot ballot);

/* May a node that has promised this ballot hold its log under committer? */
bool is_promised(struct tr_ballot committer, struct tr_ballot promised);

/* Return TR_MALFORMED, or TR_TOO_FAR for a slot at end or later. */
enum tr_error check_records(const struct tr_records *records, int64_t end,
                            bool placeholders);

/* Here the end is reach slots after the snapshot's first hole. */
enum tr_error check_snapshot(const struct tr_snapshot *snapshot, int64_t reach);

#endif
