/* gathered.h - where "raftlab gather" puts the files of a submission.
 * Layer: tester/cli. For the main thread. */
#ifndef TESTER_CLI_GATHERED_H
#define TESTER_CLI_GATHERED_H

#include "tester/run/intake/submission.h"
#include "tester/util/outputs.h"

/* A zip file that raftlab has written. */
extern const struct file_kind gathered_zip_kind;

/* Copy a submission that was read at `from` to a zip file, if `to` ends with
 * .zip, or else to a folder. If the original is private, this sets the umask so
 * that the copy is too. False: one line was printed; if a file was in the way,
 * nothing was written. */
[[nodiscard]] bool gathered_write(const struct submission *submission,
                                  const char *from, const char *to);

#endif
