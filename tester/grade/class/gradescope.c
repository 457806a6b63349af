/* gradescope.c - Gradescope's files about submissions.
 * Layer: tester/grade/class. See gradescope.h. */
#include "tester/grade/class/gradescope.h"

#include <errno.h>
#include <string.h>
#include <yaml.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "base/text_file.h"
#include "tester/grade/class/ids.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/formats.h"
#include "tester/grade/lateness.h"
#include "tester/grade/remarks.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

/* ---- An export ----------------------------------------------------------*/

/* The file has the results of every attempt, and can be huge. So it is read as
 * a stream of events, of which only these matter:
 *
 *     submission_101:         level 1
 *       :created_at: ...      level 2
 *       :submitters:
 *       - :name: Ada Ash      level 4
 *       :results:
 *         extra_data:
 *           extension_s: ...  level 4 */
enum { LEVELS = 5, DEPTH_MAX = 200, KEY_BYTES = 64 };

/* In a standing, until it is known which parts the export is about. */
#define UNPLACED_EXTENSION "gradescope_extension"

struct walk {
    struct roster *roster;
    bool has_failed; /* and a line says why */
    size_t depth;
    struct {
        bool is_mapping, has_key;
        char key[KEY_BYTES];
    } levels[LEVELS];
    json_t *submitter, *anchors;
};

static bool key_is(const struct walk *walk, size_t level, const char *key)
{
    const char *own = walk->levels[level].key;
    return strcmp(own + (own[0] == ':'), key) == 0;
}

static struct student *current(const struct walk *walk)
{
    return roster_find(walk->roster, walk->levels[1].key);
}

static void on_extension(struct walk *walk, const char *text)
{
    enum { DIGITS_MAX = 10 };
    size_t digits = strspn(text, "0123456789");
    if (digits == 0 || digits > DIGITS_MAX || text[digits] != '\0') {
        complain(GRADESCOPE_METADATA ": the " FORMAT_EXTENSION " of %s must be "
                                     "a whole number of seconds; export the "
                                     "submissions again",
                 current(walk)->name);
        walk->has_failed = true;
        return;
    }
    member_set_number(current(walk)->standing, UNPLACED_EXTENSION,
                      strtod(text, NULL));
}

static void on_scalar(struct walk *walk, const char *text)
{
    size_t depth = walk->depth;
    if (depth >= LEVELS || !walk->levels[depth].is_mapping) {
        return;
    }
    walk->levels[depth].has_key = !walk->levels[depth].has_key;
    if (walk->levels[depth].has_key) {
        snprintf(walk->levels[depth].key, KEY_BYTES, "%s", text);
    } else if (depth == 2 && key_is(walk, 2, "created_at") && current(walk)) {
        free(current(walk)->time);
        current(walk)->time = lab_xstrdup(text);
    } else if (depth == 4 && key_is(walk, 2, "submitters")) {
        const char *key = walk->levels[4].key;
        member_set_text(walk->submitter, key + (key[0] == ':'), text);
    } else if (depth == 4 && key_is(walk, 2, "results") &&
               key_is(walk, 3, "extra_data") &&
               key_is(walk, 4, FORMAT_EXTENSION) && current(walk)) {
        on_extension(walk, text);
    }
}

static void on_end(struct walk *walk)
{
    struct roster *roster = walk->roster;
    if (walk->depth == 4 && key_is(walk, 2, "submitters") && current(walk)) {
        roster_add_person(roster, current(walk),
                          member_text(walk->submitter, "name"),
                          member_text(walk->submitter, "sid"));
        matching_add_id(roster, roster->people_count - 1, "email",
                        member_text(walk->submitter, "email"));
        ids_add(roster->people[roster->people_count - 1]->known, ID_EMAIL,
                member_text(walk->submitter, "email"));
    }
    if (walk->depth == 4) {
        json_object_clear(walk->submitter);
    }
    if (--walk->depth < LEVELS) {
        walk->levels[walk->depth].has_key = false;
    }
}

static void on_event(struct walk *walk, const yaml_event_t *event)
{
    if (event->type == YAML_SCALAR_EVENT) {
        const char *text = (const char *)event->data.scalar.value;
        if (event->data.scalar.anchor && strlen(text) < KEY_BYTES) {
            member_set_text(walk->anchors,
                            (const char *)event->data.scalar.anchor, text);
        }
        on_scalar(walk, text);
    } else if (event->type == YAML_ALIAS_EVENT) {
        on_scalar(walk, member_text(walk->anchors,
                                    (const char *)event->data.alias.anchor));
    } else if (event->type == YAML_MAPPING_END_EVENT ||
               event->type == YAML_SEQUENCE_END_EVENT) {
        on_end(walk);
    } else if ((event->type == YAML_MAPPING_START_EVENT ||
                event->type == YAML_SEQUENCE_START_EVENT) &&
               ++walk->depth < LEVELS) {
        walk->levels[walk->depth].is_mapping =
            event->type == YAML_MAPPING_START_EVENT;
        walk->levels[walk->depth].has_key = false;
        walk->levels[walk->depth].key[0] = '\0';
    }
}

