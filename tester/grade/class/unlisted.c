/* unlisted.c - finds the people whom the lists of a class lack.
 * Layer: tester/grade/class. See unlisted.h. */
#include "tester/grade/class/unlisted.h"

#include <strings.h>

#include "tester/grade/remarks.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* The other members have rows, so the submission itself raises no doubt. */
static void remark_on_unlisted_members(const struct roster *roster,
                                       const json_t *listed)
{
    for (size_t i = 0; i < roster->people_count; i++) {
        const struct person *person = roster->people[i];
        if (person->student && !person->is_listed && !person->is_team &&
            json_object_get(listed, person->student->name)) {
            remark(REMARK_NOT_LISTED, person->student->name,
                   "nobody on the list of the class fits the member '%s'",
                   person->name);
        }
    }
}

/* If a team has the name of a member, the row of that name is the team's. */
static bool has_row_in_book(const struct roster *roster,
                            const struct person *person)
{
    bool has = person->book_row != 0;
    for (size_t i = 0; !has && i < roster->people_count; i++) {
        const struct person *team = roster->people[i];
        has = team->is_team && team->book_row != 0 &&
              team->student == person->student &&
              strcasecmp(team->name, person->name) == 0;
    }
    return has;
}

void unlisted_check_book(const struct roster *roster)
{
    for (size_t i = 0; i < roster->people_count; i++) {
        const struct person *person = roster->people[i];
        if (person->student && person->is_listed && !person->is_team &&
            !has_row_in_book(roster, person)) {
            remark(REMARK_NOT_LISTED, person->student->name,
                   "the grade book has no row for '%s', and so gets no score",
                   person->name[0] != '\0' ? person->name : person->id);
        }
    }
}

bool unlisted_check(const struct roster *roster)
{
    json_auto_t *listed = json_object(), *names = json_array();
    for (size_t i = 0; i < roster->people_count; i++) {
        const struct person *person = roster->people[i];
        if (person->student && person->is_listed) {
            json_object_set_new(listed, person->student->name, json_true());
        }
    }
    for (size_t i = 0; i < roster->student_count; i++) {
        if (!json_object_get(listed, roster->students[i]->name)) {
            json_array_append_new(names, text_json(roster->students[i]->name));
        }
    }
    bool any = json_object_size(listed) > 0;
    if (!any) {
        complain(
            "nobody on the list of the class fits any submission; it needs "
            "a column such as \"name\" or \"id\" that the download has, too");
    } else if (json_array_size(names) > 0) {
        remark_on_several(
            REMARK_NOT_LISTED, names,
            "nobody on the list of the class fits this submission");
    }
    remark_on_unlisted_members(roster, listed);
    return any;
}
