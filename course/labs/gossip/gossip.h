/* gossip.h - the two services of this lab, as their clients see them.
 * README.md has the tasks.
 *
 * Each handler runs on a thread of its own, and several may run at once. It
 * borrows its arguments, so it must copy what it keeps. Its reply is freed once
 * it has been sent, so it must put copies there. No call can be refused. */
#ifndef LABS_GOSSIP_H
#define LABS_GOSSIP_H

#include "labapi/protocol.h"

enum { GOSSIP_SERVERS_MAX = 25 };

RECORD(nothing, BOOL(unused));

/* ---- Broadcast -----------------------------------------------------------*/

/* The client chooses the id, which may be any 64-bit number. The text has up to
 * 10,000 bytes of any value, or none. Equal ids have equal texts. */
RECORD(rumour, U64(id) BYTES(text));
RECORD(rumours, LIST(rumour, all));

SERVER_KIND(gossip);

/* Store the rumour, and spread it in the background. A client may repeat this
 * call, at any server. */
SERVER_RPC(gossip, Broadcast, rumour, nothing);

/* List each rumour that this server knows exactly once, in any order. */
SERVER_RPC(gossip, Read, nothing, rumours);

/* ---- The counter ---------------------------------------------------------*/

/* The absolute amounts of a test add up to less than 2^62. */
RECORD(amount, I64(value));

SERVER_KIND(pncounter);

/* Add the amount, which may be negative or 0. Each call counts by itself. */
SERVER_RPC(pncounter, Add, amount, nothing);

/* Return the sum of the amounts that this server knows, which is 0 at first. */
SERVER_RPC(pncounter, Value, nothing, amount);

#endif
