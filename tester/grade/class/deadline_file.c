/* deadline_file.c - the file that holds one deadline.
 * Layer: tester/grade/class. See deadline_file.h. */
#include "tester/grade/class/deadline_file.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/owned.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum type { TEXT, FILE_NAME, FLAG, SECONDS, COUNT, POINTS, OBJECT };

/* How many values of its type a member holds. */
enum shape { ONE, LIST, BY_NAME, LISTS_BY_NAME };

struct member {
    const char *name; /* NULL ends a table */
    enum type type;
    enum shape shape;
    const struct member *members; /* of an object */
};

static const struct member of_correction[] = {
    {"reason", .type = TEXT},   {"part", .type = TEXT},
    {"accept", .type = TEXT},   {"score", .type = POINTS},
    {"points", .type = POINTS}, {.name = NULL},
};

static const struct member of_upload[] = {
    {"status", .type = TEXT},
    {"submitted", SECONDS, .shape = BY_NAME},
    {"until", SECONDS, .shape = BY_NAME},
    {"extension", SECONDS, .shape = BY_NAME},
    {"extra_days", SECONDS, .shape = BY_NAME},
    {"late_days", .type = COUNT},
    {"corrections", OBJECT, LIST, of_correction},
    {"content", .type = FILE_NAME},
    {"file", .type = FILE_NAME},
    {"tag", .type = TEXT},
    {"sources_hash", .type = TEXT},
    {"is_resubmission", .type = FLAG},
    {"platform_time", .type = SECONDS},
    {"canvas_file", .type = TEXT},
    {"submission", .type = TEXT},
    {.name = NULL},
};

static const struct member of_person[] = {
    {"name", .type = TEXT},
    {"names", TEXT, .shape = LIST},
    {"ids", TEXT, .shape = LISTS_BY_NAME},
    {"submission", .type = TEXT},
    {"id", .type = TEXT},
    {"team", .type = TEXT},
    {"book_row", .type = COUNT},
    {"is_team", .type = FLAG},
    {"own", OBJECT, ONE, of_upload},
    {.name = NULL},
};

static const struct member of_remark[] = {
    {"text", .type = TEXT},
    {"submissions", TEXT, .shape = LIST},
    {.name = NULL},
};

static const struct member of_book[] = {
    {"file", .type = FILE_NAME},
    {"column", .type = TEXT},
    {"encoding", .type = TEXT},
    {"is_old", .type = FLAG},
    {.name = NULL},
};

static const struct member of_deadline[] = {
    {"name", .type = FILE_NAME},
    {"lab", .type = TEXT},
    {"rubric_hash", .type = FILE_NAME},
    {"layout", .type = TEXT},
    {"platform", .type = TEXT},
    {"zone", .type = TEXT},
    {"names", TEXT, .shape = LIST},
    {"tests", TEXT, .shape = BY_NAME},
    {"uploads", OBJECT, BY_NAME, of_upload},
    {"replaced", OBJECT, LIST, of_upload},
    {"people", OBJECT, LIST, of_person},
    {"book", OBJECT, ONE, of_book},
    {"remarks", OBJECT, LIST, of_remark},
    {"inputs", .type = TEXT},
    {"revision", .type = COUNT},
    {"first_seeds", TEXT, .shape = LIST},
    {"grader", TEXT, .shape = BY_NAME},
    {"definition", .type = OBJECT},
    {"options", TEXT, .shape = BY_NAME},
    {"imported", TEXT, .shape = LIST},
    {"batch_tables", FLAG, .shape = BY_NAME},
    {"is_pinned", .type = FLAG},
    {"is_strict", .type = FLAG},
    {"filled_column", .type = TEXT},
    {"carries_days", .type = FLAG},
    {.name = NULL},
};

static const struct member whole = {"deadlines", OBJECT, ONE, of_deadline};

static bool is_file_name(const char *text)
{
    return text && text[0] != '\0' && !strchr(text, '/') &&
           strcmp(text, ".") != 0 && strcmp(text, "..") != 0;
}

static bool is_between(const json_t *value, double least, double most)
{
    return json_is_number(value) && json_number_value(value) >= least &&
           json_number_value(value) <= most;
}

static const char *flaw_of(const struct member *member, enum shape shape,
                           json_t *value);

