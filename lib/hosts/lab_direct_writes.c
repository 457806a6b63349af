/* lab_direct_writes.c - raftcore saves before it goes on.
 * Layer: hosts. A plug-in has this file or queued_writes.c. */
#include "hosts/lab_core.h"

const struct queued_writes *const queued_writes = NULL;
