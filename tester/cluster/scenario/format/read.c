/* read.c - reads a scenario from JSON. Whatever is wrong leads to one line that
 * names file, line and place, and says what to do.
 * Layer: tester/cluster/scenario/format. See scenario.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/json_text.h"
#include "base/text_file.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/cluster/scenario/format/objections.h"
#include "tester/cluster/scenario/format/reader.h"
#include "tester/util/complain.h"

enum { LINE_MOST = 300 }; /* bytes of a step that a message repeats */

static bool read_keys(struct reader *reader, const struct place *place,
                      json_t *from, const struct key *keys, void *to);

/* ---- Steps --------------------------------------------------------------*/

/* Does this step, or one before it, give a command to a server? */
static bool is_submitted(const struct reader *reader, const char *command)
{
    for (size_t i = 0; i <= reader->scenario->count; i++) {
        const struct scenario_step *step = &reader->scenario->steps[i];
        if (step->kind != DO_RELEASE && strcmp(step->command, command) == 0) {
            return true;
        }
    }
    return false;
}

/* The times of the steps are in order. */
static bool check_time(const struct reader *reader, const struct place *place)
{
    const struct scenario_step *first = reader->scenario->steps;
    const struct scenario_step *step = reader->step;
    struct place at = {.in = place, .key = "at_ns"};
    if (!reads_form(reader, SCENARIO_TIMED)) {
        return true;
    }

    if (step > first && step->at_ns < step[-1].at_ns) {
        return refuse(reader, &at, "must not be before the step above");
    }
    if (step->may_refuse) {
        return refuse(reader, place,
                      "leave out \"may_refuse\": no step with \"at_ns\" can be "
                      "refused");
    }
    if ((step->reach | step->hold) != 0) {
        return refuse(reader, place,
                      "leave out \"reach\" and \"hold\": with \"at_ns\" all "
                      "servers are connected until they are cut off");
    }
    if (step->late != 0) {
        return refuse(reader, place,
                      "leave out \"late\": with \"at_ns\" no answer is held");
    }
    return true;
}

/* Check what the keys of a step mean together. */
static bool check_step(const struct reader *reader, const struct place *place)
{
    const struct scenario_step *step = reader->step;
    struct place command = {.in = place, .key = "command"};
    struct place with = {.in = place, .key = "with"};
    if (reads_form(reader, SCENARIO_LIKE)) {
        const char *wrong = like_objection(reader->scenario, step);
        return !wrong || refuse(reader, place, "%s", wrong);
    }
    const char *objection = step_objection(reader->scenario, step);
    if (objection) {
        return refuse(reader, place, "%s", objection);
    }
    if (step->command[0] != '\0' && !is_submitted(reader, step->command)) {
        return refuse(reader, &command,
                      "no step before this one submits a command '%s'",
                      step->command);
    }
    if ((step->kind == DO_AGREE || step->kind == DO_CATCH_UP) &&
        reader->scenario->voters == 0 &&
        2 * __builtin_popcount(step->with) <= reader->scenario->servers) {
        return refuse(reader, &with,
                      "must be a majority of the %d servers: fewer never agree",
                      reader->scenario->servers);
    }
    return check_time(reader, place);
}

/* The message for a step that only the other sort of scenario has. */
static const char *step_is_foreign(enum scenario_kind kind)
{
    if (kind == LIKE_ERASE_DISK) {
        return "Raft does not promise to survive an erased disk, so only a "
               "scenario that is \"like\" a test on labapi/ has this step";
    }
    return kind < SCENARIO_KINDS
               ? "a scenario with \"like\" does not have this step; 'raftlab "
                 "help steps' lists those that it has"
               : "only a scenario with \"like\" has this step; 'raftlab help "
                 "steps' lists the steps of each kind";
}

/* Find the kind of a step, which says what its keys are. */
static bool read_kind(const struct reader *reader, const struct place *place,
                      const json_t *from, int *kind)
{
    struct place key = {.in = place, .key = "do"};
    bool is_like = reads_form(reader, SCENARIO_LIKE);
    int first = is_like ? SCENARIO_KINDS : 0;
    int end = is_like ? ALL_SCENARIO_KINDS : SCENARIO_KINDS;
    if (!json_is_object(from)) {
        return refuse(reader, place, "must be an object: { ... }");
    }
    const char *word = json_string_value(json_object_get(from, "do"));
    for (*kind = first; word && *kind < end; ++*kind) {
        if (strcmp(word, step_table[*kind].word) == 0) {
            return true;
        }
    }
    for (int i = 0; word && i < ALL_SCENARIO_KINDS; i++) {
        if (strcmp(word, step_table[i].word) == 0) {
            return refuse(reader, &key, "%s", step_is_foreign(i));
        }
    }
    for (int i = first; word && i < end; i++) {
        if (strlen(word) > 4 && strlen(word) < 32 &&
            edit_distance(word, step_table[i].word) <= 2) {
            return refuse(reader, &key,
                          "there is no such step; did you mean \"%s\"?",
                          step_table[i].word);
        }
    }
    return refuse(reader, &key,
                  "there is no such step; 'raftlab help steps' lists them");
}

