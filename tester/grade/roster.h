/* roster.h - the submissions in a folder, and when they were handed in.
 * Layer: tester/grade. Functions that return false have printed why. */
#ifndef TESTER_GRADE_ROSTER_H
#define TESTER_GRADE_ROSTER_H

#include <stdbool.h>
#include <stddef.h>
#include <time.h>

struct student {
    char *name; /* of the file, without ".zip" and the like; one clean line */
    char *path;
    time_t submitted; /* 0: unknown */
};

struct roster {
    struct student *students; /* by name; no two have the same */
    size_t count;
};

/* Each entry whose name does not begin with a dot. Free it in any case. */
bool roster_read(struct roster *roster, const char *folder);
void roster_free(struct roster *roster);

/* Read lines "name,time", among them one for each student. */
bool roster_read_times(struct roster *roster, const char *path);

#endif
