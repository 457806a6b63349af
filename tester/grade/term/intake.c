/* intake.c - takes the uploads of a deadline into the record.
 * Layer: tester/grade/term. See intake.h. */
#include "tester/grade/term/intake.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/class/batch.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/given_table.h"
#include "tester/grade/class/matching.h"
#include "tester/grade/class/upload_tree.h"
#include "tester/grade/remarks.h"
#include "tester/grade/revision.h"
#include "tester/grade/term/due_terms.h"
#include "tester/grade/term/strict.h"
#include "tester/grade/term/supply.h"
#include "tester/grade/term/uploads.h"
#include "tester/run/intake/names.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* A download may be a link to wherever the browser has put it. */
static struct hash hash_of_inputs(const struct term *term,
                                  const struct due *due)
{
    json_auto_t *inputs = revision_definition(&term->course, due->lab);
    members_copy(inputs, term->course.top,
                 (const char *[]){"dates", "encoding", "columns", NULL});

    struct listing folder = listing_of(lab_xstrdup(due->uploads));
    for (int i = 0; i < folder.count; i++) {
        OWNED char *name = name_tidy(folder.entries[i]->d_name);
        OWNED char *path =
            text_of("%s/%s", folder.path, folder.entries[i]->d_name);
        OWNED char *key = text_of("/%s", name);
        if (!name_is_ignored(name)) {
            member_set_text(inputs, key, upload_tree_hash_all(path).text);
        }
    }
    listing_free(&folder);

    return hash_json(inputs);
}

static char *name_of_book(struct bytes content)
{
    return text_of("book-%.16s.csv", digest_of(content).hex);
}

bool intake_has_book(const json_t *book, const char *folder)
{
    struct bytes content;
    OWNED char *path = text_of("%s/%s", folder, member_text(book, "file"));
    OWNED char *name =
        file_read(path, SIZE_MAX, &content) ? name_of_book(content) : NULL;
    bool has = name && member_is(book, "file", name);
    bytes_free(&content);
    return has;
}

bool intake_has_sources(const json_t *upload, const char *folder)
{
    OWNED char *sources = text_of("%s/" TERM_SOURCES, folder);
    OWNED char *path = deadline_sources(upload, sources);
    return path[0] != '\0' &&
           member_is(upload, "content", upload_tree_hash(path).text);
}

static bool is_recorded(const struct term *term, const struct due *due,
                        struct hash inputs)
{
    const char *name;
    json_t *upload, *uploads = json_object_get(due->recorded, "uploads");
    const json_t *book = json_object_get(due->recorded, "book");
    OWNED char *folder = term_record_of(term, due);
    bool is = member_is(due->recorded, "inputs", inputs.text) &&
              (!book || intake_has_book(book, folder));
    json_object_foreach(uploads, name, upload)
    {
        is = is && intake_has_sources(upload, folder);
    }
    return is;
}

bool intake_has_news(const struct term *term, const struct due *due)
{
    return due->uploads && !is_recorded(term, due, hash_of_inputs(term, due));
}

const char *intake_column(const struct term *term, const struct due *due,
                          const json_t *deadline)
{
    const char *name;
    json_t *heading, *columns = json_object_get(term->course.top, "columns");
    json_object_foreach(columns, name, heading)
    {
        if (term_find(term, name) == due) {
            return json_string_value(heading);
        }
    }
    return json_string_value(
        json_object_get(json_object_get(deadline, "book"), "column"));
}

/* ---- Copies ---------------------------------------------------------------*/

bool intake_keep_sources(const struct student *student, const char *folder)
{
    OWNED char *copy = text_of("%s/" TERM_SOURCES "/%s", folder,
                               member_text(student->facts, "content"));
    return intake_has_sources(student->facts, folder) ||
           upload_tree_copy(student->path, copy);
}

bool intake_keep_book(const struct gradebook *book,
                      const struct options *options, const char *folder,
                      json_t *deadline)
{
    const struct table *table = &book->table;
    struct bytes content;
    if (!file_read(table->path, SIZE_MAX, &content)) {
        complain("cannot copy %s; it must be an ordinary file", table->path);
        return false;
    }

    OWNED char *name = name_of_book(content);
    json_t *kept =
        json_pack("{s:s, s:O*}", "file", name, "same_ids", table->same_ids);
    members_copy(kept, json_object_get(deadline, "book"),
                 (const char *[]){"column", NULL});
    member_set_text(kept, "encoding", options->grade.encoding);
    if (table->is_old) {
        json_object_set_new(kept, "is_old", json_true());
    }
    json_object_set_new(deadline, "book", kept);

    bool written = file_write(folder, name, content);
    bytes_free(&content);
    return written;
}

