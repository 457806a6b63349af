/* bare_lab.h - the state of a lab's run, without any code under test.
 * Layer: tests. A test of the judge makes the events itself, so it can make
 * those that no honest Raft would. One such run fits into a process. */
#ifndef TESTS_SUPPORT_BARE_LAB_H
#define TESTS_SUPPORT_BARE_LAB_H

#include "tester/cluster/harness/lab.h"

/* Run the body as the tester. All servers of the test are up, with their ends,
 * persisters and apply channels, and form one group. Returns the verdict, in
 * which only `run` and what lab_fail() has written are set. */
const struct verdict *bare_lab_run(const struct lab_test *test,
                                   void (*body)(struct lab *lab));

/* In the body: deliver a message with these bytes from one host to another, and
 * wait for that. A reply, if there is one, carries the same bytes. */
void bare_lab_deliver(int from, int to, struct bytes content, bool has_reply);

#endif
