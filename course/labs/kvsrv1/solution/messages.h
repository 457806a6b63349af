/* messages.h - the RPC between clerks and the server.
 * Layer: kvsrv1. */
#ifndef KVSRV1_MESSAGES_H
#define KVSRV1_MESSAGES_H

#include "kvsrv1/kvsrv1.h"
#include "course/labs/kvsrv1/solution/access.h"

KVSRV1_RPC(Access, access, outcome);

#endif
