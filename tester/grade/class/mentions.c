/* mentions.c - finds all the people that one table means.
 * Layer: tester/grade/class. See mentions.h. */
#include "tester/grade/class/mentions.h"

#include <fnmatch.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/grade/class/same_ids.h"
#include "tester/grade/remarks.h"
#include "tester/util/text.h"

enum evidence { SILENT, AGREES, DIFFERS };

/* What do the ids of a row say about the person that it was matched with? *id
 * becomes the number of one that differs. */
static enum evidence evidence_of(const struct roster *roster,
                                 const struct mention *mention, size_t *id)
{
    enum evidence evidence = SILENT;
    const json_t *cell;
    for (size_t i = 0; mention->match.person >= 0 && evidence != AGREES &&
                       (cell = member_at(mention->identity, "ids", i));
         i++) {
        OWNED char *key = matching_id_key(json_string_value(cell));
        OWNED char *kind = matching_kind_key(
            json_string_value(member_at(mention->identity, "kinds", i)),
            json_string_value(cell));
        const json_t *known =
            json_object_get(roster->people[mention->match.person]->ids, kind);
        if (known && (evidence == SILENT || json_object_get(known, key))) {
            evidence = json_object_get(known, key) ? AGREES : DIFFERS;
            *id = i;
        }
    }
    return evidence;
}

/* A row has a name that fits nobody, and only its number fits somebody. */
static bool is_coincidence(const struct mention *mention)
{
    return mention->match.by_number && !mention->match.by_name &&
           member_at(mention->identity, "names", 0);
}

static bool complain_of_id(const struct roster *roster,
                           const struct table *table,
                           const struct mention *mention, size_t id)
{
    const struct person *person = roster->people[mention->match.person];
    return table_complain(
        table, mention->row,
        "'%s' has the id '%s' here, but %s has another one; correct the row, "
        "or remove it if it means a namesake",
        member_text(mention->identity, "label"),
        json_string_value(member_at(mention->identity, "ids", id)),
        person->student ? person->student->name : person->name);
}

/* A spreadsheet shows a long number as 1.23457E+11, and saves what it shows. */
static bool has_whole_ids(const struct table *table,
                          const struct mention *mention)
{
    const char *id = json_string_value(member_at(mention->identity, "ids", 0));
    return !id || fnmatch("[0-9][.,]*[0-9][eE]+[0-9]*", id, 0) != 0 ||
           table_complain(table, mention->row,
                          "a spreadsheet has rounded the id '%s'; format that "
                          "column as text, and enter the ids again",
                          id);
}

/* The name is another person's, but this one may have changed theirs. */
static struct match match_by_ids(const struct roster *roster,
                                 const struct mention *mention)
{
    struct mention nameless = {.identity = json_copy(mention->identity)};
    json_object_del(nameless.identity, "names");
    nameless.match = matching_find(roster, nameless.identity);

    size_t id;
    bool agrees = evidence_of(roster, &nameless, &id) == AGREES;
    json_decref(nameless.identity);
    return agrees ? nameless.match : (struct match){.person = MATCH_NOBODY};
}

static bool match_all(const struct roster *roster, const struct table *table,
                      struct mention *mentions, size_t count)
{
    OWNED bool *is_confirmed =
        lab_xcalloc(roster->people_count + 1, sizeof(bool));
    size_t counts[DIFFERS + 1] = {0}, id = 0;
    bool ok = true;
    for (struct mention *at = mentions; ok && at < mentions + count; at++) {
        at->match = matching_find(roster, at->identity);
        enum evidence evidence = is_coincidence(at) && !table->same_ids
                                     ? SILENT
                                     : evidence_of(roster, at, &id);
        counts[evidence]++;
        if (evidence == AGREES) {
            is_confirmed[at->match.person] = true;
        }
        ok = has_whole_ids(table, at);
    }
    bool is_foreign = counts[DIFFERS] > counts[AGREES] && counts[DIFFERS] > 1;
    if (ok && is_foreign) {
        remark(REMARK_INPUT, NULL,
               "the ids in %s are not the download's, so its rows are "
               "matched by name",
               table->path);
    }
    for (struct mention *at = mentions; ok && at < mentions + count; at++) {
        if (is_foreign && at->match.by_number && at->match.by_name) {
            at->match.person = MATCH_SEVERAL; /* only the number chose one */
        } else if (is_foreign) {
            at->match.person =
                is_coincidence(at) ? MATCH_NOBODY : at->match.person;
        } else if (at->match.by_name &&
                   evidence_of(roster, at, &id) == DIFFERS) {
            ok = is_confirmed[at->match.person] ||
                 complain_of_id(roster, table, at, id);
            at->match = table->same_ids
                            ? match_by_ids(roster, at)
                            : (struct match){.person = MATCH_NOBODY};
        }
    }
    return ok;
}

bool mentions_match(const struct roster *roster, const struct table *table,
                    struct mention *mentions, size_t count)
{
    OWNED struct mention *translated =
        lab_xcalloc(count + 1, sizeof(*translated));
    for (size_t i = 0; i < count; i++) {
        translated[i].row = mentions[i].row;
        translated[i].identity =
            same_ids_translate(table, mentions[i].identity);
    }

    bool ok = match_all(roster, table, translated, count);
    for (size_t i = 0; i < count; i++) {
        mentions[i].match = translated[i].match;
        json_decref(translated[i].identity);
    }
    return ok;
}
