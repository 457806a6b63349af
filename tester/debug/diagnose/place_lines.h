/* place_lines.h - reads the lines in which a verdict names places in the code,
 * such as "freed in f (a.c:1), from g (a.c:9)".
 * Layer: tester/debug/diagnose. Nothing allocates, waits or shares state. */
#ifndef TESTER_DEBUG_DIAGNOSE_PLACE_LINES_H
#define TESTER_DEBUG_DIAGNOSE_PLACE_LINES_H

/* The length of a line up to the end of its second frame, or of its only one;
 * 0: it has none. */
int two_frames(const char *line);

/* The next line that begins with `start` and names a place; NULL: none. */
const char *find_line(const char *lines, const char *start);

#endif
