/* solution.h - the Raft that the playground runs, as it is on disk now.
 * Layer: tester/debug/playground, internal. Not thread-safe; blocks on the disk
 * and on the compiler. */
#ifndef TESTER_DEBUG_PLAYGROUND_SOLUTION_H
#define TESTER_DEBUG_PLAYGROUND_SOLUTION_H

#include "tester/debug/variables/variables.h"
#include "tester/run/setup/implementation.h"
#include "tester/util/seal.h"

/* A text that changes whenever options->impl is edited. It is empty for the
 * reference, and for files that cannot be read. */
struct digest solution_stamp(const struct options *options);

/* Open the solution that has this stamp. Sources are compiled into the folder
 * `cache`, unless their plug-in is still there. False: the reason, such as the
 * compiler's messages, has been printed to standard error. */
[[nodiscard]] bool solution_open(const struct options *options,
                                 const struct digest *stamp, const char *cache,
                                 struct implementation *impl);

/* Record the variables of a job that has ended with this verdict, as
 * variables_take() does. The build that reports lines is cached, too. A run
 * that had to be stopped leaves *variables as it is. */
void solution_variables(const struct options *options,
                        const struct implementation *impl,
                        struct runner_job job, const struct verdict *verdict,
                        struct variables *variables);

#endif
