/* last_failure.h - remembers the last run that failed, for `raftlab replay`
 * without arguments.
 * Layer: tester/run/setup.
 *
 * It is a file of the user: $XDG_STATE_HOME/raftlab/last-failure.json, by
 * default below ~/.local/state, where programs keep what they remember. So it
 * is found from every directory, and none that the user works in gets a new
 * file. It is replaced as a whole: of programs that run at the same time the
 * last one wins.
 *
 * A lab's folder has its own, in build/raftlab/. course/handout/lab.mk makes
 * that folder and build/files, by which the working directory is recognized.
 * So has a protocol's folder (protocol_folder.h).
 *
 * A lab's folder also keeps the last failure of each test, in failed/NAME.json
 * beside that file. For TEST=NAME without SEED, lab.mk makes it the last one.
 */
#ifndef TESTER_RUN_SETUP_LAST_FAILURE_H
#define TESTER_RUN_SETUP_LAST_FAILURE_H

#include "tester/cluster/harness/test.h"
#include "tester/run/setup/options.h"

/* Remember a run. impl: the absolute path of the plug-in, or "" for that of
 * options; code: of the rule that it broke. Without a place to write to,
 * nothing is remembered, and nothing said. */
void last_failure_save(const struct options *options,
                       const struct lab_test *test, uint64_t seed,
                       const char *impl, const char *code);

/* Remember nothing, so that an older failure is not taken for a new one. */
void last_failure_forget(void);

/* Set test, seed, plug-in, policy and limits to those of the last failure,
 * unless the command line names them. False: nothing is remembered, and a line
 * says so. What options points to stays until the program ends. */
bool last_failure_load(struct options *options);

/* The name of its test, to be freed with free(); "" if none is remembered. */
char *last_failure_test(void);

/* The remembered run, for readers. If it was of a course's own test, this and
 * last_failure_load() call lab_program_enter(). */
struct last_rule {
    char code[8]; /* "": none is remembered */
    char test[256], seed[24];
};
struct last_rule last_failure_rule(void);

/* Is the working directory a lab's folder, with its make targets? */
bool in_lab_folder(void);

/* What the user types here to see a failure in full: make itself rejects
 * --verbose. The text is static. */
const char *verbose_option(void);

/* Is it a lab's or a protocol's folder? Both keep their own last failure, and
 * have `make why`, which takes its options in ARGS. */
bool in_make_folder(void);

/* Make the folder of that file, and return its path, to be freed with free().
 * NULL: this user has no such place. */
char *last_failure_folder(void);

#endif
