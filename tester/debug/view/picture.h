/* picture.h - the page of one run, for the commands view, search and play.
 * Layer: tester/debug/view; includes tester/debug/view. */
#ifndef TESTER_DEBUG_VIEW_PICTURE_H
#define TESTER_DEBUG_VIEW_PICTURE_H

#include <limits.h>

#include "tester/debug/view/page.h"
#include "tester/run/process/runner.h"
#include "tester/run/setup/options.h"

/* The page beside a file: its path with ".html" in place of this ending. */
void picture_path(const char *file, const char *ending, char path[PATH_MAX]);

/* Give a page its title and commands, which it borrows from the options. With
 * --command, the reader is elsewhere, and the page offers only that. */
void picture_take_options(struct page *page, const struct options *options);

/* The page of a tape, which borrows the arguments. again: the command that
 * repeats the run, or NULL; options: those of that command. */
struct page picture_page(struct tape *tape, const char *again,
                         const struct options *options);

/* Run a job in the cage and wait for it, with the limits and the stop flag of
 * these options. events is an empty file, which must stay open until the caller
 * has closed the tape. Returns NULL with errno if there is
 * no tape. */
struct tape *picture_record(struct runner_job job, const char *impl,
                            struct runner_options limits, FILE *events,
                            struct verdict *verdict);

/* Run a job in the cage, and write its page. impl: the path of the plug-in.
 * False: errno says why there is none. */
bool picture_take(struct runner_job job, const char *impl, const char *again,
                  const struct options *options, const char *path);

#endif
