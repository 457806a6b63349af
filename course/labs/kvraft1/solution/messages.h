/* messages.h - the RPC between clerks and servers.
 * Layer: kvraft1. Its arguments are also the command in the log. */
#ifndef KVRAFT1_MESSAGES_H
#define KVRAFT1_MESSAGES_H

#include "kvraft1/kvraft1.h"
#include "course/labs/kvsrv1/solution/access.h"

KVRAFT1_RPC(Access, access, outcome);

#endif
