/* case_picture.c - the page of one failure in a grade.
 * Layer: tester/grade. See case_picture.h. */
#include "tester/grade/case_picture.h"

#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/losses.h"
#include "tester/run/setup/options.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum {
    EXPLAINED_STEPS_MAX = 100000, /* a longer run takes seconds to follow */
    PAGE_BYTES_MAX = 16 << 20,
};

static json_t *failure_of(const struct mark *mark)
{
    return json_object_get(mark->details, "failure");
}

/* The grader's names and commands mean nothing in a student's folder. */
static void add_names(struct worker *worker, const struct mark *mark)
{
    const struct item *item = mark->item;
    json_auto_t *row = mark_row(mark);
    OWNED char *command = losses_command(row, failure_of(mark), true);

    worker_add(worker, "--command=%s", command);
    if (item->kind == ITEM_SCENARIO || item->kind == ITEM_SEARCH) {
        worker_add(worker, "--title=%s", item->name);
    }
}

/* One bug fails many tests, so only the first picture of each of the first few
 * causes quotes code. True: this is one of them, and has been counted. */
static bool claim_explanation(struct candidate *candidate,
                              const struct mark *mark)
{
    const char *subject = losses_subject(failure_of(mark));
    if (mark->item->feedback != FEEDBACK_PICTURE ||
        mark->item->kind != ITEM_TEST || !candidate->plain.compiled ||
        member_number(failure_of(mark), "steps") > EXPLAINED_STEPS_MAX) {
        return false;
    }

    for (size_t i = 0; i < EXPLAINED_MOST; i++) {
        if (!candidate->explained[i]) {
            candidate->explained[i] = subject;
            return true;
        }
        if (strcmp(candidate->explained[i], subject) == 0) {
            break;
        }
    }
    return false;
}

/* The page of `why`, for the caller to free; NULL: there is none. Its quotes
 * come only from the files of the submission. */
static char *explained_page(const struct candidate *candidate,
                            const struct mark *mark)
{
    const json_t *failure = failure_of(mark);
    OWNED char *path = text_of("%s/why.html", candidate->scratch);
    struct worker worker =
        candidate_worker(candidate, "why", 0, false, mark->item->state_warns);
    worker.with_errors = true;
    worker_add(&worker, "%s", member_text(failure, "test"));
    worker_add(&worker, "--seed=%s", member_text(failure, "seed"));
    worker_add(&worker, "--policy=%s", member_text(failure, "policy"));
    worker_add(&worker, "--lines-impl=%s/submission", candidate->scratch);
    worker_add(&worker, "-o%s", path);
    add_names(&worker, mark);

    worker_start(&worker);
    free(worker_read(&worker, '\0'));

    struct bytes content = {NULL, 0};
    char *page = NULL;
    if (worker_end(&worker) == STATUS_FAILED &&
        file_read(path, PAGE_BYTES_MAX, &content)) {
        page = text_of("%.*s", (int)content.size, (const char *)content.data);
    }

    bytes_free(&content);
    unlink(path);
    return page;
}

/* The page of `view`, likewise. */
static char *plain_page(const char *tape, const struct mark *mark)
{
    struct worker worker = {.with_errors = true};
    worker_add(&worker, "raftlab");
    worker_add(&worker, "view");
    worker_add(&worker, "%s", tape);
    worker_add(&worker, "-o/proc/self/fd/1");
    add_names(&worker, mark);

    worker_start(&worker);
    char *page = worker_read(&worker, '\0');
    if (worker_end(&worker) != STATUS_PASSED) {
        free(page);
        return NULL;
    }
    return page;
}

/* The class page shows staff the pictures that students do not get. */
bool case_picture_draw(struct candidate *candidate, const char *tape,
                       const struct mark *mark)
{
    OWNED char *page = claim_explanation(candidate, mark)
                           ? explained_page(candidate, mark)
                           : NULL;
    page = page ? page : plain_page(tape, mark);
    if (!page) {
        return true;
    }

    candidate_scrub(candidate, page);
    text_replace(&page, "submission.so", "your code");
    text_replace(&page, "submission-race.so", "your code");

    bool is_shown = mark->item->feedback == FEEDBACK_PICTURE;
    OWNED char *folder = text_of("%s%s", candidate->terms->options.grade.out,
                                 is_shown ? "/student" : "");
    OWNED char *name = text_of("case-%s.html", mark->item->name);
    member_set_text(failure_of(mark), is_shown ? "picture" : "staff_picture",
                    name);
    return file_write(folder, name, bytes_of_text(page));
}
