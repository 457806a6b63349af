/* uploads.h - reads the folder of one deadline in uploads/.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_TERM_UPLOADS_H
#define TESTER_GRADE_TERM_UPLOADS_H

#include "tester/grade/class/roster.h"
#include "tester/grade/term/term.h"

/* scores.csv is Classroom 50's, and may also lie in its download. */
enum upload_table {
    TABLE_BOOK,
    TABLE_TEAMS,
    TABLE_SCORES,
    TABLE_TIMES,
    TABLES
};

/* Among the facts of a submission, the path of its download. Loose files have
 * one only if the folder holds no other download. */
#define UPLOADS_DOWNLOAD "download"

struct uploads {
    char *tables[TABLES]; /* their paths; NULL: there is none */
};

/* Fill an empty roster with the submissions of all downloads there, which may
 * be unpacked into the term's scratch folder. False: a line says what is wrong.
 * Free the uploads and the roster in any case. */
[[nodiscard]] bool uploads_read(struct uploads *uploads,
                                const struct term *term, const struct due *due,
                                struct roster *roster);
void uploads_free(struct uploads *uploads);

#endif
