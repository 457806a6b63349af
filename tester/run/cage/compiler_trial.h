/* compiler_trial.h - finds out what a compiler instruments, by running it.
 * Layer: tester/run/cage. For the main thread only. */
#ifndef TESTER_RUN_CAGE_COMPILER_TRIAL_H
#define TESTER_RUN_CAGE_COMPILER_TRIAL_H

/* With -fsanitize=thread, these words (blanks between them) and one more, which
 * may be NULL, does it report a struct that is passed by value, and ordinary
 * accesses too? False if it refuses a flag or cannot be run. Waits for it. It
 * reads no user's source, so it needs no cage. */
bool compiler_reports_arguments(const char *compiler, bool cxx,
                                const char *words, const char *last_word);

#endif
