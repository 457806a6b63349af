/* gradebook_file.h - the file that brings a batch's scores to a platform.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails.
 *
 * Canvas and Blackboard import every cell, even an empty one, and Moodle
 * imports the comments. Anything that the file copied from the export would
 * therefore undo what the staff have entered since. So it has only the rows
 * that got a score, that score, and the columns without which the import would
 * fail. */
#ifndef TESTER_GRADE_CLASS_GRADEBOOK_FILE_H
#define TESTER_GRADE_CLASS_GRADEBOOK_FILE_H

#include "base/bytes.h"
#include "tester/grade/class/gradebook.h"

/* CSV in UTF-8, with the export's delimiter. The caller frees it. */
struct bytes gradebook_file(const struct gradebook *book);

/* A list of lines that name the rows which the platform may skip, and say what
 * to do. It is empty without a grade book. The caller owns it. */
json_t *gradebook_file_advice(const struct gradebook *book);

#endif
