/* print_servers.h - the table of servers in a failure, shortened.
 * Layer: tester/run/report. */
#ifndef TESTER_RUN_REPORT_PRINT_SERVERS_H
#define TESTER_RUN_REPORT_PRINT_SERVERS_H

#include "tester/cluster/harness/verdict.h"

/* Print the lines of verdict->servers in at most `most` lines: servers in the
 * same state share one, and sizes of what they have saved are left out. If they
 * do not fit, leaders and crashed servers have priority. Return how many lines
 * were printed. NULL: none. */
size_t print_servers(const struct server_state *states, size_t servers,
                     size_t most);

#endif
