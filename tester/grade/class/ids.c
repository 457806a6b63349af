/* ids.c - what the files of one batch have said about who a person is.
 * Layer: tester/grade/class. See ids.h. */
#include "tester/grade/class/ids.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/matching.h"
#include "tester/util/text.h"

const char *const id_words[ID_KINDS] = {"email", "student id", "login",
                                        "github", "id"};

json_t *ids_new(void)
{
    return json_pack("{s:[], s:{}}", "names", "ids");
}

static void add_once(json_t *list, const char *text)
{
    json_auto_t *string = text_json(text);
    bool is_new = true;
    for (size_t i = 0; i < json_array_size(list); i++) {
        is_new &= !json_equal(json_array_get(list, i), string);
    }

    if (is_new) {
        json_array_append(list, string);
    }
}

void ids_add_name(json_t *known, const char *name)
{
    if (name[0] != '\0') {
        add_once(json_object_get(known, "names"), name);
    }
}

void ids_add(json_t *known, enum id_kind kind, const char *id)
{
    OWNED char *key = matching_id_key(id);
    if (key[0] != '\0' && strcmp(key, "-") != 0) {
        const char *word = id_words[strchr(key, '@') ? ID_EMAIL : kind];
        json_t *ids = json_object_get(known, "ids");
        json_object_update_missing_new(ids, json_pack("{s:[]}", word));
        add_once(json_object_get(ids, word), key);
    }
}

/* The headings are among HEADINGS_OF_IDS. */
static enum id_kind kind_under(const char *heading)
{
    static const char *const headings[ID_OTHER] = {
        [ID_EMAIL] = " email emailaddress ",
        [ID_STUDENT] = " studentid sisuserid idnumber sid studentnumber ",
        [ID_LOGIN] = " sisloginid login loginid username user netid ",
        [ID_GITHUB] = " githubusername ",
    };

    OWNED char *word = text_of(" %s ", heading);
    enum id_kind kind = 0;
    while (kind < ID_OTHER && !strstr(headings[kind], word)) {
        kind++;
    }
    return kind;
}

void ids_add_row(json_t *known, const json_t *identity)
{
    const json_t *cell;
    for (size_t i = 0; (cell = member_at(identity, "names", i)); i++) {
        ids_add_name(known, json_string_value(cell));
    }

    for (size_t i = 0; (cell = member_at(identity, "ids", i)); i++) {
        const char *id = json_string_value(cell);
        const char *heading =
            json_string_value(member_at(identity, "kinds", i));
        bool is_participant = strcmp(heading, "id") == 0 &&
                              member_is(identity, "participant", id);
        enum id_kind kind = kind_under(heading);

        /* A column of addresses may say "none" for several people. */
        if (!is_participant && strcmp(heading, "submission") != 0 &&
            (kind != ID_EMAIL || strchr(id, '@'))) {
            ids_add(known, kind, id);
        }
    }
}

const json_t *ids_of(const json_t *known, enum id_kind kind)
{
    return json_object_get(json_object_get(known, "ids"), id_words[kind]);
}
