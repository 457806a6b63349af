/* supply.c - the first folder in uploads/ of a deadline that was imported.
 * Layer: tester/grade/term. See supply.h. */
#include "tester/grade/term/supply.h"

#include "tester/grade/class/layouts.h"
#include "tester/grade/class/resubmissions.h"
#include "tester/run/intake/submission.h"
#include "tester/util/text.h"

static bool has_any_table(const struct uploads *uploads)
{
    bool has = false;
    for (enum upload_table table = 0; table < TABLES; table++) {
        has |= uploads->tables[table] != NULL;
    }
    return has;
}

/* The report of a refused upload has no hash. */
static bool stays_refused(const json_t *deadline, const struct student *student,
                          const struct terms *terms)
{
    const json_t *upload =
        json_object_get(json_object_get(deadline, "uploads"), student->name);
    if (!upload || json_object_get(upload, "sources_hash")) {
        return false;
    }

    struct assignment assignment = assignment_of(&terms->rubric);
    struct submission submission;
    bool does = submission_read(&submission, student->path, &assignment) &&
                submission.refusal[0] != '\0';
    submission_free(&submission);
    return does;
}

json_t *supply_sources(const struct due *due, const struct uploads *uploads,
                       struct records *records, const struct terms *terms)
{
    if (!json_object_get(due->recorded, SUPPLY_TABLES) ||
        has_any_table(uploads)) {
        return NULL;
    }

    json_t *deadline = json_deep_copy(due->recorded);
    struct staff_tables tables = records_tables(records, terms);
    struct resubmissions found = resubmissions_find(&tables, deadline);
    bool is_known = true;
    for (size_t i = 0; i < records->roster.student_count; i++) {
        struct student *student = records->roster.students[i];
        json_t *upload = json_object_get(student->facts, "same_as");
        if (upload) {
            members_copy(upload, student->facts,
                         (const char *[]){"content", "file", NULL});
            member_set_text(upload, "canvas_file", student->upload);
        }
        is_known &= upload || stays_refused(deadline, student, terms);
        json_object_del(student->facts, "same_as");
    }
    resubmissions_free(&found);

    if (!is_known) {
        json_decref(deadline);
        return NULL;
    }

    /* Only the download shows in which form the platform takes its feedback. */
    if (records->roster.layout != LAYOUT_PLAIN) {
        member_set_text(deadline, "layout",
                        layout_name(records->roster.layout));
    }
    return deadline;
}

bool supply_has_tables(const struct due *due, const struct uploads *uploads)
{
    char *const *has = uploads->tables;
    const json_t *had = json_object_get(due->recorded, SUPPLY_TABLES);
    const char *lacking = NULL;
    if (member_flag(had, "book") && !has[TABLE_BOOK]) {
        lacking = "its grade book as book.csv";
    } else if (member_flag(had, "teams") && !has[TABLE_TEAMS] &&
               !has[TABLE_SCORES] && !has[TABLE_BOOK]) {
        lacking = "its list of the class as teams.csv";
    } else if (member_flag(had, "times") && !has[TABLE_TIMES]) {
        lacking = "the times of its single parts in times.csv";
    }

    if (lacking) {
        complain("%s has new code or tables, and so replaces all that the "
                 "batch of %s was given; add %s",
                 due->uploads, due->name, lacking);
    }
    return !lacking;
}