/* These two return the name of the innermost member that is wrong, or NULL. */
static const char *flaw_of_one(const struct member *member, json_t *value)
{
    const bool is_right[] = {
        [TEXT] = json_is_string(value),
        [FILE_NAME] = is_file_name(json_string_value(value)),
        [FLAG] = json_is_boolean(value),
        [SECONDS] = is_between(value, 0, 1e12),
        [COUNT] = is_between(value, 0, 1e6),
        [POINTS] = json_is_number(value),
        [OBJECT] = json_is_object(value),
    };
    const char *flaw = is_right[member->type] ? NULL : member->name;

    for (const struct member *at = member->members; !flaw && at && at->name;
         at++) {
        json_t *inner = json_object_get(value, at->name);
        flaw = inner ? flaw_of(at, at->shape, inner) : NULL;
    }
    return flaw;
}

static const char *flaw_of(const struct member *member, enum shape shape,
                           json_t *value)
{
    if (shape == ONE) {
        return flaw_of_one(member, value);
    }
    if (shape == LIST ? !json_is_array(value) : !json_is_object(value)) {
        return member->name;
    }

    const char *flaw = NULL;
    for (size_t i = 0; !flaw && i < json_array_size(value); i++) {
        flaw = flaw_of_one(member, json_array_get(value, i));
    }
    for (void *at = json_object_iter(value); !flaw && at;
         at = json_object_iter_next(value, at)) {
        flaw = flaw_of(member, shape == LISTS_BY_NAME ? LIST : ONE,
                       json_object_iter_value(at));
    }
    return flaw;
}

/* A person whose upload is not found would silently lose it. */
static const char *flaw_of_references(const json_t *deadline)
{
    const char *name;
    json_t *upload, *uploads = json_object_get(deadline, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        if (!is_file_name(name)) {
            return "uploads";
        }
    }

    const json_t *person;
    for (size_t i = 0; (person = member_at(deadline, "people", i)); i++) {
        if (json_object_get(person, "submission") &&
            !json_object_get(uploads, member_text(person, "submission"))) {
            return "submission";
        }
    }
    return !uploads                            ? "uploads"
           : !member_at(deadline, "people", 0) ? "people"
                                               : NULL;
}

bool deadline_file_has_types(json_t *deadline)
{
    return !flaw_of_one(&whole, deadline);
}

json_t *deadline_file_parse(struct bytes text, char error[DEADLINE_ERROR_BYTES])
{
    json_error_t syntax;
    json_auto_t *top = json_loadb(text.size ? (const char *)text.data : "",
                                  text.size, JSON_REJECT_DUPLICATES, &syntax);
    bool is_list = member_is(top, "format", "raftlab-term/1");
    json_t *list = json_object_get(top, "deadlines");
    json_t *deadline =
        is_list ? json_array_get(list, json_array_size(list) - 1) : top;
    const char *flaw = flaw_of_one(&whole, deadline);
    flaw = flaw ? flaw : flaw_of_references(deadline);

    error[0] = '\0';
    if (!top) {
        snprintf(error, DEADLINE_ERROR_BYTES, "line %d is damaged",
                 syntax.line);
    } else if (!is_list && !member_is(top, "format", DEADLINE_FORMAT)) {
        snprintf(error, DEADLINE_ERROR_BYTES,
                 "its format is not " DEADLINE_FORMAT
                 ", so it may need a newer raftlab");
    } else if (flaw) {
        snprintf(error, DEADLINE_ERROR_BYTES, "a member \"%s\" is damaged",
                 flaw);
    }

    deadline = error[0] == '\0' ? json_incref(deadline) : NULL;
    json_object_del(deadline, "format");
    return deadline;
}

json_t *deadline_file_read(const char *folder, const char *name,
                           const char *advice)
{
    char error[DEADLINE_ERROR_BYTES];
    OWNED char *path = text_of("%s/%s", folder, name);
    struct bytes text;
    json_t *deadline = NULL;

    if (file_read(path, SIZE_MAX, &text)) {
        deadline = deadline_file_parse(text, error);
    } else {
        snprintf(error, sizeof(error), "%s", strerror(errno));
    }
    if (!deadline && advice) {
        complain("%s: %s; %s", path, error, advice);
    }

    bytes_free(&text);
    return deadline;
}

bool deadline_file_write(const char *folder, const char *name, json_t *deadline)
{
    json_auto_t *top = json_copy(deadline);
    member_set_text(top, "format", DEADLINE_FORMAT);
    return file_format(folder, name, text_write_json, top);
}
