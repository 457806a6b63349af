/* picture.c - the page of one run.
 * Layer: tester/debug/view. See picture.h. */
#include "tester/debug/view/picture.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "tester/run/report/rules.h"
#include "tester/run/setup/recording.h"

void picture_path(const char *file, const char *ending, char path[PATH_MAX])
{
    const char *dot = strrchr(file, '.');
    size_t stem =
        dot && strcmp(dot, ending) == 0 ? (size_t)(dot - file) : strlen(file);
    snprintf(path, PATH_MAX, "%.*s.html", (int)stem, file);
}

void picture_take_options(struct page *page, const struct options *options)
{
    page->title = options->page.title;
    if (options->page.command) {
        page->whole.again = options->page.command;
        page->whole.shrink = NULL;
    } else {
        page->program = options->program;
        page->impl = options->impl;
    }
}

struct page picture_page(struct tape *tape, const char *again,
                         const struct options *options)
{
    const struct tape_head *head = tape_head(tape);
    const struct rule *rule = head->rule ? rule_find(head->rule) : NULL;
    if (!rule && head->verdict) {
        rule = rule_built_in(head->verdict);
    }

    struct page page = {.whole = {.tape = tape, .again = again},
                        .rule_says = rule ? rule->says : NULL};
    picture_take_options(&page, options);
    return page;
}

struct tape *picture_record(struct runner_job job, const char *impl,
                            struct runner_options limits, FILE *events,
                            struct verdict *verdict)
{
    char error[512];
    struct recording recording = {.events = events};
    limits.child = recording_run;
    limits.copies = lab_test_copies(job.test);
    job.run.tape_fd = recording_fd(&recording);
    struct verdict *found = runner_run_one(limits, &job, NULL);
    if (!found) {
        return NULL;
    }
    recording_end(&recording, &job, found, NULL, impl);
    *verdict = *found;
    free(found);
    struct tape *tape = tape_read(events, "the tape", error, sizeof(error));
    errno = recording.error ? recording.error : EIO;
    return tape;
}

bool picture_take(struct runner_job job, const char *impl, const char *again,
                  const struct options *options, const char *path)
{
    static struct verdict verdict;
    struct new_file file;
    FILE *events = tmpfile();
    if (!events) {
        return false;
    }
    struct tape *tape = picture_record(
        job, impl, (struct runner_options){.limit_s = 0}, events, &verdict);
    bool written = tape && new_file_open(&file, path) == LAB_OK;
    if (written) {
        struct page page = picture_page(tape, again, options);
        page_write(&page, file.stream);
        written = new_file_keep(&file) == LAB_OK;
    }
    int reason = errno;
    tape_close(tape);
    fclose(events);
    errno = reason;
    return written;
}
