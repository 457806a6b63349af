/* reader.c - reads the members of a rubric, and names each mistake by its path.
 * Layer: tester/run/rubric. See reader.h. */
#include "tester/run/rubric/reader.h"

#include <math.h>
#include <string.h>

#include "base/owned.h"
#include "tester/util/advice.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

enum { NAME_MAX_BYTES = 64 };

void reader_wrong(struct reader *r, const char *member, const char *format, ...)
{
    char what[640];
    FORMAT_INTO(what, format);
    if (!r->failed) {
        snprintf(r->rubric->error, sizeof(r->rubric->error), "%s: %s%s%s: %s",
                 r->file, r->path, member[0] || !r->path[0] ? "." : "", member,
                 what);
    }
    r->failed = true;
}

void reader_enter(struct reader *r, json_t *object, enum setting_place place)
{
    OWNED char *members = setting_names(place);
    r->object = object;
    if (!json_is_object(object)) {
        reader_wrong(r, "", "must be an object");
    }
    for (void *at = json_object_iter(object), *next; at; at = next) {
        const char *key = json_object_iter_key(at);
        next = json_object_iter_next(object, at);
        if (!setting_named(key, place) && strcmp(key, "note") != 0) {
            if (strcmp(key, "format") == 0 && json_object_get(object, "labs")) {
                reader_wrong(r, key, "this is a course; %s. A rubric has: %s",
                             advice_on(ADVICE_NO_RUBRIC), members);
            } else {
                reader_wrong(r, key, "unknown member; allowed here: %s",
                             members);
            }
        } else if (r->place && json_is_null(json_object_iter_value(at))) {
            json_object_del(object, key); /* how a course removes a member */
        }
    }
}

double reader_number(struct reader *r, const char *member, double least,
                     double most, double otherwise)
{
    const json_t *value = json_object_get(r->object, member);
    double found = json_number_value(value);
    if (json_is_number(value) && found >= least && found <= most) {
        return found;
    }
    if (value) {
        reader_wrong(r, member, "must be a number from %.16g to %.16g", least,
                     most);
    }
    return otherwise;
}

uint64_t reader_whole(struct reader *r, const char *member, double least,
                      double most, uint64_t otherwise)
{
    double found = reader_number(r, member, least, most, (double)otherwise);
    if (found != floor(found)) {
        reader_wrong(r, member, "must be a whole number");
    }
    return (uint64_t)found;
}

bool reader_flag(struct reader *r, const char *member, bool otherwise)
{
    const json_t *value = json_object_get(r->object, member);
    if (value && !json_is_boolean(value)) {
        reader_wrong(r, member, "must be true or false");
    }
    return value ? json_is_true(value) : otherwise;
}

const char *reader_text(struct reader *r, const char *member,
                        const char *otherwise)
{
    const json_t *value = json_object_get(r->object, member);
    if (json_string_length(value) > 0) {
        return json_string_value(value);
    }
    if (value) {
        reader_wrong(r, member, "must be a string that is not empty");
    }
    return otherwise;
}

static bool is_printable_name(const char *found)
{
    char clean[NAME_MAX_BYTES + 1];
    snprintf(clean, sizeof(clean), "%s", found);
    clean_line(clean, sizeof(clean));
    return strcmp(clean, found) == 0 && !strchr(found, '\t');
}

/* Feedback quotes the name of a part in a command for the shell. */
const char *reader_part_name(struct reader *r)
{
    const char *found = reader_text(r, "name", "");
    if (!is_printable_name(found) || strpbrk(found, "'\"`$\\")) {
        reader_wrong(
            r, "name",
            "must be at most %d bytes, without tabs, line ends, quotes, $ "
            "or \\",
            NAME_MAX_BYTES);
    }
    return found;
}

/* The name of an item becomes part of a file name. */
const char *reader_name(struct reader *r, const char *otherwise)
{
    const char *found = reader_text(r, "name", NULL);
    if (found && (!is_printable_name(found) ||
                  strpbrk(found, "!\"#$%&'()*+,/:;<=>?@[\\]^`{|}~"))) {
        reader_wrong(r, "name",
                     "must be at most %d letters, digits, spaces and _-.",
                     NAME_MAX_BYTES);
    }
    return found ? found : otherwise;
}

static unsigned word(struct reader *r, const char *member,
                     const char *const *words, unsigned otherwise)
{
    const char *found = reader_text(r, member, words[otherwise]);
    for (unsigned i = 0; words[i]; i++) {
        if (strcmp(found, words[i]) == 0) {
            return i;
        }
    }
    reader_wrong(r, member, "must be %s, %s, %s or %s", words[0], words[1],
                 words[2], words[3]);
    return otherwise;
}

const json_t *reader_list(struct reader *r, const char *member)
{
    const json_t *value = json_object_get(r->object, member);
    if (json_array_size(value) == 0) {
        reader_wrong(r, member, "must be a list that is not empty");
    }
    return value;
}

const json_t *reader_strings(struct reader *r, const char *member)
{
    json_t *value = json_object_get(r->object, member);
    if (!json_is_array(value)) {
        json_object_set_new(r->object, member, json_pack("[O]", value));
    }
    const json_t *all = reader_list(r, member);
    for (size_t i = 0; i < json_array_size(all); i++) {
        if (!json_is_string(json_array_get(all, i))) {
            reader_wrong(r, member, "must be a string, or a list of strings");
        }
    }
    return r->failed ? NULL : all;
}

static void read_time(struct reader *r, const char *member, time_t *when)
{
    const char *zone = r->rubric->zone;
    struct time_hints hints = {.zone = zone[0] ? zone : NULL};
    const char *text = reader_text(r, member, "");
    const char *flaw = timestamp_parse(text, hints, when);

    if (!flaw) {
        *when = rubric_last_second(r->rubric, text, *when);
    } else if (timestamp_only_misfits_zone(flaw)) {
        reader_wrong(r, member, "'%.64s' %s", text, flaw);
    } else {
        reader_wrong(r, member, "must be %s",
                     hints.zone ? "a time, as in 2027-02-01 23:59"
                     : r->place ? TIMESTAMP_FORM
                         ", unless the course has a \"zone\""
                                : TIMESTAMP_FORM);
    }
}

void reader_value(struct reader *r, const struct setting *setting, void *field)
{
    const char *member = setting->name;
    double least = setting->least, most = setting->most;

    switch (setting->type) {
    case SETTING_FLAG:
        setting_store(setting, field, reader_flag(r, member, false));
        break;
    case SETTING_NUMBER:
        setting_store(setting, field,
                      reader_number(r, member, least, most, least));
        break;
    case SETTING_WHOLE:
        setting_store(
            setting, field,
            (double)reader_whole(r, member, least, most, (uint64_t)least));
        break;
    case SETTING_WORD:
        setting_store(setting, field, word(r, member, setting->words, 0));
        break;
    case SETTING_TEXT:
        *(const char **)field = reader_text(r, member, setting->otherwise_text);
        break;
    case SETTING_TIME:
        read_time(r, member, field);
        break;
    case SETTING_SPECIAL:
        break;
    }
}
