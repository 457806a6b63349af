/* html.h - the pieces that the pages of a class share.
 * Layer: tester/grade/class. Thread-safe. Errors are left in the stream, and a
 * row is one of the class's "submissions". */
#ifndef TESTER_GRADE_CLASS_HTML_H
#define TESTER_GRADE_CLASS_HTML_H

#include <jansson.h>

/* As a file of a row, it stands for the person's own feedback, if any. */
#define HTML_FEEDBACK "student/feedback.txt"
#include <stdio.h>

void html_cell(const char *text, FILE *to);

/* Two cells: a number of submissions, and their share of the class as a bar. */
void html_bar(size_t count, const json_t *class, FILE *to);

/* The address of a file in the folder of a row's report, and a link to it. */
void html_address(const json_t *row, const char *file, FILE *to);
void html_link(const json_t *row, const char *file, const char *text, FILE *to);

/* Such a link with the row's name, and then its id, which tells namesakes
 * apart. */
void html_submission(const json_t *row, const char *file, FILE *to);

#endif
