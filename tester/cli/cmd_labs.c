/* cmd_labs.c - raftlab labs: lists the labs.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <string.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/run/intake/labs.h"
#include "tester/run/rubric/course.h"
#include "tester/run/rubric/description.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

enum { TEXT_BYTES_MAX = 1 << 20 };

/* Return the heading of a lab's text for the caller to free, or NULL if there
 * is no text, or it begins without a heading. */
static char *heading_of(const struct course *course, const char *lab)
{
    OWNED char *root = program_root();
    OWNED char *path =
        course_has_folder(course, lab)
            ? text_of("%s/labs/%s/README.md", course->folder, lab)
            : text_of("%s/course/labs/%s/README.md", root, lab);

    char error[1024], *heading = NULL;
    size_t size;
    OWNED char *text = text_file_read(path, "a lab's text", TEXT_BYTES_MAX,
                                      &size, error, sizeof(error));
    if (text && text_begins_with(text, "# ")) {
        text[strcspn(text, "\r\n")] = '\0';
        OWNED char *decoded = text_as_utf8(text + 2);
        heading = text_as_line(decoded);
    }

    return heading;
}

static void print_words(const json_t *lab, const char *member, const char *lead)
{
    for (size_t i = 0; member_at(lab, member, i); i++) {
        printf("%s %s", i == 0 ? lead : "", description_word(lab, member, i));
    }
}

static bool add_lab(json_t *labs, struct course *course, const char *name)
{
    json_t *lab = course_description(course, name);
    lab_add_hashes(course, lab);
    return json_array_append_new(labs, lab) == 0;
}

/* False: the course's error says what is wrong. */
static bool add_labs(json_t *labs, struct course *course,
                     const struct options *options)
{
    bool all = options->name_count == 0, ok = true;
    for (int i = 0; ok && i < options->name_count; i++) {
        ok = add_lab(labs, course, options->names[i]);
    }
    for (void *at = json_object_iter(course->labs); ok && all && at;
         at = json_object_iter_next(course->labs, at)) {
        ok = add_lab(labs, course, json_object_iter_key(at));
    }
    for (size_t i = 0; ok && all && !course->labs && shipped_lab_at(i); i++) {
        ok = add_lab(labs, course, member_text(shipped_lab_at(i), "name"));
    }
    return ok;
}

static int cmd_labs(const struct options *options)
{
    struct course course = {.folder = NULL};
    json_auto_t *labs = json_array();
    bool ok = (!options->grade.course ||
               course_open(&course, options->grade.course)) &&
              add_labs(labs, &course, options);
    if (!ok) {
        complain("%s", course.error);
    } else if (options->json) {
        text_write_json(labs, stdout);
    }
    for (size_t i = 0; ok && !options->json && i < json_array_size(labs); i++) {
        json_t *lab = json_array_get(labs, i);
        const char *name = member_text(lab, "name");
        if (!json_object_get(lab, "parts") &&
            course_has_folder(&course, name)) {
            json_object_set_new(lab, "parts", course_part_names(&course, name));
        }
        char *heading = heading_of(&course, name);
        printf("%-12s%s%s", name, heading ? " " : "", heading ? heading : "");
        print_words(lab, "parts", heading ? "; parts" : " parts");
        free(heading);
        print_words(lab, "needs", "; needs");
        putchar('\n');
    }
    course_free(&course);
    return ok ? STATUS_PASSED : STATUS_USAGE;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_FLAG("--json", json, "print their descriptions (docs/own-labs.md)"),
    OPT_TEXT("--course", "DIR", grade.course,
             "list the labs of your course, and check their descriptions"));

const struct command command_labs = {
    .summary = "list the labs",
    .usage = "labs [LABS] [OPTIONS]",
    .about =
        "Lists the labs in the order of the course, each with its subject, its "
        "parts and the labs that it builds on. To start one:\n\n"
        "  raftlab new --lab paxos mine",
    .options = option_rows,
    .subject = SUBJECT_NONE,
    .output = OUTPUT_WRAPPED,
    .run = cmd_labs,
};
