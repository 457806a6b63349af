/* caged.h - takes a process with its plug-ins into the cage.
 * Layer: tester/run/process; includes cage. One thread. */
#ifndef TESTER_RUN_PROCESS_CAGED_H
#define TESTER_RUN_PROCESS_CAGED_H

#include "tester/cluster/harness/test.h"
#include "tester/run/cage/cage.h"

/* Can a launcher fork this run? No builds with a sanitizer, which reads files
 * and starts programs when it reports: they have no cage. And no real runs,
 * which need more than the others. */
bool caged_fits_launcher(const struct lab_run *run);

/* Enter the cage, map `copies` private copies of the run's plug-ins, and close
 * the door: this process can start runs, but not run. */
void caged_launcher(const struct lab_run *run, int copies);

/* The same for one that starts judges, and maps nothing. */
void caged_judges(void);

/* As caged_launcher(), for a process that is the run itself. */
void caged_run(const struct lab_run *run, int copies);

#endif
