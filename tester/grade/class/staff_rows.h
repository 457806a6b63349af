/* staff_rows.h - goes through the rows of one of the staff's tables, and finds
 * the people that they mean. For the readers of those tables.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. Functions
 * that return false have printed why. */
#ifndef TESTER_GRADE_CLASS_STAFF_ROWS_H
#define TESTER_GRADE_CLASS_STAFF_ROWS_H

#include "tester/grade/class/matching.h"
#include "tester/grade/class/staff_tables.h"
#include "tester/grade/class/table.h"

/* One table, and the row that is being read. */
struct reading {
    const struct staff_tables *tables;
    struct table table;
    const char *file_part;
    int part_column, date_column;
    bool other[TABLE_COLUMNS_MAX]; /* columns that cannot name a person */
    const char
        *time_parts[TABLE_COLUMNS_MAX]; /* NULL: the column has no time */
    json_t *given;     /* values so far, by person and by submission */
    json_t *collected; /* a borrowed list, for the use of read_row */
    char *strangers;   /* rows that fit nobody */
    bool is_grant;     /* each row should change something for somebody */
    bool (*is_wanted)(struct reading *r); /* is the row? NULL: all are */
    /* It may change `person` and `names_submission` of a row, given how the
     * roster has matched it. It may be NULL. */
    void (*identify)(struct reading *r, const json_t *identity,
                     struct match match);
    void *context; /* for those two functions and read_row */
    size_t row;
    int person;
    bool names_submission; /* rather than one of its people */
    const char *label, *part;
    json_t *tests; /* the set that a correction covers, borrowed; or NULL */
};

/* NULL: the file cannot be read. */
struct reading *reading_begin(const struct staff_tables *tables,
                              const char *path, const char *headings);

/* The same for a file of which only the headings and the parts are wanted. */
struct reading *reading_skim(const struct staff_tables *tables,
                             const char *path, const char *headings);

/* Mark the column that has one of these headings as one that names nobody.
 * Returns 1 if the table has it, and otherwise 0. */
int reading_use_column(struct reading *r, const char *headings);

/* Call read_row for each person of each row that says something. */
[[nodiscard]] bool reading_rows(struct reading *r,
                                bool (*read_row)(struct reading *));

/* After that: has each row fitted somebody, or is only a part of the class
 * known?
 */
bool reading_knows_all(const struct reading *r);

/* Warn of rows that fit nobody, free the reading, and return ok. */
[[nodiscard]] bool reading_end(struct reading *r, bool ok);

/* A cell of the current row, for the caller to free; "" for the column -1. */
char *reading_cell(const struct reading *r, int column);
bool cell_is_blank(const char *cell);

/* Parse a time or "on time", and blame the current row if it is neither. */
[[nodiscard]] bool reading_time(const struct reading *r, const char *text,
                                time_t *when);

/* The same for the end of an extension. Under a strict rubric it includes its
 * last minute, also if it ends in ":00", which a spreadsheet may have added. */
[[nodiscard]] bool reading_deadline(const struct reading *r, const char *text,
                                    time_t *when);

/* That of the current person's submission, if there is one. It is borrowed. */
json_t *reading_standing(const struct reading *r);

/* Set a member of that standing. One person must not get two values; of a
 * team's, the largest counts. So does the longest extension of several files.
 */
[[nodiscard]] bool reading_give(struct reading *r, const char *member,
                                const char *part, time_t value);
[[nodiscard]] bool reading_give_time(struct reading *r, const char *member,
                                     const char *part, const char *text);

/* Read the row's free days, or its further days as seconds, from the column of
 * these headings. *value becomes -1 if the cell is blank. */
[[nodiscard]] bool reading_days(const struct reading *r, const char *headings,
                                bool are_free, time_t *value);

/* Read the row's extension for a part, from the columns of these headings. */
#define HEADINGS_OF_DAYS      "days extension extensiondays extradays"
#define HEADINGS_OF_LATE_DAYS "latedays latedaysleft freedays freelatedays"
[[nodiscard]] bool reading_extension(struct reading *r,
                                     const char *headings_of_until,
                                     const char *part);

#endif
