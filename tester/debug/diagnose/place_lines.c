/* place_lines.c - reads the lines in which a verdict names places.
 * Layer: tester/debug/diagnose. See place_lines.h. */
#include "tester/debug/diagnose/place_lines.h"

#include <string.h>

int two_frames(const char *line)
{
    const char *first = strstr(line, ".c:"), *stop = line + strcspn(line, "\n");
    const char *end = first && first < stop ? strchr(first, ')') : NULL;
    if (end && strncmp(end, "), from ", 8) == 0) {
        end = strchr(end + 1, ')');
    }
    return end && end < stop ? (int)(end + 1 - line) : 0;
}

const char *find_line(const char *lines, const char *start)
{
    for (const char *at = lines; at && *at != '\0';) {
        size_t length = strcspn(at, "\n");
        if (strncmp(at, start, strlen(start)) == 0 && two_frames(at) > 0) {
            return at;
        }
        at += length + (at[length] == '\n');
    }
    return NULL;
}
