/* stop_note.h - what the journals held when their cluster stopped cleanly.
 * Layer: hosts/cluster. For the launcher, while no server runs. Each function
 * blocks on the disk.
 *
 * A journal that has lost its last records looks like an older, valid one, so
 * only another file can reveal the loss. The note has a hash of each server's
 * state and snapshot. A length would not do, since a journal is rewritten at
 * each start. The note exists only from a clean stop until the servers run
 * again, so it never keeps a cluster from recovering after a crash. */
#ifndef HOSTS_CLUSTER_STOP_NOTE_H
#define HOSTS_CLUSTER_STOP_NOTE_H

#include "hosts/cluster/journal.h"

#define STOP_NOTE_NAME "stopped"

/* The folder is a borrowed descriptor. After false, errno says why. */

/* Note these servers' journals, except those that cannot be loaded. */
[[nodiscard]] bool stop_note_write(int folder, int servers);

/* Durably, and before any server may save. There need not be a note. */
[[nodiscard]] bool stop_note_remove(int folder);

/* Does a note say that this server had saved something else? */
bool stop_note_contradicts(int folder, int server, const struct saved *saved);

#endif
