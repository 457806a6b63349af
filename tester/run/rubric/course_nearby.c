/* course_nearby.c - finds a course that a command line has not named.
 * Layer: tester/run/rubric. See course.h. */
#include "tester/run/rubric/course.h"

#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* A course with a mistake counts too, but not a rubric with that file name. */
static bool is_course(const char *folder)
{
    OWNED char *path = text_of("%s/" COURSE_FILE, folder);
    return file_mentions(path, COURSE_FAMILY);
}

static char *course_inside(void)
{
    char *found = NULL;
    struct listing here = listing_of(lab_xstrdup("."));
    for (int i = 0; !found && i < here.count; i++) {
        const char *name = here.entries[i]->d_name;
        found = is_course(name) ? lab_xstrdup(name) : NULL;
    }
    listing_free(&here);
    return found;
}

static char *course_above(void)
{
    char *here = getcwd(NULL, 0), *up = NULL;
    bool is_found = false;
    for (const char *at = here; !is_found && at && (at = strchr(at, '/'));
         at++) {
        text_add(&up, "%s..", up ? "/" : "");
        is_found = is_course(up);
    }
    free(here);

    if (!is_found) {
        free(up);
    }
    return is_found ? up : NULL;
}

static char *course_nearby(void)
{
    char *found = is_course(".") ? lab_xstrdup(".") : course_inside();
    return found ? found : course_above();
}

bool course_is_overlooked(const char *option)
{
    OWNED char *folder = course_nearby();
    if (!folder) {
        return false;
    }

    OWNED char *word = text_for_shell(folder);
    complain(
        "there is a course in %s; add --course %s, or to ignore its secret "
        "seeds, hidden tests and deadlines, %s " RUBRIC_BUILT_IN,
        word, word, option);
    return true;
}
