/* last_uploads.h - the uploads that a batch folder was last given.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_LAST_UPLOADS_H
#define TESTER_GRADE_CLASS_LAST_UPLOADS_H

#include "tester/grade/terms.h"

/* Their deadline (deadline.h), with which resubmissions.h compares a download,
 * whichever release wrote the folder. The caller owns it. NULL: there is none.
 */
json_t *last_uploads_read(const char *folder, const struct terms *terms);

#endif
