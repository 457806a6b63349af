/* course_program.c - the program that has a course's own tests and labs.
 * Layer: tester/run/setup. See course_program.h. */
#include "tester/run/setup/course_program.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "tester/run/rubric/course.h"
#include "tester/util/complain.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

/* tools/kit/own.sh and kit.sh define it, in each program that they link. */
extern const bool is_linked_for_course __attribute__((weak));

static char **command_line;
static int command_words;

void course_program_begin(int argc, char **argv)
{
    command_words = argc;
    command_line = lab_xcalloc((size_t)argc + 1, sizeof(*argv));
    memcpy(command_line, argv, (size_t)argc * sizeof(*argv));
}

static _Noreturn void run_script(const char *folder,
                                 const struct course *course)
{
    char *root = program_root();
    char *script = text_of("%s/tools/kit/in_course.sh", root);
    char *own[] = {script, program_directory(), lab_xstrdup(folder),
                   text_of("%s", course->own_tests ? course->own_tests : ""),
                   text_of("%s", course->own_labs ? course->own_labs : "")};
    enum { OWN = sizeof(own) / sizeof(own[0]) };
    char **words = lab_xcalloc((size_t)command_words + OWN + 1, sizeof(*words));
    memcpy(words, own, sizeof(own));
    memcpy(words + OWN, command_line, (size_t)command_words * sizeof(*words));
    fflush(NULL);
    execv(script, words);
    complain("cannot run %s: %s", script, strerror(errno));
    exit(STATUS_USAGE);
}

bool course_program_enter(const char *folder)
{
    struct course course;
    bool read = course_open(&course, folder);
    if (!read) {
        complain("%s", course.error);
    } else if ((course.own_tests || course.own_labs) &&
               !&is_linked_for_course && command_line) {
        run_script(folder, &course);
    }
    course_free(&course);
    return read;
}