static bool keep_files(const struct term *term, const struct due *due,
                       const struct records *records,
                       const struct options *options, json_t *deadline)
{
    OWNED char *folder = term_store_of(term, due);
    bool ok = true;
    for (size_t i = 0; ok && i < records->roster.student_count; i++) {
        ok = !*interrupt_watch() &&
             intake_keep_sources(records->roster.students[i], folder);
    }

    if (records->book.table.path) {
        ok = ok && intake_keep_book(&records->book, options, folder, deadline);
    }
    return ok;
}

/* ---- The deadline ---------------------------------------------------------*/

/* Its headings alone withdraw a table of a deadline that has been graded. The
 * path then becomes NULL. */
static bool drop_if_withdrawn(char **path, const struct due *due,
                              const struct options *options)
{
    if (!*path || !due->recorded) {
        return true;
    }

    struct table table;
    bool is_read = given_table_read(&table, options, *path, HEADINGS_OF_PEOPLE);
    if (is_read && table.headings && table.count == table.first) {
        free(*path);
        *path = NULL;
    }
    table_free(&table);
    return is_read;
}

static bool read_tables(const struct uploads *uploads, struct records *records,
                        struct terms *terms)
{
    char *const *tables = uploads->tables;
    struct options *options = &terms->options;
    options->grade.gradebook = tables[TABLE_BOOK];
    options->grade.class_list =
        tables[tables[TABLE_SCORES] ? TABLE_SCORES : TABLE_TEAMS];
    for (enum upload_table table = TABLE_SCORES; table <= TABLE_TIMES;
         table++) {
        if (tables[table]) {
            options->grade.submitted[options->grade.submitted_count++] =
                tables[table];
        }
    }

    return records_read_lists(records, terms) &&
           (!tables[TABLE_SCORES] || !tables[TABLE_TEAMS] ||
            records_add_list(records, terms, tables[TABLE_TEAMS])) &&
           records_read_times(records, terms);
}

static json_t *deadline_of(const struct due *due, const struct records *records,
                           const struct terms *terms)
{
    json_t *deadline = due->recorded ? json_copy(due->recorded) : json_object();
    member_set_text(deadline, "name", due->name);
    member_set_text(deadline, "lab", due->lab);
    json_object_del(deadline, "platform");
    json_object_del(deadline, "zone");
    json_object_del(deadline, SUPPLY_TABLES);
    if (!records->book.table.path) {
        json_object_del(deadline, "book");
    }
    member_set_text(deadline, "zone", terms->options.grade.zone);

    strict_record(due, &records->book, deadline);
    deadline_set_class(deadline, &records->roster);
    json_object_set(deadline, "replaced", records->replaced);
    json_object_set_new(deadline, "remarks", json_copy(remarks_all()));
    return deadline;
}

static bool take_in(const struct term *term, const struct due *due)
{
    struct hash inputs = hash_of_inputs(term, due);
    if (is_recorded(term, due, inputs)) {
        return true;
    }

    struct due_terms own;
    struct uploads uploads = {{NULL}};
    struct records records = {.last = json_incref(due->recorded)};
    records.roster.is_of_term = true;
    remarks_hold();
    bool ok = due_terms_open(&own, term, due);
    own.terms.options.grade.column = intake_column(term, due, due->recorded);
    ok = ok && uploads_read(&uploads, term, due, &records.roster);

    json_auto_t *deadline =
        ok ? supply_sources(due, &uploads, &records, &own.terms) : NULL;
    if (ok && !deadline &&
        batch_is_of_lab(&own.terms, &records.roster, due->uploads) &&
        supply_has_tables(due, &uploads) &&
        drop_if_withdrawn(&uploads.tables[TABLE_BOOK], due,
                          &own.terms.options) &&
        drop_if_withdrawn(&uploads.tables[TABLE_TEAMS], due,
                          &own.terms.options) &&
        read_tables(&uploads, &records, &own.terms) &&
        strict_check_downloads(term, due, &records.roster) &&
        strict_check_column(due, &records, &own.terms.options)) {
        deadline = deadline_of(due, &records, &own.terms);
    }

    member_set_text(deadline, "inputs", inputs.text);
    ok = deadline &&
         keep_files(term, due, &records, &own.terms.options, deadline) &&
         term_hand_over(term, due, STEP_INTAKE, deadline);

    records_free(&records);
    uploads_free(&uploads);
    due_terms_close(&own);
    return ok;
}

bool intake_lab(const struct term *term, const char *lab)
{
    bool ok = true;
    for (size_t i = 0; ok && i < term->count; i++) {
        const struct due *due = &term->dues[i];
        ok = !due->uploads || strcmp(due->lab, lab) != 0 || take_in(term, due);
    }
    return ok;
}
