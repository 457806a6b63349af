/* relay.h - a server that does what it is told, for tests/e2e/own_costs.sh. */
#ifndef LABS_RELAY_H
#define LABS_RELAY_H

#include "labapi/protocol.h"

/* Sleep, ask the tester to, lock a mutex often, and send a text to server 1. */
RECORD(errand, INT(own_ms) INT(tester_ms) INT(locks) BYTES(text));

SERVER_KIND(relay);
SERVER_RPC(relay, Run, errand, errand);
TESTER_RPC(Wait, errand, errand);

#endif
