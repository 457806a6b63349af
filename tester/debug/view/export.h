/* export.h - a tape in the formats of other tools (docs/reports.md, "Exports").
 * Layer: tester/debug/view; includes tester/cluster/tape. Each reads the rest
 * of the tape. Errors are left in the stream and in the tape. */
#ifndef TESTER_DEBUG_VIEW_EXPORT_H
#define TESTER_DEBUG_VIEW_EXPORT_H

#include "tester/cluster/tape/read.h"

/* Chrome's trace events, which Perfetto opens. */
void export_perfetto(struct tape *tape, FILE *to);

/* A log with vector clocks, as a file for ShiViz. */
void export_shiviz(struct tape *tape, FILE *to);

/* A history of Jepsen: the calls of clerks, and faults as the nemesis. */
void export_edn(struct tape *tape, FILE *to);

/* States and messages as etcd's Raft traces them for its TLA+ model. */
void export_etcd(struct tape *tape, FILE *to);

#endif
