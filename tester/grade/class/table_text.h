/* table_text.h - turns the bytes of a CSV file into text, without a guess.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_TABLE_TEXT_H
#define TESTER_GRADE_CLASS_TABLE_TEXT_H

enum { TABLE_MIB_MAX = 16 };

/* A CSV file, and how to read it. The texts are borrowed. */
struct table_file {
    const char *path;
    const char
        *encoding; /* applies unless it is UTF-8 or has a mark; or NULL */
    /* A batch recorded it before 0.10, so it must mean what it meant then. That
     * release took any file that was not Unicode for Windows-1252, and accepted
     * some rows that are errors now. */
    bool is_old;
    /* Only words in ASCII will be looked at, so any encoding will do. */
    bool is_skimmed;
};

/* The text in UTF-8 with LF line ends, for the caller to free. *is_marked says
 * whether it began with a byte order mark. NULL: a line says why not. */
char *table_text(struct table_file file, bool *is_marked);

/* Can table_text() read a file in this encoding? */
bool table_text_knows(const char *encoding);

#endif
