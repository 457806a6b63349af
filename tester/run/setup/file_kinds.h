/* file_kinds.h - the kinds of files that several commands write.
 * Layer: tester/run/setup. They are constants for util/outputs.h. */
#ifndef TESTER_RUN_SETUP_FILE_KINDS_H
#define TESTER_RUN_SETUP_FILE_KINDS_H

#include "tester/util/outputs.h"

/* Each also fits what earlier releases wrote. A report is that of a test, a
 * grade or a sweep, and a trace is a tape as lines of JSON. */
extern const struct file_kind report_kind, scenario_kind, tape_kind, trace_kind,
    page_kind;

#endif