bool gradescope_read_export(struct roster *roster, const char *path)
{
    yaml_parser_t parser;
    FILE *file = fopen(path, "re");
    if (!file || !yaml_parser_initialize(&parser)) {
        complain("%s: %s", path, strerror(errno));
        if (file) {
            fclose(file);
        }
        return false;
    }
    struct walk walk = {
        .roster = roster, .submitter = json_object(), .anchors = json_object()};
    bool ended = false;
    yaml_parser_set_input_file(&parser, file);
    for (yaml_event_t event; !ended && !walk.has_failed &&
                             walk.depth < DEPTH_MAX &&
                             yaml_parser_parse(&parser, &event);) {
        on_event(&walk, &event);
        ended = event.type == YAML_STREAM_END_EVENT;
        yaml_event_delete(&event);
    }
    if (!ended && !walk.has_failed) {
        complain(GRADESCOPE_METADATA ":%zu: %s; export the submissions again",
                 parser.problem_mark.line + 1,
                 parser.problem ? parser.problem : "it is nested too deeply");
    }
    yaml_parser_delete(&parser);
    json_decref(walk.submitter);
    json_decref(walk.anchors);
    fclose(file);
    return ended;
}

/* ---- Its extensions -----------------------------------------------------*/

/* An export is that of one assignment, and so of one deadline. */
static bool is_due_now(const struct staff_tables *tables,
                       const struct item *item)
{
    return item->deadline != 0 && item->deadline == tables->deadline;
}

/* A part such as "strict" has tests of several deadlines, which follow the
 * parts that they need. */
static void grant(const struct staff_tables *tables, json_t *standing,
                  time_t seconds)
{
    const struct rubric *rubric = tables->rubric;
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (is_due_now(tables, item) && !standing_due_with(rubric, item) &&
            seconds > standing_get(standing, "extension", item->part)) {
            standing_set(standing, "extension", item->part, seconds);
        }
    }
}

void gradescope_grant_extensions(const struct staff_tables *tables)
{
    for (size_t i = 0; i < tables->roster->student_count; i++) {
        json_t *standing = tables->roster->students[i]->standing;
        grant(tables, standing,
              (time_t)member_number(standing, UNPLACED_EXTENSION));
        json_object_del(standing, UNPLACED_EXTENSION);
    }
}

static bool is_late_now(const struct staff_tables *tables,
                        const json_t *standing)
{
    const struct rubric *rubric = tables->rubric;
    OWNED struct lateness *late = lab_xcalloc(rubric->count + 1, sizeof(*late));
    lateness_of_items(standing, rubric, late);

    bool is = false;
    for (size_t i = 0; i < rubric->count; i++) {
        is |= is_due_now(tables, &rubric->items[i]) && late[i].days > 0;
    }
    return is;
}

void gradescope_remark_on_late_work(const struct staff_tables *tables)
{
    const struct roster *roster = tables->roster;
    if (roster->layout != LAYOUT_GRADESCOPE) {
        return;
    }

    json_auto_t *names = json_array();
    for (size_t i = 0; i < roster->student_count; i++) {
        if (is_late_now(tables, roster->students[i]->standing)) {
            json_array_append_new(names, text_json(roster->students[i]->name));
        }
    }

    if (json_array_size(names) > 0) {
        remark_on_several(
            REMARK_DOUBTFUL_TIME, names,
            "this work is late, and Gradescope's export has an extension only "
            "if raftlab's autograder has applied it; if you granted another, "
            "run the autograder again and export, or %s",
            tables->options->term.deadline ? "give it a row in decisions.csv"
                                           : "use --extensions");
    }
}

/* ---- One submission -----------------------------------------------------*/

static bool due_date_of(const json_t *owner, time_t *due)
{
    return timestamp_read(
        member_text(json_object_get(owner, "assignment"), "due_date"), due);
}

bool gradescope_read_submission(json_t *standing, const char *part,
                                const char *path)
{
    enum { MIB_MAX = 64 }; /* it has the results of all earlier attempts */
    char error[1024];
    time_t submitted, due, own, extension = 0;
    OWNED char *text =
        text_file_read(path, "Gradescope's metadata", MIB_MAX << 20, NULL,
                       error, sizeof(error));
    if (!text) {
        complain("%s", error);
        return false;
    }
    json_auto_t *metadata = json_loads(text, JSON_ALLOW_NUL, NULL);
    const json_t *users = json_object_get(metadata, "users");
    bool read = timestamp_read(member_text(metadata, "created_at"), &submitted);
    for (size_t i = 0; i < json_array_size(users); i++) {
        if (due_date_of(metadata, &due) &&
            due_date_of(json_array_get(users, i), &own) &&
            own - due > extension) {
            extension = own - due;
        }
    }
    if (read) {
        standing_set(standing, "submitted", part, submitted);
        standing_set(standing, "extension", part, extension);
    } else {
        complain(
            "%s must be Gradescope's submission_metadata.json, with a time "
            "in \"created_at\"",
            path);
    }
    return read;
}
