/* owners.c - at which deadline of a term each test earns its points.
 * Layer: tester/grade/term. See owners.h. */
#include "tester/grade/term/owners.h"

#include <string.h>

#include "base/owned.h"
#include "tester/grade/remarks.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* A deadline that was graded without a part never takes it on, as it would if
 * an earlier one was undone. Only the lab's name always covers what is left. */
const struct due *owner_of_part(const struct term *term, const struct due *part)
{
    for (const struct due *due = part;
         due < term->dues + term->count && due->lab == part->lab; due++) {
        if (due_is_graded(due) && (due == part || !due->part || !due->tests ||
                                   due_has_part(due, part->part))) {
            return due;
        }
    }
    return NULL;
}

/* The caller frees the list. */
static struct word_list folders_of(const struct term *term, const char *lab)
{
    struct word_list folders = {NULL, 0};
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        if (due->lab == lab && due->part && due_is_graded(due)) {
            words_add(&folders, due->part);
        }
    }
    return folders;
}

static const struct due *owner_of(const struct term *term, const char *lab,
                                  const struct item *item,
                                  const struct item *home)
{
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        if (due->lab == lab && json_object_get(due->tests, item->name)) {
            return due;
        }
    }
    return owner_of_part(term, term_part(term, lab, home->part));
}

static bool takes_no_tests(const struct term *term, const struct due *due)
{
    for (const struct due *other = term->dues;
         due->part && !due->recorded && other < term->dues + term->count;
         other++) {
        if (other->lab == due->lab && due_has_part(other, due->part)) {
            complain("%s is a new deadline, but %s has already graded tests of "
                     "that part; to let a student make it up, put the upload "
                     "into %s/" COURSE_UPLOADS "/%s, and remove this folder",
                     due->uploads, other->name, term->course.folder,
                     other->name);
            return false;
        }
    }
    return true;
}

static void add_test(struct due_tests *tests, const struct due *due,
                     const struct due *owner, const char *name)
{
    if (owner && owner <= due) {
        words_add(owner == due ? &tests->own : &tests->earlier, name);
    }
}

bool owners_list(const struct term *term, const struct due *due,
                 const struct rubric *lab, struct due_tests *tests)
{
    struct word_list folders = folders_of(term, due->lab);
    for (const struct item *item = lab->items; item < lab->items + lab->count;
         item++) {
        const struct item *home = due_home(lab, item, folders);
        add_test(tests, due, owner_of(term, due->lab, item, home), item->name);
    }
    free(folders.at);

    /* A kept rubric may have tests that the lab has lost. */
    for (const struct due *other = term->dues; other <= due; other++) {
        const char *name;
        json_t *part;
        json_object_foreach(other->tests, name, part)
        {
            if (other->lab == due->lab && !rubric_item_named(lab, name)) {
                add_test(tests, due, other, name);
            }
        }
    }
    return takes_no_tests(term, due);
}

void owners_remark_on_rest(const struct term *term, const struct due *due,
                           const struct rubric *lab)
{
    struct word_list folders = folders_of(term, due->lab), parts = {NULL, 0};
    bool awaits_listed_part = false, has_listed_part = false;
    OWNED char *names = NULL;
    for (const struct item *item = lab->items; item < lab->items + lab->count;
         item++) {
        const struct item *home = due_home(lab, item, folders);
        has_listed_part |= home->is_basic;
        if (!owner_of(term, due->lab, item, home) &&
            !words_have(parts, home->part)) {
            awaits_listed_part |= home->is_basic;
            words_add(&parts, home->part);
            text_add(&names, "%s%s", names ? ", " : "", home->part);
        }
    }

    if (names && has_listed_part && !awaits_listed_part) {
        remark(REMARK_NOTE, NULL,
               "no deadline has the tests of %s yet; a folder %s in "
               "%s/" COURSE_UPLOADS " would grade them",
               names, due->lab, term->course.folder);
    }
    free(parts.at);
    free(folders.at);
}
