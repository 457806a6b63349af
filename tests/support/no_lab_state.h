/* no_lab_state.h - given to the compiler by -include, removes a Raft's reports.
 * Layer: tests. */
#ifndef TESTS_SUPPORT_NO_LAB_STATE_H
#define TESTS_SUPPORT_NO_LAB_STATE_H

#include "raftapi/raftapi.h"

#define lab_state(...) ((void)0)

#endif