/* Refuse a step without a time, and show it with that of the step above. */
static bool refuse_untimed(const struct reader *reader,
                           const struct place *place, const json_t *from)
{
    char *line = json_dumps(from, JSON_ENSURE_ASCII);
    LAB_ASSERT(line);
    refuse(reader, place,
           "either all steps have \"at_ns\", or none; write %.*s, \"at_ns\": "
           "%" PRId64 "}, or give a later time",
           (int)strnlen(line, LINE_MOST) - 1, line, reader->step[-1].at_ns);
    free(line);
    return false;
}

/* Either all steps have their times, or none has. */
static bool check_form(const struct reader *reader, const struct place *place,
                       const json_t *from)
{
    const struct scenario_step *step = reader->step;
    bool wants_time = reads_form(reader, SCENARIO_TIMED);
    bool has_time = json_object_get(from, "at_ns") != NULL;
    if (reads_form(reader, SCENARIO_LIKE)) {
        return true;
    }

    if (wants_time && !step_key(step->kind, "at_ns")) {
        return refuse(reader, place, "\"%s\" takes no time; %s",
                      step_word(step->kind),
                      kind_is(step->kind, OF_CLERK)
                          ? "write {\"do\": \"begin_put\", \"clerk\": 0, "
                            "\"key\": \"k\", \"command\": \"x\", \"at_ns\": "
                            "2000000000}, or likewise begin_get or begin_append"
                          : "'raftlab help steps' lists the steps of a timed "
                            "scenario");
    }
    if (wants_time && !has_time) {
        return refuse_untimed(reader, place, from);
    }
    return wants_time || !has_time ||
           refuse(reader, place,
                  "either all steps have \"at_ns\", or none; leave it out "
                  "here, or give the steps above their times");
}

static bool read_steps(struct reader *reader, const struct place *place,
                       const json_t *from)
{
    struct scenario *scenario = reader->scenario;
    size_t count = json_array_size(from);
    if (count == 0 || count > SCENARIO_STEPS_MAX) {
        return refuse(reader, place, "must be a list of 1 to %d steps",
                      SCENARIO_STEPS_MAX);
    }
    scenario->steps = lab_xcalloc(count, sizeof(scenario->steps[0]));
    for (; scenario->count < count; scenario->count++) {
        struct place element = {.in = place, .index = scenario->count};
        json_t *object = json_array_get(from, scenario->count);
        struct scenario_step *step = &scenario->steps[scenario->count];
        reader->step = step;
        step->line = place_line(&element, reader->text);
        int kind = 0;
        if (!read_kind(reader, &element, object, &kind)) {
            return false;
        }
        step->kind = (enum scenario_kind)kind;
        if (!check_form(reader, &element, object)) {
            return false;
        }
        if (kind_is(step->kind, WITH_GROUPS) && step->kind != DO_HEAL &&
            scenario->groups == 0) {
            return refuse(reader, &element, "%s", groups_missing(step->kind));
        }
        if (!read_keys(reader, &element, object, step_table[step->kind].keys,
                       step) ||
            !check_step(reader, &element)) {
            scenario->count++; /* its texts are to be freed, too */
            return false;
        }
    }
    return true;
}

/* ---- Objects ------------------------------------------------------------*/

static bool is_called(const struct key *key, const char *name)
{
    return strcmp(key->name, name) == 0 ||
           (key->alias && strcmp(key->alias, name) == 0);
}

/* Refuse keys that the table does not have. */
static bool check_keys(const struct reader *reader, const struct place *place,
                       json_t *from, const struct key *keys)
{
    const char *name;
    json_t *value;
    json_object_foreach(from, name, value)
    {
        struct place unknown = {.in = place, .key = name};
        char names[320] = "";
        const struct key *key = keys;
        for (; key->name && !is_called(key, name); key++) {
            size_t used = strlen(names);
            snprintf(names + used, sizeof(names) - used, "%s%s",
                     used > 0 ? ", " : "", key->name);
        }
        if (!key->name) {
            return refuse(reader, &unknown,
                          "there is no such key; the keys here are: %s", names);
        }
        if (strcmp(name, key->name) != 0 && json_object_get(from, key->name)) {
            return refuse(reader, &unknown,
                          "it is another name for \"%s\": delete one",
                          key->name);
        }
    }
    return true;
}

