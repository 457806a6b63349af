/* import_batch.c - adds one batch to the record that an import is making.
 * Layer: tester/grade/term. See import_batch.h. */
#include "tester/grade/term/import_batch.h"

#include "base/owned.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/people.h"
#include "tester/grade/class/records.h"
#include "tester/grade/remarks.h"
#include "tester/grade/term/import_terms.h"
#include "tester/grade/term/import_uploads.h"
#include "tester/grade/term/old_class.h"
#include "tester/grade/term/old_tables.h"
#include "tester/grade/term/supply.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* Each section's grade book may list the whole class. */
static bool add_person(json_t *all, const struct people *people,
                       struct person_at who)
{
    const json_t *person = people_entry(people, who);
    struct person_at same;
    if (!people_find(people, who, 0, &same)) {
        return json_array_append(all, (json_t *)person) == 0;
    }

    json_t *other = json_array_get(all, same.index);
    if (!json_object_get(person, "submission")) {
        json_object_update_missing(other, (json_t *)person);
        return true;
    }
    return !json_object_get(other, "submission") &&
           json_object_update(other, (json_t *)person) == 0;
}

static bool add_class(const struct old_batch *batch, json_t *class)
{
    json_t *deadline = batch->due->recorded, *before = json_deep_copy(deadline);
    json_auto_t *both = json_pack("[o, O]", before, class);
    json_t *uploads = json_object_get(deadline, "uploads");
    struct people *people = people_join(both);

    size_t count = json_object_size(uploads) +
                   json_object_size(json_object_get(class, "uploads"));
    json_object_update(uploads, json_object_get(class, "uploads"));
    bool ok = json_object_size(uploads) == count;
    for (size_t i = 0; ok && member_at(class, "people", i); i++) {
        ok = add_person(json_object_get(deadline, "people"), people,
                        (struct person_at){1, i});
    }
    members_copy(deadline, class, (const char *[]){"layout", "platform", NULL});

    if (!ok) {
        complain(
            "%s and an earlier folder are both batches of %s, with some of "
            "the same students; name only the one that counts",
            batch->folder, batch->due->name);
    }
    people_free(people);
    return ok;
}

static bool has_times_of_parts(const struct roster *roster)
{
    bool has = false;
    for (size_t i = 0; i < roster->student_count; i++) {
        const json_t *times =
            json_object_get(roster->students[i]->standing, "submitted");
        has |= json_object_size(times) > (json_object_get(times, "") ? 1 : 0);
    }
    return has;
}

static void note_tables(const struct old_batch *batch,
                        const struct roster *roster)
{
    json_t *deadline = batch->due->recorded;
    json_object_update_missing_new(deadline,
                                   json_pack("{s:{}}", SUPPLY_TABLES));
    json_object_update_new(
        json_object_get(deadline, SUPPLY_TABLES),
        json_pack("{s:o*, s:o*, s:o*}", "book",
                  out_folder_option(batch->command, "--gradebook") ? json_true()
                                                                   : NULL,
                  "teams",
                  out_folder_option(batch->command, "--class") ? json_true()
                                                               : NULL,
                  "times", has_times_of_parts(roster) ? json_true() : NULL));
}

static bool read_class(const struct term *term, const struct old_batch *batch,
                       const struct due_terms *own)
{
    struct records records = {.last = old_class_read(batch)};
    if (!records.last) {
        return false;
    }

    deadline_get_class(records.last, "", &records.roster);
    struct staff_tables tables = records_tables(&records, &own->terms);
    bool ok = import_sources(batch, own, &records.roster) &&
              old_tables_read(batch, tables);
    if (ok) {
        import_times(term, batch, &tables);
        note_tables(batch, &records.roster);
        deadline_set_class(records.last, &records.roster);
        ok = add_class(batch, records.last);
    }

    records_free(&records);
    return ok;
}

static bool copy_folder(const struct old_batch *batch, const char *name,
                        const char *to)
{
    OWNED char *from = text_of("%s/%s", batch->folder, name);
    OWNED char *copy = text_of("%s/%s", to, name);
    return folder_duplicate(from, copy);
}

bool import_batch(const struct term *term, const struct old_batch *batch)
{
    struct due *due = batch->due;
    char *folder = term_record_of(term, due);
    bool ok = copy_folder(batch, "rubrics", folder) &&
              import_terms_rubric(term, batch, folder);
    free(folder);
    due->recorded =
        due->recorded ? due->recorded : import_terms_deadline(term, batch);

    struct due_terms own = {.out = NULL};
    remarks_hold();
    ok = ok && due_terms_open(&own, term, due) &&
         read_class(term, batch, &own) &&
         copy_folder(batch, "reports", own.out) &&
         copy_folder(batch, "earlier", own.out) &&
         copy_folder(batch, "removed", own.out) &&
         copy_folder(batch, "programs", term->record);
    if (ok) {
        /* Under this course the hash may differ, but only grading keeps a
         * rubric under the new one. */
        due_terms_record(&own, term, due->recorded);
        members_copy(due->recorded, batch->report,
                     (const char *[]){"rubric_hash", NULL});
        member_set_text(due->recorded, "zone", own.terms.options.grade.zone);
        printf("%s becomes the deadline %s\n", batch->folder, due->name);
    }

    due_terms_close(&own);
    return ok;
}
