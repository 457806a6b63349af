/* last_uploads.c - the uploads that a batch folder was last given.
 * Layer: tester/grade/class. See last_uploads.h. Version 0.9 recorded uploads
 * without their hashes, and earlier ones not at all, so the reports fill in. */
#include "tester/grade/class/last_uploads.h"

#include "base/owned.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/standing.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

static json_t *report_of(const char *folder, const char *name)
{
    OWNED char *path = text_of("%s/reports/%s/report.json", folder, name);
    return file_json(path);
}

/* `row` is a report, or its row for that part. */
static void add_time(json_t *upload, const char *part, const json_t *row)
{
    time_t when = STANDING_ON_TIME;
    if (member_flag(row, "on_time") ||
        timestamp_read(member_text(row, "submitted"), &when)) {
        standing_set(upload, "submitted", part, when);
    }
}

static json_t *upload_of_report(const json_t *report)
{
    json_t *upload = json_object();
    members_copy(upload, report,
                 (const char *[]){"status", "sources_hash", NULL});

    const json_t *part;
    add_time(upload, "", report);
    for (size_t i = 0; (part = member_at(report, "parts", i)); i++) {
        add_time(upload, member_text(part, "name"), part);
    }
    return upload;
}

/* The reports do not name the zone, so the present one stands for it. */
static json_t *deadline_of_reports(const char *folder, const char *zone)
{
    json_t *uploads = json_object();
    struct listing reports = listing_of(text_of("%s/reports", folder));
    for (int i = 0; i < reports.count; i++) {
        const char *name = reports.entries[i]->d_name;
        json_auto_t *report = report_of(folder, name);
        if (report) {
            json_object_set_new(uploads, name, upload_of_report(report));
        }
    }
    listing_free(&reports);

    if (json_object_size(uploads) == 0) {
        json_decref(uploads);
        return NULL;
    }
    return json_pack("{s:o, s:[], s:s*}", "uploads", uploads, "people", "zone",
                     zone);
}

json_t *last_uploads_read(const char *folder, const struct terms *terms)
{
    json_t *deadline = deadline_file_read(folder, DEADLINE_OF_BATCH, NULL);
    if (!deadline) {
        return deadline_of_reports(folder, terms->options.grade.zone);
    }

    const char *name;
    json_t *upload, *uploads = json_object_get(deadline, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        if (!json_object_get(upload, "content")) {
            json_auto_t *report = report_of(folder, name);
            members_copy(upload, report,
                         (const char *[]){"sources_hash", NULL});
        }
    }
    return deadline;
}