static bool read_keys(struct reader *reader, const struct place *place,
                      json_t *from, const struct key *keys, void *to)
{
    if (!json_is_object(from)) {
        return refuse(reader, place, "must be an object: { ... }");
    }
    if (!check_keys(reader, place, from, keys)) {
        return false;
    }
    bool is_like = reads_form(reader, SCENARIO_LIKE);
    for (const struct key *key = keys; key->name; key++) {
        bool by_alias = key->alias && json_object_get(from, key->alias);
        struct place inner = {.in = place,
                              .key = by_alias ? key->alias : key->name};
        json_t *value = json_object_get(from, inner.key);
        /* The test supplies a title and the servers. */
        bool is_supplied =
            is_like && (key->type == KEY_TEXT || key->type == KEY_SIZE);
        const char *misplaced = value && keys == file_keys
                                    ? key_objection(key->name, is_like)
                                    : NULL;
        if (misplaced) {
            return refuse(reader, &inner, "%s", misplaced);
        }
        if (!value && key->needed && !is_supplied) {
            return refuse(reader, place, "the key \"%s\" is missing",
                          key->name);
        }
        if (!value && key->type == KEY_LEADER) {
            *(int *)((char *)to + key->offset) = THE_LEADER;
        }
        if (value &&
            !(key->type == KEY_STEPS ? read_steps(reader, &inner, value)
              : key->inner ? read_keys(reader, &inner, value, key->inner, to)
                           : read_value(reader, &inner, value, key, to))) {
            return false;
        }
    }
    return true;
}

/* ---- Files --------------------------------------------------------------*/

/* Say what is wrong with the JSON, in other words than jansson's where these
 * help little. */
static void refuse_json(const char *name, const json_error_t *json, char *error)
{
    const char *what = json->text;
    const char *hint = "";
    switch (json_error_code(json)) {
    case json_error_premature_end_of_input:
        what = "the file ends too early: is a bracket not closed, or the end "
               "lost?";
        break;
    case json_error_duplicate_key:
        what = "a key appears twice in one object: delete one";
        break;
    case json_error_numeric_overflow:
        what = "the number is too large";
        break;
    case json_error_invalid_syntax:
        hint = ": is a comma missing, or one too many?";
        break;
    default:
        break;
    }
    snprintf(error, SCENARIO_ERROR_BYTES, "%s:%d: %s%s", name,
             json->line > 0 ? json->line : 1, what, hint);
}

/* The form says which keys and values are allowed, so it is found before any is
 * checked. check_form() holds the later steps to the first one. */
static enum scenario_form form_of(const json_t *root)
{
    const json_t *first = json_array_get(json_object_get(root, "steps"), 0);

    if (json_object_get(root, "like")) {
        return SCENARIO_LIKE;
    }
    if (json_object_get(first, "at_ns")) {
        return SCENARIO_TIMED;
    }
    return json_object_get(root, "groups") ? SCENARIO_SHARDED
                                           : SCENARIO_STEERED;
}

bool scenario_parse(const char *name, struct bytes text,
                    struct scenario *scenario, char error[SCENARIO_ERROR_BYTES])
{
    json_error_t json;
    *scenario = (struct scenario){.count = 0};
    char *copy = lab_xcalloc(1, text.size + 1);
    if (text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    json_text_make_strict(copy, text.size);
    json_t *root = json_loadb(copy, text.size, JSON_REJECT_DUPLICATES, &json);
    if (!root) {
        refuse_json(name, &json, error);
    } else {
        /* Jansson skips a zero byte after a number; place_line() cannot. */
        for (size_t i = 0; i < text.size; i++) {
            copy[i] = copy[i] == '\0' ? ' ' : copy[i];
        }
        struct reader reader = {
            .name = name, .text = copy, .error = error, .scenario = scenario};
        scenario->form = form_of(root);
        if (read_keys(&reader, NULL, root, file_keys, scenario)) {
            error[0] = '\0';
        }
        json_decref(root);
    }
    free(copy);
    if (error[0] == '\0') {
        return true;
    }
    for (char *at = error; *at; at++) { /* it may quote the file */
        *at = *at < ' ' || *at > '~' ? '?' : *at;
    }
    scenario_release(scenario);
    return false;
}

bool scenario_read(const char *path, struct scenario *scenario,
                   char error[SCENARIO_ERROR_BYTES])
{
    size_t size;
    char *text = text_file_read(path, "a scenario", SCENARIO_BYTES_MAX, &size,
                                error, SCENARIO_ERROR_BYTES);
    bool read =
        text && scenario_parse(path, bytes_of(text, size), scenario, error);
    free(text);
    return read;
}
