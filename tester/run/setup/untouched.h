/* untouched.h - whether a learner has yet to write any code.
 * Layer: tester/run/setup. Blocks on the disk; not thread-safe. */
#ifndef TESTER_RUN_SETUP_UNTOUCHED_H
#define TESTER_RUN_SETUP_UNTOUCHED_H

/* Is the working directory a lab's folder whose sources are all skeletons,
 * apart from comments and layout? Their failures need a task, not an
 * explanation. */
bool lab_folder_is_untouched(void);

#endif
