/* option_values.h - what each option sets, and which values it takes.
 * Layer: tester/cli. name is one of the table in options.c. */
#ifndef TESTER_CLI_OPTION_VALUES_H
#define TESTER_CLI_OPTION_VALUES_H

#include "tester/cli/options.h"

/* False: the value is wrong, and one line about it was printed. */
bool option_store(const char *name, const char *value, struct options *options);

/* For an option without a value. */
void option_store_flag(const char *name, struct options *options);

#endif
