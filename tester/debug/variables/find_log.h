/* find_log.h - recognizes the log among a solution's variables.
 * Layer: tester/debug/variables, internal. It goes by what is written, and
 * never by names. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_VARIABLES_FIND_LOG_H
#define TESTER_DEBUG_VARIABLES_FIND_LOG_H

#include "tester/debug/variables/journal.h"

/* Numbers of names; 0: not found. */
struct found_log {
    uint32_t command, term; /* arrays with the same index */
    uint32_t length;        /* the entries in use are its value, plus `adds` */
    int adds;
};

struct found_log find_log(const struct journal *journal);

#endif
