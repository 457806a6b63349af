/* compiler_messages.h - shows a compiler's messages to the sources' author.
 * Layer: tester/run/setup. Any thread; blocks on standard error. */
#ifndef TESTER_RUN_SETUP_COMPILER_MESSAGES_H
#define TESTER_RUN_SETUP_COMPILER_MESSAGES_H

#include "tester/run/cage/sources.h"

/* Print the messages of compile() about these sources. The text stays the
 * caller's, but is changed. */
void compiler_messages_print(char *text, const struct sources *sources);

#endif
